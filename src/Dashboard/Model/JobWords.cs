using System.Text.Encodings.Web;

namespace Quorate.Dashboard.Model;

/// <summary>How the console presents jobs, and which actions it offers for them.</summary>
internal static class JobWords
{
    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    public static bool IsLibrary(string type) =>
        type is JobLibraries.BullMq or JobLibraries.Bull or JobLibraries.Sidekiq or JobLibraries.Celery or JobLibraries.Rq or JobLibraries.Hangfire;

    public static bool HasErrors(string state) => state is JobStates.Failed or JobStates.Retrying;

    /// <returns>Null if it is not available.</returns>
    public static string? Paused(bool? isPaused, Text text) => isPaused is { } known ? text[known ? "Jobs.Yes" : "Jobs.No"] : null;

    /// <summary>The arguments as text. Other encodings than JSON are shown as the gateway sent them, and are never decoded.</summary>
    public static string Arguments(JobView job, bool isIndented) => job is { Encoding: not "json", Arguments.ValueKind: JsonValueKind.String }
        ? job.Arguments.GetString()!
        : JsonSerializer.Serialize(job.Arguments, isIndented ? Indented : Compact);

    /// <summary>The buttons for jobs in a state: the supported actions, and those that a user expects there even if the library lacks them.</summary>
    public static IEnumerable<string> Offered(string state, IReadOnlyList<string> supported) =>
        from action in (string[])[SystemActions.RetryJobs, SystemActions.RunJobs, SystemActions.DeleteJobs]
        where supported.Contains(action)
            || (action, state) is (SystemActions.RetryJobs, JobStates.Failed) or (SystemActions.RunJobs, JobStates.Delayed) or (SystemActions.DeleteJobs, _)
        select action;

    /// <returns>Why the queue cannot run an action, whatever the connection string allows; null if it can.</returns>
    public static string? Obstacle(JobQueueView jobs, string action, IReadOnlyList<string> supported, Text text) =>
        jobs.ReadOnlyReason is { } reason ? text["Jobs.ReadOnly", reason]
        : !jobs.Actions.Contains(action) ? text["Jobs.Unsupported", text.Word("RowKind", jobs.Library)]
        : !supported.Contains(action) ? text["Jobs.UnsupportedHere"]
        : null;
}
