using Quorate.Core.StateMachine.Locks;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Tests;

/// <summary>What holds beyond <see cref="LogContract"/> where an engine keeps the log.</summary>
public abstract class EngineContract : LogContract
{
    /// <summary>Of the gateways, in their order.</summary>
    private protected List<BadLine> Lines { get; } = [];

    protected LogLinkOptions Options { get; set; } = new("gateway") { Silence = TimeSpan.FromSeconds(1), Timeout = TimeSpan.FromMinutes(1) };

    [EtcdFact]
    public async Task Gateway_BackFromAPause_ReadsNothingOld_AndItsLateRenewalIsRefused()
    {
        var (paused, other) = (await GatewayAsync(), await GatewayAsync());
        var hold = await LockAsync(paused, "a", ttlMs: 500);
        Lines[0].IsCut = true;
        var renewal = RunAsync(paused, new LockRenew("door", "a", hold.Token, null));
        await LockAsync(other, "b", ttlMs: 600_000, waitMs: 30_000);
        var holder = paused.ReadAsync(state => state.Locks.Get("door")!.Holds[0].Owner, default);
        Lines[0].IsCut = false;

        Assert.Equal("b", await holder);
        Assert.IsNotType<CommandResult.LockRenewed>(await renewal);
    }

    [EtcdFact]
    public async Task Gateways_NewOrLeftBehindByTrimming_GoOnFromTheSnapshot()
    {
        Options = Options with { SnapshotBytes = 500_000 };
        var (left, busy) = (await GatewayAsync(), await GatewayAsync());
        await left.PutAsync("early", "1");
        Lines[0].IsCut = true;
        await busy.PutAsync("missed", "2");
        var missed = await Lines[1].LastAsync(default);

        // librdkafka's cluster drops records by their size alone.
        await Eventually.HoldsAsync(async () => await busy.PutAsync("filler", new string('x', 200_000)) > 0 && await FirstAsync(Lines[1]) > missed);
        Lines[0].IsCut = false;

        foreach (var gateway in (ClusterClient[])[left, await GatewayAsync()])
        {
            Assert.Equal(("1", "2"), (await gateway.GetAsync("early"), await gateway.GetAsync("missed")));
            Assert.Equal(await gateway.PutAsync("late", "3"), await busy.ReadAsync(state => state.Kv.Get("late")!.Revision, default));
        }
    }

    [EtcdFact]
    public async Task Records_OfSomebodyElse_ArePassedOver()
    {
        var gateway = await GatewayAsync();
        await Lines[0].AppendAsync("a test message"u8.ToArray(), default);
        await Lines[0].Snapshots.AppendAsync("another"u8.ToArray(), default);
        await gateway.PutAsync("a", "1");

        Assert.Equal("1", await (await GatewayAsync()).GetAsync("a"));
    }

    protected static async Task<long> FirstAsync(ICommandLog log) => (await log.ReadAsync(0, default).SelectMany(records => records).FirstAsync()).Position;

    protected abstract ILogEngine Open();

    protected override ClusterClient Connect()
    {
        Lines.Add(new BadLine(Open()));
        return new LogLink(Lines[^1], Options).Cluster;
    }

    protected override async Task DisturbAsync(Func<Task> progress)
    {
        Lines.ForEach(line => line.IsFlaky = true);
        await progress();
        await progress();
    }
}

[Trait("Category", "Slow")]
public sealed class MemoryLogTests : EngineContract
{
    private readonly FakeEngine _engine = new();

    [Fact]
    public async Task Gateway_WhoseLogLostWhatItHadRead_StopsInsteadOfDiverging()
    {
        var gateway = await GatewayAsync();
        var before = await _engine.Log.LastAsync(default);
        await gateway.PutAsync("lost", "1");
        Lines[0].IsCut = true;
        _engine.Log.Truncate(before!.Value);
        var other = await GatewayAsync();
        await Eventually.HoldsAsync(async () => await other.PutAsync("kept", "2") > 50);
        Lines[0].IsCut = false;

        await Eventually.HoldsAsync(() => LogLink.Of(gateway)!.Failure?.Contains("restart every gateway") == true && gateway.Leader is null);
        Assert.Null(gateway.Peek(state => state.Kv.Get("kept")));
    }

    [Fact]
    public async Task Gateway_OnALogWithoutItsBeginning_DoesNotStartEmpty()
    {
        await (await GatewayAsync()).PutAsync("a", "1");
        await _engine.Log.TrimAsync((await _engine.Log.LastAsync(default))!.Value, default);
        await using var late = Connect();

        await Eventually.HoldsAsync(() => LogLink.Of(late)!.Failure is not null);
        Assert.Equal(0, late.AppliedIndex.Value);
    }

    [Fact]
    public async Task Write_WhileTheEngineIsAway_SaysThatNothingChanged_AndNothingDoes()
    {
        Options = Options with { Timeout = TimeSpan.FromSeconds(3) };
        var gateway = await GatewayAsync();
        await OutageAsync(async () =>
        {
            await Eventually.HoldsAsync(() => gateway.Leader is null);
            Assert.False((await Assert.ThrowsAsync<NoQuorumException>(() => gateway.PutAsync("a", "1"))).MayHaveHappened);
        });

        await Eventually.HoldsAsync(() => gateway.Leader is not null);
        Assert.Null(await gateway.GetAsync("a"));
    }

    protected override ILogEngine Open() => _engine;

    protected override async Task OutageAsync(Func<Task> meanwhile)
    {
        Lines.ForEach(line => line.IsCut = true);
        await meanwhile();
        Lines.ForEach(line => line.IsCut = false);
    }
}
