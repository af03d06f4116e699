namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>
/// Reads what one library records beside its queues. A queue argument also identifies the installation and its server.
/// </summary>
internal interface IJobInspector
{
    /// <summary>Adds the logs, attempts, result and relatives of a job.</summary>
    Task DescribeAsync(JobQueue queue, Job job, JobRecords records);

    /// <summary>The keys that the deletion of a job removes, each with one of <see cref="SystemKeyTypes"/>.</summary>
    IEnumerable<(string Key, string Type)> KeysOf(JobQueue queue, Job job) => [];

    /// <summary>The row of the queue whose job an element of those keys describes; null if it describes the job itself.</summary>
    string? QueueNamedBy(JobQueue queue, Job job, JobRecordItem item) => null;

    /// <summary>Adds the workers of one installation.</summary>
    Task AddWorkersAsync(IReadOnlyList<JobQueue> queues, WorkerList workers);

    /// <summary>The sorted set of schedules; null if the library has none.</summary>
    string? SchedulesKeyOf(JobQueue queue) => null;

    /// <param name="places">Entries of one installation's sets of schedules.</param>
    Task<List<JobSchedule>> ReadSchedulesAsync(IReadOnlyList<JobPlace> places) => Task.FromResult<List<JobSchedule>>([]);
}
