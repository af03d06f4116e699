namespace Quorate.Core.StateMachine.Documents.Versions;

/// <summary>Documents under one name, ordered by key (ordinal), and beside them what regions have to remember of each.</summary>
/// <remarks>
/// Invariants: 1. a key has a set of versions of its own only when one document does not say it all: several versions, or a deletion;
/// 2. a document that is shown as a fork of another key has no version of its own that is no deletion.
/// </remarks>
public sealed class DocumentCollection
{
    private readonly CowTree<string, Document> _documents = new(StringComparer.Ordinal, SizeOf);
    private readonly CowTree<string, VersionSet> _versions = new(StringComparer.Ordinal, set => set.Versions.Sum(version => version.Cost));
    private readonly CowTree<string, string> _forks = new(StringComparer.Ordinal, StateSize.Of);
    private readonly ByteCount _all;

    // Derived from the documents. Manifests of blobs have no sequence numbers, and are left out.
    private readonly CowTree<long, Document> _bySequence = new(Comparer<long>.Default);

    // What the versions of a key would be called as copies, shown or not, while there are several.
    private readonly Dictionary<string, string> _copies = new(StringComparer.Ordinal);

    /// <param name="all">What all collections of the set count for.</param>
    internal DocumentCollection(string name, ConflictStrategy strategy, HlcTimestamp createdAt, ByteCount all)
    {
        (Name, Strategy, CreatedAt, _all) = (name, strategy, createdAt, all);
        all.Bytes += Size;
    }

    public string Name { get; }

    public ConflictStrategy Strategy { get; private set; }

    /// <summary>When it was created with its strategy.</summary>
    public HlcTimestamp CreatedAt { get; private set; }

    /// <summary>Documents that can be read.</summary>
    public int Count => _documents.Count;

    /// <summary>The sequence number of the newest change among the documents; 0 if none has one.</summary>
    internal long LastSequence => _bySequence.Count == 0 ? 0 : _bySequence.Last.Key;

    /// <summary>Bytes of all values that can be read.</summary>
    public long Bytes { get; private set; }

    /// <summary>What it counts for with everything that is remembered of it; see <see cref="StateSize"/>.</summary>
    internal long Size => StateSize.Of(Name) + _documents.Bytes + _versions.Bytes + _forks.Bytes;

    public Document? Get(string key) => _documents.TryGet(key, out var document) ? document : null;

    /// <summary>Documents by key with a prefix, from <paramref name="from"/> (excluded) on. The collection must not change meanwhile.</summary>
    public IEnumerable<Document> Range(string prefix, string? from = null) => _documents.Range(prefix, from);

    /// <summary>The documents whose last change has a higher sequence number, in that order.</summary>
    internal IEnumerable<Document> ChangedAfter(long sequence) => _bySequence.From(sequence + 1).Select(pair => pair.Value);

    /// <summary>The versions of a document of which none has seen another; deletions among them.</summary>
    public VersionSet Versions(string key) =>
        _versions.TryGet(key, out var set) ? set
        : Get(key) is { } document && ForkOf(key) is null ? VersionSet.Of(DocumentVersion.Of(document))
        : VersionSet.Empty;

    /// <summary>Whether a conflict is shown as documents of their own.</summary>
    internal bool HasForks => _forks.Count > 0;

    /// <summary>The key whose conflict a document comes from; null when it is no fork.</summary>
    public string? ForkOf(string key) => _forks.TryGet(key, out var origin) ? origin : null;

    /// <summary>Documents that are shown as forks, each with the key whose conflict it comes from.</summary>
    internal IEnumerable<KeyValuePair<string, string>> AllForks => _forks.All();

    /// <summary>The key that has a version which is called so as a copy, shown or not; null when none has.</summary>
    internal string? KeyOfCopy(string name) => _copies.GetValueOrDefault(name);

    /// <summary>Every key with its versions. The collection must not change meanwhile.</summary>
    public IEnumerable<KeyValuePair<string, VersionSet>> AllVersions() =>
        _documents.All()
            .Where(pair => ForkOf(pair.Key) is null && !_versions.TryGet(pair.Key, out _))
            .Select(pair => KeyValuePair.Create(pair.Key, VersionSet.Of(DocumentVersion.Of(pair.Value))))
            .Concat(OwnVersions());

    /// <summary>Keys of which one document does not say it all.</summary>
    internal IEnumerable<KeyValuePair<string, VersionSet>> OwnVersions() => _versions.All();

    internal void Set(Document document, string? forkOf = null)
    {
        var before = Size;
        Unindex(document.Key);
        Bytes += document.Value.Length;
        _documents.Set(document.Key, document);
        if (document.Sequence > 0)
        {
            _bySequence.Set(document.Sequence, document);
        }

        Mark(document.Key, forkOf);
        _all.Bytes += Size - before;
    }

    internal void Remove(string key)
    {
        var before = Size;
        Unindex(key);
        _documents.Remove(key);
        Mark(key, forkOf: null);
        _all.Bytes += Size - before;
    }

    /// <summary>Remembers the versions of a key, when the document that is shown does not say it all.</summary>
    internal void Keep(string key, VersionSet set)
    {
        var sizeBefore = Size;
        if (_versions.TryGet(key, out var before))
        {
            NamesOf(key, before).ForEach(name => _copies.Remove(name));
        }

        NamesOf(key, set).ForEach(name => _copies[name] = key);
        if (set.IsEmpty || set.Single is not null)
        {
            _versions.Remove(key);
        }
        else
        {
            _versions.Set(key, set);
        }

        _all.Bytes += Size - sizeBefore;
    }

    /// <summary>Before log format 9, the later of two strategies counts, in whichever order they arrive.</summary>
    internal bool Join(ConflictStrategy strategy, HlcTimestamp at)
    {
        if (at < CreatedAt || (at == CreatedAt && strategy <= Strategy))
        {
            return false;
        }

        var differs = strategy != Strategy;
        (Strategy, CreatedAt) = (strategy, at);
        return differs;
    }

    internal void SetStrategy(ConflictStrategy strategy, HlcTimestamp createdAt)
    {
        Strategy = strategy;
        CreatedAt = createdAt;
    }

    private static List<string> NamesOf(string key, VersionSet set) =>
        set.Versions.Count > 1 ? [.. set.Versions.Select(version => Forks.NameOf(key, version))] : [];

    internal FrozenCollection Freeze() => new(Name, Strategy, CreatedAt, _documents.Freeze(), _versions.Freeze(), _forks.Freeze());

    /// <summary>What a document counts for; see <see cref="StateSize"/>.</summary>
    internal static long SizeOf(Document document) => StateSize.Of(document.Key) + document.Value.Length;

    private void Unindex(string key)
    {
        if (Get(key) is { } former)
        {
            Bytes -= former.Value.Length;
            _bySequence.Remove(former.Sequence);
        }
    }

    private void Mark(string key, string? forkOf)
    {
        if (forkOf is not null)
        {
            _forks.Set(key, forkOf);
        }
        else if (_forks.Count > 0)
        {
            _forks.Remove(key);
        }
    }
}

/// <summary>A collection as it was after one entry.</summary>
internal sealed record FrozenCollection(
    string Name,
    ConflictStrategy Strategy,
    HlcTimestamp CreatedAt,
    CowTree<string, Document>.Frozen Documents,
    CowTree<string, VersionSet>.Frozen Versions,
    CowTree<string, string>.Frozen Forks);
