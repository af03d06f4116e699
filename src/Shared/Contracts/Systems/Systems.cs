using System.Text.Json;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Systems = Api + "/systems";
    public const string TestSystem = Systems + ":test";

    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    public static string SystemRows(string facet) => $"{Systems}:{facet}";

    /// <param name="below">Further segments of the path.</param>
    public static string OfSystem(string name, params IEnumerable<string> below) => $"{Systems}/{string.Join('/', below.Prepend(name).Select(Segment))}";
}

public static partial class AccessAreas
{
    /// <summary>The Redis, Kafka and etcd beside the cluster, by the names that they have here.</summary>
    public const string Systems = "systems";
}

/// <summary>A system that the console shows, and how well it is known.</summary>
/// <param name="Kind">One of <c>quorate</c>, <c>redis</c>, <c>kafka</c>, <c>etcd</c>, <c>unknown</c>.</param>
/// <param name="Address">Its connection string, without credentials and options.</param>
/// <param name="Freshness">One of <see cref="SystemFreshness"/>.</param>
/// <param name="ReadAt">When its rows were read; null when they never were.</param>
/// <param name="Gaps">What could not be read, and why.</param>
/// <param name="Actions">The actions that its connection string allows.</param>
/// <param name="IsKept">Added over the API, and kept in the replicated state; otherwise the configuration names it.</param>
/// <param name="Rows">How many rows it has, by facet.</param>
/// <param name="Troubled">How many of them need a look, by facet.</param>
/// <param name="Commands">What this gateway has asked of it since the start.</param>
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
}

/// <param name="Request">The command or request.</param>
/// <param name="IsDenied">The credentials lack the permission for it.</param>
public sealed record SystemGap(string Request, string Why, bool IsDenied = false);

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

/// <param name="ConnectionString">As <c>kind://[user:password@]host:port[,host:port][?option=value]</c>, with the kind <c>redis</c>, <c>kafka</c> or <c>etcd</c>.</param>
/// <example>{ "connectionString": "etcd://127.0.0.1:9?locks=/locks/" }</example>
public sealed record PutSystemRequest(string ConnectionString);

/// <summary>What was found by looking into a system.</summary>
/// <param name="Type">What was looked into, as the system calls it: a topic, a stream, a hash.</param>
/// <param name="Scanned">Entries that were read to find these.</param>
/// <param name="Next">The position at which reading goes on; null at the end, and where it cannot.</param>
/// <param name="Length">Entries that there are; null when that is not known.</param>
/// <param name="ExpiresAt">When a key ends; null: never.</param>
public sealed record SystemEntries(string Type, IReadOnlyList<SystemEntry> Items, int Scanned, string? Next, long? Length, DateTimeOffset? ExpiresAt = null);

/// <summary>A message, a part of a key, a slow command or a client.</summary>
/// <param name="Position">As the system counts; in a topic <c>partition:offset</c>.</param>
/// <param name="Value">JSON as it is; text as a string; anything else as base64. At most its first 16 KiB.</param>
/// <param name="Encoding">One of <c>json</c>, <c>text</c>, <c>base64</c>.</param>
/// <param name="Bytes">Of the whole value.</param>
public sealed record SystemEntry(string Position, DateTimeOffset? At, string? Key, JsonElement Value, string Encoding, long Bytes, IReadOnlyDictionary<string, string>? Headers = null);

/// <summary>What can be done to a system. Each is off until the option <c>allow</c> of its connection string names it.</summary>
public static class SystemActions
{
    /// <summary>Of a consumer group of Kafka that has no members.</summary>
    public const string ResetOffsets = "reset-offsets";

    /// <summary>Of Redis, while its owner is the one of the preview.</summary>
    public const string ReleaseLock = "release-lock";

    /// <summary>Dead letters from one topic, stream or list into another.</summary>
    public const string Replay = "replay";

    public const string Publish = "publish";

    /// <summary>A primary that Sentinel watches.</summary>
    public const string Failover = "failover";

    public static readonly IReadOnlyList<string> All = [ResetOffsets, ReleaseLock, Replay, Publish, Failover];
}

/// <param name="Topic">For <c>reset-offsets</c>: in which topic.</param>
/// <param name="To">For <c>reset-offsets</c>: <c>earliest</c>, <c>latest</c>, an offset or a time. For <c>replay</c>: where the messages go.</param>
/// <param name="Partition">For <c>reset-offsets</c> and <c>publish</c>: this one only.</param>
/// <param name="Count">For <c>replay</c>: how many at most, 1 to 1,000. Default 100.</param>
/// <param name="Key">For <c>publish</c>: the key in a topic, the field in a stream.</param>
/// <param name="Value">For <c>publish</c>: the message.</param>
/// <param name="Preview">The id of the preview, without which nothing is carried out.</param>
/// <example>{ "topic": "orders", "to": "earliest" }</example>
public sealed record SystemActionRequest(string? Topic = null, string? To = null, int? Partition = null, int? Count = null, string? Key = null, string? Value = null, string? Preview = null);

/// <summary>What an action changes.</summary>
/// <param name="Id">Stands for the request and for what was seen.</param>
public sealed record SystemPreview(string Id, IReadOnlyList<SystemChange> Changes);

/// <param name="Subject">A partition, a member or a message.</param>
/// <param name="Before">Null: nothing.</param>
/// <param name="After">Null: nothing.</param>
public sealed record SystemChange(string Subject, string? Before, string? After);
