using Quorate.Core.Raft;
using Quorate.Core.Tests.Raft.Harness;

namespace Quorate.Core.Tests.Raft;

/// <summary>Elections that an operator requests, and those that precede an orderly stop.</summary>
public sealed class PlannedElectionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RequestedElection_UnderWrites_MakesItsCandidateTheLeader(bool hasLeaseReads)
    {
        var cluster = new TimedCluster(hasLeaseReads: hasLeaseReads);
        var term = cluster.Leader.Raft!.Term;
        var candidate = cluster.Followers[1];
        cluster.Write(bytes: 10);

        cluster.Act(candidate, raft => Assert.True(raft.RequestElection()));
        cluster.Write(bytes: 10);
        cluster.Pass(30);

        Assert.Same(candidate, cluster.Leader);
        Assert.Equal(term.Next, candidate.Raft!.Term);
        Assert.Equal(ElectionCause.Operator, cluster.LastCause);
    }

    [Fact]
    public void RequestedElection_WhileTheLeaderHangs_PrecedesTheTimeout()
    {
        var cluster = new TimedCluster();
        var candidate = cluster.Followers[1];

        cluster.Act(candidate, raft => raft.RequestElection());

        Assert.InRange(cluster.FreezeLeaderUntilReplaced(), 0, 200);
        Assert.Same(candidate, cluster.Leader);
        Assert.Equal(ElectionCause.Operator, cluster.LastCause);
    }

    [Fact]
    public void RequestedElection_WhoseCandidateCannotCatchUp_LeavesTheLeaderInOffice()
    {
        var cluster = new TimedCluster();
        var term = cluster.Leader.Raft!.Term;
        var candidate = cluster.Followers[1];
        candidate.HoldSaves = true;
        cluster.Write(bytes: 10);

        cluster.Act(candidate, raft => raft.RequestElection());
        cluster.Pass(1000);

        Assert.Equal(term, cluster.Leader.Raft!.Term);
        Assert.True(cluster.Leader.Raft.TransferTarget.IsNone);
    }

    [Fact]
    public void RetiringLeader_AtAnyTick_TransfersLeadership()
    {
        for (var phaseMs = 0; phaseMs < 300; phaseMs += 10)
        {
            var cluster = new TimedCluster();
            cluster.Pass(phaseMs);
            var former = cluster.Leader;
            cluster.Tick(former);

            cluster.Act(former, raft => raft.Retire());
            cluster.Pass(100);

            Assert.NotSame(former, cluster.Leader);
            Assert.Equal(ElectionCause.Transfer, cluster.LastCause);
        }
    }

    [Fact]
    public void RetiringLeader_WhoseSuccessorStopsToo_ChoosesAnother()
    {
        var cluster = new TimedCluster(voters: 5);
        var former = cluster.Leader;
        var stopping = cluster.Followers[0];
        cluster.Act(stopping, raft => raft.Retire());
        cluster.Act(former, raft => raft.Retire());
        Assert.Equal(stopping.Id, former.Raft!.TransferTarget);
        cluster.Pass(100);

        cluster.Stop(stopping);
        cluster.Pass(100);

        Assert.NotSame(former, cluster.Leader);
        Assert.Equal(ElectionCause.Transfer, cluster.LastCause);
    }

    [Fact]
    public void RetiringNode_RefusesARequestedElection()
    {
        var cluster = new TimedCluster();
        var leader = cluster.Leader;
        var stopping = cluster.Followers[0];
        cluster.Act(stopping, raft => raft.Retire());

        cluster.Act(stopping, raft => Assert.False(raft.RequestElection()));

        Assert.True(leader.Raft!.TransferTarget.IsNone);
    }

    [Fact]
    public void Nodes_ThatAllRetire_HoldNoElection()
    {
        var cluster = new TimedCluster();
        var former = cluster.Leader;
        var term = former.Raft!.Term;
        var followers = cluster.Followers;
        Array.ForEach([.. followers, former], node => cluster.Act(node, raft => raft.Retire()));

        cluster.Stop(former);
        cluster.Pass(1000);

        Assert.All(followers, node => Assert.Equal(term, node.Raft!.Term));
    }
}
