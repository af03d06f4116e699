using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>What operators do about conflicts and held deletions.</summary>
public sealed partial class DocumentTable
{
    internal CommandResult Resolve(ConflictResolve resolve, in ApplyContext context)
    {
        if (Settleable(resolve.Id, out var conflict, out var collection) is { } refused)
        {
            return refused;
        }

        var keepsLaterWrite = resolve.Choice is ConflictChoice.Latest or ConflictChoice.Fork
            && HasLaterWrite(conflict, collection.Versions(conflict.Key));
        var needsRev = !keepsLaterWrite || resolve.Expected is not null;
        if (needsRev && !HasSeen(resolve, conflict, collection, context))
        {
            return new RegionResult.DocumentMoved(collection.Get(conflict.Key));
        }

        if (keepsLaterWrite)
        {
            return KeepLaterWrite(collection, conflict, resolve.Choice, context);
        }

        var versions = conflict.Versions;
        var chosen = resolve.Choice switch
        {
            ConflictChoice.Latest => versions.Latest,
            ConflictChoice.Region when resolve.Region is { } region =>
                context.Rules.RenamesRestoredWriters ? conflict.VersionOf(region) : versions.From(region),
            _ => null,
        };
        if (resolve.Choice == ConflictChoice.Region && chosen is null)
        {
            return new RegionResult.NoSuchVersion([.. versions.Versions.Select(version => version.Region).Distinct()]);
        }

        if (AreManifests(collection.Name) && resolve.Choice == ConflictChoice.Value && (resolve.Value is not { } given || BlobContent.Read(given) is null))
        {
            return new RegionResult.NoSuchVersion([.. versions.Versions.Select(version => version.Region).Distinct()]);
        }

        LogLaterWrite(collection, conflict, context);
        var settlement = new Settlement(conflict.Id, collection.Strategy, SettlementKind.Resolved, versions.Versions, chosen?.Region, context.Reason);
        if (resolve.Choice == ConflictChoice.Fork)
        {
            return Fork(collection, conflict, settlement, context);
        }

        return Settle(collection, conflict, resolve.Choice == ConflictChoice.Value ? resolve.Value : chosen!.Value, settlement, context);
    }

    internal CommandResult Undo(ConflictUndo undo, in ApplyContext context, string? expected = null)
    {
        if (Settleable(undo.Id, out var conflict, out var collection) is { } refused)
        {
            return refused;
        }

        if (expected is not null && expected != RevOf(collection, conflict.Key))
        {
            return new RegionResult.DocumentMoved(collection.Get(conflict.Key));
        }

        if (!CanUndo(conflict))
        {
            return new RegionResult.NothingToUndo();
        }

        var versions = conflict.Versions;
        var before = collection.Versions(conflict.Key);
        if (!undo.Force && conflict.Last is { } last && !before.IsOnly(last.Result))
        {
            return new RegionResult.DocumentMoved(collection.Get(conflict.Key));
        }

        foreach (var name in CopiesToUndo(collection, conflict))
        {
            var copy = collection.Versions(name);
            Write(collection, name, copy, Next(copy, regions.Self, value: null, context), settlement: null, context);
        }

        var target = Undone(KeepsUnseen(context) ? WithoutEarlierDocuments(conflict) : conflict);
        var settlement = new Settlement(conflict.Id, collection.Strategy, SettlementKind.Undone, versions.Versions, target?.Chosen, context.Reason);
        return target is { } back
            ? Settle(collection, conflict, back.Value, settlement, context)
            : Fork(collection, conflict, settlement, context);
    }

    /// <summary>What a conflict goes back to. Null: each version lives on under a name of its own.</summary>
    private static (ReadOnlyMemory<byte>? Value, string? Chosen)? Undone(Conflict conflict)
    {
        var (all, latest) = (conflict.Versions.Versions, conflict.Versions.Latest);
        var living = all.Where(version => !version.IsDeletion).ToList();
        switch (conflict.Settlements)
        {
            // What the strategy made of it is undone by taking what it did not.
            case [] when conflict.Strategy == ConflictStrategy.LastWriterWins:
                return Of(all.First(version => version != latest));
            case [] when living.Count == 1:
                return Of(all.First(version => version.IsDeletion));

            // What somebody decided, by what the decision before it had made, or the strategy.
            case [.., var earlier, _]:
                return earlier.IsFork ? null : (earlier.Result.Value, earlier.Settlement.Chosen);
            case [{ Settlement: { Strategy: ConflictStrategy.Fork, Kind: SettlementKind.Resolved } }] when living.Count > 0:
                return living.Count == 1 ? Of(living[0]) : null;
            default:
                return Of(latest);
        }

        static (ReadOnlyMemory<byte>? Value, string? Chosen) Of(DocumentVersion version) => (version.Value, version.Region);
    }

