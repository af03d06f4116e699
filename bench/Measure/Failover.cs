using System.Diagnostics;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench.Measure;

/// <summary>
/// From a <see cref="LeaderFailure"/> to the next acknowledged write. A write is started every few milliseconds, whether or not earlier ones have
/// been answered, so that neither side pays for a request that was lost with the dead leader.
/// </summary>
internal sealed class Failover(IFailoverPeer peer, LeaderFailure failure)
{
    /// <summary>How long the load runs before the leader is frozen.</summary>
    public static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan PartitionTime = TimeSpan.FromSeconds(55);

    /// <summary>The partitions of the clusters overlap, and their heals are this far apart.</summary>
    private static readonly TimeSpan Stagger = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan AttemptLimit = TimeSpan.FromMilliseconds(500);

    /// <summary>After a heal, a connection that waits for TCP's next retransmission can take a minute.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    // Nodes and clients that lost a connection try again with growing pauses: the next kill comes when all is as before.
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(1);

    private readonly List<double> _milliseconds = [];
    private readonly List<double> _loads = [];
    private string? _invalid;

    public IFailoverPeer Peer => peer;

    public LeaderFailure Failure => failure;

    /// <summary>In milliseconds.</summary>
    public Figures Times => Figures.Median(_milliseconds, _invalid);

    /// <summary>Kills so many leaders of each cluster, taking turns.</summary>
    public static async Task<IReadOnlyList<Failover>> MeasureAsync(
        IReadOnlyList<IFailoverPeer> peers, int kills, LeaderFailure failure, CancellationToken cancel)
    {
        Progress.Say($"  {failure}: {kills} leaders of each cluster");
        var failovers = peers.Select(peer => new Failover(peer, failure)).ToList();
        for (var i = 0; i < kills; i++)
        {
            if (failure == LeaderFailure.Healed)
            {
                // The last cluster heals first: the attempts on etcd would otherwise still load the machine.
                await Task.WhenAll(failovers.Select((failover, place) =>
                    failover.HealOnceAsync((failovers.Count - 1 - place) * Stagger, cancel)));
                continue;
            }

            foreach (var failover in failovers)
            {
                await failover.KillOnceAsync(cancel);
            }
        }

        foreach (var failover in failovers)
        {
            Progress.Say($"    {failover.Peer.Name}: {Numbers.ShowWithRange(failover.Times)} ms");
        }

        return failovers;
    }

    public static Table Details(IEnumerable<Failover> failovers) => new(
        ["System", "Leader", "Writes/s before", "Median, ms", "95th percentile, ms", "Longest, ms"],
        [.. failovers.Select(failover => failover.Row())]);

    /// <summary>Whether the write was refused, lost or too late.</summary>
    public static bool IsFailedWrite(Exception error) =>
        error is BenchException or HttpRequestException or IOException or OperationCanceledException;

    private string[] Row()
    {
        double[] figures = [Figures.Median(_loads).Typical, Times.Typical, Times.Percentile(0.95), Times.Most];
        return [peer.Name, $"{failure}", .. figures.Select(figure => Numbers.Show(figure))];
    }

    /// <summary>Kills the leader, waits for the next acknowledged write, and brings the node back.</summary>
    private async Task KillOnceAsync(CancellationToken cancel)
    {
        var before = await peer.LeaderAsync(cancel);
        await FailAsync(before, cancel);
        if (!await HasSuccessorAsync(before, cancel))
        {
            _invalid ??= $"after {before.Node} was killed no other leader was seen: it may not have led";
        }

        await peer.RestartAsync(before.Node, cancel);
        await Task.Delay(Settle, cancel);
    }

    private async Task HealOnceAsync(TimeSpan delay, CancellationToken cancel)
    {
        var network = ((INetworkPeer)peer).Network!;
        var writers = peer.WritersWithout("");
        await Task.Delay(delay, cancel);
        await network.CutAsync();
        await Task.Delay(PartitionTime, cancel);
        var started = Stopwatch.GetTimestamp();
        await network.HealAsync();
        _milliseconds.Add(await AwaitWriteAsync(writers, started, cancel));
        _loads.Add(0);

        // A majority is enough for the first write. The next partition waits for the other members too.
        foreach (var writer in writers)
        {
            await AwaitWriteAsync([writer], Stopwatch.GetTimestamp(), cancel);
        }

        await Task.Delay(Settle, cancel);
    }

    private async Task FailAsync(Leadership leader, CancellationToken cancel)
    {
        var writers = peer.WritersWithout(leader.Node);
        await Task.WhenAll(writers.Select(write => write(cancel)));
        var isLoaded = failure is LeaderFailure.FrozenUnderLoad or LeaderFailure.CutOffUnderLoad;
        await using var load = new WriteLoad(writers, isLoaded ? WriteLoad.Clients : 0);
        if (isLoaded)
        {
            await Task.Delay(LoadTime, cancel);
            if (await peer.LeaderAsync(cancel) != leader)
            {
                _invalid ??= "the load alone caused an election";
            }
        }

        _loads.Add(load.WritesPerSecond);
        var started = Stopwatch.GetTimestamp();
        if (failure == LeaderFailure.Killed)
        {
            peer.Kill(leader.Node);
            _milliseconds.Add(await AwaitWriteAsync(writers, started, cancel));
        }
        else if (failure == LeaderFailure.CutOffUnderLoad)
        {
            var host = ((INetworkPeer)peer).HostOf(leader.Node);
            await host.CutAsync();
            _milliseconds.Add(await AwaitWriteAsync(writers, started, cancel));
            peer.Kill(leader.Node);
            await host.HealAsync();
        }
        else
        {
            peer.Freeze(leader.Node);
            _milliseconds.Add(await AwaitWriteAsync(writers, started, cancel));
            peer.Kill(leader.Node);
        }
    }

    private static async Task<double> AwaitWriteAsync(IReadOnlyList<Func<CancellationToken, Task<bool>>> writers, long started, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var acknowledged = new TaskCompletionSource<double>(TaskCreationOptions.RunContinuationsAsynchronously);
        var attempts = new List<Task>();
        for (var i = 0; !acknowledged.Task.IsCompleted; i++)
        {
            if (Stopwatch.GetElapsedTime(started) > Limit)
            {
                throw new BenchException($"no write was acknowledged within {Limit.TotalSeconds:0} s");
            }

            attempts.Add(AttemptAsync(writers[i % writers.Count]));
            await Task.WhenAny(acknowledged.Task, Task.Delay(Interval, cancel));
        }

        await stop.CancelAsync();
        await Task.WhenAll(attempts);
        return await acknowledged.Task;

        async Task AttemptAsync(Func<CancellationToken, Task<bool>> write)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            attempt.CancelAfter(AttemptLimit);
            try
            {
                if (await write(attempt.Token))
                {
                    acknowledged.TrySetResult(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
                }
            }
            catch (Exception error) when (IsFailedWrite(error))
            {
                // Refused, lost or too late: what the next attempts are for.
            }
        }
    }

    /// <summary>Whether another node leads in a later term: proof that the one that was killed did lead.</summary>
    private async Task<bool> HasSuccessorAsync(Leadership before, CancellationToken cancel)
    {
        try
        {
            await Wait.UntilAsync("another node leads", Limit, async attempt =>
            {
                var after = await peer.LeaderAsync(attempt);
                return after.Node != before.Node && after.Term > before.Term;
            }, cancel);
            return true;
        }
        catch (BenchException)
        {
            return false;
        }
    }
}
