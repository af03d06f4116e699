using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Collections = Api + "/collections";

    public static string Collection(string name) => $"{Collections}/{Segment(name)}";

    public static string Documents(string collection) => $"{Collection(collection)}/docs";

    public static string Document(string collection, string key) => $"{Documents(collection)}/{Segment(key)}";
}

/// <param name="Name">The collection name: 1 to 512 bytes of UTF-8. Names that begin with <c>_</c> are reserved for system collections.</param>
/// <param name="ConflictStrategy">
/// One of <see cref="ConflictStrategies"/>; null: the latest version wins, and the others are kept until the conflict
/// is resolved.
/// </param>
/// <example>{ "name": "orders" }</example>
public sealed record CreateCollectionRequest([property: Name] string? Name, string? ConflictStrategy = null)
{
    /// <summary>
    /// Whether the collection discards losing versions. True also changes an existing collection. Null: a new collection
    /// discards them if the request names <c>LastWriterWins</c>, and an existing one stays as it is.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DiscardsLosers { get; init; }
}

/// <param name="ConflictStrategy">One of <see cref="ConflictStrategies"/>.</param>
/// <param name="Documents">The number of documents.</param>
/// <param name="Bytes">The total size of the document values in bytes.</param>
/// <param name="CreatedAt">When the collection was created; null for system collections.</param>
/// <param name="ReadOnly">Whether this is a read-only system collection.</param>
public sealed record CollectionView(
    string Name, string ConflictStrategy, long Documents, long Bytes, DateTimeOffset? CreatedAt,
    bool ReadOnly = false) : RegionalItem
{
    /// <summary>
    /// Whether conflicts end without a resolution, so that losing versions are evicted. Null for system collections, on a
    /// read replica, and while the log format is held.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DiscardsLosers { get; init; }

    /// <summary>The value for <c>If-Match</c> in a change or a deletion. It does not cover the documents.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }

    /// <summary>The value for <c>If-Match</c> in a deletion that must fail if a document has changed since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }
}

/// <param name="Documents">The number of documents deleted.</param>
public sealed record DropCollectionResponse(string Name, long Documents);

/// <param name="Value">Any JSON value.</param>
/// <param name="Rev">The expected revision. The write fails if the document has a different one. Null: write unconditionally.</param>
/// <example>{ "value": { "item": "anvil" } }</example>
public sealed record PutDocumentRequest(JsonElement? Value, string? Rev = null);

/// <param name="Rev">The document's new revision.</param>
/// <param name="Sequence">The sequence number in the change log.</param>
public sealed record PutDocumentResponse(string Collection, string Key, string Rev, long Sequence, bool Created);

/// <param name="Rev">The revision of the deletion.</param>
/// <param name="Sequence">The sequence number in the change log.</param>
public sealed record DeleteDocumentResponse(string Collection, string Key, string Rev, long Sequence);

/// <summary>A document with its value.</summary>
/// <param name="Value">The JSON value; null in lists when it is larger than 4 KiB (see <paramref name="Truncated"/>).</param>
/// <param name="Rev">The revision (<c>generation-hash</c>). Treat it as opaque: only compare it for equality or send it back.</param>
/// <param name="Generation">The number of changes since creation, starting at 1.</param>
/// <param name="Sequence">The sequence number of the last change in the change log.</param>
/// <param name="Hlc">The hybrid logical time of the last change, as <c>unixMilliseconds.counter</c>.</param>
/// <param name="Clock">The vector clock: the changes from each region that this version includes.</param>
/// <param name="Size">Bytes of the value as UTF-8 JSON.</param>
/// <param name="Region">The region of the last change. In a list across all regions: the region that returned the document.</param>
/// <param name="Conflict">The id of the document's conflict; null if there is none.</param>
public sealed record DocumentView(
    string Collection,
    string Key,
    JsonElement? Value,
    string Rev,
    long Generation,
    long Sequence,
    DateTimeOffset CreatedAt,
    DateTimeOffset ModifiedAt,
    string Hlc,
    IReadOnlyDictionary<string, long> Clock,
    int Size,
    bool Truncated = false,
    string Region = "",
    string? Conflict = null);

/// <summary>What happens when two regions change a document and neither has seen the other's change.</summary>
public static class ConflictStrategies
{
    public const string LastWriterWins = "LastWriterWins";
    public const string Fork = "Fork";
    public const string Manual = "Manual";

    public static readonly IReadOnlyList<string> All = [LastWriterWins, Fork, Manual];
}

/// <summary>Collections that the system keeps itself, to be read like any other.</summary>
public static class SystemCollections
{
    /// <summary>The log of changes; keys are sequence numbers.</summary>
    public const string SyncLog = "_system/_sync_log";

    /// <summary>How far each follower is; keys are followers' ids. On a follower: how far it is itself.</summary>
    public const string SyncState = "_system/_sync_state";
}
