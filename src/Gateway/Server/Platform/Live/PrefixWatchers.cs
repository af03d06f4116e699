using Quorate.Node.Hosting;

namespace Quorate.Gateway.Live;

/// <summary>A topic that wakes its subscriber itself, because most changes of its version do not concern the subscriber.</summary>
internal interface ISelectiveTopic : ITopic
{
    /// <summary>Sets what the topic beats when it has something to read. Call it before the first read, and with null after the last.</summary>
    void WakeThrough(Pulse? subscriber);
}

/// <summary>
/// The watchers of a stream of named changes, such as key changes or bus events, indexed by prefix. A change costs one look-up for each distinct prefix
/// length, and nothing for a watcher of another prefix.
/// </summary>
/// <remarks>
/// A watcher that has read everything is <i>idle</i>. The first matching change wakes it and records the position before that change. The watcher resumes
/// from there, so it never scans the changes that it slept through, and it does not matter whether they are still retained.
/// Call all members except <see cref="Wake"/> and <see cref="Replace"/> with the mirror locked.
/// </remarks>
/// <param name="progressInterval">An idle watcher that is this far behind is woken, so that its client learns a position from which it can resume.</param>
internal sealed class PrefixWatchers(long progressInterval)
{
    /// <summary>Limits progress messages to 200 per second, so that their cost does not grow with the number of watchers.</summary>
    private const int MsPerProgress = 5;

    private const int MaxProgressAtOnce = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, HashSet<Watcher>> _idle = new(StringComparer.Ordinal);

    // For each length, the number of prefixes in _idle.
    private readonly Dictionary<int, int> _lengths = [];
    private readonly SortedSet<Watcher> _byVersion = new(Comparer<Watcher>.Create((a, b) => (a.Version, a.Id).CompareTo((b.Version, b.Id))));
    private long _lastId;
    private long _position;
    private long _progressAt;

    /// <summary>Notes a batch of changes.</summary>
    /// <param name="position">The position of the stream after the batch.</param>
    /// <param name="nameOf">Returns null for an event that does not belong to the stream.</param>
    public void Note(MirrorChange change, long position, Func<StateEvent, string?> nameOf)
    {
        lock (_gate)
        {
            if (change.Restored)
            {
                foreach (var prefix in _idle.Keys.ToList())
                {
                    Activate(prefix, resumeAt: null);
                }
            }

            for (var i = 0; i < change.Events.Count && _idle.Count > 0; i++)
            {
                if (nameOf(change.Events[i]) is { } name)
                {
                    while (FindPrefix(name) is { } prefix)
                    {
                        Activate(prefix, _position);
                    }
                }
            }

            _position = position;
            SendProgress();
        }
    }

    /// <summary>Wakes the watchers of a change that has no position in the stream.</summary>
    public void Wake(string name)
    {
        lock (_gate)
        {
            foreach (var length in _lengths.Keys)
            {
                if (length <= name.Length && _idle.TryGetValue(name[..length], out var watchers))
                {
                    foreach (var watcher in watchers)
                    {
                        watcher.Subscriber.Beat();
                    }
                }
            }
        }
    }

    /// <summary>The position up to which nothing has changed for a watcher whose client has <paramref name="version"/>.</summary>
    public long UnchangedUntil(Watcher watcher, long version)
    {
        lock (_gate)
        {
            var until = _idle.GetValueOrDefault(watcher.Prefix)?.Contains(watcher) == true ? _position : watcher.ResumeAt;
            return version == watcher.Version ? Math.Max(version, until ?? version) : version;
        }
    }

    /// <summary>Makes a watcher idle: it has read everything up to <paramref name="position"/>, and its client has <paramref name="version"/>.</summary>
    public void Add(Watcher watcher, long version, long position)
    {
        lock (_gate)
        {
            Remove(watcher);
            (watcher.Version, watcher.ResumeAt, watcher.Id, _position) = (version, null, ++_lastId, position);
            if (!_idle.TryGetValue(watcher.Prefix, out var watchers))
            {
                _idle[watcher.Prefix] = watchers = [];
                CountLength(watcher.Prefix, 1);
            }

            watchers.Add(watcher);
            _byVersion.Add(watcher);
        }
    }

    /// <summary>Removes a watcher, if any, and creates one for a subscriber, if any.</summary>
    public Watcher? Replace(Watcher? watcher, string prefix, Pulse? subscriber)
    {
        if (watcher is not null)
        {
            lock (_gate)
            {
                Remove(watcher);
            }
        }

        return subscriber is null ? null : new Watcher(prefix, subscriber);
    }

    private void Remove(Watcher watcher)
    {
        _byVersion.Remove(watcher);
        if (_idle.TryGetValue(watcher.Prefix, out var watchers) && watchers.Remove(watcher) && watchers.Count == 0)
        {
            _idle.Remove(watcher.Prefix);
            CountLength(watcher.Prefix, -1);
        }
    }

    private string? FindPrefix(string name)
    {
        var idle = _idle.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var length in _lengths.Keys)
        {
            if (length <= name.Length && idle.TryGetValue(name.AsSpan(0, length), out var prefix, out _))
            {
                return prefix;
            }
        }

        return null;
    }

    private void Activate(string prefix, long? resumeAt)
    {
        _idle.Remove(prefix, out var watchers);
        CountLength(prefix, -1);
        foreach (var watcher in watchers!)
        {
            _byVersion.Remove(watcher);
            watcher.ResumeAt = resumeAt;
            watcher.Subscriber.Beat();
        }
    }

    private void SendProgress()
    {
        while (_byVersion.Min is { } oldest && _position - oldest.Version >= progressInterval && Environment.TickCount64 is var now && _progressAt < now)
        {
            _progressAt = Math.Max(_progressAt, now - (MaxProgressAtOnce * MsPerProgress)) + MsPerProgress;
            _byVersion.Remove(oldest);
            oldest.Subscriber.Beat();
        }
    }

    private void CountLength(string prefix, int change)
    {
        if ((_lengths[prefix.Length] = _lengths.GetValueOrDefault(prefix.Length) + change) == 0)
        {
            _lengths.Remove(prefix.Length);
        }
    }

    /// <summary>One subscription to a prefix. Only <see cref="PrefixWatchers"/> sets its properties.</summary>
    public sealed class Watcher(string prefix, Pulse subscriber)
    {
        public string Prefix => prefix;

        public Pulse Subscriber => subscriber;

        public long Id { get; set; }

        /// <summary>The version that the client had when the watcher became idle.</summary>
        public long Version { get; set; } = -1;

        /// <summary>The position before the change that woke the watcher.</summary>
        public long? ResumeAt { get; set; }
    }
}
