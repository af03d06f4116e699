namespace Quorate.Dashboard.Tests.Fakes;

/// <summary>A cluster in Byzantine mode: four members of weight 1, observed by m1.</summary>
internal static class ConsortiumExamples
{
    public static readonly ConsortiumView Healthy = new(
        "c1", "m1", "key-m1", ["/ip4/127.0.0.1/tcp/7400"], Votes: true, MemberPhases.Running, Problem: null, Height: 1200, Round: 0, "propose", "m2",
        SinceLastBlockMs: 40, HasQuorum: true, FaultTolerance: 1, TotalWeight: 4, QuorumWeight: 3,
        [Member("m1", "Globex"), Member("m2", "Acme"), Member("m3", "Initech"), Member("m4", "Contoso")], [], [], new(1, 1, 4096, null, null), ["m1"]);

    /// <summary>Changes a member and marks it unhealthy.</summary>
    public static ConsortiumView Faulty(this ConsortiumView view, string name, Func<ConsortiumMemberView, ConsortiumMemberView>? change = null)
    {
        var members = view.Members.Select(member => member.Name == name ? (change?.Invoke(member) ?? member) with { IsHealthy = false } : member).ToList();
        return view with { Members = members, FaultTolerance = 0, HasQuorum = members.Count(member => member.IsHealthy) >= 3 };
    }

    public static Topology AsTopology(this ConsortiumView view) => Examples.Cluster(quorum: view.HasQuorum) with
    {
        Nodes = [.. view.Members.Select(member => Examples.Node(member.Name) with { Organization = member.Organization, Weight = member.Weight })],
        Links = [],
        Consortium = view,
    };

    private static ConsortiumMemberView Member(string name, string organization) => new(
        name, organization, 1, $"key-{name}", [], IsConnected: true, IsHealthy: true, MemberPhases.Running, "127.0.0.1:7400", null, 0.4, 1200, 0, 1200, null);
}
