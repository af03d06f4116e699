using System.Diagnostics;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Documents.Changes;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// Collections of documents with revisions: a writer who names the revision that it read is refused when somebody else was faster.
/// Every change also becomes an entry of the log that followers pull and, where there are other regions, a change for them.
/// </summary>
public sealed partial class DocumentTable(SyncTable sync, RegionTable regions, BlobTable blobs) : StateTable
{
    /// <summary>Expected of a document that must not exist.</summary>
    public const string Absent = "";

    public const int MaxCollections = 1000;

    private readonly DocumentSet _set = new();

    /// <summary>Collections.</summary>
    public int Count => _set.Count - (Get(Manifests) is null ? 0 : 1);

    /// <summary>Documents of all collections.</summary>
    public long Documents => Own.Sum(collection => (long)collection.Count);

    public ChangeIndex Changes => field ??= new ChangeIndex(name => _set.Get(name) is not null, sync);

    public DocumentCollection? Get(string collection) => _set.Get(collection);

    private IEnumerable<DocumentCollection> Own => _set.All().Where(collection => !AreManifests(collection.Name));

    /// <summary>Collections by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<DocumentCollection> Range(string prefix, string? from = null) =>
        _set.Range(prefix, from).Where(collection => !AreManifests(collection.Name));

    /// <summary>What there is as changes that would bring it about, in a fixed order; it may be read while the table goes on changing.</summary>
    public IEnumerable<SyncEntry> Export()
    {
        var frozen = _set.Freeze();
        return frozen.Collections.Where(collection => !AreManifests(collection.Name)).SelectMany(collection => collection.Documents.All()
            .Select(pair => SyncEntry.Of(collection.Name, pair.Value))
            .Prepend(SyncEntry.Of(collection.Name, collection.Strategy, collection.CreatedAt)));
    }

    /// <summary>The conflict that a document is in, or that waits again for a decision about it; null: there is none.</summary>
    public string? ConflictOf(DocumentCollection collection, string key) => collection.Versions(key) is { IsConflict: true } versions
        ? Conflict.IdOf(collection.Name, key, versions)
        : regions.Conflicts.Reopened(collection.Name, key, collection.Versions(key))?.Id;

    internal DocumentSet Set => _set;

    internal override long Size => _set.Size + _ownDrops.Size + _hidden.Size + Changes.Size;

    /// <summary>The records of drops and deletions, which are evicted when the quota needs their room.</summary>
    internal long EvictableBytes => _hidden.Size + _ownDrops.ClockBytes + Changes.TombstoneBytes;

    internal override StateFormat? Format => DocumentFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() =>
        DocumentRecords.Of(_set.Freeze()).Concat(_ownDrops.Freeze()).Concat(_hidden.Freeze()).Concat(Changes.Freeze())
            .Concat(FreezeRetention()).Concat(_creations.Freeze());

    internal override bool Restore(byte tag, ref ByteReader reader) =>
        DocumentRecords.Restore(tag, ref reader, _set)
        || _ownDrops.Restore(tag, ref reader)
        || _hidden.Restore(tag, ref reader)
        || Changes.Restore(tag, ref reader)
        || _creations.Restore(tag, ref reader)
        || RestoreRetention(tag, ref reader);

    /// <summary>Reduces <see cref="EvictableBytes"/> to at most this size. Each kind of record keeps up to a third of it.</summary>
    internal void Shorten(long bytes)
    {
        _hidden.Shorten(Math.Max(bytes - _ownDrops.ClockBytes - Changes.TombstoneBytes, bytes / 3));
        _ownDrops.Shorten(Math.Max(bytes - _hidden.Size - Changes.TombstoneBytes, bytes / 3));
        Changes.Shorten(bytes - _hidden.Size - _ownDrops.ClockBytes);
    }

    /// <summary>Gives the unresolved conflicts of an earlier log format their place in the changes.</summary>
    internal void BeginChanges(in ApplyContext context)
    {
        foreach (var conflict in regions.Conflicts.All().Where(conflict => conflict.IsCurrent))
        {
            Changes.Changed(conflict, isLogged: true, context);
        }
    }

    internal override void Restored()
    {
        RememberDeletions();
        KeepLosingBlobs();
        if (regions.Conflicts.KeepsLosers)
        {
            regions.Conflicts.KeepLosers(Discarding());
        }
    }

    internal CommandResult Apply(DocumentCommand command, in ApplyContext context) => Refusal(command) ?? Carry(command, context);

    /// <summary>What the command would be refused with; null when nothing stands in its way.</summary>
    internal CommandResult? Refusal(DocumentCommand command)
    {
        if (regions.IsOutboxFull)
        {
            return new RegionResult.OutboxFull();
        }

        return (command, Get(command.Collection)) switch
        {
            _ when AreManifests(command.Collection) => new DocumentResult.CollectionNotFound(),
            (CollectionCreate, _) => null,
            (_, null) => new DocumentResult.CollectionNotFound(),
            (DocumentPut put, { } collection) => Refused(collection, put.Key, put.Expected),
            (DocumentDelete delete, { } collection) => Refused(collection, delete.Key, delete.Expected),
            _ => null,
        };
    }

    /// <summary>Carries out a command in whose way nothing stands.</summary>
    internal CommandResult Carry(DocumentCommand command, in ApplyContext context)
    {
        if (command is CollectionCreate create)
        {
            return Create(create, context);
        }

        var collection = Get(command.Collection)!;
        return command switch
        {
            CollectionDrop drop => Drop(collection, drop, context),
            DocumentPut put => Put(collection, put, context),
            DocumentDelete delete => Delete(collection, delete, context),
            _ => throw new UnreachableException(command.GetType().Name),
        };
    }

