using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Node.Hosting;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// Reads the evaluated state of all regions and systems once for all viewers. With viewers it reads up to 4 times per second while the state changes.
/// Without viewers it reads every 10 seconds and when a region's leader changes, for the charts.
/// </summary>
internal sealed partial class OverviewMonitor(
    StateEvaluator evaluator,
    RemoteRegionReader remote,
    RegionSet regions,
    RegionServices services,
    OverviewHistory history,
    MonitoringFaults faults,
    TimeProvider time,
    ILogger<OverviewMonitor> logger) : BackgroundService
{
    /// <summary>Longer than <see cref="RegionEvaluator.MaxAge"/>, so that the second reading after a change cannot come from the evaluator's cache.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>The election after a start is not an outage, so recording waits this long for it.</summary>
    private static readonly TimeSpan FirstElection = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan WatchedInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(10);
    private static readonly string[] Followed = [Topics.Locks, Topics.Leaders, Topics.Problems];

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private readonly Lock _gate = new();
    private readonly Pulse _viewerArrived = new();
    private Task _reading = Task.CompletedTask;
    private ConflictLog[] _conflictLogs = [];
    private long? _readAt;
    private long _objectChanges;
    private volatile VersionedReading _current = new(0, OverviewReading.Pending(IdsOf(regions), time.GetUtcNow()));

    /// <summary>Called after each reading. An event would copy all handlers whenever one is removed.</summary>
    private readonly ConcurrentDictionary<Action, bool> _viewers = new();

    public VersionedReading Current => _current;

    public void AddViewer(Action notify)
    {
        _viewers[notify] = true;
        _viewerArrived.Beat();
    }

    public void RemoveViewer(Action notify) => _viewers.TryRemove(notify, out _);

    /// <summary>Returns a current reading. Concurrent callers share it.</summary>
    public async Task<OverviewReading> ReadAsync()
    {
        await RefreshAsync(Tick, isWatched: true);
        return _current.Reading;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var region in regions.Served)
        {
            region.Cluster.Changed += NoteChange;
        }

        for (var waited = TimeSpan.Zero; waited < FirstElection && Leaders().Contains(null); waited += Tick)
        {
            await Task.Delay(Tick, time, stoppingToken);
        }

        // The first reading loads much code. Without a viewer, it yields to the first requests.
        var arrival = _viewerArrived.Next;
        if (_viewers.IsEmpty)
        {
            await arrival.WaitAsync(WatchedInterval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(faults.GuardAsync("overview history", RestoreAsync, stoppingToken), FollowAsync(stoppingToken));
    }

    private static string?[] IdsOf(RegionSet regions) => regions.Options.AreOff ? [null] : [.. regions.Options.All];

    private async Task RestoreAsync(CancellationToken stop)
    {
        try
        {
            await history.RestoreAsync(_startedAt, stop);

            // By then, another gateway has archived what it observed during this one's restart.
            if (history.PeerDelay is { } delay)
            {
                await Task.Delay(delay, time, stop);
                await history.RestoreAsync(time.GetUtcNow(), stop);
            }
        }
        catch (JsonException error)
        {
            RestoreFailed(logger, error);
        }
        catch (RefusedRequestException)
        {
            // The charts show the time before this start as not recorded. The archive reports its own failure.
        }
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        var (version, leaders, hadChanged) = (0L, Leaders(), false);
        while (!stop.IsCancellationRequested)
        {
            var arrival = _viewerArrived.Next;
            var isWatched = !_viewers.IsEmpty;
            try
            {
                var (latest, leading) = (isWatched ? Version() : version, Leaders());
                var hasChanged = latest != version || !leading.SequenceEqual(leaders);
                await RefreshAsync(hasChanged || hadChanged ? TimeSpan.Zero : isWatched ? WatchedInterval : IdleInterval, isWatched);
                (version, leaders, hadChanged) = (latest, leading, hasChanged);
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                // Viewers receive no further readings, so the console marks the overview as stale. The rest of the gateway continues.
                ReadingFailed(logger, error);
                faults.Report("overview", error);
                await Task.Delay(IdleInterval, time, stop);
            }

            await (isWatched ? Task.Delay(Tick, time, stop) : arrival.WaitAsync(WatchedInterval, time.OnSharedTicks(), stop))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private List<string?> Leaders() => [.. regions.Served.Select(region => services.Of(region).GetRequiredService<ITopologySource>().Current.Leader)];

    /// <summary>Grows with every change to what the panels show of the regions in this process.</summary>
    private long Version() => Interlocked.Read(ref _objectChanges)
        + regions.Served.Select(region => services.Of(region).GetRequiredService<ChangeFeed>())
            .Sum(feed => Followed.Sum(topic => feed.Find(topic)!.Version));

    private void NoteChange(MirrorChange change)
    {
        if (!_viewers.IsEmpty && change.Events.Any(each => each is StateEvent.QueueChanged or StateEvent.ConflictChanged))
        {
            Interlocked.Increment(ref _objectChanges);
        }
    }

    private Task RefreshAsync(TimeSpan maxAge, bool isWatched)
    {
        lock (_gate)
        {
            if (_reading.IsCompleted && (_reading.IsFaulted || _readAt is not { } at || time.GetElapsedTime(at) >= maxAge))
            {
                (_readAt, _reading) = (time.GetTimestamp(), Task.Run(() => EvaluateAsync(isWatched)));
            }

            return _reading;
        }
    }

    private async Task EvaluateAsync(bool isWatched)
    {
        var problems = ReadProblemsAsync();
        var facets = await Task.WhenAll(SystemFacets.All.Select(facet => evaluator.ReadWithCopiesAsync(facet, isWatched)));
        _conflictLogs =
        [
            .. from region in regions.Served
               where !region.Cluster.IsReplaying
               let id = regions.Options.AreOff ? null : region.Id
               select ConflictLog.Read(region.Cluster, id, Array.Find(_conflictLogs, log => log.Region == id)),
        ];
        var hasData = regions.Served.Any(region => region.Cluster.Peek(state => state.Kv.Count > 0 || state.Documents.Count > 0));
        var elections = regions.Served.Select(
            region => LeaderChanges.Read(region.Cluster, regions.Options.AreOff ? null : region.Id, time.GetUtcNow()));
        var reading = new OverviewReading(time.GetUtcNow(), IdsOf(regions), facets, await problems, _conflictLogs, hasData)
        {
            Elections = [.. elections.OfType<LeaderChanges>()],
            RestingProblems = evaluator.RestingProblems(),
        };
        reading.History = history.Add(reading.SnapshotFor(Rights.All));
        _current = new(Math.Max(_current.Version + 1, reading.At.ToUnixTimeMilliseconds()), reading);
        foreach (var (notify, _) in _viewers)
        {
            notify();
        }
    }

    /// <summary>A region in another process lists only some problems of each kind. Placeholders represent the rest, so that counts are true.</summary>
    private async Task<List<HealthProblem>> ReadProblemsAsync()
    {
        var problems = (await evaluator.ProblemsAsync()).ToList();
        foreach (var region in regions.Options.All.Except(regions.Options.Served))
        {
            problems.AddRange(ProblemScope.Unlisted(await remote.ProblemsViewAsync(region)).Select(problem => problem with { Region = region }));
        }

        return problems;
    }

    [LoggerMessage(3381, LogLevel.Warning, "The overview's archived samples cannot be parsed. Its charts begin at the start of this gateway.")]
    private static partial void RestoreFailed(ILogger logger, Exception error);

    [LoggerMessage(3380, LogLevel.Error, "The overview could not be computed. The gateway retries in 10 seconds.")]
    private static partial void ReadingFailed(ILogger logger, Exception error);
}

/// <param name="Version">The version of the live topic.</param>
internal sealed record VersionedReading(long Version, OverviewReading Reading);
