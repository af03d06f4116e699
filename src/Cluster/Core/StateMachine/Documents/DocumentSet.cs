using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>Collections by name, and how changes that were decided elsewhere are carried out on them.</summary>
internal sealed class DocumentSet
{
    private readonly CowTree<string, DroppedCollection> _dropped = new(StringComparer.Ordinal, dropped => StateSize.Of(dropped.Name));
    private readonly CowTree<string, StrategyHistory> _histories = new(
        StringComparer.Ordinal, history => StateSize.Of(history.Collection));
    private CowTree<string, DocumentCollection> _collections = New();
    private ByteCount _size = new();

    public int Count => _collections.Count;

    /// <summary>What all collections count for, and those that were dropped; see <see cref="StateSize"/>.</summary>
    public long Size => _size.Bytes + _dropped.Bytes + _histories.Bytes;

    public DocumentCollection? Get(string name) => _collections.TryGet(name, out var collection) ? collection : null;

    public IEnumerable<DocumentCollection> All() => _collections.All().Select(pair => pair.Value);

    public IEnumerable<DocumentCollection> Range(string prefix, string? from) => _collections.Range(prefix, from);

    public DocumentCollection Create(string name, ConflictStrategy strategy, HlcTimestamp at)
    {
        var collection = new DocumentCollection(name, strategy, at, _size);
        _collections.Set(name, collection);
        return collection;
    }

    public void Drop(string name)
    {
        _size.Bytes -= Get(name)?.Size ?? 0;
        _collections.Remove(name);
    }

    /// <summary>What is remembered of a collection that was dropped; null when it never was.</summary>
    public DroppedCollection? Dropped(string name) => _dropped.TryGet(name, out var dropped) ? dropped : null;

    /// <summary>The latest drop counts, and the latest strategy, in whichever order they come to light.</summary>
    public void Remember(DroppedCollection dropped)
    {
        var known = Dropped(dropped.Name) ?? dropped;
        var (later, other) = known.At > dropped.At ? (known, dropped) : (dropped, known);
        _dropped.Set(dropped.Name, later.Join(other.Strategy, other.StrategyAt));
    }

    public IEnumerable<DroppedCollection> AllDropped() => _dropped.All().Select(pair => pair.Value);

    public bool HasHistory(string name) => _histories.TryGet(name, out _);

    public StrategyHistory HistoryOf(string name) =>
        _histories.TryGet(name, out var history) ? history : StrategyHistory.Of(name, Get(name), Dropped(name));

    public void Remember(StrategyHistory history) => _histories.Set(history.Collection, history);

    public IEnumerable<StrategyHistory> AllHistories() => _histories.All().Select(pair => pair.Value);

    /// <summary>Takes over everything that another set holds.</summary>
    public void ReplaceWith(DocumentSet other) => (_collections, _size) = (other._collections, other._size);

    public FrozenDocuments Freeze() =>
        new([.. All().Select(collection => collection.Freeze())], _dropped.Freeze(), _histories.Freeze());

    /// <summary>Carries out a change. One that is older than what is there changes nothing: the later time wins.</summary>
    public void Apply(SyncEntry entry)
    {
        switch (entry.Operation)
        {
            case SyncOperation.CreateCollection:
                if (Get(entry.Collection) is null)
                {
                    Create(entry.Collection, entry.Strategy ?? ConflictStrategy.LastWriterWins, entry.At);
                }

                break;
            case SyncOperation.DropCollection:
                Drop(entry.Collection);
                break;
            case SyncOperation.Delete:
                if (Get(entry.Collection) is { } holder && !IsNewer(holder.Get(entry.Key!), entry.At))
                {
                    holder.Remove(entry.Key!);
                }

                break;
            default:
                if (Get(entry.Collection) is { } collection && !IsNewer(collection.Get(entry.Key!), entry.At))
                {
                    collection.Set(entry.Document!);
                }

                break;
        }
    }

    private static bool IsNewer(Document? document, HlcTimestamp than) => document is not null && document.ModifiedAt > than;

    private static CowTree<string, DocumentCollection> New() => new(StringComparer.Ordinal);
}

/// <summary>A collection that was dropped: what was last changed before is gone.</summary>
/// <param name="Strategy">The latest that it had.</param>
/// <param name="StrategyAt">Since when.</param>
internal sealed record DroppedCollection(string Name, HlcTimestamp At, ConflictStrategy Strategy, HlcTimestamp StrategyAt)
{
    /// <summary>The later of two strategies counts, as in <see cref="DocumentCollection.Join"/>.</summary>
    public DroppedCollection Join(ConflictStrategy strategy, HlcTimestamp at) =>
        at > StrategyAt || (at == StrategyAt && strategy > Strategy) ? this with { Strategy = strategy, StrategyAt = at } : this;
}

/// <summary>All collections as they were after one entry.</summary>
internal sealed record FrozenDocuments(
    IReadOnlyList<FrozenCollection> Collections,
    CowTree<string, DroppedCollection>.Frozen Dropped,
    CowTree<string, StrategyHistory>.Frozen Histories);
