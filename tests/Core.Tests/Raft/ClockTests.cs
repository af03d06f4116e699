using Quorate.Core.Raft;
using Quorate.Core.Tests.Raft.Harness;

namespace Quorate.Core.Tests.Raft;

/// <summary>The two times of entries, whatever the clocks of the nodes do. A round of three nodes takes 30 ms.</summary>
public sealed class ClockTests
{
    private const long RoundMs = 30;
    private const long FarMs = 600_000;

    private readonly RaftCluster _cluster = new();
    private readonly SimNode[] _nodes;

    public ClockTests()
    {
        NodeId[] ids = [new("a"), new("b"), new("c")];
        _nodes = [.. ids.Select(id => _cluster.Add(
            new RaftConfig { Id = id, HeartbeatTicks = 2, ElectionTicksMin = 10, ElectionTicksMax = 40 }, RestoredState.Founding(Membership.Of(ids))))];
        Pass(20);
    }

    private SimNode Leader => _cluster.Live.Single(node => node.Raft!.Role == RaftRole.Leader);

    [Theory]
    [InlineData(FarMs)]
    [InlineData(-FarMs)]
    public void Entry_LeadersWallClockJumps_BothTimesGoOnAsTimePasses(long ms)
    {
        var before = Write();
        Leader.WallAheadMs = ms;
        Pass(100);
        var after = Write();
        Assert.InRange(after.Lease.Ms - before.Lease.Ms, 99 * RoundMs, 101 * RoundMs);
        Assert.InRange(after.Time.UnixMs - before.Time.UnixMs, (97 * RoundMs) - RaftConfig.ClockBudgetMs, (101 * RoundMs) + RaftConfig.ClockBudgetMs);
        Assert.InRange(Leader.Raft!.ClockAheadMs!.Value, ms - (2 * RoundMs), ms + (2 * RoundMs));
    }

    [Theory]
    [InlineData(FarMs)]
    [InlineData(-FarMs)]
    public void Entry_NewLeadersWallClockIsWrong_ItsFirstTimeIsWithinTheBudget(long ms)
    {
        var before = Write();
        var former = Leader;
        var heir = _nodes.First(node => node != former);
        heir.WallAheadMs = ms;
        Pass(1);
        Elect(heir);
        Assert.InRange(Write().Time.UnixMs - before.Time.UnixMs, 0, RaftConfig.ClockBudgetMs + (2 * RoundMs));
    }

    [Theory]
    [InlineData(true, 3, 0, true)]
    [InlineData(false, 3, 0, false)]
    [InlineData(true, 1, 0, false)]
    [InlineData(true, 3, -FarMs, false)]
    public void Entry_AfterAllClocksWereAhead_ReturnsToTheTimeOfAMajority_IfThatCanBeRight(
        bool isAllowed, int corrected, long errorMs, bool returns)
    {
        var before = Write();
        Leader.Raft!.CanTurnTimeBack = isAllowed;
        Array.ForEach(_nodes, node => node.WallAheadMs = FarMs);
        Pass(10);
        var ahead = Write();

        foreach (var node in _nodes.OrderBy(node => node != Leader).Take(corrected))
        {
            node.WallAheadMs = errorMs;
        }

        Pass(10);
        var after = Write();

        Assert.Equal(returns, after.Time < ahead.Time);
        Assert.True(after.Time > before.Time);
    }

    [Fact]
    public void Lease_NobodyLeads_StandsStillAndGoesOnFromTheNewestHeard()
    {
        var before = Write();
        Pass(100);
        var former = Leader;
        var lost = _nodes.First(node => node != former);
        _cluster.Crash(former);
        _cluster.Crash(lost);
        Pass(1000);
        Assert.DoesNotContain(_cluster.Live, node => node.Raft!.Role == RaftRole.Leader);

        _cluster.Restart(lost);
        Elect(_nodes.Single(node => node != former && node != lost));
        var led = Leader.Log.Entries.First(entry => entry.Term == Leader.Raft!.Term);
        Assert.InRange(led.Lease.Ms - before.Lease.Ms, 97 * RoundMs, 101 * RoundMs);
    }

    [Fact]
    public void Lease_LeaderStoodStill_CountsNoMoreThanItsPatience()
    {
        var before = Leader.Raft!.Lease;
        _cluster.Act(Leader, raft => raft.ObserveTime(FarMs * 2, FarMs * 2000));
        Assert.InRange(Leader.Raft.Lease.Ms - before.Ms, 0, 100);
    }

    [Fact]
    public void Lease_OfAGoodStopwatch_IsNeverAheadAndHardlyBehind()
    {
        var before = Write();
        Pass(3000);
        Assert.InRange(Write().Lease.Ms - before.Lease.Ms, 2996 * RoundMs, 3000 * RoundMs);
    }

    private void Elect(SimNode heir)
    {
        _cluster.Act(heir, raft => raft.Campaign());
        _cluster.DeliverAll();
        Assert.Same(heir, Leader);
    }

    private Entry Write()
    {
        var leader = Leader;
        _cluster.Act(leader, raft => raft.Propose(new byte[] { (byte)'x' }));
        _cluster.DeliverAll();
        return leader.Log[leader.Log.LastIndex];
    }

    private void Pass(int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            Array.ForEach(_nodes, _cluster.Tick);
            _cluster.DeliverAll();
        }
    }
}
