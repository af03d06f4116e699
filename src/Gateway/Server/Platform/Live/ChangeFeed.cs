using Quorate.Node.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Platform.Live;

/// <summary>The topics that the features registered, fed from the mirror's changes and from the gateway's own watchers.</summary>
public sealed class ChangeFeed : IDisposable
{
    private const int KeptEvents = 200;

    private readonly ClusterClient _cluster;
    private readonly Dictionary<string, ITopic> _topics;
    private readonly IStateFollower[] _followers;
    private readonly NoticeSource[] _notices;
    private readonly Action<HlcTimestamp, Notice> _report;
    private readonly Func<ClusterState, ClusterTag> _noteCluster;
    private readonly ITimeline _timeline;
    private readonly RingTopic<EventView> _events = new(Topics.Events, KeptEvents, items => new EventsPayload([.. items.Reverse()]));
    private readonly WaitSet<StateEvent> _readers = new();
    private volatile Type[] _awaitedTypes = [];
    private bool _hadCaughtUp;
    private volatile ClusterTag _tag = new("", null);

    public ChangeFeed(
        ClusterClient cluster, IEnumerable<ITopic> topics, IEnumerable<IStateFollower> followers, IEnumerable<NoticeSource> notices, ITimeline timeline)
    {
        (_cluster, _timeline) = (cluster, timeline);
        var replaces = topics.Append(_events).ToLookup(topic => topic is IReplacementTopic);
        _topics = replaces[false].ToDictionary(topic => topic.Name, StringComparer.Ordinal);
        foreach (var replacement in replaces[true])
        {
            _topics[replacement.Name] = replacement;
        }

        _followers = [.. _topics.Values.OfType<IStateFollower>(), .. followers];
        _notices = [.. notices];
        Versions = new VersionWatcher(Changed);
        _report = (time, notice) => Report(Times.Of(time), notice);
        _noteCluster = NoteCluster;
        foreach (var entry in timeline.All().Take(KeptEvents).Reverse())
        {
            _events.Add(entry);
        }

        cluster.Changed += OnChanged;
        cluster.Peek(NoteCluster);
    }

    /// <summary>Beats when any topic changed.</summary>
    public Pulse Changed { get; } = new();

    internal VersionWatcher Versions { get; }

    /// <summary>See <see cref="LiveMessage.Cluster"/>. Null until the mirror knows its cluster's id. Takes no lock.</summary>
    internal long? Cluster => _tag.Number;

    public ITopic? Find(string name) => _topics.GetValueOrDefault(name);

    /// <summary>Reads the mirror until it shows what somebody waits for, or the time is over.</summary>
    /// <param name="read">Called while the state does not change, so that it is to be quick.</param>
    /// <param name="gone">The caller does not wait any more.</param>
    /// <returns>What was read last.</returns>
    /// <exception cref="OperationCanceledException">The caller has gone.</exception>
    public Task<T> ReadUntilAsync<T>(Func<ClusterState, T> read, Predicate<T> isAwaited, TimeSpan wait, CancellationToken gone) =>
        ReadUntilAsync(() => Changed.Next, read, isAwaited, wait, gone);

    /// <summary>As the public overload, but reads again only after one event, so that other changes cost the waiter nothing.</summary>
    /// <param name="trigger">Equal to an event that accompanies every awaited change.</param>
    internal async Task<T> ReadUntilAsync<T>(StateEvent trigger, Func<ClusterState, T> read, Predicate<T> isAwaited, TimeSpan wait, CancellationToken gone)
    {
        if (!_awaitedTypes.Contains(trigger.GetType()))
        {
            lock (_readers)
            {
                _awaitedTypes = [.. _awaitedTypes.Union([trigger.GetType()])];
            }
        }

        var triggered = new Pulse();
        try
        {
            return await ReadUntilAsync(Next, read, isAwaited, wait, gone);
        }
        finally
        {
            _readers.Remove(trigger, triggered);
        }

        Task Next()
        {
            var next = triggered.Next;
            _readers.Add(trigger, triggered);
            return next;
        }
    }

    /// <summary>Hands an item to the topic that was registered for its type.</summary>
    public void Publish<T>(T item)
    {
        _topics.Values.OfType<IFedTopic<T>>().Single().Add(item);
        Changed.Beat();
    }

    public void Report(DateTimeOffset at, Notice notice)
    {
        var view = new EventView(Id: 0, at, notice.Topic, notice.Severity, notice.Subject, notice.Message, notice.Who);
        Report(view with { Code = notice.Coded?.Code, Arguments = notice.Coded?.Arguments });
    }

    /// <summary>Whether the timeline has such an entry, which may be from an earlier run.</summary>
    internal bool HasReported(Func<EventView, bool> matches) => _timeline.All().Any(matches);

    internal void Report(EventView view)
    {
        if (_timeline.Add(view) is { } entry)
        {
            _events.Add(entry);
            Changed.Beat();
        }
    }

    /// <param name="severity"><c>info</c>, <c>warning</c> or <c>critical</c>.</param>
    public void Report(DateTimeOffset at, string topic, string severity, string? subject, string message) => Report(at, new Notice(topic, severity, subject, message));

    public void Dispose() => _cluster.Changed -= OnChanged;

    private async Task<T> ReadUntilAsync<T>(Func<Task> nextChange, Func<ClusterState, T> read, Predicate<T> isAwaited, TimeSpan wait, CancellationToken gone)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(gone);
        limit.CancelAfter(wait);
        while (true)
        {
            var next = nextChange();
            var found = _cluster.Peek(read);
            if (isAwaited(found) || wait == TimeSpan.Zero || limit.IsCancellationRequested)
            {
                gone.ThrowIfCancellationRequested();
                return found;
            }

            await next.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private ClusterTag NoteCluster(ClusterState state)
    {
        if (state.Nodes.Cluster.Value != _tag.Id)
        {
            _tag = ClusterTag.Of(state);
        }

        return _tag;
    }

    private void OnChanged(MirrorChange change)
    {
        _cluster.Peek(_noteCluster);
        foreach (var follower in _followers)
        {
            follower.Note(change);
        }

        foreach (var source in _notices)
        {
            source.Tell(change, _report);
        }

        for (var i = 0; i < change.Events.Count && !_readers.IsEmpty; i++)
        {
            // Hashing an event costs more than comparing its type.
            if (_awaitedTypes.Contains(change.Events[i].GetType()))
            {
                _readers.Wake(change.Events[i]);
            }
        }

        if (change.Restored)
        {
            _readers.WakeAll();
            Versions.WakeAll();
        }

        if (change.Events.Count > 0 || change.Restored || !_hadCaughtUp)
        {
            _hadCaughtUp = _cluster.HasCaughtUp;
            Changed.Beat();
        }
    }
}
