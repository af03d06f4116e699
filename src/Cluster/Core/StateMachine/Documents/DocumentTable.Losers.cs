using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// From log format 12 on, a last-writer-wins collection keeps losing versions until their conflict is resolved, unless
/// it has chosen to discard them. Collections of earlier formats have made no such choice.
/// </summary>
public sealed partial class DocumentTable
{
    private readonly CollectionCreations _creations = new();

    /// <summary>
    /// Whether the document was written after an open conflict, whose resolution then keeps that write.
    /// </summary>
    public static bool HasLaterWrite(Conflict conflict, VersionSet versions) =>
        conflict.IsKept && WasWrittenSince(conflict, versions);

    public bool DiscardsLosers(DocumentCollection collection) => collection.Strategy == ConflictStrategy.LastWriterWins
        && _creations.Discards(collection.Name, collection.CreatedAt, DroppedAt(collection.Name));

    /// <summary>The conflict that a reader of the document is told of; null if there is none.</summary>
    public string? ReportedConflictOf(DocumentCollection collection, string key) =>
        ConflictOf(collection, key) ?? regions.Conflicts.KeptOf(collection.Name, key);

    /// <summary>Takes effect once, when the cluster is a region and has log format 12.</summary>
    internal void BeginKeepingLosers(in ApplyContext context)
    {
        if (!context.Rules.KeepsLosers || regions.Settings is null || regions.Conflicts.KeepsLosers)
        {
            return;
        }

        foreach (var collection in Own.Where(collection => collection.Strategy == ConflictStrategy.LastWriterWins))
        {
            NoteCreation(collection.Name, collection.CreatedAt, discards: false);
        }

        regions.Conflicts.KeepLosers(Discarding());
        regions.Conflicts.ReportKept(context);
    }

    private static ReadOnlyMemory<byte>? CurrentValue(DocumentCollection collection, string key)
    {
        var versions = collection.Versions(key);
        if (versions.IsEmpty)
        {
            return null;
        }

        return versions.Latest.Value;
    }

    private HlcTimestamp DroppedAt(string collection) => _set.Dropped(collection)?.At ?? HlcTimestamp.Zero;

    /// <summary>The conflicts of a dropped collection cannot be resolved, so they are not kept open.</summary>
    private bool Discards(string name) =>
        Get(name) is { } collection ? DiscardsLosers(collection) : _set.Dropped(name) is not null;

    private IEnumerable<string> Discarding() =>
        Own.Select(collection => collection.Name).Concat(_set.AllDropped().Select(dropped => dropped.Name))
            .Where(Discards);

    /// <summary>Call it after anything that can create or drop a collection.</summary>
    private void UpdateKept(string collection, in ApplyContext context)
    {
        if (regions.Conflicts.KeepsLosers)
        {
            regions.Conflicts.SetDiscarding(collection, Discards(collection), context);
        }
    }

    private void NoteCreation(string collection, HlcTimestamp at, bool discards)
    {
        // Without other regions, no creation can be concurrent.
        if (discards || regions.Settings is not null)
        {
            _creations.Add(collection, new Creation(at, discards), DroppedAt(collection));
        }
    }

    private void NoteCreation(ChangeEvent change, in ApplyContext context)
    {
        if (context.Rules.KeepsLosers
            && change is { Kind: ChangeKind.CreateCollection, Strategy: ConflictStrategy.LastWriterWins }
            && !AreManifests(change.Collection))
        {
            NoteCreation(change.Collection, change.StrategyAt, change.DiscardsLosers);
        }
    }

    private ChangeEvent CreationOf(string collection, ConflictStrategy strategy, Creation creation) => new(
        regions.Self, 0, ChangeKind.CreateCollection, creation.At, collection, strategy, creation.At,
        Key: creation.Discards ? ChangeEvent.DiscardingKey : null);

    private ChangeEvent CreationOf(DocumentCollection collection, bool discards) =>
        CreationOf(collection.Name, collection.Strategy, new Creation(collection.CreatedAt, discards));

    /// <summary>The creations of a collection, if one of them has chosen to discard losing versions.</summary>
    private IEnumerable<ChangeEvent> ExportCreations(DocumentCollection collection)
    {
        var creations = _creations.Of(collection.Name);
        return creations.Any(creation => creation.Discards)
            ? creations.Select(creation => CreationOf(collection.Name, ConflictStrategy.LastWriterWins, creation))
            : [];
    }

