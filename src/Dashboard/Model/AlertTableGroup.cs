namespace Quorate.Dashboard.Model;

/// <summary>A row in the list of open incidents: one incident, many incidents of one rule, or pending alerts.</summary>
/// <param name="State">Firing or pending. A pending alert is not yet a problem, so it never joins a firing group.</param>
/// <param name="View">Also counts the problems that have no alert of their own.</param>
/// <param name="Alerts">Cause first. Never empty.</param>
internal sealed record AlertTableGroup(string State, ProblemGroupView View, IReadOnlyList<AlertView> Alerts)
{
    /// <summary>The gateway raises this many alerts of one rule in a region. More follow only for acknowledged or silenced ones.</summary>
    public const int AlertsPerRule = 20;

    public string Key => $"{State}/{IsUndetected}/{View.Key}";

    /// <summary>Whether its alerts fire although the gateway detects none of their problems. It is not counted.</summary>
    public bool IsUndetected { get; init; }

    /// <summary>The number of its incidents, including those that a search hides.</summary>
    public int IncidentCount { get; init; }

    /// <summary>Whether it is pending or a notice. Neither counts as an open incident.</summary>
    public bool StandsApart => State != AlertStates.Firing || View.Severity == ProblemSeverities.Info;

    /// <summary>The first alert of each incident.</summary>
    public IEnumerable<AlertView> Leads => Alerts.DistinctBy(alert => alert.IncidentId);

    /// <summary>Null unless all alerts are silenced.</summary>
    public DateTimeOffset? SilencedUntil => Alerts.Any(alert => alert.SilencedUntil is null) ? null : Alerts.Min(alert => alert.SilencedUntil);

    /// <param name="unlisted">Placeholders for the firing problems that have no alert.</param>
    /// <param name="problems">The problems that the gateway detects now; null if they are unknown.</param>
    /// <returns>The open incidents, then the undetected ones, then the notices and the pending alerts.</returns>
    public static IReadOnlyList<AlertTableGroup> Of(
        IReadOnlyList<AlertView> alerts, IEnumerable<HealthProblem> unlisted, ProblemsView? problems)
    {
        var incidents = alerts.ToLookup(alert => alert.IncidentId ?? alert.Id);
        var isUndetected = alerts.ToLookup(alert => IsUndetectedIn(problems, incidents[alert.IncidentId ?? alert.Id]));
        var undetected = InState(AlertStates.Firing, [.. isUndetected[true]], []);
        AlertTableGroup[] groups =
        [
            .. InState(AlertStates.Firing, [.. isUndetected[false]], unlisted),
            .. undetected.Select(group => group with { IsUndetected = true }),
            .. InState(AlertStates.Pending, alerts, []),
        ];
        return [.. groups.OrderBy(group => group.StandsApart)];
    }

    /// <summary>Keeps the alerts that contain every word of a search, or all alerts if only the group's sentence does.</summary>
    /// <returns>Null if no alert matches.</returns>
    public AlertTableGroup? Matching(string? search, Text text)
    {
        var words = search?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (words.Length == 0)
        {
            return this;
        }

        var found = Alerts.Where(alert => Matches(Searched(alert))).ToList();
        return found.Count > 0 ? this with { Alerts = found } : Matches(text.Sentence(View)) ? this : null;

        bool Matches(string searched) => words.All(word => searched.Contains(word, StringComparison.OrdinalIgnoreCase));

        string Searched(AlertView alert) => string.Join(
            '\n', alert.Rule, alert.Problem.Subject, alert.Problem.Region, alert.Problem.Severity, alert.AcknowledgedBy,
            alert.IncidentId, text.Of(alert.Problem), text.Title(IncidentRows.ViewOf(alert.Problem)));
    }

    /// <summary>An incident that has only notices stands apart anyway.</summary>
    private static bool IsUndetectedIn(ProblemsView? problems, IEnumerable<AlertView> incident)
    {
        var counted = incident.Select(alert => alert.Problem)
            .Where(problem => problem.Severity != ProblemSeverities.Info).ToList();
        return counted.Count > 0 && !counted.Exists(problem => IncidentRows.IsDetected(problem, problems));
    }

    private static IEnumerable<AlertTableGroup> InState(string state, IReadOnlyList<AlertView> alerts, IEnumerable<HealthProblem> unlisted)
    {
        var byProblem = alerts.Where(alert => alert.State == state).DistinctBy(alert => (alert.Problem.Region, alert.Rule, alert.Problem.Subject))
            .ToLookup(alert => alert.Problem);
        return from each in IncidentRows.Of(byProblem.Select(same => same.Key).Concat(unlisted))
               let members = each.Members.OrderByDescending(ProblemRecency.LateStarts(each.Members))
               let listed = members.Concat(each.Consequences).Distinct()
                   .SelectMany(problem => byProblem[problem]).ToList()
               where listed.Count > 0
               select new AlertTableGroup(
                   state,
                   IncidentRows.ViewOf(each),
                   listed)
               {
                   IncidentCount = listed.Select(alert => alert.IncidentId).OfType<string>().Distinct().Count(),
               };
    }
}
