using System.Diagnostics.CodeAnalysis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>Converts a library's references to jobs and queues into those of the API.</summary>
internal static class JobLinks
{
    /// <summary>
    /// The name of the row of another queue in the same installation. The name of each row ends with that of its queue.
    /// </summary>
    [return: NotNullIfNotNull(nameof(other))]
    public static string? RowOf(this JobQueue queue, string? other) =>
        other is null ? null : queue.Name[..^queue.Layout.Queue.Length] + other;

    public static JobLink Active(string? queue, Job job) => new(queue, job.Id)
    {
        Name = JobData.Cut(job.Name, Job.ListedBytes),
        State = JobStates.Active,
        StartedAt = job.StartedAt,
    };

    public static string? Detail(this Job job, string name) => Array.Find(job.Details, each => each.Name == name).Value;
}
