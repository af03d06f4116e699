using Etcdserverpb;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Etcd;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The conditions of etcd members, from statuses that the test writes.</summary>
public sealed class EtcdProgressTests
{
    private readonly EtcdProgress _progress = new();
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(0, 100, NodeConditions.Healthy)]
    [InlineData(0, 10, NodeConditions.Behind)]
    [InlineData(5000, 200, NodeConditions.CatchingUp)]
    public void Follower_IsJudgedByItsProgress(ulong backlog, ulong perPoll, string expected)
    {
        string? condition = null;
        for (var poll = 0UL; poll < 5; poll++)
        {
            condition = Observe(commit: backlog + (100 * poll), Status(leader: 1, perPoll * poll));
        }

        Assert.Equal(expected, condition);
    }

    [Fact]
    public void Member_ThatRespondsWithoutALeader_IsPartitioned_AndASilentOneIsNotCalledDown()
    {
        Assert.Equal(NodeConditions.Partitioned, Observe(commit: 100, Status(leader: 0, 100)));
        Assert.Equal(NodeConditions.NotReachable, Observe(commit: 100, null));
    }

    private static StatusResponse Status(ulong leader, ulong index) =>
        new() { Leader = leader, RaftIndex = index, RaftAppliedIndex = index };

    private string? Observe(ulong commit, StatusResponse? status)
    {
        var leader = new EtcdMember(new() { ID = 1 }, "e1", Status(leader: 1, commit), IsStatusDenied: false);
        var follower = new EtcdMember(new() { ID = 2 }, "e2", status, IsStatusDenied: false);
        _now += TimeSpan.FromSeconds(2);
        return _progress.Observe([leader, follower], leader, _now)[follower];
    }
}