    internal override string Area => "documents";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.Optional(Get(item.Name), (to, collection) => _ = item.Kind switch
    {
        ItemKind.Whole => to.Time(collection.CreatedAt),
        ItemKind.Contents => to.OptionalInt64(collection.Range("").Max(document => (long?)document.Sequence)),
        _ => to.OptionalInt64(collection.Get(item.Part)?.Sequence),
    });

    internal override long? Measure(StateItem item) => Get(item.Name) is not { } collection ? null
        : item.Kind == ItemKind.Whole ? StateSize.Of(item.Name)
        : collection.Get(item.Part) is { } document ? DocumentCollection.SizeOf(document)
        : null;

    private DocumentResult Create(CollectionCreate create, in ApplyContext context)
    {
        if (Get(create.Collection) is { } existing)
        {
            return CreateAgain(existing, create, context);
        }

        if (Count >= MaxCollections)
        {
            return new DocumentResult.TooManyCollections(MaxCollections);
        }

        var at = regions.Stamp(context.Time);
        NoteOwn(create, create.Strategy, at, context);
        var collection = Found(create.Collection, create.Strategy, at, context);
        var discards = create is { Strategy: ConflictStrategy.LastWriterWins, Losers: LoserPolicy.DiscardIfNew or LoserPolicy.Discard };
        var creation = CreationOf(collection, discards);
        NoteCreation(creation, context);
        UpdateKept(collection.Name, context);
        regions.Offer(_ => creation, context);
        return new DocumentResult.CollectionReady(Created: true);
    }

    private DocumentResult.CollectionDropped Drop(DocumentCollection collection, CollectionDrop drop, in ApplyContext context)
    {
        CloseReopened(collection, context);
        CloseKept(collection, context);
        var (count, at) = (collection.Count, regions.Stamp(context.Time));
        NoteOwn(drop, collection.Strategy, at, context);
        regions.Offer(self => ChangeOf(self, collection, ChangeKind.DropCollection, at), context);
        DropUpTo(collection, at, context);
        UpdateKept(collection.Name, context);
        return new DocumentResult.CollectionDropped(count);
    }

    private DocumentResult.Written Put(DocumentCollection collection, DocumentPut put, in ApplyContext context)
    {
        var current = collection.Get(put.Key);
        Separate(collection, put.Key, put.Region, context);
        var before = collection.Versions(put.Key);
        var version = Next(before, put.Region, put.Value, context, isAnew: before.IsEmpty && Forks.OriginOf(put.Key) != put.Key);
        Write(collection, put.Key, before, version, Overwriting(collection, put.Key, before), context);
        return new DocumentResult.Written(version.Rev, sync.Last, current is null);
    }

    private DocumentResult Delete(DocumentCollection collection, DocumentDelete delete, in ApplyContext context)
    {
        if (collection.Get(delete.Key) is null)
        {
            return new DocumentResult.NotFound();
        }

        Separate(collection, delete.Key, delete.Region, context);
        var before = collection.Versions(delete.Key);
        var version = Next(before, delete.Region, value: null, context);
        Write(collection, delete.Key, before, version, Overwriting(collection, delete.Key, before), context);
        return new DocumentResult.Deleted(version.Rev, sync.Last);
    }

    private CommandResult? Refused(DocumentCollection collection, string key, string? expected)
    {
        var current = collection.Get(key);
        var asExpected = expected switch
        {
            null => true,
            Absent => current is null,
            _ => current?.Rev == expected,
        };
        if (!asExpected)
        {
            return new DocumentResult.Conflict(current);
        }

        return collection.Strategy == ConflictStrategy.Manual && ConflictOf(collection, key) is { } conflict
            ? new RegionResult.ConflictOpen(conflict)
            : null;
    }

    private DocumentCollection Found(string name, ConflictStrategy strategy, HlcTimestamp at, in ApplyContext context)
    {
        var collection = _set.Create(name, strategy, at);
        if (AreManifests(name))
        {
            return collection;
        }

        sync.Append(SyncEntry.Of(name, strategy, at) with { Sequence = sync.Next }, context);
        Changes.Created(name, context);
        return collection;
    }

    /// <summary>The version that a write here and now makes: it has seen everything that is there.</summary>
    /// <param name="isAnew">
    /// Whether it is written under the name of a copy that is gone here. Elsewhere the copy may live on, with the counters of the document that it comes from:
    /// the time is higher than any of them.
    /// </param>
    private DocumentVersion Next(VersionSet before, string region, ReadOnlyMemory<byte>? value, in ApplyContext context, bool isAnew = false)
    {
        var at = regions.Stamp(context.Time);
        var floor = isAnew && regions.Forks == ForkNames.ByVersion ? Math.Max(regions.Forgotten, at.UnixMs) : regions.Forgotten;

        // The same string for all documents, and not one for each command that was read.
        region = region == regions.Self ? regions.Writer : region;
        var (generation, createdAt) = (1L, HlcTimestamp.Never);
        foreach (var version in before.AsSpan())
        {
            if (!version.IsDeletion)
            {
                generation = Math.Max(generation, version.Generation + 1);
                createdAt = version.CreatedAt < createdAt ? version.CreatedAt : createdAt;
            }
        }

        return new DocumentVersion(
            Region: region,
            Rev: Revisions.Next(before.IsEmpty ? null : before.Latest.Rev, generation, at, region, value.GetValueOrDefault().Span),
            Generation: generation,
            Value: value,
            CreatedAt: createdAt == HlcTimestamp.Never ? at : createdAt,
            At: at,
            Clock: regions.Rules.SeenBy(before).Next(region, floor));
    }
}
