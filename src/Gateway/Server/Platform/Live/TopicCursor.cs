using Quorate.Node.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>One subscriber's position in one topic. It takes its next step from <see cref="SharedReads"/> if another subscriber has already read it.</summary>
internal sealed class TopicCursor : IDisposable
{
    private readonly ChangeFeed _feed;
    private readonly LiveTopics _all;
    private readonly SharedReads _shared;
    private readonly SharedReads.View _view;
    private readonly Rights _rights;
    private readonly Pulse _changed;
    private VersionWatcher.Seen? _watched;
    private bool _hasBegun;

    /// <param name="changed">Beats when <see cref="Next"/> may have something to return.</param>
    public TopicCursor(ChangeFeed feed, LiveTopics all, SharedReads shared, string name, Rights rights, FeedFormat format, Pulse changed)
    {
        (_feed, _all, _shared, _rights, _changed) = (feed, all, shared, rights, changed);
        var limits = format.Limits.For(name);
        Topic = all.Open(name, rights, limits);
        _view = shared.Join(new ViewKey(name, LiveTopics.PermissionsKey(rights, name), format with { Limits = limits }));
        (Topic as ISelectiveTopic)?.WakeThrough(changed);
    }

    public ITopic Topic { get; }

    /// <summary>The version that the subscriber has; null before its first snapshot.</summary>
    public long? Version { get; set; }

    /// <summary>
    /// The cluster that <see cref="Version"/> belongs to; null if the subscriber did not name it, or if the topic has none.
    /// </summary>
    public long? Cluster { get; set; }

    /// <param name="wasLoading">Whether the mirror was replaying the log before this call.</param>
    /// <returns>Null if there is nothing to send.</returns>
    public FeedStep? Next(bool wasLoading)
    {
        if (Topic is not ISelectiveTopic)
        {
            Unwatch();
            _watched = _feed.Versions.Add(Topic, _changed);
        }

        // The first read is never taken from the cache, so it includes every change that preceded the subscription.
        var cluster = CurrentCluster();
        var isForeign = Topic is IReplicatedTopic && Version is not null && Cluster is not null && Cluster != cluster;
        var step = _hasBegun && !wasLoading && !isForeign && _view.Subscribers > 1 && Version is { } version
            && version != _watched?.Version
            && !_all.PrecedesRestore(Topic, version)
            ? ReadShared(version)
            : Read(wasLoading, isForeign);
        if (cluster != CurrentCluster())
        {
            // The mirror was replaced during the read, so the step may belong to either cluster.
            _changed.Beat();
            return null;
        }

        if (step is not null || (!isForeign && !wasLoading))
        {
            Cluster = cluster;
        }

        (_hasBegun, Version) = (!wasLoading, step?.Read.Version ?? Version);
        return step;
    }

    public void Dispose()
    {
        Unwatch();
        _shared.Leave(_view);
        (Topic as ISelectiveTopic)?.WakeThrough(null);
        (Topic as IDisposable)?.Dispose();
    }

    private long? CurrentCluster() => Topic is IReplicatedTopic ? _feed.Cluster : null;

    private FeedStep? ReadShared(long version)
    {
        var position = (Topic as ISelectiveTopic)?.PositionAfter(version) ?? new TopicPosition(version);
        var step = Find(version, position);
        if (step is null)
        {
            lock (_view.Reading)
            {
                step = Find(version, position);
                if (step is null)
                {
                    return ReadForAll(version);
                }
            }
        }

        if (Topic is ISelectiveTopic selective)
        {
            selective.Accept(step.Read);
        }
        else if (step.Read.Version != _watched!.Version)
        {
            // The topic has changed again since the step was read.
            _changed.Beat();
        }

        return step;
    }

    /// <summary>Subscribers that were idle have different versions but the same position. Those that were not idle have the same version.</summary>
    private FeedStep? Find(long version, TopicPosition position) =>
        _shared.Find(_view, position with { Version = version }) ?? (position.Version == version ? null : _shared.Find(_view, position));

    private FeedStep? ReadForAll(long version)
    {
        var step = Read(wasLoading: false, isForeign: false);
        var position = Topic is not ISelectiveTopic ? new TopicPosition(version) : step?.Read.From;
        if (step is not null && !_all.IsLoading && position is { } start && (step.Read.Version > start.Version || start.Local > 0))
        {
            _shared.Add(_view, start, step);
            if (start.Version != version)
            {
                _shared.Add(_view, start with { Version = version }, step);
            }
        }

        return step;
    }

    private FeedStep? Read(bool wasLoading, bool isForeign)
    {
        var read = Version is { } version ? _all.Since(Topic, version, isForeign) : Topic.Snapshot();
        if (read is null || ((wasLoading || _all.IsLoading) && ShowsMirror(read)))
        {
            return null;
        }

        var payload = _rights.NarrowPayload(read.Payload);
        return new FeedStep(read, JsonSerializer.SerializeToElement(payload, payload.GetType(), _view.Key.Format.Json));
    }

    /// <summary>Such a read is withheld during a replay. The deltas of a key watch or of the event bus are log entries, not the present state.</summary>
    private bool ShowsMirror(TopicRead read) =>
        Topic.Name is Topics.Cache or Topics.Blobs || (Topic is IReplicatedTopic && !(Topic is ISelectiveTopic && read.IsDelta));

    private void Unwatch()
    {
        if (_watched is not null)
        {
            _feed.Versions.Remove(_watched, _changed);
        }
    }
}
