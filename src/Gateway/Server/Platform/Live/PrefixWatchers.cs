using Quorate.Node.Hosting;

namespace Quorate.Server.Platform.Live;

/// <summary>A topic that wakes its subscriber itself, because most changes of its version do not concern the subscriber.</summary>
internal interface ISelectiveTopic : ITopic
{
    /// <summary>Sets what the topic beats when it has something to read. Call it before the first read, and with null after the last.</summary>
    void WakeThrough(Pulse? subscriber);

    /// <summary>Where the next delta begins for a subscriber that has a version. It skips the changes that do not concern the topic.</summary>
    TopicPosition PositionAfter(long version);

    /// <summary>Replaces a read: the subscriber receives a delta that another instance of the topic has read from the same position.</summary>
    void Accept(TopicRead read);
}

/// <summary>
/// The watchers of a stream of named changes, such as key changes or bus events, indexed by prefix. A change costs one look-up for each distinct prefix
/// length, and nothing for a watcher of another prefix.
/// </summary>
/// <remarks>
/// A watcher that has read everything is <i>idle</i>. The first matching change wakes it and records the position before that change. The watcher resumes
/// from there, so it never scans the changes that it slept through, and it does not matter whether they are still retained.
/// Call <see cref="Note"/> and <see cref="Add"/> with the mirror locked.
/// </remarks>
/// <param name="progressInterval">An idle watcher that is this far behind is woken, so that its client learns a position from which it can resume.</param>
internal sealed class PrefixWatchers(long progressInterval)
{
    /// <summary>Limits progress messages to 200 per second, so that their cost does not grow with the number of watchers.</summary>
    private const int MsPerProgress = 5;

    private const int MaxProgressAtOnce = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, IdleWatchers> _idle = new(StringComparer.Ordinal);

    // For each length, the number of prefixes in _idle.
    private readonly Dictionary<int, int> _lengths = [];

    // The idle watchers that await a progress message. Those of one prefix usually have the same version, so the tree stays small.
    private readonly SortedDictionary<long, LinkedList<Watcher>> _byVersion = [];
    private long _oldestVersion = long.MaxValue;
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
            _position = position;
            if (!_idle.TryGetValue(watcher.Prefix, out var watchers))
            {
                _idle[watcher.Prefix] = watchers = new IdleWatchers(position);
                CountLength(watcher.Prefix, 1);
            }

            Insert(watcher, version, watchers);
        }
    }

    /// <summary>Makes a watcher idle whose client has received <paramref name="version"/>, unless its prefix may have changed since.</summary>
    public bool TryAdd(Watcher watcher, long version)
    {
        lock (_gate)
        {
            Remove(watcher);
            if (!_idle.TryGetValue(watcher.Prefix, out var watchers) || watchers.Since > version)
            {
                return false;
            }

            Insert(watcher, version, watchers);
            return true;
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

    private void Insert(Watcher watcher, long version, IdleWatchers watchers)
    {
        (watcher.Version, watcher.ResumeAt, _oldestVersion) = (version, null, Math.Min(_oldestVersion, version));
        watchers.Add(watcher);
        if (!_byVersion.TryGetValue(version, out var peers))
        {
            _byVersion[version] = peers = [];
        }

        watcher.Place = peers.AddLast(watcher);
    }

    private void CancelProgress(Watcher watcher)
    {
        if (watcher.Place is { List: { } peers } place)
        {
            peers.Remove(place);
            if (peers.Count == 0)
            {
                _byVersion.Remove(watcher.Version);
            }
        }
    }

    private void Remove(Watcher watcher)
    {
        CancelProgress(watcher);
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
            CancelProgress(watcher);
            watcher.ResumeAt = resumeAt;
            watcher.Subscriber.Beat();
        }
    }

    private void SendProgress()
    {
        // _oldestVersion is a lower bound, so most changes need no look at the tree.
        while (_byVersion.Count > 0 && _position - _oldestVersion >= progressInterval && Environment.TickCount64 is var now && _progressAt < now)
        {
            var oldest = _byVersion.First().Value.First!.Value;
            _oldestVersion = oldest.Version;
            if (_position - oldest.Version >= progressInterval)
            {
                _progressAt = Math.Max(_progressAt, now - (MaxProgressAtOnce * MsPerProgress)) + MsPerProgress;
                CancelProgress(oldest);
                oldest.Subscriber.Beat();
            }
        }
    }

    private void CountLength(string prefix, int change)
    {
        if ((_lengths[prefix.Length] = _lengths.GetValueOrDefault(prefix.Length) + change) == 0)
        {
            _lengths.Remove(prefix.Length);
        }
    }

    /// <summary>The idle watchers of one prefix.</summary>
    /// <param name="since">The prefix has not changed after this position.</param>
    private sealed class IdleWatchers(long since) : HashSet<Watcher>
    {
        public long Since => since;
    }

    /// <summary>One subscription to a prefix. Only <see cref="PrefixWatchers"/> sets its properties.</summary>
    public sealed class Watcher(string prefix, Pulse subscriber)
    {
        public string Prefix => prefix;

        public Pulse Subscriber => subscriber;

        public LinkedListNode<Watcher>? Place { get; set; }

        /// <summary>The version that the client had when the watcher became idle.</summary>
        public long Version { get; set; } = -1;

        /// <summary>The position before the change that woke the watcher.</summary>
        public long? ResumeAt { get; set; }
    }
}
