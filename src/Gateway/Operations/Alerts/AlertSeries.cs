using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Lists the series that the rules evaluate, and the objects whose history the alerts' charts need.</summary>
internal sealed class AlertSeries(ActiveRules rules, HealthMonitor health) : ISeriesDemand
{
    /// <summary>
    /// One outage can affect every queue. The rules take turns, and each begins with its newest problems.
    /// </summary>
    private const int MaxProblems = 300;

    /// <summary>Most problems last, and parsing their selectors every second costs more than choosing them.</summary>
    private Dictionary<ProblemKey, SeriesSelector?> _selectors = [];

    public IReadOnlyList<SeriesSelector> OfRules() =>
    [
        .. rules.Read().Where(rule => rule is { Kind: ProblemKinds.Custom, Enabled: true }).Select(rule => Threshold.Parse(rule.Expression)!.Series!),
    ];

    public IEnumerable<SeriesSelector> OfProblems()
    {
        var earlier = _selectors;
        var selectors = new Dictionary<ProblemKey, SeriesSelector?>();
        foreach (var verdict in Choose(health.Latest.Judged))
        {
            selectors[verdict.Key] = earlier.GetValueOrDefault(verdict.Key) ?? SelectorOf(verdict.Problem);
        }

        _selectors = selectors;
        return selectors.Values.OfType<SeriesSelector>();
    }

    /// <summary>
    /// The problems with an alert have turns of their own, so that a burst without alerts cannot displace them.
    /// </summary>
    public static IEnumerable<Verdict> Choose(IEnumerable<Verdict> verdicts) => verdicts
        .GroupBy(verdict => (verdict.Rule, verdict.HasAlert))
        .SelectMany(alike => alike.OrderBy(verdict => verdict.IsOld).ThenByDescending(NewsOf).Index())
        .OrderBy(each => (each.Item.IsOld && !each.Item.HasAlert, each.Index, !each.Item.HasAlert))
        .Take(MaxProblems).Select(each => each.Item);

    /// <summary>Problems that began within one minute stay in their order, worst first.</summary>
    private static long NewsOf(Verdict verdict) =>
        (verdict.Problem.RenewedAt ?? verdict.Problem.Since).ToUnixTimeSeconds() / 60;

    private static SeriesSelector? SelectorOf(HealthProblem problem) => problem.Kind == ProblemKinds.LockAwaited
        ? new SeriesSelector("quorate_lock_waiting_requests", [new("lock", problem.Subject!)])
        : SeriesSelector.Parse(problem.Target.Chart ?? "");
}
