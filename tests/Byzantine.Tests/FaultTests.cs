using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Byzantine.Tests;

public sealed class FaultTests : IAsyncLifetime, IDisposable
{
    private readonly TempDirectory _directory = new();
    private LocalConsortium _local = null!;

    private MemberStatus First => _local.First.Status;

    private ByzantineMember Third => _local.Find("m3")!;

    public Task InitializeAsync()
    {
        _local = LocalConsortium.Start(new(_directory.Path) { Link = new("api") { Timeout = Eventually.Deadline } });
        return UntilHealthyAsync();
    }

    public Task DisposeAsync() => _local.DisposeAsync().AsTask();

    public void Dispose() => _directory.Dispose();

    [LinuxTheory(Needs.Tls13)]
    [InlineData(Misbehavior.Abstain)]
    [InlineData(Misbehavior.Isolate)]
    [InlineData(Misbehavior.Silent)]
    public async Task An_absent_member_is_shown_and_does_not_stop_writes(Misbehavior fault)
    {
        Third.Misbehavior = fault;
        await UntilAsync(() => First is { HasQuorum: true, FaultTolerance: 0, Members: [_, _, { IsHealthy: false, MissedVotes: > 0 }, _] });
        await WriteAsync(_local.First, count: 4);

        await _local.StartAsync("m3");
        await UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_censor_and_a_false_clock_neither_stop_writes_nor_end_a_lease()
    {
        var acquire = new LockAcquire("door", "holder", LockMode.Exclusive, TtlMs: 600_000, WaitMs: 0, null);
        await _local.First.Cluster.ExecuteAsync(acquire, WriteOptions.None, CancellationToken.None);
        Third.Misbehavior = Misbehavior.Censor;
        await WriteAsync(_local.First, count: 8);

        Third.Misbehavior = Misbehavior.LieAboutTime;
        await WriteAsync(Third, count: 8);

        var writers = Quorate.Logs.Links.LogLink.Of(Third.Cluster)!.Writers;
        Assert.True(writers.Single(writer => writer.Member == "m3").ClockAheadMs > TimeSpan.MillisecondsPerHour);
        Assert.IsType<CommandResult.LockHeld>(await Third.Cluster.ExecuteAsync(acquire with { Owner = "other" }, WriteOptions.None, CancellationToken.None));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Evidence_of_double_signing_outlasts_a_restart_until_the_drill_ends()
    {
        Third.Misbehavior = Misbehavior.Equivocate;
        await UntilAsync(() => First.Evidence.Count > 0 && _local.Find("m2")!.Status.Evidence.Count > 0);
        await WriteAsync(_local.First, count: 4);
        var accused = Assert.Single(First.Evidence);
        Assert.Equal(("m3", Third.Key), (accused.Member, accused.Key));
        Assert.True(ChainCodec.Decode(accused.Proof, Evidence.Read).IsValid(_local.Genesis.Hash, TestCluster.Verifier));

        await DisposeAsync();
        _local = LocalConsortium.Start(new(_directory.Path));
        await UntilAsync(() => First is { HasQuorum: true, FaultTolerance: 0, Evidence: [{ Member: "m3" }] });

        await _local.StartAsync("m3");
        await UntilHealthyAsync();
        Third.Misbehavior = Misbehavior.Equivocate;
        await UntilAsync(() => First.Evidence.Count > 0);
        await _local.StartAsync("m3");
        await UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_diverged_member_stops_serving_and_is_named_with_the_entry()
    {
        await WriteAsync(Third, count: 1);
        var before = Third.Cluster.AppliedIndex.Value;
        Third.Misbehavior = Misbehavior.Diverge;

        await UntilAsync(() => Third.Status.Phase == MemberPhase.Diverged && First is { Divergences: [{ Member: "m3" }], FaultTolerance: 0 });
        await WriteAsync(_local.First, count: 4);
        Assert.InRange(First.Divergences[0].Entry, before, _local.First.Cluster.AppliedIndex.Value);
        Assert.Equal((false, false, (int?)null), (Third.Cluster.HasLeader, Third.Cluster.HasCaughtUp, Third.Status.FaultTolerance));
        Assert.Null(Third.Cluster.Peek(state => state.Kv.Get("key")));

        await _local.StartAsync("m3");
        await UntilHealthyAsync();
        Assert.Equal(5, await Third.Cluster.ReadAsync(state => state.Kv.Get("key")!.Version, CancellationToken.None));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_wrong_result_is_traced_to_its_entry()
    {
        await FlipBitAsync();
        Command[] commands = [TestCluster.Put("a"), TestCluster.Put("b"), TestCluster.Put("c"), new KvRead("big"), TestCluster.Put("d")];
        var answers = await Task.WhenAll(commands.Select(command => _local.First.Cluster.RequestAsync(command, WriteOptions.None, CancellationToken.None)));

        var read = _local.First.Locate(answers[3].Request)!.Value.Index;
        await UntilAsync(() => First.Divergences is [{ Member: "m3" } found] && found.Entry == read);
        await UntilAsync(() => Third.Status.Problem?.Contains($"entry {read} ") == true);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task A_state_that_differs_silently_is_detected_at_the_next_snapshot()
    {
        await FlipBitAsync();
        var mark = await _local.First.Cluster.ExecuteAsync(new StateMark(), WriteOptions.None, CancellationToken.None);

        await UntilAsync(() => Third.Status.Phase == MemberPhase.Diverged && First.Divergences is [{ Member: "m3" }]);
        Assert.Equal(Assert.IsType<CommandResult.StateMarked>(mark).Index, First.Divergences[0].Entry);

        await _local.StartAsync("m3");
        await UntilHealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Stopping_the_first_member_keeps_its_api_and_a_stopped_member_returns()
    {
        await _local.StopAsync("m1");
        await UntilAsync(() => First is { Votes: false, FaultTolerance: 0 });
        await WriteAsync(_local.First, count: 4);

        await _local.StopAsync("m3");
        await UntilAsync(() => !First.HasQuorum);
        Assert.Equal([true, false, true, false], _local.Names.Select(_local.IsStopped));

        await _local.StartAsync("m3");
        await WriteAsync(_local.First, count: 1);
        await _local.StartAsync("m1");
        await UntilHealthyAsync();
    }

    private static async Task WriteAsync(ByzantineMember member, int count)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.IsType<CommandResult.KvWritten>(await member.Cluster.ExecuteAsync(TestCluster.Put("key"), WriteOptions.None, CancellationToken.None));
        }
    }

    /// <summary>Corrupts a value in the third member's memory.</summary>
    private async Task FlipBitAsync()
    {
        await Third.Cluster.ExecuteAsync(TestCluster.Put("big", new string('x', 100_000)), WriteOptions.None, CancellationToken.None);
        Third.Cluster.Peek(state => MemoryMarshal.AsMemory(state.Kv.Get("big")!.Value).Span[1] ^= 1);
    }

    private Task UntilAsync(Func<bool> condition) => TestCluster.UntilAsync(condition, _local.Names.Select(_local.Find).OfType<ByzantineMember>());

    private Task UntilHealthyAsync() =>
        UntilAsync(() => _local.Names.All(name => _local.Find(name)!.Status is { HasQuorum: true, FaultTolerance: 1, Evidence: [], Divergences: [] }));
}
