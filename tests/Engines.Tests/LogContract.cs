using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Simulation.Checking;
using Quorate.Simulation.Histories;

namespace Quorate.Engines.Tests;

/// <summary>What a cluster promises whoever keeps its log: memory, our own nodes, etcd, Kafka.</summary>
public abstract class LogContract : IAsyncLifetime
{
    private readonly List<ClusterClient> _gateways = [];

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync() => Task.WhenAll(_gateways.Select(gateway => gateway.DisposeAsync().AsTask()));

    [EtcdFact]
    public async Task History_OfThreeGatewaysUnderFaults_IsLinearizable_AndNoWriteIsAppliedTwice()
    {
        var (history, clock, writes) = (new ConcurrentBag<Timed<RegisterOperation>>(), 0L, 0L);
        ClusterClient[] gateways = [await GatewayAsync(), await GatewayAsync(), await GatewayAsync()];
        var faults = DisturbAsync(() => history.Count + 30 is var enough ? Eventually.HoldsAsync(() => history.Count > enough) : Task.CompletedTask);
        await Task.WhenAll(gateways.Select(async gateway =>
        {
            while (!faults.IsCompleted)
            {
                var called = Interlocked.Increment(ref clock);
                var seen = await gateway.ReadAsync(state => state.Kv.Get("register"), default);
                var value = seen is null ? RegisterModel.Empty : Encoding.UTF8.GetString(seen.Value.Span);
                history.Add(new(called, Interlocked.Increment(ref clock), new(RegisterAction.Read, value)));

                called = Interlocked.Increment(ref clock);
                var compares = Random.Shared.Next(2) == 0;
                var isWritten = await RunAsync(gateway, new KvPut("register", null, compares ? seen?.Revision ?? 0 : null, Encoding.UTF8.GetBytes($"{called}"))) is CommandResult.KvWritten;
                history.Add(new(called, Interlocked.Increment(ref clock), new(compares ? RegisterAction.CompareAndSet : RegisterAction.Write, $"{called}", value, isWritten)));
                Interlocked.Add(ref writes, isWritten ? 1 : 0);
                await Task.Delay(Random.Shared.Next(10));
            }
        }).Append(faults));

        Assert.Equal(Verdict.Linearizable, LinearizabilityChecker.Check(new RegisterModel(), [.. history], new CheckBudget(50_000_000)));
        Assert.Equal(writes, await gateways[0].ReadAsync(state => state.Kv.Get("register")!.Version, default));
    }

    [EtcdFact]
    public async Task Lease_EndsNeverEarly_AndGoesToWhoWaitsAtAnotherGateway()
    {
        var (one, other) = (await GatewayAsync(), await GatewayAsync());
        var asked = Stopwatch.StartNew();
        var first = await LockAsync(one, "a", ttlMs: 700);

        Assert.True((await LockAsync(other, "b", ttlMs: 700, waitMs: 30_000)).Token > first.Token);
        Assert.True(asked.ElapsedMilliseconds >= 700);
    }

    [EtcdFact]
    public async Task Lease_OverAnOutageLongerThanItself_IsExtended()
    {
        var gateway = await GatewayAsync();
        var hold = await LockAsync(gateway, "a", ttlMs: 6000);
        await OutageAsync(() => Task.WhenAll(Task.Delay(6500), Eventually.HoldsAsync(() => gateway.Leader is null)));

        Assert.IsType<CommandResult.LockRenewed>(await RunAsync(gateway, new LockRenew("door", "a", hold.Token, null)));
    }

    [EtcdFact]
    public async Task Value_LargerThanARecordOfTheEngine_ArrivesWhole()
    {
        var value = string.Concat(Enumerable.Range(0, 350_000));
        await (await GatewayAsync()).PutAsync("large", value);

        Assert.Equal(value, await (await GatewayAsync()).GetAsync("large"));
    }

    protected static Task<CommandResult> RunAsync(ClusterClient gateway, Command command) => gateway.ExecuteAsync(command, WriteOptions.None, default);

    protected static async Task<LockHold> LockAsync(ClusterClient gateway, string owner, long ttlMs, long waitMs = 0) =>
        Assert.IsType<CommandResult.LockGranted>(await RunAsync(gateway, new LockAcquire("door", owner, LockMode.Exclusive, ttlMs, waitMs, null))).Hold;

    protected async Task<ClusterClient> GatewayAsync()
    {
        _gateways.Add(Connect());
        await _gateways[^1].GetAsync("ready");
        return _gateways[^1];
    }

    protected abstract ClusterClient Connect();

    /// <summary>Goes through the faults that the log survives.</summary>
    /// <param name="progress">Ends when some more requests have been answered.</param>
    protected abstract Task DisturbAsync(Func<Task> progress);

    /// <summary>Takes the whole log away for a while.</summary>
    protected abstract Task OutageAsync(Func<Task> meanwhile);
}

[Trait("Category", "Slow")]
public sealed class OwnNodesTests : LogContract, IDisposable
{
    private readonly TestCluster _nodes = new(testsFailover: true);

    public void Dispose() => _nodes.Dispose();

    protected override ClusterClient Connect() => _nodes.Client();

    protected override async Task DisturbAsync(Func<Task> progress)
    {
        await progress();
        _nodes.AwaitLeader().Stop();
        await progress();
    }

    protected override async Task OutageAsync(Func<Task> meanwhile)
    {
        var others = _nodes.Nodes.Except([_nodes.AwaitLeader()]).ToList();
        others.ForEach(node => node.Stop());
        await meanwhile();
        others.ForEach(node => node.Start());
    }
}
