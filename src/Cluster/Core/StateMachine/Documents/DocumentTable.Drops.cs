using System.Numerics;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// Drops and strategies from log format 9 on. A drop still removes the versions that were written before its time, because regions
/// on earlier releases read it that way. Only the dropping region knows which of those versions it had seen. When it receives
/// another one, it sends that version again with a time just after the drop, so that the version survives in every region.
/// </summary>
public sealed partial class DocumentTable
{
    private readonly OwnDrops _ownDrops = new();
    private readonly HiddenWrites _hidden = new();

    private static bool KeepsUnseen(in ApplyContext context) => context.Rules.KeepsUnseenWrites;

    /// <summary>
    /// A time less than half a millisecond after a drop. Versions keep their order, so that the last writer still wins: the offset
    /// shrinks with a version's age, which is rounded to 11 significant bits.
    /// </summary>
    private static HlcTimestamp TimeAfter(HlcTimestamp droppedAt, HlcTimestamp writtenAt)
    {
        const int FractionBits = 10;
        const long MaxAgeMs = (1L << 40) - 1;
        const long MaxOffset = 32 << FractionBits;
        var ageMs = Math.Clamp(droppedAt.UnixMs - writtenAt.UnixMs, 0, MaxAgeMs);
        var exponent = Math.Max(BitOperations.Log2((ulong)ageMs) - FractionBits, 0);
        var rank = ((long)exponent << FractionBits) + (ageMs >> exponent);
        return new HlcTimestamp(droppedAt.Value + MaxOffset - rank);
    }

    private bool KeepsHistory(string collection, in ApplyContext context) =>
        KeepsUnseen(context) && regions.Settings is not null && !AreManifests(collection);

    /// <summary>Records a creation or a drop that this region makes. Call it before the collection changes.</summary>
    private void NoteOwn(DocumentCommand command, ConflictStrategy strategy, HlcTimestamp at, in ApplyContext context)
    {
        var name = command.Collection;
        if (!KeepsHistory(name, context))
        {
            return;
        }

        if (command is CollectionCreate)
        {
            _set.Remember(_set.HistoryOf(name).WithCreation(strategy, at));
            return;
        }

        _set.Remember(_set.HistoryOf(name).WithDrop(strategy, at));
        _ownDrops.Add(Get(name)!, _set.Dropped(name)?.At ?? HlcTimestamp.Zero, at);
    }

    private AcceptOutcome AcceptWithHistory(ChangeEvent change, bool guarded, in ApplyContext context)
    {
        if (change.Kind == ChangeKind.DropCollection)
        {
            return AcceptDropWithHistory(change, guarded, context);
        }

        var isDropped = change.At <= _set.Dropped(change.Collection)?.At;
        if (_hidden.TakeReturned(change, regions.Writer, isDropped) is { IsCovered: true } covered)
        {
            LogCovered(change, covered.DroppedAt, context);
        }

        var history = _set.HistoryOf(change.Collection).WithCreation(change.Strategy, change.StrategyAt);
        if (!isDropped && ManualAgain(change, history) is { } creation)
        {
            history = history.WithCreation(ConflictStrategy.Manual, creation.At);
            regions.See(creation.At);
            regions.Offer(creation, context);
        }

        _set.Remember(history);
        if (!isDropped && Get(change.Collection) is null)
        {
            var strategy = history.Current ?? change.Strategy;
            Found(change.Collection, strategy, history.CreatedAt(strategy), context);
        }

        Follow(history, context);
        if (!isDropped)
        {
            return change.Version is null
                ? AcceptOutcome.Applied
                : AcceptVersion(Get(change.Collection)!, change, guarded, context);
        }

        return _ownDrops.Judge(change, context) is { } droppedAt
            ? KeepAfter(droppedAt, change, context)
            : AcceptOutcome.Stale;
    }

