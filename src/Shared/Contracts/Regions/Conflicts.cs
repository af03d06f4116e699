using System.Text.Json;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Conflicts = Api + "/conflicts";
    public const string ResolveConflicts = Api + "/conflicts:resolve";

    public static string Conflict(string id) => $"{Conflicts}/{Segment(id)}";
}

/// <summary>A conflict: concurrent versions of one document.</summary>
/// <param name="Id">The conflict's id, which is the same in every region.</param>
/// <param name="Regions">The regions that wrote the versions.</param>
/// <param name="Versions">The conflicting versions, including all that lost.</param>
/// <param name="Strategy">One of <see cref="ConflictStrategies"/>: the collection's conflict strategy.</param>
/// <param name="Winner">The region whose version is visible or was chosen; null if all versions were kept (<c>Fork</c>) or a new value was written.</param>
/// <param name="Status">One of <see cref="ConflictStatuses"/>.</param>
/// <param name="DetectedAt">
/// When these versions met in this region. After a resolution or a later write, that time is no longer known, and this
/// is when the latest version was written.
/// </param>
/// <param name="Settlements">The resolution history, oldest first.</param>
/// <param name="Current">The current document; null if it does not exist.</param>
/// <param name="CanUndo">Whether there is a resolution to undo and the document has not been written since.</param>
public sealed record ConflictView(
    string Id,
    string Collection,
    string Key,
    IReadOnlyList<string> Regions,
    IReadOnlyList<ConflictVersionView> Versions,
    string Strategy,
    string? Winner,
    string Status,
    DateTimeOffset DetectedAt,
    IReadOnlyList<SettlementView> Settlements,
    DocumentView? Current,
    bool CanUndo) : RegionalItem
{
    /// <summary>
    /// The <c>rev</c> for a resolution. It changes with the document, and when a version joins. Null if the collection
    /// is dropped.
    /// </summary>
    public string? Rev { get; init; }

    /// <summary>
    /// Whether the document was written or deleted after these versions. A resolution replaces that write, unless it
    /// resolves an open conflict with a <c>strategy</c>.
    /// </summary>
    public bool WrittenSince { get; init; }

    /// <summary>What an undo would write now. Null in lists, and if there is nothing to undo.</summary>
    public IReadOnlyList<ConflictWrite>? UndoWrites { get; init; }

    /// <summary>What the strategy <c>Fork</c> would write now. Null in lists.</summary>
    public IReadOnlyList<ConflictWrite>? ForkWrites { get; init; }
}

/// <summary>A document that a decision about a conflict would write or delete.</summary>
/// <param name="Value">The JSON value; null for a deletion.</param>
public sealed record ConflictWrite(string Key, JsonElement? Value, bool Deleted);

/// <param name="Value">The JSON value; null for a deletion, and in lists if it is larger than 4 KiB (see <paramref name="Truncated"/>).</param>
/// <param name="Key">The key under which this version is currently readable as a copy; null if there is no copy.</param>
/// <param name="Copy">The key that this version gets if it is kept as a copy; null for a deletion.</param>
public sealed record ConflictVersionView(
    string Region,
    JsonElement? Value,
    IReadOnlyDictionary<string, long> Clock,
    string Hlc,
    string Rev,
    DateTimeOffset At,
    bool Deleted,
    bool IsWinner,
    string? Key,
    int Size,
    bool Truncated = false,
    string? Copy = null);

/// <param name="Kind">One of <see cref="SettlementKinds"/>.</param>
/// <param name="Region">The region in which the resolution was made.</param>
/// <param name="Chosen">The region whose version was chosen; null if a new value was written.</param>
/// <param name="Value">The resulting value; null if the document was deleted.</param>
/// <param name="Clock">The vector clock of the resolving change.</param>
public sealed record SettlementView(
    string Kind, string Region, DateTimeOffset At, string? Chosen, string? Reason, string Rev, JsonElement? Value, IReadOnlyDictionary<string, long> Clock)
{
    /// <summary>
    /// The versions that it replaced, and that the conflict no longer lists. A key that is used again after a drop can have a second conflict
    /// with the same id.
    /// </summary>
    public IReadOnlyList<ConflictVersionView> EarlierVersions { get; init; } = [];
}