    /// <summary>The documents that the last decision made of the versions, as far as they are as it made them.</summary>
    private IEnumerable<string> CopiesToUndo(DocumentCollection collection, Conflict conflict)
    {
        // A collection that forks by itself goes back to copies.
        var deletesCopies = regions.Forks == ForkNames.ByVersion && collection.Strategy != ConflictStrategy.Fork;
        if (conflict.Last is not { } last || !(last.IsFork || deletesCopies))
        {
            yield break;
        }

        var decision = last.Result;
        foreach (var name in NamesOf(conflict))
        {
            var before = collection.Versions(name);
            if (collection.ForkOf(name) is null
                && before.Single is { } made
                && made.Region == decision.Region
                && made.At > decision.At
                && conflict.Versions.Versions.Any(made.HasSameValue))
            {
                yield return name;
            }
        }
    }

    /// <summary>Whether there is something to take back: a decision, or what a strategy made of two versions.</summary>
    public static bool CanUndo(Conflict conflict) => conflict.Last is { } last
        ? last.Settlement.Kind != SettlementKind.Undone
        : conflict.Strategy == ConflictStrategy.Fork || (conflict.Strategy == ConflictStrategy.LastWriterWins && conflict.Versions.Versions.Count == 2);

    internal CommandResult Release(DeletionGuardRelease release, in ApplyContext context)
    {
        var taken = regions.DeletionGuards.Take(release.Collection, release.Max);
        foreach (var change in taken)
        {
            Accept(change, guarded: false, context);
        }

        return LetGo(release.Collection, taken.Count, context);
    }

    internal CommandResult Refuse(DeletionGuardRefuse refuse, in ApplyContext context)
    {
        var taken = regions.DeletionGuards.Take(refuse.Collection, refuse.Max);
        foreach (var change in taken)
        {
            Keep(change, context);
        }

        return LetGo(refuse.Collection, taken.Count, context);
    }

    private CommandResult LetGo(string collection, int count, in ApplyContext context)
    {
        if (count == 0)
        {
            return new RegionResult.NoDeletionsHeld();
        }

        context.Events.Add(new StateEvent.DeletionGuardChanged(collection));
        return new RegionResult.DeletionGuardMoved(count, regions.DeletionGuards.Get(collection)?.Held ?? 0);
    }

    /// <summary>
    /// Writes what was to be deleted anew: it has seen the deletion, so it comes back where that was made. Where nothing is left that could stay,
    /// the deletion is taken in like any other: the regions know of it, and this one must not be alone in forgetting it.
    /// </summary>
    private void Keep(ChangeEvent deletion, in ApplyContext context)
    {
        var collection = Get(deletion.Collection);
        if (collection is not null && deletion is { Key: { } key, Version: { } version })
        {
            if (regions.Forks == ForkNames.ByVersion || collection.Get(key) is null)
            {
                // The deletion may have seen what is shown as a copy.
                Separate(collection, key, regions.Self, context);
            }

            if (collection.Get(key) is { } document)
            {
                Keep(collection, document, version, context);
                return;
            }
        }
        else if (collection is not null)
        {
            KeepAll(collection, deletion, context);
            return;
        }

        Accept(deletion, guarded: false, context);
    }

    private void Keep(DocumentCollection collection, Document document, DocumentVersion deletion, in ApplyContext context)
    {
        var before = collection.Versions(document.Key);
        var seen = before.Join(deletion);
        var settlement = seen.IsConflict
            ? new Settlement(
                Conflict.IdOf(collection.Name, document.Key, seen), collection.Strategy, SettlementKind.Resolved, seen.Versions, document.Region, context.Reason)
            : null;
        if (before.IsConflict
            && regions.Conflicts.Get(Conflict.IdOf(collection.Name, document.Key, before)) is { IsKept: true })
        {
            // Refusing a deletion decides nothing about the versions that had lost before it.
            settlement = Overwriting(collection, document.Key, seen) ?? Overwriting(collection, document.Key, before);
        }

        settlement = StillOpen(collection, document.Key, context) ?? settlement;
        Write(collection, document.Key, before, Next(seen, regions.Self, document.Value, context), settlement, context);
    }

    private void KeepAll(DocumentCollection collection, ChangeEvent drop, in ApplyContext context)
    {
        // What is shown as forks has no document of its own yet that could stay.
        foreach (var (name, _) in collection.AllVersions().Where(pair => pair.Value.IsConflict).ToList())
        {
            Separate(collection, name, regions.Self, context);
        }

        foreach (var (key, value) in ValuesToKeep(collection, KeepsUnseen(context)).ToList())
        {
            var before = collection.Versions(key);
            var settlement = StillOpen(collection, key, context) ?? Overwriting(collection, key, before);
            Write(collection, key, before, Next(before, regions.Self, value, context), settlement, context);
        }

        ReopenKept(collection, context);
        var discards = DiscardsLosers(collection);
        collection.Join(collection.Strategy, regions.Stamp(context.Time));
        var creation = CreationOf(collection, discards);
        regions.Offer(creation, context);
        if (KeepsHistory(collection.Name, context))
        {
            Accept(creation, guarded: false, context);
            Accept(drop, guarded: false, context);
            return;
        }

        DropUpTo(collection, drop.At, context);
    }

