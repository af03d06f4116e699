namespace Quorate.Dashboard.Components.Layout;

/// <summary>
/// The console's navigation: the overview and incidents, the six views, each system with its state, activity and admin.
/// </summary>
public partial class Sidebar
{
    /// <summary>A longer list scrolls on a laptop, so the systems that need attention move to its top.</summary>
    private const int MaxUnsortedSystems = 8;

    private int Healthy =>
        Store.Topology is { } topology ? topology.Consortium?.VotingMembers().Count ?? VoterGroups.Counting(topology).Count : 0;

    protected override object? RenderKey => (base.RenderKey, Store.Topology?.Voters, Healthy);

    private string OwnKind => Store.Topology switch
    {
        null => "",
        { Consortium: not null } => "BFT",
        { Engine: { } engine } => KindOf(engine.Address.Split(':')[0]),
        _ => "Raft",
    };

    private static string KindOf(string kind) => kind switch
    {
        "redis" => "Redis",
        "kafka" => "Kafka",
        _ => kind,
    };

    private bool IsOpen(MenuPage page) => Current?.SharesEntryWith(page) == true;

    /// <summary>
    /// Quorate's pages, grouped by the link that they share. A page that was opened by its address is listed even if
    /// the menu does not offer it.
    /// </summary>
    private IEnumerable<IGrouping<string, MenuPage>> OwnPages() =>
        MenuPage.All.Intersect(Pages.Append(Current!)).Where(page => page.Group == MenuGroup.Data)
            .GroupBy(page => page.Tab);

    private IEnumerable<(SystemView System, SystemState State)> OrderedSystems(ProblemsView? problems)
    {
        var systems = Systems.OrderBy(system => system.Name, StringComparer.OrdinalIgnoreCase)
            .Select(system => (System: system, State: StateOf(system, problems))).ToList();
        return systems.Count > MaxUnsortedSystems
            ? systems.OrderByDescending(each => RowSeverities.Rank(each.State.Severity.Name()))
            : systems;
    }

    private SystemState OwnState(ProblemsView? problems)
    {
        if (problems is null || Live.Freshness(Topics.Topology).Kind != FreshnessKind.Live)
        {
            return Worded(Severity.Unknown);
        }

        return Store.Topology is { HasQuorum: false }
            ? Worded(Severity.Critical)
            : Worst(problems.Of(SystemView.Own)!.Counts.Select(count => count.Severity));
    }

    private SystemState StateOf(SystemView system, ProblemsView? problems)
    {
        if (Live.Freshness(Topics.Systems).Kind == FreshnessKind.Stale)
        {
            return Worded(Severity.Unknown);
        }

        // The view lists a limited number of problems, but the system counts all of its unhealthy rows.
        string[] ofRows = system.Troubled?.Values.Sum() > 0 ? [ProblemSeverities.Warning] : [];
        var worst = Worst((problems.Of(system.Name)?.Items ?? []).Select(problem => problem.Severity).Concat(ofRows));
        var reading = Text.Word("Reading", system.Freshness);
        return system.Freshness switch
        {
            SystemFreshness.Down or SystemFreshness.Denied => new(Severity.Critical, reading),
            not SystemFreshness.Live when worst.Severity == Severity.Healthy => new(Severity.Unknown, reading),
            _ => worst,
        };
    }

    private SystemState Worst(IEnumerable<string> severities) =>
        Worded(severities.Where(RowSeverities.IsTroubled).Select(SeverityNames.Parse).Append(Severity.Healthy).Max());

    private SystemState Worded(Severity severity) => new(severity, Text[$"Severity.{severity.Name()}"]);

    private sealed record SystemState(Severity Severity, string Word);
}
