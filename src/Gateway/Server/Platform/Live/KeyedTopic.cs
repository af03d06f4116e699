namespace Quorate.Server.Platform.Live;

/// <summary>
/// A topic over named things in the replicated state. Its versions are log indexes, so a subscriber may resume at any gateway.
/// It remembers only which names changed when; values are read when somebody asks, which is what coalesces a thousand writes of one
/// key into one message.
/// </summary>
public abstract class KeyedTopic<TItem, TView>(string name, ClusterClient cluster) : INamedTopic, IStateFollower, IReplicatedTopic, IBoundedTopic
    where TItem : class
{
    /// <summary>Changes remembered.</summary>
    public const int History = 8192;

    /// <summary>Names in one delta; beyond it a snapshot is the better answer.</summary>
    public const int MaxDelta = 1000;

    /// <summary>Items in a snapshot.</summary>
    private const int MaxItems = 1000;

    /// <summary>
    /// Each message counts the items of a part. This exceeds a snapshot, so a cut one never looks whole.
    /// </summary>
    private const int MaxCounted = 10 * MaxItems;

    private static readonly string[] Whole = [""];

    private readonly ChangedNames _changes = new(History);
    private long _since = long.MaxValue;
    private long _version;

    public string Name => name;

    public long Version => Volatile.Read(ref _version);

    public void Note(MirrorChange change)
    {
        if (change.Restored || _since == long.MaxValue)
        {
            _changes.Clear();
            _since = change.Index.Value;
            Volatile.Write(ref _version, change.Index.Value);
            return;
        }

        foreach (var item in change.Events)
        {
            if (KeyOf(item) is { } key)
            {
                _since = Math.Max(_since, _changes.Add(change.Index.Value, key));
                Volatile.Write(ref _version, change.Index.Value);
            }
        }
    }

    public TopicRead Snapshot() => Snapshot(Whole, ListLimits.None);

    public TopicRead? Since(long version) => Since(version, Whole, ListLimits.None);

    public virtual ITopic Within(IReadOnlyList<string> prefixes) => new Part(this, [.. prefixes], ListLimits.None);

    ITopic IBoundedTopic.Within(IReadOnlyList<string> prefixes, ListLimits limits) => new Part(this, prefixes is [""] ? Whole : [.. prefixes], limits);

    private TopicRead Snapshot(string[] prefixes, ListLimits limits) =>
        cluster.Peek(state => new TopicRead(_version, Everything(state, prefixes, limits), IsDelta: false));

    private TopicRead? Since(long version, string[] prefixes, ListLimits limits) => cluster.Peek(state =>
    {
        if (version == _version)
        {
            return null;
        }

        if (version < _since || version > _version)
        {
            return new TopicRead(_version, Everything(state, prefixes, limits), IsDelta: false, Missed: 0);
        }

        var passed = _changes.After(version).Where(key => Array.Exists(prefixes, prefix => key.StartsWith(prefix, StringComparison.Ordinal))).ToArray();
        var keys = passed.Distinct(StringComparer.Ordinal).ToArray();
        if (Some(state, keys, prefixes, limits) is { } delta)
        {
            return new TopicRead(_version, delta, IsDelta: true);
        }

        return new TopicRead(_version, Everything(state, prefixes, limits), IsDelta: false, Missed: passed.Length);
    });

    /// <summary>Which name an event concerns; null when it does not concern this topic.</summary>
    protected abstract string? KeyOf(StateEvent change);

    /// <summary>What a snapshot shows of the names with a prefix, as far as it fits into one.</summary>
    protected abstract IEnumerable<TItem> All(ClusterState state, string prefix);

    /// <returns>Null when there is none of that name any more.</returns>
    protected abstract TItem? Find(ClusterState state, string key);

    protected abstract TView ViewOf(TItem item, ClusterState state);

    /// <param name="gone">Names that do not exist any more.</param>
    /// <param name="total">How many there are for who gets a part, up to <see cref="MaxCounted"/>; null: all.</param>
    protected abstract object Payload(IReadOnlyList<TView> items, IReadOnlyList<string> gone, long? total, ClusterState state);

    /// <summary>As a subscriber with limits receives an item, in snapshots and deltas.</summary>
    private protected virtual TView BoundedViewOf(TItem item, ClusterState state, ListLimits limits) => ViewOf(item, state);

    private object Everything(ClusterState state, string[] prefixes, ListLimits limits) =>
        Payload(PageOf(Shown(state, prefixes), state, limits), [], Total(state, prefixes), state);

    /// <summary>The views of the first items that fit into one message.</summary>
    private List<TView> PageOf(IEnumerable<TItem> items, ClusterState state, ListLimits limits)
    {
        if (limits == ListLimits.None)
        {
            return new PageBudget().Take(items.Select(item => ViewOf(item, state)));
        }

        return new PageBudget().Take(items.Select(item => BoundedViewOf(item, state, limits)));
    }

    private IEnumerable<TItem> Shown(ClusterState state, string[] prefixes) => prefixes.SelectMany(prefix => All(state, prefix)).Take(MaxItems);

    private long? Total(ClusterState state, string[] prefixes) =>
        prefixes == Whole ? null : prefixes.SelectMany(prefix => All(state, prefix)).Take(MaxCounted).Count();

    /// <returns>Null if the changes do not fit into one message. A delta cannot be cut, as a snapshot can.</returns>
    private object? Some(ClusterState state, string[] keys, string[] prefixes, ListLimits limits)
    {
        if (keys.Length > MaxDelta)
        {
            return null;
        }

        List<TItem> found = new(keys.Length);
        List<string> gone = [];
        foreach (var key in keys)
        {
            if (Find(state, key) is { } item)
            {
                found.Add(item);
            }
            else
            {
                gone.Add(key);
            }
        }

        var views = PageOf(found, state, limits);
        if (views.Count < found.Count)
        {
            return null;
        }

        return Payload(views, gone, Total(state, prefixes), state);
    }

    private sealed class Part(KeyedTopic<TItem, TView> whole, string[] prefixes, ListLimits limits) : ITopic, IReplicatedTopic
    {
        public string Name => whole.Name;

        public long Version => whole.Version;

        public TopicRead Snapshot() => whole.Snapshot(prefixes, limits);

        public TopicRead? Since(long version) => whole.Since(version, prefixes, limits);
    }
}
