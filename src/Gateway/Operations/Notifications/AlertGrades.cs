namespace Quorate.Gateway.Operations.Notifications;

/// <summary>
/// The grades of a problem are what justifies another message: its severity, its cause if the problem is critical or
/// loses records, and its latest renewal. Severities and causes are closed sets, which bounds every list of grades.
/// </summary>
internal static class AlertGrades
{
    private const string Renewed = "renewed-";

    /// <summary>Adds the grades of a problem to a list.</summary>
    public static string[] With(IEnumerable<string>? grades, HealthProblem problem)
    {
        var all = (grades ?? []).Union(new[] { problem.Severity, CauseOf(problem), RenewalOf(problem) }.OfType<string>())
            .ToList();
        var latest = all.Where(IsRenewal).Max(StringComparer.Ordinal);
        return [.. all.Where(grade => !IsRenewal(grade) || grade == latest)];
    }

    /// <summary>Whether the grades include the problem's cause and renewal, and its severity or a higher one.</summary>
    public static bool Cover(IReadOnlyCollection<string> grades, HealthProblem problem)
    {
        var order = ProblemGrouping.Order(problem.Severity);
        var cause = CauseOf(problem);
        return grades.Any(grade => ProblemGrouping.Order(grade) <= order) && (cause is null || grades.Contains(cause))
            && !LackRenewal(grades, problem);
    }

    public static bool LackRenewal(IEnumerable<string> grades, HealthProblem problem) =>
        string.CompareOrdinal(RenewalOf(problem), grades.Where(IsRenewal).Max(StringComparer.Ordinal)) > 0;

    /// <summary>Gives a stored problem the grades of its present state.</summary>
    public static HealthProblem Regraded(HealthProblem stored, HealthProblem current)
    {
        var regraded = stored with { Severity = current.Severity, Cause = current.Cause ?? stored.Cause };
        if (!LackRenewal(With(null, stored), current))
        {
            return regraded;
        }

        return regraded with { RenewedAt = current.RenewedAt, Failures = current.Failures };
    }

    public static bool HasWorsened(HealthProblem before, HealthProblem now) => !Cover(With(null, before), now);

    /// <returns>Null unless the cause justifies a message.</returns>
    public static string? CauseOf(HealthProblem problem)
    {
        var counts = problem.Severity == ProblemSeverities.Critical || problem.Cause == SystemCauses.RecordsLost;
        return counts ? problem.Cause : null;
    }

    /// <summary>Tells the messages of one alert apart, in keys that detect duplicates.</summary>
    public static string LabelOf(HealthProblem problem) =>
        string.Join('-', new[] { problem.Severity, problem.Cause, RenewalOf(problem) }.OfType<string>());

    /// <summary>The times have a fixed width, so their order is that of the strings.</summary>
    private static string? RenewalOf(HealthProblem problem) =>
        problem.RenewedAt is { } at ? FormattableString.Invariant($"{Renewed}{at.ToUnixTimeSeconds():D10}") : null;

    private static bool IsRenewal(string grade) => grade.StartsWith(Renewed, StringComparison.Ordinal);
}
