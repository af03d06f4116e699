namespace Quorate.Dashboard.Model;

/// <summary>The sentences about the evidence of a problem that its value does not show.</summary>
internal static class EvidenceWords
{
    /// <summary>The name of a surge of expected errors in the keys of texts.</summary>
    public const string Surge = "jobs_surged";

    public static bool IsSurge(HealthProblem problem) => problem.Evidence.Jobs?.Surged is not null;

    /// <summary>An alert loses its pause once it has lasted much longer, but its peak can keep it.</summary>
    public static TimeSpan? RegularPauseOf(IEnumerable<AlertView> alerts)
    {
        var lags = alerts.SelectMany(alert => new[] { alert.Problem.Evidence.Lag, alert.Peak?.Evidence.Lag });
        return lags.Max(lag => lag?.RegularPauseSeconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
    }

    public static string OfPauses(TimeSpan pause, Text text) => text["Group.RegularPauses", text.Duration(pause)];

    /// <summary>Follows the translated sentence of a problem. The gateway's English sentence has these facts.</summary>
    public static string Sentences(ProblemEvidence evidence, Text text)
    {
        var sentences = OfJobs(evidence.Jobs, text);
        if (evidence.Lag is { OpenTransactionAt: { } offset, Partition: { } partition })
        {
            sentences.Add(text["Group.OpenTransaction", Format.Id(partition), Format.Id(offset)]);
        }

        if (evidence.Lag?.RegularPauseSeconds is { } seconds)
        {
            sentences.Add(OfPauses(TimeSpan.FromSeconds(seconds), text));
        }

        return string.Concat(sentences);
    }

    /// <summary>How long jobs have waited and why, or how many have failed in a surge.</summary>
    public static List<string> OfJobs(JobsEvidence? jobs, Text text)
    {
        List<string> sentences = [];
        if (jobs is { WaitMinutes: { } minutes } && text.Has($"Jobs.Waited.{jobs.WaitBasis}"))
        {
            sentences.Add(text[$"Jobs.Waited.{jobs.WaitBasis}", text.Lag(minutes * 60, jobs.IsAtLeast)]);
        }

        if (OfObstacle(jobs?.Obstacle, text) is { } obstacle)
        {
            sentences.Add(obstacle);
        }

        if (jobs is { Surged: { } surged })
        {
            sentences.Add(text["Jobs.Surged", Format.Number(surged), Format.Number(jobs.Failed ?? 0)]);
        }

        return sentences;
    }

    /// <param name="obstacle">One of <see cref="JobObstacles"/>. A rate limit has its own texts.</param>
    public static string? OfObstacle(string? obstacle, Text text) =>
        text.Has($"Jobs.Obstacle.{obstacle}") ? text[$"Jobs.Obstacle.{obstacle}"] : null;
}
