namespace Quorate.Dashboard.Model;

/// <summary>One object of an incident, with its alerts.</summary>
/// <param name="IsLead">Whether the page is about it. The other objects get one row each.</param>
/// <param name="HasRepairs">False if the leading object offers them.</param>
internal sealed record AffectedObject(object Key, IReadOnlyList<AlertView> Alerts, bool IsLead, bool HasRepairs)
{
    /// <summary>The first alert that fires, or else the worst occurrence of the first rule.</summary>
    public AlertView Alert => Alerts.FirstOrDefault(alert => alert.State == AlertStates.Firing)
        ?? Alerts.Where(alert => alert.Rule == Alerts[0].Rule)
            .MaxBy(alert => (!alert.Problem.IsCutOff, alert.Evidence is not null, alert.Peak?.Value))!;

    public bool IsFiring => Alert.State == AlertStates.Firing;

    /// <summary>
    /// When the incident's wave began; null without one. An alert's peak keeps a wave that has ended or been retried,
    /// so that no repair extends to older failures afterwards. A wave that reopens the incident joins the earlier one.
    /// </summary>
    public DateTimeOffset? WaveSince => Alerts.Min(WaveOf);

    /// <summary>The page of the object. A list of jobs has only those of the incident.</summary>
    public string Address => ProblemPlaces.AddressOf(Alert.Problem, WaveSince);

    /// <summary>
    /// Whether the incident is about the queue's dead letters or failed jobs. An incident about its waiting messages
    /// must not offer to run those.
    /// </summary>
    public bool IsAboutFailures => Alerts.Any(alert => alert.Problem.Kind switch
    {
        ProblemKinds.DeadLetters or ProblemKinds.JobsFailed => true,
        ProblemKinds.Custom => CountsFailures(alert.Problem.Target.Series),
        _ => false,
    });

    /// <summary>Whether its wave has ended with its failed jobs still there, and nothing has failed since.</summary>
    public bool HasRemainsOfWave(JobQueueView jobs) =>
        Alert.Ending?.Code == AlertEndings.FailuresStopped && WaveSince is not null && jobs.LastFailedAt <= Alert.ResolvedAt;

    /// <summary>One alert for each of its other rules.</summary>
    public List<AlertView> OtherRules =>
        [.. Alerts.OrderBy(alert => alert.State != AlertStates.Firing).ExceptBy([Alert.Rule], alert => alert.Rule)];

    /// <summary>The leading object comes first.</summary>
    public static List<AffectedObject> Of(IReadOnlyList<AlertView> alerts)
    {
        var lead = alerts.Count == 0 ? null : alerts.Lead();
        var startsNodes = lead is { State: AlertStates.Firing, Problem.Kind: ProblemKinds.NoQuorum };
        return
        [
            .. from same in alerts.GroupBy(KeyOf)
               let isLead = same.Contains(lead)
               let isNode = same.First().Problem is { Info.About: ObjectKind.Node } node && node.Region == lead!.Problem.Region
               orderby !isLead
               select new AffectedObject(same.Key, [.. same], isLead, !(startsNodes && isNode)),
        ];
    }

    /// <summary>One alert can be about failing jobs and about failed jobs in turn. Each kind has its own wave.</summary>
    private static DateTimeOffset? WaveOf(AlertView alert)
    {
        var problem = alert.Problem;
        var present = JobPlaces.WaveOf(problem);
        if (RetryWave.IsIn(problem) || alert.Peak is not { Failures.NewSince: { } earlier } peak)
        {
            return present;
        }

        if (peak.Evidence.Jobs?.FailingState is not null)
        {
            return present;
        }

        // A peak that a wrong clock has dated in the future would exclude the failures since.
        var isMisdated = present is not null && WrongClock.IsAhead(earlier, problem.Failures!.LastAt);
        return isMisdated || present > earlier ? present : earlier;
    }

    private static bool CountsFailures(SeriesSelector? series) => series?.Name == "quorate_queue_dead_lettered_total"
        || series?.Labels.GetValueOrDefault("state") is MessageStates.Dead or JobStates.Failed;

    /// <summary>
    /// A full server both rejects writes and is unhealthy. Its two alerts share a row, so that its keys are scanned once.
    /// </summary>
    private static object KeyOf(AlertView alert) => alert.Problem is { Kind: ProblemKinds.SystemDegraded, Target: { } target }
        ? (target.System, target.Name, alert.Problem.Cause)
        : (alert.Problem.Region, RepairTarget.Of(alert.Problem) ?? (object)(alert.Rule, alert.Problem.Subject));
}
