using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Collects the facts for <see cref="OpenIncidentComposer"/> from the regions of this process.</summary>
internal sealed class OpenIncidentReader(
    IncidentStore store,
    IncidentViews views,
    IReadOnlyList<MonitoredRegion> monitored,
    RegionSet regions,
    TimeProvider time)
{
    public bool IsLoading => monitored.Any(region => region.Health.Current.IsLoading);

    public OpenIncidentsView Read(Rights rights, OverviewFilter filter, IReadOnlyList<OpenIncidentsView> remote)
    {
        var isLocal = filter.Region is null || monitored.Any(region => region.Id == filter.Region);
        var facts = isLocal ? ReadFacts(rights) : new([], [], []);
        return OpenIncidentComposer.Compose(facts with { Remote = remote }, rights, filter);
    }

    /// <summary>The problems that fire, and those that have lasted long enough to be listed as pending.</summary>
    public IEnumerable<Verdict> VerdictsOf(MonitoredRegion region)
    {
        var noteworthy = time.GetUtcNow() - Verdict.Noteworthy;
        return region.Health.Verdicts.Where(verdict => verdict.Fires || verdict.Problem.Since <= noteworthy)
            .Where(verdict => region.Id == regions.First.Id || !verdict.Problem.Info.IsOfProcess);
    }

    private OpenIncidentFacts ReadFacts(Rights rights)
    {
        var states = monitored.ToDictionary(region => region.Id, region => new RegionState(region));
        var open = store.All.Where(stored => stored.Incident.End() is null).ToList();
        var alerted = open.SelectMany(stored => stored.Incident.Firing())
            .Select(alert => (alert.Problem.Region, ProblemKey.Of(alert))).ToHashSet();
        var pending = new List<PendingAlert>();
        var unalerted = new List<RuleProblems>();
        foreach (var (id, state) in states)
        {
            var fires = VerdictsOf(state.Region).Where(verdict => !alerted.Contains((id, verdict.Key)))
                .ToLookup(verdict => verdict.Fires);
            pending.AddRange(fires[false].Select(verdict => PendingOf(verdict, state)));
            unalerted.AddRange(fires[true].GroupBy(verdict => verdict.Rule).Select(rule => ProblemsOf(rule, state)));
        }

        var rows = open.Select(stored => RowOf(stored, rights, states)).OfType<OpenIncident>();
        return new([.. rows], pending, unalerted) { IsLoading = IsLoading };
    }

    /// <returns>Null if the caller may read none of the firing alerts.</returns>
    private OpenIncident? RowOf(StoredIncident stored, Rights rights, Dictionary<string, RegionState> states)
    {
        var details = views.Of(stored, rights);
        var firing = details?.Alerts.Where(alert => alert.ResolvedAt is null).ToList() ?? [];
        if (details is null || firing.Count == 0)
        {
            return null;
        }

        var group = details.Incident.Group;
        group = group with { Items = [.. group.Items.Select(Shown)], Related = [.. group.Related.Select(Shown)] };
        var severity = firing.Select(alert => alert.Problem.Severity).MinBy(ProblemGrouping.Order)!;
        var alerts = firing.ConvertAll(alert => Listed(alert, StateOf(alert)));

        // A channel that has received the end of an earlier episode does not know of this one yet.
        var channels = details.Deliveries.GroupBy(delivery => delivery.Channel)
            .Where(channel => channel.Last().State != AlertStates.Resolved).Select(channel => channel.Key);
        return new(details.Incident with { Group = group }, severity, alerts)
        {
            SentTo = rights.Reads(AccessAreas.Cluster, null) ? [.. channels.Order(StringComparer.Ordinal)] : null,
            IsUndetected = firing.TrueForAll(alert => StateOf(alert)?.MayDetect(alert) == false),
        };

        RegionState? StateOf(AlertView alert) => states.GetValueOrDefault(alert.Problem.Region!);
    }

    private PendingAlert PendingOf(Verdict verdict, RegionState state)
    {
        var delay = state.Evaluation.RuleOf(verdict.Rule, verdict.Problem)?.After ?? TimeSpan.Zero;
        return new(Listed(state.Region.Keeper.ViewOf(verdict), state), verdict.Problem.Since + delay);
    }

    private RuleProblems ProblemsOf(IGrouping<string, Verdict> rule, RegionState state)
    {
        var problems = rule.Select(verdict => Shown(verdict.Problem with { Region = state.Region.Id }));
        var silences = state.Region.Silences.Active()
            .Where(silence => silence is { Subject: null, IncidentId: null } && silence.Rule == rule.Key);
        return new(rule.Key, [.. problems], silences.Max(silence => (DateTimeOffset?)silence.Until));
    }

    private AlertView Listed(AlertView alert, RegionState? state)
    {
        var silence = state?.SilenceOf(alert);
        return alert with
        {
            Problem = Shown(alert.Problem),
            Peak = null,
            Evidence = null,
            SilencedUntil = silence?.Until,
            Unreplicated = silence?.Unreplicated == true || state?.Region.Ledger.HasPendingChange(alert) == true,
        };
    }

    /// <summary>As on the overview, a deployment without regions names none.</summary>
    private HealthProblem Shown(HealthProblem problem) =>
        regions.Options.AreOff ? problem with { Region = null } : problem;

    private sealed record RegionState(MonitoredRegion Region)
    {
        private readonly HashSet<ProblemKey> _found = [.. Region.Health.Latest.Judged.Select(verdict => verdict.Key)];

        public HealthEvaluation Evaluation { get; } = Region.Health.Latest;

        public Func<AlertView, SilenceView?> SilenceOf { get; } = Region.Silences.Covering();

        public bool MayDetect(AlertView alert) => _found.Contains(ProblemKey.Of(alert))
            || Evaluation.IsUnknown(alert.Rule, alert.Problem) || Evaluation.HasWorsened(alert.Problem);
    }
}