public static class ConflictStatuses
{
    /// <summary>Waits for somebody to decide.</summary>
    public const string Open = "open";

    /// <summary>The strategy decided. The losing versions stay until the conflict log evicts them.</summary>
    public const string Automatic = "automatic";

    /// <summary>Somebody wrote the document since, having seen one of the versions.</summary>
    public const string Overwritten = "overwritten";

    /// <summary>Somebody decided.</summary>
    public const string Resolved = "resolved";

    /// <summary>Somebody decided, and it was taken back.</summary>
    public const string Undone = "undone";

    public static readonly IReadOnlyList<string> All = [Open, Automatic, Overwritten, Resolved, Undone];
}

public static class SettlementKinds
{
    public const string Overwritten = "overwritten";
    public const string Resolved = "resolved";
    public const string Undone = "undone";
}

/// <summary>Specify exactly one of <c>strategy</c>, <c>region</c> and <c>value</c>.</summary>
/// <param name="Strategy">
/// One of <c>LastWriterWins</c>, <c>Fork</c>. The first keeps only the latest version. The second keeps the latest under the document's key, and the others as
/// copies. If the document was written while its conflict was open, both keep that write.
/// </param>
/// <param name="Region">Chooses the version that this region wrote, as the conflict's <c>versions</c> name it.</param>
/// <param name="Value">A new JSON value, such as a merge of the versions.</param>
/// <param name="Rev">
/// The conflict's <c>rev</c> as you read it. The request fails if the document has a different one. Null: the request fails if the document
/// was written after the conflict ended.
/// </param>
/// <example>{ "strategy": "LastWriterWins" }</example>
public sealed record ResolveConflictRequest(string? Strategy = null, string? Region = null, JsonElement? Value = null, string? Rev = null);

/// <param name="Status">One of <see cref="ConflictStatuses"/>.</param>
/// <param name="Rev">The document's new revision; null if it is deleted.</param>
public sealed record ResolveConflictResponse(string Id, string Status, string? Rev);

/// <summary>Resolves the conflicts that match a filter.</summary>
/// <param name="Collection">Selects conflicts in this collection. Null: all collections.</param>
/// <param name="Prefix">Selects conflicts whose key begins with this string. Null: all keys.</param>
/// <param name="Status">One of <see cref="ConflictStatuses"/>; default <c>open</c>.</param>
/// <param name="Strategy">One of <c>LastWriterWins</c>, <c>Fork</c>, as in <see cref="ResolveConflictRequest"/>.</param>
/// <param name="Region">Chooses the version that this region wrote. Conflicts without a version from this region are skipped.</param>
/// <param name="Max">The maximum number of conflicts to resolve: 1 to 1,000. Default 100.</param>
/// <example>{ "collection": "orders", "strategy": "LastWriterWins", "max": 10 }</example>
public sealed record ResolveConflictsRequest(
    string? Collection = null, string? Prefix = null, string? Status = null, string? Strategy = null,
    string? Region = null, int? Max = null)
{
    /// <summary>
    /// The <c>rev</c> of each conflict, by id, as a dry run returned it. Other conflicts are not selected, and a conflict
    /// with another <c>rev</c> is skipped. Null: all matching conflicts are resolved.
    /// </summary>
    public IReadOnlyDictionary<string, string>? ExpectedRevs { get; init; }
}

/// <param name="DryRun">Whether this was a dry run, which changes nothing.</param>
/// <param name="Matching">The number of matching conflicts, up to <c>max</c>.</param>
/// <param name="More">Whether more than <c>max</c> conflicts match.</param>
public sealed record ResolveConflictsResponse(bool DryRun, int Matching, int Resolved, bool More, IReadOnlyList<ResolvedConflict> Items);

/// <param name="Becomes">The resulting value; null if the document is deleted.</param>
/// <param name="Error">Why the conflict was skipped; null if it was not.</param>
/// <param name="Truncated">Whether <paramref name="Becomes"/> is left out because it is larger than 4 KiB.</param>
public sealed record ResolvedConflict(string Id, string Collection, string Key, JsonElement? Becomes, string? Winner, string? Error, bool Truncated = false)
{
    /// <summary>
    /// The conflict's <c>rev</c> before the resolution, for <c>expectedRevs</c>. Null if it is skipped.
    /// </summary>
    public string? Rev { get; init; }
}
