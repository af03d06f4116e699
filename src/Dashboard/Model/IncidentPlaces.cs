namespace Quorate.Dashboard.Model;

internal static class IncidentPlaces
{
    /// <summary>The id of an alert opens its incident too.</summary>
    public static string Of(AlertView alert) =>
        ShownRegion.Keep(Routes.IncidentPage(alert.IncidentId ?? alert.Id), alert.Problem.Region);

    /// <summary>The query for the chart of an alert's object. The series of a lock's alert covers all locks, so it is narrowed to that lock.</summary>
    public static string? SeriesOf(AlertView alert) => alert.Problem switch
    {
        { Kind: ProblemKinds.LockAwaited, Subject: { } name } => PastQuery.Selector("quorate_lock_waiting_requests", ("lock", name)),
        { Subject: not null } problem when alert.Series is null && ProblemPlaces.IsOfServer(problem) => ServerCharts.Selector(
            problem.Cause == SystemCauses.TooManyClients ? "quorate_system_server_clients" : "quorate_system_server_memory_bytes",
            problem.Target.System, null),
        var problem when RetryWave.IsIn(problem) => problem.Chart,
        var problem when IsMostlyOverdue(alert) =>
            PastQuery.Selector(JobCharts.Overdue, ("source", problem.Target.Name!), ("system", problem.Target.System)),
        _ => alert.Series,
    };

    /// <summary>The query for an alert's sparkline. The chart of a queue has a line for each state.</summary>
    public static string? LineOf(AlertView alert)
    {
        if (alert is not { Series: not null, Problem: { Info.About: ObjectKind.Queue, Subject: { } queue } })
        {
            return SeriesOf(alert);
        }

        var state = alert.Problem.Kind == ProblemKinds.DeadLetters ? "dead" : "ready";
        return PastQuery.Selector("quorate_queue_messages", ("queue", queue), ("state", state));
    }

    /// <summary>The rules about waiting jobs count ready and overdue jobs together.</summary>
    private static bool IsMostlyOverdue(AlertView alert)
    {
        var figures = alert.Evidence?.Figures ?? [];
        return alert.Problem.Kind is ProblemKinds.JobsUnattended or ProblemKinds.JobsBehind or ProblemKinds.JobsPaused
            && ValueOf("overdue") > ValueOf("ready");

        double ValueOf(string name) => figures.FirstOrDefault(figure => figure.Name == name)?.Value ?? 0;
    }
}
