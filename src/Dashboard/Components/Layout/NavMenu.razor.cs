namespace Quorate.Dashboard.Components.Layout;

/// <summary>The groups of pages; a count stands only where something needs a human.</summary>
public partial class NavMenu(ShownRegion shown, OtherRegions others)
{
    /// <summary>What is open, from the root on.</summary>
    [Parameter, EditorRequired]
    public required string Address { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Problems, Topics.Topology, Topics.Lag];

    protected override object? RenderKey => (others.ProblemsVersion, Store.Topology?.Voters, Healthy, Store.Topology?.HasQuorum);

    private MenuGroup? Current => MenuPage.At(Address)?.Group;

    private int Healthy => Store.Topology is { } topology ? topology.Consortium?.VotingMembers().Count ?? VoterGroups.Counting(topology).Count : 0;

    private bool IsCritical(MenuPage page, ProblemsView? all) => page.View is null && page.ProblemsFrom(Address, all) is { } problems
        && (problems.Counts.Any(count => count.Severity == ProblemSeverities.Critical && page.Has(count.Kind))
            || problems.Items.Any(item => item is { Severity: ProblemSeverities.Critical, Facet: { } facet } && page.Facet == facet));
}