    /// <param name="withConflicts">Includes the conflicts in which a deletion hides the other versions.</param>
    private IEnumerable<(string Key, ReadOnlyMemory<byte>? Value)> ValuesToKeep(DocumentCollection collection, bool withConflicts)
    {
        foreach (var document in collection.Range("").Where(document => collection.ForkOf(document.Key) is null))
        {
            yield return (document.Key, document.Value);
        }

        foreach (var (key, _) in collection.OwnVersions())
        {
            if (withConflicts && collection.Get(key) is null && ConflictOf(collection, key) is not null)
            {
                yield return (key, null);
            }
        }
    }

    private RegionResult? Settleable(string id, out Conflict conflict, out DocumentCollection collection)
    {
        (conflict, collection) = (null!, null!);
        if (regions.Conflicts.Get(id) is not { } known || Get(known.Collection) is not { } holder)
        {
            return new RegionResult.ConflictNotFound();
        }

        if (HasLostItsBlobs(known))
        {
            return new RegionResult.ConflictNotFound();
        }

        (conflict, collection) = (known, holder);
        if (regions.IsOutboxFull)
        {
            return new RegionResult.OutboxFull();
        }

        var versions = holder.Versions(known.Key);
        var standing = versions.IsConflict ? Conflict.IdOf(holder.Name, known.Key, versions) : id;
        return standing == id ? null : new RegionResult.OtherConflict(standing);
    }

    private RegionResult.ConflictSettled Settle(
        DocumentCollection collection, Conflict conflict, ReadOnlyMemory<byte>? value, Settlement settlement, in ApplyContext context)
    {
        var before = collection.Versions(conflict.Key);
        Write(collection, conflict.Key, before, Next(before, regions.Self, value, context), settlement, context);
        return Settled(collection, conflict);
    }

    private RegionResult.ConflictSettled Fork(DocumentCollection collection, Conflict conflict, Settlement settlement, in ApplyContext context)
    {
        var kept = KeptByFork(conflict);
        if (regions.Forks == ForkNames.ByVersion)
        {
            Separate(collection, conflict.Key, regions.Self, context);
        }

        var before = collection.Versions(conflict.Key);
        Write(collection, conflict.Key, before, Next(before, regions.Self, kept?.Value, context), settlement with { Chosen = kept?.Region }, context);
        foreach (var (name, version) in FreeNames(collection, conflict).Where(fork => fork.Version != kept))
        {
            // Whatever is written under a copy's name has seen the version that gave it.
            var taken = regions.Forks == ForkNames.ByPosition ? collection.Versions(name) : collection.Versions(name).Join(version);
            Write(collection, name, taken, Next(taken, regions.Self, version.Value, context), Overwriting(collection, name, taken), context);
        }

        return Settled(collection, conflict);
    }

    /// <summary>The version that keeps the document's key.</summary>
    private DocumentVersion? KeptByFork(Conflict conflict) => regions.Forks == ForkNames.ByVersion
        ? conflict.Versions.Versions.Where(version => !version.IsDeletion).Max(DocumentVersion.ByTime)
        : null;

    private IEnumerable<string> NamesOf(Conflict conflict) => regions.Forks == ForkNames.ByPosition
        ? ForksByPosition.NamesOf(conflict.Key)
        : conflict.Versions.Versions.Select(version => Forks.NameOf(conflict.Key, version));

    /// <summary>Each version that is a document, with a name that nothing is read under.</summary>
    private IEnumerable<(string Name, DocumentVersion Version)> FreeNames(DocumentCollection collection, Conflict conflict)
    {
        var living = conflict.Versions.Versions.Where(version => !version.IsDeletion);
        return regions.Forks == ForkNames.ByPosition
            ? ForksByPosition.NamesOf(conflict.Key).Where(name => ForksByPosition.IsFree(collection, name, conflict.Key)).Zip(living)
            : living.Select(version => (Name: Forks.NameOf(conflict.Key, version), version)).Where(fork => collection.Get(fork.Name) is null);
    }

    private RegionResult.ConflictSettled Settled(DocumentCollection collection, Conflict conflict) =>
        new(conflict.Id, regions.Conflicts.Get(conflict.Id)?.Status ?? ConflictStatus.Resolved, collection.Get(conflict.Key)?.Rev);
}
