namespace Quorate.Gateway.Notifications;

/// <summary>
/// The grades of a problem are what justifies another message: its severity, and its cause if the problem is critical
/// or loses records. Both are closed sets, which bounds every list of grades.
/// </summary>
internal static class AlertGrades
{
    /// <summary>Adds the grades of a problem to a list.</summary>
    public static string[] With(IEnumerable<string>? grades, HealthProblem problem) =>
        [.. (grades ?? []).Union(new[] { problem.Severity, CauseOf(problem) }.OfType<string>())];

    /// <summary>Whether the grades include the problem's cause, and its severity or a higher one.</summary>
    public static bool Cover(IReadOnlyCollection<string> grades, HealthProblem problem)
    {
        var order = ProblemGrouping.Order(problem.Severity);
        var cause = CauseOf(problem);
        return grades.Any(grade => ProblemGrouping.Order(grade) <= order) && (cause is null || grades.Contains(cause));
    }

    public static bool HasWorsened(HealthProblem before, HealthProblem now) => !Cover(With(null, before), now);

    /// <returns>Null unless the cause justifies a message. The cause of some kinds only repeats the kind.</returns>
    public static string? CauseOf(HealthProblem problem)
    {
        var counts = problem.Severity == ProblemSeverities.Critical || problem.Cause == SystemCauses.RecordsLost;
        return counts && problem.Cause != problem.Kind ? problem.Cause : null;
    }

    /// <summary>Tells the messages of one alert apart, in keys that detect duplicates.</summary>
    public static string LabelOf(HealthProblem problem) =>
        problem.Cause is null ? problem.Severity : $"{problem.Severity}-{problem.Cause}";
}
