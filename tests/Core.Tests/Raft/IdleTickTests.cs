using Quorate.Core.Raft;
using Quorate.Core.Tests.Raft.Harness;

namespace Quorate.Core.Tests.Raft;

public sealed class IdleTickTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void IdleTicks_ProduceNoOutput_ThroughWritesAndLeaderFailures(int seed)
    {
        var random = new Random(seed);
        var cluster = new RaftCluster(random);
        NodeId[] ids = [new("a"), new("b"), new("c")];
        foreach (var id in ids)
        {
            var config = new RaftConfig { Id = id, HeartbeatTicks = 5, ElectionTicksMin = 23, ElectionTicksMax = 50 };
            cluster.Add(config, RestoredState.Founding(Membership.Of(ids)));
        }

        var idleRoles = new HashSet<RaftRole>();
        for (var round = 0; round < 2000; round++)
        {
            foreach (var node in cluster.Live)
            {
                var (idle, role) = (node.Raft!.IdleTicks, node.Raft.Role);
                cluster.Tick(node);
                if (idle > 0)
                {
                    Assert.Empty(cluster.Network.InFlight);
                    Assert.Equal((idle - 1, role), (node.Raft.IdleTicks, node.Raft.Role));
                    idleRoles.Add(role);
                }

                cluster.DeliverAll();
            }

            Disturb(cluster, random.Next(100));
            cluster.DeliverAll();
        }

        Assert.Equal([RaftRole.Follower, RaftRole.Leader], idleRoles.Order());
    }

    private static void Disturb(RaftCluster cluster, int dice)
    {
        if (cluster.Live.FirstOrDefault(node => node.Raft!.Role == RaftRole.Leader) is not { } leader)
        {
            return;
        }

        if (dice is >= 2 and < 10)
        {
            cluster.Act(leader, raft => raft.Propose("x"u8.ToArray()));
        }
        else if (dice < 2)
        {
            cluster.Crash(leader);
            cluster.Restart(leader);
            foreach (var node in cluster.Live.Where(_ => dice == 0))
            {
                cluster.Act(node, raft => raft.ConnectionLost(leader.Id));
            }
        }
    }
}
