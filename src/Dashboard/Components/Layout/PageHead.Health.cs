namespace Quorate.Dashboard.Components.Layout;

/// <summary>A page shows its own headline only while nothing in its scope has a problem or is unknown.</summary>
public partial class PageHead
{
    /// <summary>The metrics that belong to a page, so that custom rules on them are in its scope.</summary>
    private static readonly (string Metric, string Page)[] Metrics =
    [
        ("quorate_cache", Addresses.Cache), ("quorate_redis", Addresses.Cache), ("quorate_blob", Addresses.Blobs), ("quorate_keys", Addresses.KeyValue),
        ("quorate_workflow", Addresses.Workflows), ("quorate_sessions", "/sessions"), ("quorate_link_", Addresses.ClusterLinks),
        ("quorate_election_", Addresses.Elections), ("quorate_task_queue", Addresses.Workflows), ("quorate_task_queue", Addresses.TaskQueues),
    ];

    /// <summary>Evaluates a scope that filters define. By default the scope is the page's kinds of problems and the regions shown.</summary>
    [Parameter]
    public Func<ScopeHealth?>? Trouble { get; set; }

    /// <summary>The headline of a page that computes it itself.</summary>
    [Parameter]
    public string? Claim { get; set; }

    /// <summary>One of <see cref="RowSeverities"/>, for a page whose own headline can report a failure before an alert fires.</summary>
    [Parameter]
    public string ClaimSeverity { get; set; } = RowSeverities.Healthy;

    [Inject]
    private NavigationManager Navigation { get; set; } = default!;

    [CascadingParameter]
    private RegionScope Own { get; set; } = default!;

    private (string Text, string? Severity) Headline
    {
        get
        {
            if (Trouble is null && Answer is null && Ask is null)
            {
                return (Title, null);
            }

            // The page's claim cannot be checked against problems that have stopped arriving.
            if (Own.Live.Freshness(Topics.Problems).Kind == FreshnessKind.Stale)
            {
                return (Title, RowSeverities.Unknown);
            }

            var claim = Claim ?? _asked ?? (Answer is not null && regions.Current(Topic!) is { } stores ? Answer(stores, Text) : null);
            return (Trouble ?? TroubleOfPage)() is { } trouble ? (trouble.Sentence, trouble.Severity)
                : claim is null || ticker.Reads.HasOverdueRead ? (Title, RowSeverities.Unknown)
                : (claim, ClaimSeverity);
        }
    }

    private static bool IsInScope(HealthProblem problem, MenuPage page) => problem.Kind == ProblemKinds.Custom
        ? Metrics.Any(each =>
            each.Page == page.Path && problem.Target.Series?.Name.StartsWith(each.Metric, StringComparison.Ordinal) == true)
        : MenuPage.All.Any(each => (each == page || each.Under == page.Path) && each.Path != Addresses.Overview && each.Has(problem.Kind));

    private bool HasIcon(string headline, string? severity) => severity is not (null or RowSeverities.Healthy) && headline != Title;

    private ScopeHealth? TroubleOfPage()
    {
        var page = MenuPage.At("/" + Navigation.ToBaseRelativePath(Navigation.Uri));
        var showsAll = page is { AllRegions: true } && !regions.All.IsEmpty && Own.Id is null;
        var problems = (showsAll ? regions.Problems : Own.Live.Store.Problems)?.Items ?? [];
        var unknown = (showsAll ? regions.All : [Own]).Select(UnknownOf).OfType<UnknownScope>();
        return ScopeHealth.Of([.. problems.Where(problem => page is not null && IsInScope(problem, page))], [.. unknown], Text);
    }

    private UnknownScope? UnknownOf(RegionScope region)
    {
        var seen = Own.Live.Store.Regions?.Regions.FirstOrDefault(each => each.Id == region.Id);
        var reason = seen is { Local: false, Quorum: null } ? UnknownReasons.Unreachable
            : region.Live.Freshness(Topics.Problems).Kind == FreshnessKind.Stale ? UnknownReasons.Stale
            : region.Live.Store.Topology?.UnknownReason ?? ReasonOf(seen?.Quorum);
        return reason is null ? null : new UnknownScope(SystemView.Own, region.Id, reason, "", null);
    }

    private static string? ReasonOf(RegionQuorumView? quorum) => quorum switch
    {
        { IsCutOff: true } => UnknownReasons.Stale,
        { Leader: null } => UnknownReasons.NoQuorum,
        _ => null,
    };
}
