using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>Problem details (RFC 9457) as every error is answered.</summary>
/// <param name="Title">The code as a short sentence.</param>
/// <param name="Detail">What happened, to which thing, and what to do.</param>
/// <param name="Code">One of <see cref="ErrorCodes"/>: what clients branch on.</param>
/// <param name="Field">The request field, header or parameter that is wrong, when one is.</param>
/// <param name="TraceId">Finds the request in the gateway's log.</param>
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

/// <summary>What there is instead of the expected revision.</summary>
/// <param name="Value">Of a key or a counter; left out where only revisions are compared.</param>
public sealed record CurrentRevision([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonElement? Value, long Revision);

/// <summary>The document that there is instead of the expected one.</summary>
public sealed record CurrentDocument(string Rev, JsonElement Value, DateTimeOffset ModifiedAt);

/// <summary>How full a queue is.</summary>
/// <param name="Length">Messages ready or delayed.</param>
/// <param name="MaxLength">Null: no limit.</param>
/// <param name="Bytes">Of their bodies and headers.</param>
/// <param name="MaxBytes">Null: no limit.</param>
public sealed record QueueLimits(long Length, long? MaxLength, long Bytes, long? MaxBytes);
