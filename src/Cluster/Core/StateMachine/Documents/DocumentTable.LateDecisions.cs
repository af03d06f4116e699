using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// From log format 9 on, a decision replaces no write that it has not seen, and only a resolution ends a Manual conflict.
/// </summary>
public sealed partial class DocumentTable
{
    /// <summary>Stands for the revision of a document that has neither a value nor a tombstone.</summary>
    private const string NoRev = "0";

    private const string DroppedReason = "The collection was dropped.";

    /// <summary>
    /// The revision that a resolution names to show that it has seen all versions of the document, also deletions.
    /// </summary>
    public static string RevOf(DocumentCollection collection, string key)
    {
        var versions = collection.Versions(key);
        if (versions.IsConflict)
        {
            // A version that arrives late can join the conflict without changing the readable document.
            var all = string.Join(' ', versions.Versions.Select(version => version.Rev));
            return Revisions.Next(all, versions.Latest.Generation, versions.Latest.At, region: "", []);
        }

        if (collection.Get(key) is { } document)
        {
            return document.Rev;
        }

        return versions.IsEmpty ? NoRev : versions.Latest.Rev;
    }

    /// <summary>
    /// Whether the document has a write or deletion that is neither part of the conflict nor a decision about it.
    /// </summary>
    public static bool WasWrittenSince(Conflict conflict, VersionSet versions) =>
        WasWrittenSince(conflict, versions, record => record.Settlement.Kind != SettlementKind.Overwritten);

    /// <param name="counts">The settlements whose results do not count as later writes.</param>
    private static bool WasWrittenSince(Conflict conflict, VersionSet versions, Func<SettlementRecord, bool> counts)
    {
        if (conflict.Live is not null)
        {
            return false;
        }

        if (versions.IsEmpty)
        {
            return !conflict.Last!.Result.IsDeletion || !counts(conflict.Last);
        }

        return !versions.Versions.All(version => conflict.Settlements.Any(record => record.Made(version) && counts(record)));
    }

    private static bool HasSeen(ConflictResolve resolve, Conflict conflict, DocumentCollection collection, in ApplyContext context)
    {
        if (!KeepsUnseen(context))
        {
            return resolve.Expected is null || resolve.Expected == collection.Get(conflict.Key)?.Rev;
        }

        if (resolve.Expected is not null)
        {
            // Earlier releases offer only the revision of the readable document.
            return resolve.Expected == RevOf(collection, conflict.Key) || resolve.Expected == collection.Get(conflict.Key)?.Rev;
        }

        return !WasWrittenSince(conflict, collection.Versions(conflict.Key));
    }

    /// <summary>
    /// A key that is used again after a drop can have a second conflict with the same id. An undo must not go back to the
    /// first.
    /// </summary>
    private static Conflict WithoutEarlierDocuments(Conflict conflict)
    {
        if (conflict.Last is not { } last)
        {
            return conflict;
        }

        var createdAt = last.Settlement.Versions.Max(version => (HlcTimestamp?)version.CreatedAt);
        return conflict with { Settlements = [.. conflict.Settlements.Where(record => record == last || record.Result.At >= createdAt)] };
    }

    /// <summary>
    /// Adds the write that a resolution is about to replace to the conflict's history, so that an undo restores it.
    /// </summary>
    private void LogLaterWrite(DocumentCollection collection, Conflict conflict, in ApplyContext context)
    {
        var versions = collection.Versions(conflict.Key);
        if (!KeepsUnseen(context) || versions.IsEmpty || !WasWrittenSince(conflict, versions, _ => true))
        {
            return;
        }

        var write = versions.Latest;
        var settlement = new Settlement(conflict.Id, collection.Strategy, SettlementKind.Overwritten, conflict.Versions.Versions);
        regions.Conflicts.Settle(collection.Name, conflict.Key, settlement, write, context);

        var change = ChangeOf(regions.Self, collection, write.IsDeletion ? ChangeKind.Delete : ChangeKind.Update, write.At);
        regions.Offer(change with { Key = conflict.Key, Version = write, Settlement = settlement, Again = true }, context);
    }

    /// <summary>
    /// The settlement that keeps a Manual conflict open when a refused deletion rewrites its document; null if it has none.
    /// </summary>
    private Settlement? StillOpen(DocumentCollection collection, string key, in ApplyContext context)
    {
        if (!KeepsUnseen(context) || collection.Strategy != ConflictStrategy.Manual)
        {
            return null;
        }

        if ((ConflictOf(collection, key) ?? ClosedByDrop(collection, key)) is not { } id)
        {
            return null;
        }

        var versions = regions.Conflicts.Get(id)!.Versions;
        return new Settlement(
            id, collection.Strategy, SettlementKind.Undone, versions.Versions, versions.Latest.Region, context.Reason);
    }

    /// <summary>
    /// Runs before a drop. A reopened conflict outlives its versions, and would otherwise stay open without a collection. Each
    /// document keeps its value, because another region can refuse the drop.
    /// </summary>
    private void CloseReopened(DocumentCollection collection, in ApplyContext context)
    {
        if (!KeepsUnseen(context))
        {
            return;
        }

        foreach (var conflict in regions.Conflicts.ReopenedIn(collection.Name))
        {
            var before = collection.Versions(conflict.Key);
            if (before.IsConflict || before.IsEmpty)
            {
                continue;
            }

            var settlement = new Settlement(
                conflict.Id, collection.Strategy, SettlementKind.Overwritten, conflict.Versions.Versions, Reason: DroppedReason);
            Write(collection, conflict.Key, before, Next(before, regions.Self, before.Latest.Value, context), settlement, context);
        }
    }

    /// <returns>The id of the conflict that <see cref="CloseReopened"/> has closed, if the document is unchanged since.</returns>
    private string? ClosedByDrop(DocumentCollection collection, string key)
    {
        var versions = collection.Versions(key).Versions;
        return regions.Conflicts.Undecided(collection.Name, key)
            .FirstOrDefault(conflict => conflict.Last!.Settlement.Reason == DroppedReason && versions.Any(conflict.Last.Made))?.Id;
    }
}
