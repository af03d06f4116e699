using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>A queue at one moment.</summary>
internal sealed record QueueLook(string Name, HlcTimestamp CreatedAt, long[] ReadyByPriority, long Delayed, long InFlight, long Dead, QueueCounters Counters)
{
    public static QueueLook At(MessageQueue queue) => new(queue.Name, queue.CreatedAt, [.. queue.ReadyByPriority], queue.Delayed, queue.InFlight, queue.Dead, queue.Counters);

    public bool IsLike(QueueLook other) =>
        (Delayed, InFlight, Dead, Counters) == (other.Delayed, other.InFlight, other.Dead, other.Counters) && ReadyByPriority.SequenceEqual(other.ReadyByPriority);
}

/// <summary>The last minutes of all queues, tick by tick.</summary>
/// <remarks>
/// Only changes are kept, so a queue that stands still costs one look and no work. Those that move share <see cref="MaxLooks"/>: when they are very many their histories
/// get shorter, but never shorter than a rate needs.
/// </remarks>
internal sealed class QueueTracks
{
    /// <summary>Ticks of a history.</summary>
    public const int Kept = 300;

    /// <summary>About 40 MB: five minutes of 500 queues that change every second, or over a minute of 2,000.</summary>
    private const int MaxLooks = 150_000;

    /// <summary>Ticks over which a rate is taken.</summary>
    private const int RateWindow = 5;

    /// <summary>The tracks that have not changed lately are shortened only this often.</summary>
    private const int SweepTicks = 30;

    private static readonly QueueRates Still = new(0, 0, 0);

    private readonly Lock _gate = new();
    private readonly DateTimeOffset[] _times = new DateTimeOffset[Kept + RateWindow];
    private readonly Dictionary<string, Track> _tracks = [];

    /// <summary>The tracks that are new, or have more than one look.</summary>
    private readonly Dictionary<string, Track> _moving = [];
    /// <summary>The tracks that have changed within the window of a rate.</summary>
    private readonly HashSet<string> _recent = [];

    private HlcTimestamp _upTo;
    private long _tick;

    /// <param name="upTo">The time of the state that was looked at.</param>
    /// <param name="looks">Of the queues that have changed since the last tick, and possibly of others.</param>
    /// <param name="gone">The queues that no longer exist; null if those are all that have no look.</param>
    /// <returns>The queues whose rates can differ from those of the last tick.</returns>
    public List<string> Add(
        DateTimeOffset now, HlcTimestamp upTo, IReadOnlyList<QueueLook> looks, IEnumerable<string>? gone = null)
    {
        lock (_gate)
        {
            _times[++_tick % _times.Length] = now;
            foreach (var name in gone ?? [.. _tracks.Keys.Except(looks.Select(look => look.Name))])
            {
                _tracks.Remove(name);
                _moving.Remove(name);
            }

            foreach (var look in looks)
            {
                Follow(look);
            }

            _upTo = upTo;
            _recent.RemoveWhere(name => !_moving.TryGetValue(name, out var track) || _tick - track.Last > RateWindow);
            Forget();
            return [.. _recent];
        }
    }

    public QueueRates Rates(string name)
    {
        lock (_gate)
        {
            return _tracks.TryGetValue(name, out var track) ? RatesAt(track, _tick) : Still;
        }
    }

    /// <summary>The last ones, oldest first.</summary>
    /// <param name="count">At most <see cref="Kept"/>.</param>
    public List<QueueSample> Samples(string name, int count)
    {
        lock (_gate)
        {
            var samples = new List<QueueSample>();
            if (_tracks.TryGetValue(name, out var track))
            {
                for (var tick = Math.Max(track.First, _tick - count + 1); tick <= _tick; tick++)
                {
                    var look = track[tick];
                    samples.Add(new QueueSample(TimeOf(tick), look.ReadyByPriority, look.Delayed, look.InFlight, look.Dead, RatesAt(track, tick)));
                }
            }

            return samples;
        }
    }

    private void Forget()
    {
        var share = Math.Max(RateWindow + 1, MaxLooks / Math.Max(1, _moving.Count));
        foreach (var name in _recent)
        {
            _moving[name].Forget(before: _tick - _times.Length, beyond: share);
        }

        if (_tick % SweepTicks != 0)
        {
            return;
        }

        _recent.TrimExcess();
        foreach (var (name, track) in _moving)
        {
            track.Forget(before: _tick - _times.Length, beyond: share);
            if (!track.Moves && !_recent.Contains(name))
            {
                _moving.Remove(name);
            }
        }
    }

    private void Follow(QueueLook look)
    {
        // A queue that was deleted and made anew counts from zero.
        if (!_tracks.TryGetValue(look.Name, out var track) || track[_tick].CreatedAt != look.CreatedAt)
        {
            // Of one that is new since the last tick it is known that it was empty then: what it counted at once is a rate as well.
            track = _upTo != default && look.CreatedAt > _upTo
                ? new Track(_tick - 1, new QueueLook(look.Name, look.CreatedAt, new long[look.ReadyByPriority.Length], 0, 0, 0, default))
                : new Track(_tick, look);
            _tracks[look.Name] = track;
            _moving[look.Name] = track;
            _recent.Add(look.Name);
        }

        track.Add(_tick, look);
        if (track.Last == _tick)
        {
            _moving[look.Name] = track;
            _recent.Add(look.Name);
        }
    }

    private QueueRates RatesAt(Track track, long tick)
    {
        var from = Math.Max(track.First, tick - RateWindow);
        var (first, last, seconds) = (track[from].Counters, track[tick].Counters, (TimeOf(tick) - TimeOf(from)).TotalSeconds);
        return seconds <= 0 || first == last
            ? Still
            : new QueueRates((last.Enqueued - first.Enqueued) / seconds, (last.Delivered - first.Delivered) / seconds, (last.Acked - first.Acked) / seconds);
    }

    private DateTimeOffset TimeOf(long tick) => _times[tick % _times.Length];

    private sealed class Track(long begin, QueueLook first)
    {
        private readonly List<(long Tick, QueueLook Look)> _changes = [(begin, first)];

        public long First => _changes[0].Tick;

        public long Last => _changes[^1].Tick;

        public bool Moves => _changes.Count > 1;

        public QueueLook this[long tick] => _changes.FindLast(change => change.Tick <= tick).Look;

        public void Add(long tick, QueueLook look)
        {
            if (!look.IsLike(_changes[^1].Look))
            {
                _changes.Add((tick, look));
            }
        }

        public void Forget(long before, int beyond)
        {
            while (_changes.Count > beyond || (Moves && _changes[1].Tick <= before))
            {
                _changes.RemoveAt(0);
            }
        }
    }
}
