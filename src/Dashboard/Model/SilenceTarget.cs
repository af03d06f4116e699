namespace Quorate.Dashboard.Model;

/// <summary>What one silence covers.</summary>
/// <param name="Subject">Null for all objects of the rule.</param>
/// <param name="Region">Null for the region of the page.</param>
/// <param name="IncidentId">The incident with which the silence can end; null if there is none, or more than one.</param>
public sealed record SilenceTarget(string Rule, string? Subject = null, string? Region = null, string? IncidentId = null)
{
    /// <summary>The gateway raises this many alerts of one rule in a burst.</summary>
    private const int AlertsPerRule = 20;

    /// <summary>The silences for a group of alerts, most severe first.</summary>
    public static IReadOnlyList<SilenceTarget> Of(IEnumerable<AlertView> alerts) =>
    [
        .. alerts.Where(alert => alert.State != AlertStates.Resolved)
            .OrderBy(alert => ProblemGrouping.Order(alert.Problem.Severity)).GroupBy(alert => (alert.Problem.Region, alert.Rule))
            .SelectMany(same => OfRule([.. same])).Distinct(),
    ];

    /// <summary>A rule that has reached its limit is silenced entirely, because further objects await an alert.</summary>
    private static IEnumerable<SilenceTarget> OfRule(List<AlertView> alerts)
    {
        var targets = alerts.ConvertAll(
            alert => new SilenceTarget(alert.Rule, alert.Problem.Subject, alert.Problem.Region, alert.IncidentId));
        var common = targets.TrueForAll(target => target.IncidentId == targets[0].IncidentId) ? targets[0].IncidentId : null;
        return alerts.Count < AlertsPerRule ? targets : [targets[0] with { Subject = null, IncidentId = common }];
    }
}
