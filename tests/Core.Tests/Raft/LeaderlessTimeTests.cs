using Quorate.Core.Raft;
using Quorate.Core.Tests.Raft.Harness;

namespace Quorate.Core.Tests.Raft;

/// <summary>The time without a leader that a term records. A round of three nodes takes 30 ms.</summary>
public sealed class LeaderlessTimeTests
{
    private const long OutageMs = 25_000;

    /// <summary>Several elections.</summary>
    private const long MarginMs = 3000;

    private readonly RaftCluster _cluster = new();
    private readonly SimNode[] _nodes;

    public LeaderlessTimeTests()
    {
        NodeId[] ids = [new("a"), new("b"), new("c")];
        _nodes = [.. ids.Select(id => _cluster.Add(
            new RaftConfig { Id = id, HeartbeatTicks = 2, ElectionTicksMin = 10, ElectionTicksMax = 40 },
            RestoredState.Founding(Membership.Of(ids))))];
        Pass(40);
    }

    private SimNode? Leader => _cluster.Live.SingleOrDefault(node => node.Raft!.Role == RaftRole.Leader);

    [Fact]
    public void Outage_WhoseTicksWereDropped_CountsInFull()
    {
        _cluster.Crash(Leader!);

        _cluster.Pause(OutageMs);

        Assert.InRange(Elect().LeaderlessMs, OutageMs, OutageMs + MarginMs);
    }

    [Fact]
    public void TimeSinceTheLeader_IncludesDroppedTicks()
    {
        var follower = _nodes.First(node => node != Leader);

        _cluster.Pause(OutageMs);
        _cluster.Tick(follower);

        Assert.InRange(follower.Raft!.SinceLeader!.Value.TotalMilliseconds, OutageMs, OutageMs + MarginMs);
    }

    [Fact]
    public void Outage_AfterWhichOldHeartbeatsArrive_CountsInFull()
    {
        _cluster.Tick(Leader!);
        _cluster.Tick(Leader!);
        List<Message> delayed = [.. _cluster.Network.InFlight];
        Assert.Contains(delayed, message => message is HeartbeatRequest);
        _cluster.Network.InFlight.Clear();
        CutAllFor(OutageMs);

        _cluster.Network.InFlight.AddRange(delayed);
        _cluster.DeliverAll();

        Assert.InRange(Elect().LeaderlessMs, OutageMs - 100, OutageMs + (2 * MarginMs));
    }

    [Fact]
    public void Outage_AfterWhichATermIsLost_CountsInTheTermThatLasts()
    {
        CutAllFor(OutageMs);
        while (Leader is null)
        {
            StepOnce();
        }

        // The followers hear of the winner, but never receive its first entry.
        var lost = Leader;
        _cluster.Tick(lost);
        _cluster.Tick(lost);
        _cluster.Network.InFlight.RemoveAll(message => message is not HeartbeatRequest);
        Assert.NotEmpty(_cluster.Network.InFlight);
        _cluster.Crash(lost);
        _cluster.DeliverAll();

        Assert.InRange(Elect().LeaderlessMs, OutageMs, OutageMs + (3 * MarginMs));
    }

    [Fact]
    public void Partition_OfTheWinnerAlone_IsNoOutage()
    {
        var leader = Leader!;
        var winner = _nodes.First(node => node != leader);
        _cluster.Network.Cut(leader.Id, winner.Id);
        Pass(800);
        _cluster.Network.Heal();
        Pass(3);

        _cluster.Act(winner, raft => raft.Campaign());
        _cluster.DeliverAll();

        Assert.Same(winner, Leader);
        Assert.InRange(Elect().LeaderlessMs, 0, 500);
    }

    private void CutAllFor(long ms)
    {
        foreach (var from in _nodes)
        {
            Array.ForEach(_nodes, to => _cluster.Network.Cut(from.Id, to.Id));
        }

        Pass(50);
        Assert.Null(Leader);
        _cluster.Pause(ms);
        _cluster.Network.Heal();
    }

    private TermStart Elect()
    {
        for (var rounds = 0; Leader is null; rounds++)
        {
            Assert.True(rounds < 200, "No leader was elected.");
            Pass(1);
        }

        return RaftDataCodec.DecodeTermStart(Leader.Log.Entries.Last(entry => entry.Kind == EntryKind.TermStart).Data);
    }

    private void StepOnce()
    {
        if (_cluster.Network.InFlight.Count > 0)
        {
            _cluster.Deliver(0);
        }
        else
        {
            Array.ForEach(_nodes, _cluster.Tick);
        }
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
