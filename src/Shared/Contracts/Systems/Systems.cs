using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Systems = Api + "/systems";
    public const string TestSystem = Systems + ":test";

    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    public static string SystemRows(string facet) => $"{Systems}:{facet}";

    public static string WatchSystemRows(string facet) => $"{SystemRows(facet)}:watch";

    /// <param name="below">Further segments of the path.</param>
    public static string OfSystem(string name, params IEnumerable<string> below) => $"{Systems}/{string.Join('/', below.Prepend(name).Select(Segment))}";
}

public static partial class AccessAreas
{
    /// <summary>The Redis, Kafka and etcd beside the cluster, by the names that they have here.</summary>
    public const string Systems = "systems";
}

/// <summary>A system and its monitoring status.</summary>
/// <param name="Kind">One of <c>quorate</c>, <c>redis</c>, <c>kafka</c>, <c>etcd</c>, <c>unknown</c>.</param>
/// <param name="Address">Its connection string, without credentials and options.</param>
/// <param name="Freshness">One of <see cref="SystemFreshness"/>.</param>
/// <param name="ReadAt">When the system was last read; null if never.</param>
/// <param name="Gaps">What could not be read, and why.</param>
/// <param name="Actions">The actions that its connection string allows.</param>
/// <param name="IsKept">True if the system was added through the API and is stored in the replicated state; false if it comes from the configuration.</param>
/// <param name="Rows">The number of rows in each list, such as members or locks.</param>
/// <param name="Troubled">The number of unhealthy rows in each list.</param>
/// <param name="Commands">The commands that this gateway has sent to the system since it started.</param>
public sealed record SystemView(
    string Name,
    string Kind,
    string Address,
    string Freshness,
    DateTimeOffset? ReadAt,
    IReadOnlyList<SystemGap> Gaps,
    IReadOnlyList<string> Actions,
    bool IsKept,
    IReadOnlyDictionary<string, int> Rows,
    IReadOnlyDictionary<string, int> Troubled,
    long Commands)
{
    /// <summary>Name and kind of our own cluster.</summary>
    public const string Own = "quorate";

    /// <summary>The data operations that its connection string allows, such as <c>produce</c>. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Capabilities { get; init; }

    /// <summary>One of <see cref="PayloadPolicies"/>: who may read the system's values, records and job data. Absent if it is <c>open</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Payloads { get; init; }

    /// <summary>
    /// The option <c>dormant</c>: the milliseconds without activity after which a problem is dormant, or 0 for
    /// <c>off</c>. Absent if the connection string lacks the option.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? DormantAfterMs { get; init; }

    /// <summary>
    /// For a system without the option <c>dormant</c>, the problems that would be dormant with <c>dormant=1d</c>.
    /// Absent if there are none, and for a caller that may read only a part of the system.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int WouldBeDormant { get; init; }

    /// <summary>The software version of its first server. Absent if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Version { get; init; }

    /// <summary>
    /// The number of its members and queues by their <c>type</c>, such as <c>replica</c> or <c>stream</c>. Absent before the first
    /// poll, and for a caller that may read only a part of the system.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, int>? Types { get; init; }

    /// <summary>True for the demo's Kafka, whose brokers are mocks. Absent otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSimulated { get; init; }

    /// <summary>
    /// Only in a dry run: true if the request has the stored connection string. The connection is then not tested.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MatchesStored { get; init; }

    /// <summary>The region that monitors the system. Absent if there is only one region.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Region { get; init; }
}

/// <param name="Request">The command or request.</param>
/// <param name="IsDenied">Whether the request failed because the credentials lack permission.</param>
public sealed record SystemGap(string Request, string Why, bool IsDenied = false)
{
    /// <summary>One of <see cref="FailureKinds"/>.</summary>
    public string Kind
    {
        get => IsDenied ? FailureKinds.Denied : field ?? FailureKinds.Other;
        init;
    }
}

/// <summary>Why a request to an attached system has failed. Later versions can add kinds.</summary>
public static class FailureKinds
{
    /// <summary>The credentials are wrong, or lack a permission.</summary>
    public const string Denied = "denied";

    /// <summary>The request may have been executed.</summary>
    public const string TimedOut = "timed_out";

    /// <summary>The connection could not be opened, or was lost.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>The server has returned an error.</summary>
    public const string Rejected = "rejected";

    /// <summary>Any other cause, such as a limit of the gateway.</summary>
    public const string Other = "other";
}

public static class SystemFreshness
{
    public const string Connecting = "connecting";
    public const string Live = "live";

    /// <summary>Something could not be read.</summary>
    public const string Partial = "partial";

    /// <summary>It refuses the credentials; the last rows stay.</summary>
    public const string Denied = "denied";

    /// <summary>It does not answer; the last rows stay.</summary>
    public const string Down = "down";
}

/// <param name="ConnectionString">
/// The format is <c>kind://[user:password@]host:port[,host:port][?option=value]</c>, where the kind is <c>redis</c>, <c>kafka</c> or <c>etcd</c>.
/// </param>
/// <example>{ "connectionString": "etcd://127.0.0.1:9?locks=/locks/" }</example>
public sealed record PutSystemRequest(string ConnectionString);

/// <summary>Entries read from an attached system.</summary>
/// <param name="Type">The type of the object read, in the system's terminology, such as topic, stream or hash.</param>
/// <param name="Scanned">The number of entries scanned to produce this result.</param>
/// <param name="Next">The position to continue from; null at the end, or if reading cannot be continued.</param>
/// <param name="Length">The total number of entries, or an upper bound for a topic; null if unknown.</param>
/// <param name="ExpiresAt">When the key expires; null if it does not.</param>
public sealed record SystemEntries(string Type, IReadOnlyList<SystemEntry> Items, int Scanned, string? Next, long? Length, DateTimeOffset? ExpiresAt = null)
{
    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the keys, values and headers from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }

    /// <summary>
    /// <c>next</c> with the identity of its topic. Send it as <c>position</c> to detect a topic that was created again. Only for
    /// Kafka.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cursor { get; init; }

    /// <summary>What could not be read, such as an offline partition; absent if nothing was skipped.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemGap>? Skipped { get; init; }
}

/// <summary>A message, a part of a key, a slow command or a client.</summary>
/// <param name="Position">The system's own position of the entry; <c>partition:offset</c> in a topic.</param>
/// <param name="Value">The first 16 KiB of the value. JSON is returned as JSON, text as a string, and other data as base64.</param>
/// <param name="Encoding">One of <c>json</c>, <c>text</c>, <c>base64</c>.</param>
/// <param name="Bytes">The size of the complete value in bytes.</param>
public sealed record SystemEntry(
    string Position, DateTimeOffset? At, string? Key, JsonElement Value, string Encoding, long Bytes, IReadOnlyDictionary<string, string>? Headers = null)
{
    /// <summary>Whether the Kafka record has no value, which deletes its key in a compacted topic. <c>value</c> is then null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTombstone { get; init; }

    /// <summary>The bytes of a Kafka record's key in base64, up to 16 KiB. Absent if <c>key</c> is the complete key as text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyBase64 { get; init; }

    /// <summary>The headers of a Kafka record that repeat, are binary or have no value. They replace those of the same name in <c>headers</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RawRecordHeader>? RawHeaders { get; init; }

    /// <summary>The key according to its schema. Absent if the key refers to no schema, or the system has no Schema Registry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DecodedData? DecodedKey { get; init; }

    /// <summary>The value according to its schema. Absent if the value refers to no schema, or the system has no Schema Registry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DecodedData? DecodedValue { get; init; }
}
