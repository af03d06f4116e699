namespace Quorate.Dashboard.Components.Pages;

public partial class OpenAlerts
{
    /// <summary>Up to this number of alerts, groups are open from the start.</summary>
    private const int FewAlerts = 3;

    private readonly Dictionary<string, IReadOnlyList<AlertView>> _alerts = [];
    private readonly Dictionary<string, string> _failures = [];
    private Dictionary<string, bool> _toggled = [];
    private IReadOnlyList<AlertTableGroup>? _groups;

    /// <summary>Null for all alerts.</summary>
    [Parameter]
    public string? Search { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Problems];

    protected override bool Polls => true;

    [Inject]
    private OtherRegions Regions { get; set; } = default!;

    private ShownAlerts Shown => new(Scopes, Regions);

    private IReadOnlyList<RegionScope> Sources => Shown.Sources;

    private bool HasFew => _alerts.Values.Sum(alerts => alerts.Count) <= FewAlerts;

    /// <summary>While a region replays its log, the absence of alerts means nothing.</summary>
    private bool IsLoading => Scopes.Any(scope => scope.Live.Store.Topology?.Loading is not null);

    /// <summary>The regions whose alerts may be outdated.</summary>
    private IEnumerable<RegionScope> Unknown =>
        Sources.Where(scope => _failures.ContainsKey(scope.Id ?? "") || IsStale(scope));

    private int Unlisted => _groups?.Sum(group => group.View.Count + group.View.RelatedCount - group.Alerts.Count) ?? 0;

    /// <summary>A region that cannot be read keeps its last alerts, and does not hide those of the others.</summary>
    protected override async Task ReadAsync()
    {
        await Task.WhenAll(Sources.Select(ReadRegionAsync));
        var all = _alerts.Values.SelectMany(alerts => alerts).ToList();
        _groups = AlertTableGroup.Of(all, Sources.SelectMany(UnlistedIn), Regions.CurrentProblems);

        // A group that was shown open stays open when more alerts fire, because closing it would close its dialogs.
        _toggled = _groups.Where(group => HasFew || _toggled.ContainsKey(group.Key))
            .ToDictionary(group => group.Key, group => _toggled.GetValueOrDefault(group.Key, true));
    }

    private static int Critical(IEnumerable<AlertTableGroup>? groups) =>
        groups?.Count(group => group is { State: AlertStates.Firing, View.Severity: ProblemSeverities.Critical }) ?? 0;

    /// <summary>The feed of an excluded region has no topology.</summary>
    private bool IsStale(RegionScope scope) =>
        Scopes.Contains(scope) && scope.Live.Freshness(Topics.Topology).Kind == FreshnessKind.Stale;

    private async Task ReadRegionAsync(RegionScope scope)
    {
        var region = scope.Id ?? "";
        var view = Navigation.SavedView();
        var failure = await Failures.OfAsync(async () => _alerts[region] = await Shown.ReadAsync(scope, view), Text);
        _failures.Remove(region);
        if (failure is not null)
        {
            _failures[region] = failure;
        }
    }

    /// <summary>A placeholder for each problem that has no alert of its own, because its rule has reached its limit.</summary>
    private IEnumerable<HealthProblem> UnlistedIn(RegionScope scope) =>
        from alert in _alerts.GetValueOrDefault(scope.Id ?? "", [])
        where alert.State == AlertStates.Firing
        group alert.Problem by (alert.Problem.Kind, alert.Problem.Severity) into listed
        where listed.Count() >= AlertTableGroup.AlertsPerRule && (Navigation.SavedView() is null || listed.Key.Severity == ProblemSeverities.Critical)
        let total = scope.Live.Store.Problems?.Counts.Where(count => (count.Kind, count.Severity) == listed.Key).Sum(count => count.Count) ?? 0
        from placeholder in Enumerable.Repeat(
            listed.Last() with { Value = null, IncidentId = null }, (int)Math.Max(0, total - listed.Count()))
        select placeholder;

    private bool IsOpen(AlertTableGroup group) => _toggled.GetValueOrDefault(group.Key, Search is not null);

    /// <summary>
    /// Whether a row of an alert represents its incident, which it does unless a heading or an earlier alert does.
    /// </summary>
    private static bool LeadsIncident(AlertView alert, AlertTableGroup group, bool hasHeading) =>
        alert.State == AlertStates.Firing
        && (!hasHeading || (group.IncidentCount > 1 && group.Alerts.First(each => each.IncidentId == alert.IncidentId) == alert));
}
