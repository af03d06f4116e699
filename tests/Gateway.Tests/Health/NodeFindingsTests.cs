using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Incidents;

namespace Quorate.Gateway.Tests.Health;

public sealed class NodeFindingsTests
{
    [Theory]
    [InlineData("healthy healthy down", false)]
    [InlineData("healthy catching_up down", true)]
    [InlineData("healthy behind down", false)]
    public void SpareVoters_AreNotCounted_WhileANodeRestoresTheQuorum(string conditions, bool isUnknown)
    {
        var topology = TopologyOf(conditions) with { HasQuorum = true, FaultTolerance = 0 };

        Assert.Equal(isUnknown, NodeFindings.NoSpare(new ClusterFacts(topology)).IsUnknown);
    }

    [Theory]
    [InlineData("not_reachable not_reachable not_reachable", null, NodeCauses.NoNodeReachable)]
    [InlineData("down not_reachable not_reachable", null, NodeCauses.NoNodeReachable)]
    [InlineData("not_reachable healthy healthy", "n1", NodeCauses.LeaderNotReachable)]
    [InlineData("down down not_reachable", null, NodeCauses.QuorumLost)]
    [InlineData("partitioned partitioned partitioned", null, NodeCauses.QuorumLost)]
    public void LostQuorum_IsClaimed_OnlyOnTheEvidenceOfNodes(string conditions, string? leader, string cause)
    {
        var topology = TopologyOf(conditions) with { HasQuorum = false, UnreachableLeader = leader };

        var finding = Assert.Single(ClusterRules.NoQuorum(new ClusterFacts(topology)));

        Assert.Equal(cause, finding.Cause);
        var message = finding.Sentence(ProblemKinds.NoQuorum);
        Assert.Equal(cause == NodeCauses.QuorumLost, message.Contains("no quorum", StringComparison.Ordinal));
        var summary = Cli.ClusterCommands.Summary(topology);
        Assert.Equal(cause == NodeCauses.QuorumLost, summary.Contains("no quorum", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(StopEffects.NeedsLeader, "One more failure can stop writes")]
    [InlineData(StopEffects.WritesStop, "One more failure will stop writes")]
    public void StopOfWrites_IsCertain_OnlyIfAnOutlookPredictsIt(string effect, string expected)
    {
        var topology = TopologyOf("healthy healthy partitioned") with { HasQuorum = true, FaultTolerance = 0 };
        var nodes = topology.Nodes.Select(node => node with { IfStopped = new(effect) });

        var finding = NodeFindings.NoSpare(new ClusterFacts(topology with { Nodes = [.. nodes] }));

        Assert.StartsWith(expected, finding.Sentence(ProblemKinds.NoSpareVoter));
    }

    private static Topology TopologyOf(string conditions)
    {
        var topology = StagedFaults.TopologyOf(DateTimeOffset.UnixEpoch, _ => (NodeConditions.Healthy, false));
        var nodes = topology.Nodes.Zip(conditions.Split(' '), (node, condition) => node with
        {
            Condition = condition,
            CanTakeOver = condition == NodeConditions.Healthy,
        }).ToList();
        return topology with { Nodes = nodes, HealthyVoters = nodes.Count(node => node.CanTakeOver) };
    }
}
