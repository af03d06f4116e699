namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Reads the jobs of the libraries that use a system. A queue is named by its row.</summary>
internal interface IJobCatalog
{
    /// <summary>The running and recent actions, newest first. Reading them sends no request.</summary>
    IReadOnlyList<JobOperation> Operations { get; }

    /// <summary>Call it before any other request for a queue. It finds and reads a queue that polls have not reached.</summary>
    Task OpenAsync(string queue);

    /// <summary>Why a read can lack some queues of its scope; null if it is complete.</summary>
    /// <exception cref="SystemFailure">It is not known which queues exist.</exception>
    IReadOnlyList<SystemGap>? GapsOf(JobScope scope);

    Task<JobPage> ListAsync(string queue, JobFilter filter, int limit, string? cursor);

    /// <param name="readsAll">Whether the caller may read a job whose queue is not recorded.</param>
    Task<JobView> GetAsync(string queue, string id, string? state, bool readsAll = false);

    Task<JobFailures> GroupFailuresAsync(
        string queue, string state, bool byPattern = false, DateTimeOffset? failedSince = null);

    /// <summary>Reads the failed jobs that a poll would compare with expected errors.</summary>
    Task<Observed.ErrorObservation> ReadErrorsAsync(string queue);

    Task<JobFailures> GroupFailuresAsync(JobScope scope, string state, bool byPattern);

    Task<JobPage> ListAsync(JobScope scope, JobFilter filter, int limit, string? cursor);

    Task<Page<JobSchedule>> ListSchedulesAsync(JobScope scope, int limit, string? cursor);

    Task<JobWorkers> ListWorkersAsync(JobScope scope);
}

/// <summary>The queues that a request covers, by the names of their rows.</summary>
/// <param name="Queue">Null for all queues that the caller may read.</param>
/// <param name="IsWholeSystem">Whether the caller may read every queue.</param>
internal sealed record JobScope(string? Queue, Func<string, bool> MayRead, bool IsWholeSystem)
{
    public const string ParentDetail = "parent";

    /// <returns>Null if the job is in a queue that the caller may not read.</returns>
    public JobLink? Readable(JobLink? job) => job?.Queue is { } queue && !MayRead(queue) ? null : job;

    /// <summary>Omits the parents and children in queues that the caller may not read.</summary>
    public JobView Readable(JobView job)
    {
        job = WithReadableDetails(job);
        JobLink[] parents = [.. (job.Parents ?? []).Select(Readable).OfType<JobLink>()];
        JobLink[] children = [.. (job.Children ?? []).Select(Readable).OfType<JobLink>()];
        var omitted = new SystemGap("Parents and children", "Some are in queues that you may not read.", IsDenied: true);
        return parents.Length + children.Length == job.Parents?.Count + job.Children?.Count ? job
            : job with { Parents = parents, Children = children, Gaps = [.. job.Gaps ?? [], omitted] };
    }

    public JobPage Readable(JobPage page) => page with { Items = [.. page.Items.Select(WithReadableDetails)] };

    /// <summary>Omits the key of a BullMQ parent, <c>queue:id</c>, if the caller may not read that queue.</summary>
    public JobView WithReadableDetails(JobView job)
    {
        var parent = job.Details.GetValueOrDefault(ParentDetail) ?? "";
        var colon = parent.LastIndexOf(':');
        if (colon < 0 || MayRead(parent[..colon]))
        {
            return job;
        }

        return job with { Details = job.Details.Where(each => each.Key != ParentDetail).ToDictionary() };
    }

    public bool Has(string queue) => (Queue is null || Queue == queue) && MayRead(queue);
}

/// <summary>Selects jobs in one state.</summary>
internal sealed record JobFilter(string State, string? Text = null, string? ErrorGroup = null)
{
    /// <summary>Selects the jobs of one queue that failed in this second or later.</summary>
    public DateTimeOffset? FailedSince { get; init; }
}
