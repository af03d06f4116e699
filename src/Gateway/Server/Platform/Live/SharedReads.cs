using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Quorate.Server.Platform.Live;

/// <summary>Keeps a region's latest reads of the live feed, so that subscribers with the same view read and serialize a change once.</summary>
/// <remarks>This is only a cache. A subscriber that does not find its next step here reads the topic itself. Thread-safe.</remarks>
internal sealed class SharedReads(TimeProvider time)
{
    /// <summary>The serialized payloads that are kept. Beyond this, the oldest are evicted early.</summary>
    public const long MaxBytes = 16 << 20;

    /// <summary>A step is kept for one to two of these, which is longer than its delivery to all subscribers takes.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<ViewKey, View> _views = [];
    private readonly ConcurrentDictionary<(View, TopicPosition), FeedStep> _steps = new();
    private readonly Queue<(View View, TopicPosition From, FeedStep Step, long At)> _byAge = new();
    private long _bytes;
    private bool _isExpiring;

    public View Join(ViewKey key)
    {
        lock (_gate)
        {
            var view = CollectionsMarshal.GetValueRefOrAddDefault(_views, key, out _) ??= new View(key);
            view.Subscribers++;
            return view;
        }
    }

    public void Leave(View view)
    {
        lock (_gate)
        {
            if (--view.Subscribers == 0)
            {
                _views.Remove(view.Key);
            }
        }
    }

    /// <returns>
    /// Null if no step begins at the position, or if other subscribers are already a further step ahead. The caller then catches up in one larger step.
    /// </returns>
    public FeedStep? Find(View view, TopicPosition from) =>
        _steps.TryGetValue((view, from), out var step) && !_steps.ContainsKey((view, new(step.Read.Version))) ? step : null;

    public void Add(View view, TopicPosition from, FeedStep step)
    {
        lock (_gate)
        {
            _steps[(view, from)] = step;
            _byAge.Enqueue((view, from, step, time.GetTimestamp()));
            _bytes += step.Bytes;
            while (_bytes > MaxBytes && _byAge.Count > 1)
            {
                EvictOldest();
            }

            if (!_isExpiring)
            {
                _isExpiring = true;
                using (ExecutionContext.SuppressFlow())
                {
                    _ = Task.Run(ExpireAsync);
                }
            }
        }
    }

    private async Task ExpireAsync()
    {
        while (true)
        {
            await Task.Delay(Retention, time);
            lock (_gate)
            {
                while (_byAge.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= Retention)
                {
                    EvictOldest();
                }

                if (_byAge.Count == 0)
                {
                    _isExpiring = false;
                    return;
                }
            }
        }
    }

    private void EvictOldest()
    {
        var (view, from, step, _) = _byAge.Dequeue();
        _steps.TryRemove(KeyValuePair.Create((view, from), step));
        _bytes -= step.Bytes;
    }

    /// <summary>The subscribers that have one <see cref="ViewKey"/>.</summary>
    public sealed class View(ViewKey key)
    {
        public ViewKey Key => key;

        /// <summary>Held during a read, so that the other subscribers wait for its result instead of repeating it.</summary>
        public Lock Reading { get; } = new();

        public int Subscribers { get; set; }
    }
}

/// <summary>Everything besides the region and the position that determines the bytes of a payload.</summary>
/// <param name="Permissions">See <see cref="LiveTopics.PermissionsKey"/>.</param>
internal sealed record ViewKey(string Topic, string Permissions, FeedFormat Format);

/// <summary>A read of a topic, with its payload narrowed to the subscriber's permissions and serialized.</summary>
internal sealed class FeedStep(TopicRead read, JsonElement payload)
{
    /// <summary>The read's own payload is not narrowed, so it must not be sent.</summary>
    public TopicRead Read => read;

    public JsonElement Payload => payload;

    public int Bytes => JsonMarshal.GetRawUtf8Value(payload).Length;
}