    private DocumentResult CreateAgain(DocumentCollection existing, CollectionCreate create, in ApplyContext context)
    {
        var discards = DiscardsLosers(existing);
        if (existing.Strategy != create.Strategy || (discards && create.Losers == LoserPolicy.Keep))
        {
            return new DocumentResult.CollectionDiffers(existing.Strategy);
        }

        if (create.Losers == LoserPolicy.Discard && existing.Strategy == ConflictStrategy.LastWriterWins)
        {
            // It is sent even if nothing changes here, because a region that was upgraded later has not stored it.
            foreach (var at in _creations.Of(existing.Name).Select(each => each.At).Append(existing.CreatedAt).Distinct().ToList())
            {
                NoteCreation(existing.Name, at, discards: true);
                regions.Offer(
                    _ => CreationOf(existing.Name, existing.Strategy, new Creation(at, Discards: true)), context);
            }

            UpdateKept(existing.Name, context);
        }

        return new DocumentResult.CollectionReady(Created: false);
    }

    /// <summary>Resolves a conflict without replacing what was written after it.</summary>
    private RegionResult.ConflictSettled KeepLaterWrite(
        DocumentCollection collection, Conflict conflict, ConflictChoice choice, in ApplyContext context)
    {
        var copies = choice == ConflictChoice.Fork ? CopiesOfLosers(collection, conflict) : [];
        LogLaterWrite(collection, conflict, context);
        Rewrite(collection, conflict, SettlementKind.Resolved, context.Reason, context);
        foreach (var (name, version) in copies)
        {
            var taken = collection.Versions(name).Join(version);
            Write(collection, name, taken, Next(taken, regions.Self, version.Value, context), Overwriting(collection, name, taken), context);
        }

        return Settled(collection, conflict);
    }

    /// <summary>The copies of the losing versions. The later write has replaced the winner knowingly.</summary>
    private List<(string Name, DocumentVersion Version)> CopiesOfLosers(DocumentCollection collection, Conflict conflict)
    {
        var winner = conflict.Versions.Latest;
        return [.. FreeNames(collection, conflict).Where(fork => fork.Version != winner)];
    }

    /// <summary>Writes the document's value again, because a settlement replicates only with a new version.</summary>
    private void Rewrite(
        DocumentCollection collection, Conflict conflict, SettlementKind kind, string? reason, in ApplyContext context)
    {
        var value = CurrentValue(collection, conflict.Key);

        // A deletion without a chosen region would read as a fork; see SettlementRecord.IsFork.
        var chosen = value is null ? regions.Writer : null;
        Settle(collection, conflict, value, new Settlement(conflict.Id, conflict.Strategy, kind, conflict.Versions.Versions, chosen, reason), context);
    }

    /// <summary>
    /// Runs before a drop, which deletes the losing versions that it has seen. Their conflicts would otherwise open again
    /// when the name is used for a new collection.
    /// </summary>
    private void CloseKept(DocumentCollection collection, in ApplyContext context)
    {
        if (collection.Strategy != ConflictStrategy.LastWriterWins)
        {
            return;
        }

        foreach (var conflict in regions.Conflicts.KeptIn(collection.Name))
        {
            // Another region can refuse the drop, so a newer conflict of the document must reach the log first.
            var before = collection.Versions(conflict.Key);
            if (Overwriting(collection, conflict.Key, before) is { } newer)
            {
                Write(collection, conflict.Key, before, Next(before, regions.Self, before.Latest.Value, context), newer, context);
            }
        }

        foreach (var conflict in regions.Conflicts.KeptIn(collection.Name))
        {
            Rewrite(collection, conflict, SettlementKind.Resolved, DroppedReason, context);
        }
    }

    /// <summary>
    /// Opens the conflicts again that <see cref="CloseKept"/> has closed for a drop that is refused here.
    /// </summary>
    private void ReopenKept(DocumentCollection collection, in ApplyContext context)
    {
        if (!regions.Conflicts.KeepsLosers || collection.Strategy != ConflictStrategy.LastWriterWins)
        {
            return;
        }

        var droppedAt = DroppedAt(collection.Name);
        foreach (var conflict in regions.Conflicts.All().Where(each => each.Collection == collection.Name).ToList())
        {
            var decision = conflict.Settlements.LastOrDefault(
                record => record.Settlement.Kind != SettlementKind.Overwritten);
            if (decision?.Settlement is { Kind: SettlementKind.Resolved, Reason: DroppedReason }
                && decision.Result.At > droppedAt)
            {
                Rewrite(collection, conflict, SettlementKind.Undone, context.Reason, context);
            }
        }
    }
}
