using System.Text;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Adds the stored results to the tasks that workers report. The result of a running task has the state that the task
/// has set with <c>update_state</c>, or the error of its previous attempt.
/// </summary>
internal static class CeleryRunningTasks
{
    private const int MaxBytes = 8 << 10;

    /// <summary>Tasks whose results cannot be read are listed without them. The scan of the results reports that.</summary>
    public static async Task<List<Job>> ReadAsync(CeleryWatch watch, List<JobEntry> entries)
    {
        var tasks = entries.ConvertAll(CeleryRoster.JobOf);
        var commands = tasks.Select(task => new object[] { "GETRANGE", watch.Names.ResultPrefix + task.Id, 0, MaxBytes - 1 });
        var heads = await new Reading(default).OrGapAsync(watch.Results.SendAsync(commands));
        if (heads is null)
        {
            return tasks;
        }

        return [.. tasks.Zip(heads, (task, head) => With(task, CeleryResult.Parse((byte[]?)head ?? [], [], null)))];
    }

    private static Job With(Job task, CeleryResult result) => result.Status switch
    {
        null or "PENDING" or "STARTED" or "SUCCESS" or "REVOKED" or CeleryResult.Failure => task,

        // Only an extended result has the retries that preceded the failed attempt.
        "RETRY" => task with
        {
            Failing = new(task.Id, JobData.NumberOf(result["retries"].AsText()) + 1, null) { Error = Job.HeadlineOf(result.Error) },
        },
        var state => task with { Details = [.. task.Details, ("state", state), (Job.ProgressDetail, MetaOf(result))] },
    };

    private static string? MetaOf(CeleryResult result) => result["result"].ValueKind switch
    {
        JsonValueKind.Null => null,
        JsonValueKind.Undefined => $"The value exceeds {MaxBytes >> 10} KiB.",
        _ => Encoding.UTF8.GetString(PythonJson.BytesOf(result["result"])),
    };
}
