using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the assessed conditions of the nodes as findings. It assesses nothing itself.</summary>
internal static class NodeFindings
{
    /// <summary>The links of a node that restarts come back a moment after the node itself.</summary>
    private static readonly TimeSpan MinLinkFault = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A node that merely lacks a leader has no finding. The lost quorum is one problem, and not one for each.
    /// </summary>
    public static IEnumerable<Finding> Away(ClusterFacts facts)
    {
        foreach (var node in facts.Topology.Nodes)
        {
            if (node.Condition is not (NodeConditions.Down or NodeConditions.NotReachable or NodeConditions.Partitioned))
            {
                continue;
            }

            var isOnlyUnreachableHere = node.Condition == NodeConditions.NotReachable && facts.Topology.HasQuorum;
            var evidence = new NodeEvidence
            {
                Condition = node.Condition,
                IsStopped = node.IsStopped,
                Gateway = node.Condition == NodeConditions.NotReachable ? facts.Gateway : null,
                LacksQuorum = node.Condition == NodeConditions.Partitioned && !facts.Topology.HasQuorum,
            };
            var finding = new Finding(Named(node.Id), new() { Node = evidence })
            {
                Cause = node.Condition == NodeConditions.Down ? null : node.Condition,
                BeganAt = node.ConditionSince,
                Grace = isOnlyUnreachableHere ? ClusterRules.MaxConfirmation : default,
            };
            yield return facts.Excuse(finding, node);
        }
    }

    /// <summary>A catch-up raises no alert, but keeps an open one until the node is healthy.</summary>
    public static IEnumerable<Finding> Behind(Topology topology)
    {
        if (topology.Consortium is not null)
        {
            yield break;
        }

        foreach (var node in topology.Nodes)
        {
            if (node.Condition is not (NodeConditions.Behind or NodeConditions.CatchingUp or NodeConditions.NoQuorum))
            {
                continue;
            }

            var evidence = new NodeEvidence
            {
                Condition = node.Condition,
                LagSeconds = node.LagSeconds,
                LagEntries = node.LagEntries,
                IsLagAtLeast = node.IsLagAtLeast,
                EndangersWrites = node.Voter && topology.FaultTolerance == 0,
            };
            yield return new(Named(node.Id), new() { Node = evidence }, node.LagSeconds)
            {
                IsUnknown = node.Condition != NodeConditions.Behind,
                IsLowerBound = node.IsLagAtLeast,
                BeganAt = node.ConditionSince,
            };
        }
    }

    /// <summary>
    /// A voter that is in contact has an alert of its own, if it needs one. It only keeps this alert open.
    /// </summary>
    public static Finding NoSpare(ClusterFacts facts)
    {
        var topology = facts.Topology;
        var healthy = topology.HealthyVoters;
        var voters = new QuorumEvidence { Voters = topology.Voters, HealthyVoters = healthy };
        var missing = topology.Nodes.Where(node => node is { Voter: true, CanTakeOver: false }).ToList();
        if (missing is [] && BrokenLink(topology) is { } link)
        {
            var evidence = voters with { BrokenLink = new(link.From, link.To), IsLinkSlow = link.IsSlow };
            return new(WholeCluster, new() { Quorum = evidence }, healthy)
            {
                Cause = NodeCauses.LinkBroken,
                IsUnknown = facts.Now - link.Since < MinLinkFault,
                BeganAt = link.Since,
            };
        }

        var failed = missing.FindAll(node => node.Condition is NodeConditions.Down or NodeConditions.Partitioned);

        // A node that has just restored the quorum is not yet healthy, so the count would be below a majority.
        var isReturning = healthy <= topology.Voters / 2
            && missing.Exists(node => node.Condition == NodeConditions.CatchingUp);

        // A log backend can need all of its replicas.
        var needsAll = topology.Engine is not null && missing is [];
        var hasCause = failed is not [] || needsAll;
        var isCertain = topology.Nodes.Any(node => node.IfStopped?.Effect == StopEffects.WritesStop);
        var finding = new Finding(WholeCluster, new() { Quorum = voters with { IsStopCertain = isCertain } }, healthy)
        {
            IsUnknown = isReturning || !hasCause,
            SuspectedAt = facts.SpareLostAt,
            BeganAt = missing.Max(node => node.ConditionSince),
        };
        return facts.Excuse(finding, missing);
    }

    private static LinkView? BrokenLink(Topology topology)
    {
        var followers = topology.Nodes.Where(node => node.Voter && node.Id != topology.Leader)
            .Select(node => node.Id).ToList();
        return topology.Links
            .Where(link => link.IsBroken && followers.Contains(link.From) && followers.Contains(link.To))
            .MinBy(link => link.Since);
    }
}
