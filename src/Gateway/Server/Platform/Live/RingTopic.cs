namespace Quorate.Server.Platform.Live;

/// <summary>A topic that is a stream of items: the newest are kept, each item is one version.</summary>
/// <param name="capacity">Items kept.</param>
/// <param name="payload">Wraps items, oldest first.</param>
/// <param name="thin">Makes room among what a snapshot has, which then reaches further back than deltas; null: a snapshot has the kept items.</param>
public sealed class RingTopic<T>(string name, int capacity, Func<IReadOnlyList<T>, object> payload, Func<IReadOnlyList<T>, IEnumerable<T>>? thin = null) : IFedTopic<T>
{
    private readonly Queue<T> _items = new();
    private IReadOnlyList<T> _thinned = [];
    private readonly Lock _gate = new();

    // Later gateways begin higher, so that versions never repeat.
    private long _version = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public string Name => name;

    public long Version => Interlocked.Read(ref _version);

    public void Add(T item)
    {
        lock (_gate)
        {
            _items.Enqueue(item);
            _thinned = thin is null ? [] : [.. thin([.. _thinned, item])];
            while (_items.Count > capacity)
            {
                _items.Dequeue();
            }

            Interlocked.Increment(ref _version);
        }
    }

    public TopicRead Snapshot()
    {
        lock (_gate)
        {
            return new TopicRead(_version, Whole(), IsDelta: false);
        }
    }

    public TopicRead? Since(long version)
    {
        lock (_gate)
        {
            var missing = _version - version;
            if (missing == 0)
            {
                return null;
            }

            return missing < 0 || missing > _items.Count
                ? new TopicRead(_version, Whole(), IsDelta: false, Missed: Math.Max(missing - _items.Count, 0))
                : new TopicRead(_version, payload([.. _items.Skip(_items.Count - (int)missing)]), IsDelta: true);
        }
    }

    private object Whole() => payload(thin is null ? [.. _items] : _thinned);
}
