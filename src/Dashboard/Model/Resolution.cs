namespace Quorate.Dashboard.Model;

/// <summary>What is about to be done with a conflict.</summary>
/// <param name="Seen">The state of the conflict that it applies to. The gateway refuses it in any other state.</param>
/// <param name="Kind">
/// <c>take</c>, <c>merge</c>, <c>fork</c>, <c>keep</c> a later write, <c>undo</c> a decision, or <c>flip</c> what a
/// strategy decided.
/// </param>
/// <param name="Region">Whose version is taken; null for the others.</param>
/// <param name="Request">Null for the last two, which take something back.</param>
/// <param name="Writes">The documents that it writes or deletes.</param>
public sealed record Resolution(
    ConflictView Seen, string Kind, string? Region, ResolveConflictRequest? Request, IReadOnlyList<ConflictWrite> Writes)
{
    /// <summary>The collection under which the API lists conflicts between blobs.</summary>
    public const string BlobCollection = "_system/_blobs";

    public string? Rev => RevOf(Seen);

    /// <summary>Whether it replaces a write that was made after the conflict's versions.</summary>
    public bool ReplacesLaterWrite => Seen.WrittenSince && !(HasLaterWrite(Seen) && Request?.Strategy is not null);

    /// <summary>Whether the document was written while its conflict was open.</summary>
    public static bool HasLaterWrite(ConflictView conflict) =>
        conflict is { Status: ConflictStatuses.Open, WrittenSince: true };

    public static Resolution Keep(ConflictView conflict) => new(
        conflict, "keep", null, new(ConflictStrategies.LastWriterWins, Rev: RevOf(conflict)),
        [new(conflict.Key, conflict.Current?.Value, Deleted: conflict.Current is null)]);

    public static Resolution Take(ConflictView conflict, ConflictVersionView version) => new(
        conflict, "take", version.Region, new(Region: version.Region, Rev: RevOf(conflict)),
        [new(conflict.Key, version.Value, version.Deleted)]);

    public static Resolution Merge(ConflictView conflict, JsonElement value) => new(
        conflict, "merge", null, new(Value: value, Rev: RevOf(conflict)), [new(conflict.Key, value, Deleted: false)]);

    public static Resolution Fork(ConflictView conflict) => new(
        conflict, "fork", null, new(ConflictStrategies.Fork, Rev: RevOf(conflict)), conflict.ForkWrites ?? []);

    public static Resolution Undo(ConflictView conflict)
    {
        var flips = conflict.Settlements.Count == 0 && conflict.Strategy == ConflictStrategies.LastWriterWins;
        return new Resolution(conflict, flips ? "flip" : "undo", null, null, conflict.UndoWrites ?? []);
    }

    private static string? RevOf(ConflictView conflict) => conflict.Rev ?? conflict.Current?.Rev;
}
