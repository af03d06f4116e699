namespace Quorate.Dashboard.Tests.Fakes;

internal static class IncidentExamples
{
    public const string Id = "i1";

    private static readonly DateTimeOffset Start = Examples.Now.AddMinutes(-3);

    public static AlertView Alert(string kind, string? subject)
    {
        var severity = kind is ProblemKinds.NoQuorum or ProblemKinds.DiskFull ? ProblemSeverities.Critical : ProblemSeverities.Warning;
        return new($"{kind}-{subject}", kind, AlertStates.Firing, new HealthProblem(kind, severity, subject, Start, 3, null, $"{subject} has {kind}.", "Act.").Completed(), null);
    }

    public static IncidentDetails Of(AlertView alert)
    {
        var (problem, isOpen) = (alert.Problem, alert.ResolvedAt is null);
        var group = new ProblemGroupView(problem.Kind, problem.Severity, Start, problem.Message, 1, [problem], 0, [], []);
        var state = isOpen ? IncidentStates.Open : IncidentStates.Resolved;
        return new(new(Id, state, problem.Severity, Start, alert.ResolvedAt, group, IsCauseKnown: false, 1, isOpen ? 1 : 0), [alert], [], Truncated: false);
    }

    /// <summary>An incident with the id of its first alert.</summary>
    public static OpenIncident Row(params AlertView[] alerts) => new(
        Of(alerts[0]).Incident with { Id = alerts[0].Id },
        alerts[0].Problem.Severity,
        [.. alerts.Select(alert => alert with { IncidentId = alerts[0].Id })]);

    public static OpenIncidentsView Listed(params OpenIncident[] rows) => new(rows.Length, rows);

    public static OpenIncidentsView OfQueues(int count) =>
        Listed([.. Enumerable.Range(1, count).Select(number => Row(Alert(ProblemKinds.DeadLetters, $"q{number}")))]);

    public static IncidentEntry Entry(string kind, string relation, string message, string? actor = null) =>
        new(kind, relation, SystemView.Own, actor, new EventView(1, Start, "system.example", ProblemSeverities.Info, null, message));
}
