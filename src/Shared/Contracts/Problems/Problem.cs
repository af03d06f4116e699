using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The body of every error response: problem details (RFC 9457).</summary>
/// <param name="Title">A short human-readable summary of the error code.</param>
/// <param name="Detail">The cause, the affected object, and how to fix the error.</param>
/// <param name="Code">One of <see cref="ErrorCodes"/>: the machine-readable error code that clients should test.</param>
/// <param name="Field">The invalid request field, header or parameter, if any.</param>
/// <param name="TraceId">Identifies the request in the gateway's log.</param>
public sealed record Problem(
    string Type,
    string Title,
    int Status,
    string Detail,
    string Code,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Field,
    string TraceId)
{
    /// <summary>Members beyond the common ones, as the description of the API types them for each code.</summary>
    [JsonExtensionData]
    public IDictionary<string, JsonElement>? Extensions { get; set; }
}

/// <summary>The current revision, returned when it differs from the expected one.</summary>
/// <param name="Value">The current value of a key or counter; omitted where only revisions are compared.</param>
public sealed record CurrentRevision([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonElement? Value, long Revision);

/// <summary>The current document, returned when its revision differs from the expected one.</summary>
public sealed record CurrentDocument(string Rev, JsonElement Value, DateTimeOffset ModifiedAt);

/// <summary>A queue's current size and limits.</summary>
/// <param name="Length">Messages ready or delayed.</param>
/// <param name="MaxLength">The maximum number of messages; null if unlimited.</param>
/// <param name="Bytes">The size of the bodies and headers of ready and delayed messages.</param>
/// <param name="MaxBytes">The maximum size in bytes; null if unlimited.</param>
public sealed record QueueLimits(long Length, long? MaxLength, long Bytes, long? MaxBytes);
