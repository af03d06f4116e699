using System.Text;
using static Quorate.Server.Platform.Safeguards.ActionRequests;

namespace Quorate.Server.Platform.Safeguards;

/// <summary>The members of an action that select or describe jobs.</summary>
internal static class JobRequests
{
    public static readonly string[] Actions =
        [.. ActionInfo.All.Where(action => action.About == ActionObject.JobQueue).Select(action => action.Name)];

    public static readonly string[] States =
    [
        JobStates.Ready, JobStates.Delayed, JobStates.Retrying, JobStates.Blocked, JobStates.Reserved, JobStates.Active, JobStates.Failed,
        JobStates.Completed,
    ];

    private const int MaxJobs = 100;
    private const int MaxDataBytes = 256 << 10;

    /// <exception cref="InvalidArgumentException">A value is not valid, or two members contradict each other.</exception>
    public static void Validate(ActionInfo action, SystemActionRequest request)
    {
        if (action.About == ActionObject.JobQueue && action.Reads("value"))
        {
            ValidateData(request);
        }

        var states = action.States is [] ? States : action.States;
        bool[] selectors = [request.Jobs is not null, request.ErrorGroup is not null, request.All == true];
        Require(selectors.Count(isGiven => isGiven) <= 1, "jobs", "or 'errorGroup' or 'all' is required, and only one of them");
        Require(request.Jobs is null or { Count: >= 1 and <= MaxJobs }, "jobs", $"must have 1 to {MaxJobs} ids");
        Require(request.Jobs?.All(id => id is { Length: > 0 and <= Names.MaxBytes }) != false, "jobs", $"must have ids of 1 to {Names.MaxBytes} characters");
        Require(request.State is null || states.Contains(request.State), "state", $"must be one of {string.Join(", ", states)}");
        Require(request.All != true || request.State is not null, "state", "is required with 'all'");
        Require(request.Text is null || request.Jobs is null, "text", "does not apply to 'jobs'");
        Require(request.Text is null or { Length: > 0 and <= Names.MaxBytes }, "text", $"must have 1 to {Names.MaxBytes} characters");
        Require(request.FailedSince is null || request.Jobs is null, "failedSince", "does not apply to 'jobs'");
        RequireFailed(request.FailedSince, request.State ?? JobStates.Failed);
        RequireErrorGroup(request.ErrorGroup);
        RequireId(request.Worker, "worker");
        RequireId(request.Schedule, "schedule");
    }

    public static string? RequireErrorGroup(string? group)
    {
        Require(group is null || (group.Length == 16 && group.All(char.IsAsciiHexDigitLower)), "errorGroup", "must be the id of an error group");
        return group;
    }

    public static void RequireFailed(DateTimeOffset? failedSince, params string[] states) =>
        Require(
            failedSince is null || states is [not JobStates.Completed],
            "failedSince", "does not apply to completed jobs");

    private static void RequireId(string? id, string member) =>
        Require(id is null or { Length: > 0 and <= Names.MaxBytes }, member,
            $"must have 1 to {Names.MaxBytes} characters");

    private static void ValidateData(SystemActionRequest request)
    {
        Require(request.Jobs is null or [_], "jobs", "must have one id");
        Require(
            request.JobName is null || request.Jobs is null, "jobName", "does not apply to a job that has a template in 'jobs'");
        var isNameValid = request.JobName is null or { Length: > 0 and <= Names.MaxBytes };
        Require(isNameValid, "jobName", $"must have 1 to {Names.MaxBytes} characters");
        Require(request.State is null || request.Jobs is not null, "state", "applies only to the job in 'jobs'");
        Require(Encoding.UTF8.GetByteCount(request.Value!) <= MaxDataBytes, "value", "must not exceed 256 KiB");
        try
        {
            // Half of a surrogate pair is parsed, but cannot be written.
            _ = JsonSerializer.Serialize(JsonElement.Parse(request.Value!));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new InvalidArgumentException("value", "'value' must be the job's data as JSON text.");
        }
    }
}