    private AcceptOutcome AcceptDropWithHistory(ChangeEvent drop, bool guarded, in ApplyContext context)
    {
        _ownDrops.NoteOther(drop);
        var known = _set.HistoryOf(drop.Collection);
        var history = HistoryWith(drop);
        var isSuperseded = drop.At <= _set.Dropped(drop.Collection)?.At;
        if (isSuperseded && ReferenceEquals(history, known))
        {
            return AcceptOutcome.Stale;
        }

        var collection = Get(drop.Collection);
        if (collection is not null && !isSuperseded)
        {
            if (guarded && regions.Holds(drop, collection.Count, collection.Count, context))
            {
                return AcceptOutcome.Held;
            }

            KeepUnsent(collection, drop.At, context);
            NoteHidden(collection, drop.At);

            // A write that was kept can have added a creation.
            history = HistoryWith(drop);
        }

        _set.Remember(history);
        _set.Remember(DropOf(drop));
        if (collection is not null)
        {
            DropUpTo(collection, _set.Dropped(drop.Collection)!.At, context);
        }

        Follow(history, context);
        return AcceptOutcome.Applied;
    }

    /// <summary>As in <see cref="KeepAfter"/>, for a write that is later than the drop but had not seen it.</summary>
    private ChangeEvent? ManualAgain(ChangeEvent write, StrategyHistory history)
    {
        var droppedAt = history.DroppedAt(ConflictStrategy.Manual);
        if (write is not { Strategy: ConflictStrategy.Manual, Version.IsDeletion: false, Number: > 0, Again: false }
            || history.CreatedAt(ConflictStrategy.Manual) > droppedAt)
        {
            return null;
        }

        var at = new HlcTimestamp(droppedAt.Value + 1);
        return new ChangeEvent(regions.Self, 0, ChangeKind.CreateCollection, at, write.Collection, ConflictStrategy.Manual, at);
    }

    private StrategyHistory HistoryWith(ChangeEvent drop) =>
        _set.HistoryOf(drop.Collection).WithCreation(drop.Strategy, drop.StrategyAt).WithDrop(drop.Strategy, drop.At);

    /// <summary>Gives the collection the strategy that its history determines.</summary>
    private void Follow(StrategyHistory history, in ApplyContext context)
    {
        if (history.Current is not { } strategy)
        {
            return;
        }

        if (Get(history.Collection) is not { } collection)
        {
            if (history.Active is not null)
            {
                Found(history.Collection, strategy, history.CreatedAt(strategy), context);
            }

            return;
        }

        var former = collection.Strategy;
        collection.SetStrategy(strategy, history.CreatedAt(strategy));
        if (strategy != former)
        {
            Restyle(collection, context);
        }
    }

    /// <summary>
    /// No other region can have seen a write that is still in the outbox, so the document need not vanish even briefly.
    /// </summary>
    private void KeepUnsent(DocumentCollection collection, HlcTimestamp droppedAt, in ApplyContext context)
    {
        foreach (var change in regions.Unsent(collection.Name))
        {
            if (change is not { Again: false, Key: { } key, Version: { IsDeletion: false } version } || change.At > droppedAt)
            {
                continue;
            }

            if (collection.Versions(key).Versions.Any(current => current.Rev == version.Rev))
            {
                KeepAfter(droppedAt, change, context);
            }
        }
    }

    private void NoteHidden(DocumentCollection collection, HlcTimestamp droppedAt)
    {
        foreach (var (key, versions) in collection.AllVersions())
        {
            foreach (var own in versions.Versions.Where(version => version.Region == regions.Writer && version.At <= droppedAt && !version.IsDeletion))
            {
                _hidden.Add(new HiddenWrite(collection.Name, key, own.Dot, droppedAt, IsCovered: false));
            }
        }
    }

