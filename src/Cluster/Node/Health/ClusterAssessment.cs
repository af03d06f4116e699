using Quorate.Common.Nodes;
using Quorate.Contracts;
using Quorate.Node.Hosting;

namespace Quorate.Node.Health;

/// <summary>
/// The state of each node and link of a Raft cluster. <see cref="Next"/> is a pure function of the previous
/// assessment, the nodes' reports and the time. It knows nothing of fault injection.
/// </summary>
internal sealed record ClusterAssessment
{
    /// <summary>Before the first reports.</summary>
    public static readonly ClusterAssessment None = new();

    /// <summary>In the order of the reports.</summary>
    public IReadOnlyList<NodeAssessment> Nodes { get; private init; } = [];

    public IReadOnlyList<LinkAssessment> Links { get; private init; } = [];

    /// <summary>The status of the leader; null unless it responds and has a quorum.</summary>
    public NodeStatus? Leader { get; private init; }

    /// <summary>A leader that has followers, but does not respond to the gateway.</summary>
    public NodeId? UnreachableLeader { get; private init; }

    public Membership Membership { get; private init; } = Membership.Empty;

    public int Voters { get; private init; }

    public QuorumOutlook Outlook() => QuorumOutlook.Of(
        Leader?.Id.Value, (Voters / 2) + 1, Nodes, [.. Links.Select(link => link.ToView())]);

    /// <param name="reports">One for each member.</param>
    /// <param name="electionTimeout">The longest that the nodes use.</param>
    /// <param name="now">By a monotonic clock.</param>
    public ClusterAssessment Next(IReadOnlyList<NodeReport> reports, TimeSpan electionTimeout, TimeSpan now)
    {
        var busy = Nodes.Where(node => node.IsBusy(now)).Select(node => node.Node).ToList();
        var evidence = new ClusterEvidence(reports, electionTimeout, busy);
        List<NodeAssessment> nodes = [];
        List<LinkAssessment> links = [];
        foreach (var from in reports)
        {
            var node = Nodes.FirstOrDefault(each => each.Node == from.Id) ?? new NodeAssessment(from.Id);
            nodes.Add(node.Next(evidence, now));
            foreach (var to in reports)
            {
                if (to.Id != from.Id)
                {
                    links.Add(LinkOf(from.Id, to.Id, links.Count).Next(evidence, now));
                }
            }
        }

        // The followers' last reports can still name a leader that is known to have stopped.
        var followed = nodes.Find(node => node.Node == evidence.LeaderId && node.Condition != NodeConditions.Down);
        return new ClusterAssessment
        {
            Nodes = nodes,
            Links = links,
            Leader = evidence.Leader,
            UnreachableLeader = followed is { Status: null } ? followed.Node : null,
            Membership = evidence.Membership,
            Voters = evidence.Voters,
        };
    }

    /// <param name="place">Where the link is, unless the members have changed.</param>
    private LinkAssessment LinkOf(NodeId from, NodeId to, int place)
    {
        if (place < Links.Count && Links[place].From == from && Links[place].To == to)
        {
            return Links[place];
        }

        return Links.FirstOrDefault(link => link.From == from && link.To == to) ?? new LinkAssessment(from, to);
    }
}
