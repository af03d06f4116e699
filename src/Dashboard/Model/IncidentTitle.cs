namespace Quorate.Dashboard.Model;

/// <summary>The short title of an incident. Its figures and its story have the details.</summary>
internal static class IncidentTitle
{
    /// <summary>The first alert that still fires, or else the cause.</summary>
    public static AlertView Lead(this IReadOnlyList<AlertView> alerts) =>
        alerts.FirstOrDefault(alert => alert.State == AlertStates.Firing)
        ?? alerts.FirstOrDefault(alert => alert.Rule == alerts[0].Rule && !alert.Problem.IsCutOff)
        ?? alerts[0];

    public static ProblemGroupView AsGroup(this HealthProblem problem) => new(
        $"{problem.Region}/{problem.Kind}/{problem.Subject}", problem.Severity, problem.Since, problem.Message,
        1, [problem], 0, [], []);

    public static string Title(this Text text, IncidentDetails details)
    {
        var group = details.Incident.Group;
        var isResolved = details.Incident.FiringCount == 0;
        var problem = details.Alerts.Count == 0 ? group.Items[0] : details.Alerts.Lead().Problem;
        var isCause = problem.Kind == group.Items[0].Kind;
        var isAlone = !isCause || group.Count == 1 || problem.Kind == ProblemKinds.SystemDegraded;
        if (isAlone && text.ShortTitle(problem, isResolved) is { } title)
        {
            return title;
        }

        var sentence = isCause ? text.Sentence(details.Incident) : $"{text.Place(problem)} {text.Of(problem)}";
        return sentence.TrimStart().TrimEnd('.', '。');
    }

    /// <summary>The title of firing problems. It is the title on the page of their incident.</summary>
    public static string Title(this Text text, ProblemGroupView group)
    {
        var cause = group.Items[0];
        var isAlone = group.Count == 1 || cause.Kind == ProblemKinds.SystemDegraded;
        if (isAlone && text.ShortTitle(cause, isResolved: false) is { } title)
        {
            return title;
        }

        return text.Sentence(group).TrimEnd('.', '。');
    }

    /// <summary>What the short title omits: the system, and the failed nodes or the measurement.</summary>
    public static string Facts(this Text text, ProblemGroupView group)
    {
        var cause = group.Items[0];
        if ((group.Count > 1 && cause.Kind != ProblemKinds.SystemDegraded) || !text.Has($"Title.{NameOf(cause)}.open"))
        {
            return "";
        }

        var facts = new List<string?>();
        if (cause.Target is { IsAttached: true, Name: not null })
        {
            facts.Add(Format.Name(cause.Target.System));
        }

        if (text.NodesDown(group) is { } nodes)
        {
            facts.Add(nodes.TrimEnd('.', '。'));
        }
        else if (cause is { Kind: ProblemKinds.ReaderBehind, Value: not null })
        {
            facts.Add(text["Board.Lag", text.Lag(cause.Value, ProblemValue.IsAtLeast(cause))]);
        }
        else if (HealthProblems.HoldersOf(cause.Evidence.Lock) is { } holder)
        {
            facts.Add(text["AlertTable.HeldBy", holder, Format.Number((long?)cause.Value)]);
        }
        else if (cause.Evidence.System?.Server is { } server)
        {
            facts.Add(Format.Name(server));
        }
        else if (cause.Evidence.Jobs is { Surged: { } surged } jobs)
        {
            facts.Add(text[$"Measured.{EvidenceWords.Surge}", Format.Number(surged)]);
            facts.Add(jobs.Failed > 0 ? text["Measured.OtherFailed", Format.Number(jobs.Failed)] : null);
        }
        else if (cause.Failures is not null && AreOldFailures(cause, text))
        {
            // The title has the number and the age.
            var isPart = cause.Failures.NewCount != cause.Value;
            facts.Add(isPart ? FailureWords.Wave(cause.Failures, text) : null);
        }
        else if (cause.Value is not null && text.Has($"Measured.{NameOf(cause)}"))
        {
            var measured = text[$"Measured.{NameOf(cause)}", ProblemValue.Of(cause, text)];
            facts.Add(RetryWave.IsIn(cause) ? measured : FailureWords.Brief(measured, FailureWords.Of(cause), text));
        }

        return string.Join(" · ", facts.OfType<string>());
    }

    /// <returns>Null if the kind of problem has no short title.</returns>
    public static string? ShortTitle(this Text text, HealthProblem problem, bool isResolved)
    {
        var key = $"Title.{NameOf(problem)}.{(isResolved ? "past" : "open")}";
        if (!text.Has(key))
        {
            return null;
        }

        var target = problem.Target;
        if (!isResolved && AreOldFailures(problem, text))
        {
            var retained = problem is { Failures: not null, Value: { } count }
                ? FailureWords.Brief(text.Count("Board.FailedJobs", (long)count), problem.Failures, text)
                : text["Failures.Jobs"];
            return text["Failures.Title", target.Name, retained];
        }

        return $"{text.Place(problem)} {text[key, target.Name ?? target.System, target.Source]}".TrimStart();
    }

    /// <summary>Jobs with retries left have not failed yet, however long they wait for their next attempt.</summary>
    private static bool AreOldFailures(HealthProblem problem, Text text) =>
        problem.Kind == ProblemKinds.JobsFailed && !RetryWave.IsIn(problem) && !EvidenceWords.IsSurge(problem)
        && !FailureWords.AreOngoing(problem.Failures, text);

    private static string NameOf(HealthProblem problem) => problem switch
    {
        { Cause: SystemCauses.OutOfMemory or SystemCauses.RecordsLost or SystemCauses.NoResponse } => problem.Cause,
        { Cause: SystemCauses.OpenTransaction or SystemCauses.NeverCommitted } => problem.Cause,
        { Cause: NodeCauses.LeaderNotReachable or NodeCauses.NoNodeReachable or NodeCauses.NotApplying } =>
            problem.Cause,
        { Target.Aspect: ProblemTarget.Writes } => ProblemTarget.Writes,
        { Evidence.Lag.State: (SystemStates.Stopped or SystemStates.Stalled) and var state } => state,
        _ when RetryWave.IsIn(problem) => "jobs_failing",
        _ when EvidenceWords.IsSurge(problem) => EvidenceWords.Surge,
        _ => problem.Kind,
    };
}
