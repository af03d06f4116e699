using static Quorate.Contracts.ProblemTarget;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Words the assessed conditions of the nodes as findings. It assesses nothing itself.</summary>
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
            if (FaultOf(node, facts) is not { } fault)
            {
                continue;
            }

            var isOnlyUnreachableHere = node.Condition == NodeConditions.NotReachable && facts.Topology.HasQuorum;
            var finding = new Finding(Named(node.Id), $"{node.Id} {fault}.", Detail: node.Health)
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

            var risk = node.Voter && topology.FaultTolerance == 0 ? " One more failure can stop writes." : "";
            var detail = node.LagEntries is { } entries ? Invariant($"{entries}") : null;
            yield return new(Named(node.Id), $"{node.Id} is {LagOf(node)}.{risk}", node.LagSeconds, detail)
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
        var missing = topology.Nodes.Where(node => node is { Voter: true, CanTakeOver: false }).ToList();
        if (missing is [] && BrokenLink(topology) is { } link)
        {
            var way = $"from {link.From} to {link.To}";
            var fault = link.IsSlow ? $"the link {way} is too slow for an election" : $"there is no contact {way}";
            var risk = $"The leader's failure can stop writes: {fault}.";
            return new(WholeCluster, risk, healthy)
            {
                Cause = NodeCauses.LinkBroken,
                IsUnknown = facts.Now - link.Since < MinLinkFault,
                BeganAt = link.Since,
            };
        }

        var failed = missing.FindAll(node => node.Condition is NodeConditions.Down or NodeConditions.Partitioned);
        var message = $"One more failure will stop writes: {healthy} of {topology.Voters} voters are healthy.";

        // A node that has just restored the quorum is not yet healthy, so the count would be below a majority.
        var isReturning = healthy <= topology.Voters / 2
            && missing.Exists(node => node.Condition == NodeConditions.CatchingUp);

        // A log backend can need all of its replicas.
        var needsAll = topology.Engine is not null && missing is [];
        var hasCause = failed is not [] || needsAll;
        var finding = new Finding(WholeCluster, message, healthy)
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
            .Where(link => !link.CarriesElection && followers.Contains(link.From) && followers.Contains(link.To))
            .MinBy(link => link.Since);
    }

    private static string? FaultOf(NodeView node, ClusterFacts facts) => node.Condition switch
    {
        NodeConditions.Down => node.Health == NodeHealths.Stopped ? "is down (stopped)" : "is down (not responding)",
        NodeConditions.NotReachable => $"is not reachable from gateway {facts.Gateway}",
        NodeConditions.Partitioned when facts.Topology.HasQuorum => "is partitioned from the leader",
        NodeConditions.Partitioned => "is partitioned from other voters",
        _ => null,
    };

    private static string LagOf(NodeView node)
    {
        if (node.Condition == NodeConditions.CatchingUp)
        {
            return "catching up";
        }

        if (node is not { LagSeconds: >= 1 and var seconds, LagEntries: { } entries })
        {
            return "behind the leader";
        }

        var bound = node.IsLagAtLeast ? "over " : "";
        return Invariant($"{bound}{seconds:N0} s ({entries:N0} {(entries == 1 ? "entry" : "entries")}) behind the leader");
    }
}
