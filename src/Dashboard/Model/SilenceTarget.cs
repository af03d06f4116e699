namespace Quorate.Dashboard.Model;

/// <summary>What one silence covers.</summary>
/// <param name="Subject">Null for all objects of the rule.</param>
/// <param name="Region">Null for the region of the page.</param>
public sealed record SilenceTarget(string Rule, string? Subject = null, string? Region = null)
{
    /// <summary>The silences for a group of alerts. A rule that has reached its limit is silenced entirely, because further objects await an alert.</summary>
    public static IReadOnlyList<SilenceTarget> Of(IEnumerable<AlertView> alerts) =>
    [
        .. alerts.Where(alert => alert.State != AlertStates.Resolved).GroupBy(alert => (alert.Problem.Region, alert.Rule))
            .SelectMany(same => same.Select(alert =>
                new SilenceTarget(alert.Rule, same.Count() < AlertTableGroup.AlertsPerRule ? alert.Problem.Subject : null, alert.Problem.Region)))
            .Distinct(),
    ];

    public bool IsCoveredBy(SilenceView silence) => silence.Rule == Rule && (silence.Subject is null || silence.Subject == Subject);
}
