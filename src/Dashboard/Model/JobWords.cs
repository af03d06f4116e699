using System.Text.Encodings.Web;

namespace Quorate.Dashboard.Model;

/// <summary>How the console presents jobs, and which actions it offers for them.</summary>
internal static class JobWords
{
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    public static bool IsLibrary(string type) =>
        type is JobLibraries.BullMq or JobLibraries.Bull or JobLibraries.Sidekiq or JobLibraries.Celery or JobLibraries.Rq or JobLibraries.Hangfire;

    public static bool IsUnwatchedCelery(SystemQueue row) =>
        row.Jobs is { Library: JobLibraries.Celery } jobs && !jobs.States.Contains(JobStates.Failed);

    public static bool HasErrors(string state) => state is JobStates.Failed or JobStates.Retrying;

    /// <summary>The state that lists a queue's overdue jobs; null if they are recurring jobs of Hangfire.</summary>
    public static string? StateOfOverdue(JobQueueView jobs)
    {
        string[] states = jobs.Library == JobLibraries.Celery ? [JobStates.Reserved] : [JobStates.Retrying, JobStates.Delayed];
        return Array.Find(states, state => jobs.CountOf(state) > 0);
    }

    /// <returns>Null without a stored rate limit.</returns>
    public static string? RateLimit(JobQueueView jobs, Text text)
    {
        if (jobs is not { RateLimitMax: { } max, RateLimitDurationMs: { } period })
        {
            return null;
        }

        var length = period % 1000 == 0
            ? text.Duration(TimeSpan.FromSeconds(1) * Math.Min(period / 1000, int.MaxValue))
            : text.Milliseconds(period);
        return text["Jobs.RatePer", Format.Number(max), length];
    }

    /// <returns>Null if it is not available.</returns>
    public static string? Paused(bool? isPaused, Text text) => isPaused is { } known ? text[known ? "Jobs.Yes" : "Jobs.No"] : null;

    public static string Arguments(JobView job, bool isIndented) =>
        job.PayloadsHidden is null ? Value(job.Arguments, job.Encoding, isIndented) : Format.Unknown;

    /// <summary>The arguments as the job's code receives them.</summary>
    public static string Unwrapped(JobView job, bool isIndented) =>
        job.UnwrappedArguments is { } inner ? Value(inner.Value, inner.Encoding, isIndented) : Arguments(job, isIndented);

    /// <summary>Data as text. Other encodings than JSON are shown as the gateway sent them, and are never decoded.</summary>
    public static string Value(JsonElement value, string encoding, bool isIndented) =>
        encoding != "json" && value.ValueKind == JsonValueKind.String
            ? value.GetString()!
            : JsonSerializer.Serialize(value, isIndented ? Indented : Compact);

    public static string TitleOf(JobErrorGroup errors, Text text) =>
        errors.Pattern ?? (errors.Error == "" ? text["Jobs.NoError"] : errors.Error);

    /// <summary>The state that the page of a queue opens on: the one with a problem, or else the first one with jobs.</summary>
    /// <returns>Null if the queue has no state whose jobs can be listed.</returns>
    public static string? FirstState(SystemQueue row, JobQueueView jobs)
    {
        var hasBacklog = row.Problems?.Any(
            kind => kind is ProblemKinds.JobsUnattended or ProblemKinds.JobsBehind or ProblemKinds.JobsGrowing);
        string[] urgent = hasBacklog == true
            ? [JobStates.Ready, JobStates.Reserved, StateOfOverdue(jobs) ?? JobStates.Ready]
            : [JobStates.Failed, JobStates.Retrying];
        return urgent.Concat(jobs.States).FirstOrDefault(state => jobs.States.Contains(state) && jobs.CountOf(state) > 0)
            ?? jobs.States.FirstOrDefault();
    }

    /// <summary>The buttons for jobs in a state: the supported actions, and those that a user expects there even if the library lacks them.</summary>
    public static IEnumerable<string> Offered(string state, IReadOnlyList<string> supported) =>
        from action in ActionInfo.All
        where action.Reads("jobs") && !action.Reads("value")
        where supported.Contains(action.Name) || action.Declared.ExpectedIn == state || action.Declared.ExpectedIn == "*"
        orderby action.IsDestructive
        select action.Name;

    /// <returns>Why the queue cannot run an action, whatever the connection string allows; null if it can.</returns>
    public static string? Obstacle(JobQueueView jobs, string action, IReadOnlyList<string> supported, Text text) =>
        jobs.ReadOnlyReason is { } reason ? text["Jobs.ReadOnly", reason]
        : !jobs.Actions.Contains(action) ? text["Jobs.Unsupported", text.Word("RowKind", jobs.Library)]
        : !supported.Contains(action) ? text["Jobs.UnsupportedHere"]
        : null;
}