    /// <summary>
    /// A version has returned after a drop, but a later change here covers it. Logs it as a conflict with that drop.
    /// </summary>
    private void LogCovered(ChangeEvent returned, HlcTimestamp droppedAt, in ApplyContext context)
    {
        const string Reason =
            "A concurrent drop had not seen this version. The document changed again before the version returned.";
        var version = returned.Version!;
        var dropping = returned.Origin != regions.Self
            ? returned.Origin
            : regions.Settings!.Regions.First(region => region != regions.Self);
        var clock = VectorClock.Empty.Next(dropping, floor: version.Clock[dropping]);
        var drop = new DocumentVersion(
            dropping, Revisions.Next(version.Rev, 1, droppedAt, dropping, []), 1, Value: null, droppedAt, droppedAt, clock);

        // The revision sets the id apart from those of the document's other conflicts.
        var versions = VersionSet.Of([version, drop]);
        var id = Conflict.IdOf(returned.Collection, $"{returned.Key}\0{version.Rev}", versions);
        var isKept = regions.Conflicts.KeepsLosers && returned.Strategy == ConflictStrategy.LastWriterWins;
        var kind = isKept ? SettlementKind.Overwritten : SettlementKind.Resolved;
        var settlement = new Settlement(id, returned.Strategy, kind, versions.Versions, version.Region, Reason);
        regions.Conflicts.Settle(returned.Collection, returned.Key!, settlement, version, context);
        regions.Offer(
            returned with { Origin = regions.Self, Number = 0, Settlement = settlement, SentMs = 0, Again = true }, context);
    }

    /// <summary>
    /// Applies and sends a version again with a time just after a drop. Its clock stays, and so do its conflicts.
    /// </summary>
    private AcceptOutcome KeepAfter(HlcTimestamp droppedAt, ChangeEvent change, in ApplyContext context)
    {
        var version = change.Version!;
        var at = TimeAfter(droppedAt, version.At);

        // Regions that keep the same version independently must derive the same revision.
        var rev = Revisions.Next(
            version.Clock.ToString(), version.Generation, at, version.Region, version.Value.GetValueOrDefault().Span);
        var kept = change with
        {
            Origin = regions.Self,
            Number = 0,
            At = at,
            Version = version with { Rev = rev, At = at },
            Settlement = null,
            SentMs = 0,
            Again = true,
        };

        // A write to a Manual collection counts as its creation, so that a concurrent change of the strategy decides no conflict.
        if (change.Strategy == ConflictStrategy.Manual && !version.IsDeletion)
        {
            kept = kept with { StrategyAt = new HlcTimestamp(droppedAt.Value + 1) };
        }

        if (Get(change.Collection)?.Versions(change.Key!).Versions.Any(current => current.Rev == rev) == true)
        {
            return AcceptOutcome.Stale;
        }

        // It is sent even if a later change covers it here, because that change may not have seen it either.
        regions.Offer(kept, context);
        return Accept(kept, guarded: false, context);
    }

    /// <summary>The drops of all collections, and the creations that the collections themselves do not show.</summary>
    private IEnumerable<ChangeEvent> ExportHistories()
    {
        foreach (var dropped in _set.AllDropped().Where(dropped => !_set.HasHistory(dropped.Name)))
        {
            yield return new ChangeEvent(
                regions.Self, 0, ChangeKind.DropCollection, dropped.At, dropped.Name, dropped.Strategy, dropped.StrategyAt);
        }

        foreach (var history in _set.AllHistories())
        {
            foreach (var strategy in history.Drops())
            {
                // A drop carries the creation that it removed, and not a later one.
                var at = history.DroppedAt(strategy);
                var createdAt = history.CreatedAt(strategy) <= at ? history.CreatedAt(strategy) : HlcTimestamp.Zero;
                yield return new ChangeEvent(
                    regions.Self, 0, ChangeKind.DropCollection, at, history.Collection, strategy, createdAt);
            }

            foreach (var strategy in history.Creations().Where(strategy => strategy != Get(history.Collection)?.Strategy))
            {
                var at = history.CreatedAt(strategy);
                yield return new ChangeEvent(regions.Self, 0, ChangeKind.CreateCollection, at, history.Collection, strategy, at);
            }
        }
    }
}
