namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Lists the jobs of a library's queue in an attached Redis.</summary>
    /// <param name="system">The name of the system.</param>
    /// <param name="queue">The name of the queue's row, such as <c>bull:mail</c>.</param>
    /// <param name="state">One of <see cref="JobStates"/>.</param>
    /// <param name="text">Only jobs whose id, name, arguments or error contain this string.</param>
    /// <param name="errorGroup">Only jobs in this error group.</param>
    /// <param name="limit">The maximum number of jobs.</param>
    /// <param name="cursor">The <see cref="JobPage.NextCursor"/> of the previous page.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public Task<JobPage> ListJobsAsync(
        string system, string queue, string state, string? text = null, string? errorGroup = null, int? limit = null, string? cursor = null,
        CancellationToken cancellation = default) => GetAsync<JobPage>(
            WithQuery(
                Routes.OfSystem(system, "jobs", queue), ("state", state), ("text", text), ("errorGroup", errorGroup), ("limit", Text(limit)),
                ("cursor", cursor)),
            cancellation);

    /// <summary>Returns one job with its stack trace. A state shortens the search in Sidekiq and Celery, which have no index of ids.</summary>
    /// <exception cref="QuorateException"><c>not_found</c> if the queue does not have the job.</exception>
    public Task<JobView> GetJobAsync(string system, string queue, string id, string? state = null, CancellationToken cancellation = default) =>
        GetAsync<JobView>(WithQuery(Routes.OfSystem(system, "jobs", queue, id), ("state", state)), cancellation);

    /// <summary>Groups the failed or retrying jobs by error. Repeat the call until the result <see cref="JobFailures.IsComplete"/>.</summary>
    public Task<JobFailures> GetJobFailuresAsync(string system, string queue, string? state = null, CancellationToken cancellation = default) =>
        GetAsync<JobFailures>(WithQuery(Routes.OfSystem(system, "job-failures", queue), ("state", state)), cancellation);

    /// <summary>Writes the jobs that a preview of <c>delete-jobs</c> has selected as JSON Lines, one <see cref="JobView"/> per line.</summary>
    /// <param name="system">The name of the system.</param>
    /// <param name="queue">The name of the queue's row.</param>
    /// <param name="request">The previewed request, with the id of the preview.</param>
    /// <param name="target">Receives the lines. It is incomplete if the call fails.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task ExportJobsAsync(
        string system, string queue, SystemActionRequest request, Stream target, CancellationToken cancellation = default)
    {
        var path = WithQuery(
            Routes.OfSystem(system, "job-exports", queue),
            ("preview", request.Preview), ("text", request.Text), ("errorGroup", request.ErrorGroup),
            ("failedSince", Text(request.FailedSince)));
        using var message = Request(HttpMethod.Get, path);
        using var response = await AnswerAsync(message, cancellation);
        await response.Content.CopyToAsync(target, cancellation);
    }

    /// <summary>
    /// Groups the failed or retrying jobs of one queue, or of all queues. Repeat the call until the result is complete.
    /// </summary>
    /// <param name="system">The name of the system.</param>
    /// <param name="queue">The name of the queue's row; null for all queues that the caller may read.</param>
    /// <param name="state"><c>failed</c> (default) or <c>retrying</c>.</param>
    /// <param name="groupBy">One of <see cref="JobGroupings"/>.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public Task<JobFailures> GetJobFailuresByPatternAsync(
        string system, string? queue = null, string? state = null, string groupBy = JobGroupings.Pattern,
        CancellationToken cancellation = default)
    {
        var path = queue is null ? Routes.OfSystem(system, "job-failures") : Routes.OfSystem(system, "job-failures", queue);
        return GetAsync<JobFailures>(WithQuery(path, ("state", state), ("groupBy", groupBy)), cancellation);
    }

    /// <summary>
    /// Groups the failed jobs of one queue that failed in a given second or later. Repeat the call until the result is
    /// complete.
    /// </summary>
    public Task<JobFailures> GetJobFailuresSinceAsync(
        string system, string queue, DateTimeOffset failedSince, string groupBy = JobGroupings.Pattern,
        CancellationToken cancellation = default) =>
        GetJobFailuresInStateAsync(system, queue, null, failedSince, groupBy, cancellation);

    /// <summary>Lists the failed jobs of one queue that failed in a given second or later.</summary>
    public Task<JobPage> ListJobsFailedSinceAsync(
        string system, string queue, DateTimeOffset failedSince, string? text = null, string? errorGroup = null,
        int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListFailingJobsAsync(
            system, queue, JobStates.Failed, failedSince, text, errorGroup, limit, cursor, cancellation);

    /// <summary>
    /// Lists the jobs in one state of a queue that failed in a given second or later. In a state other than
    /// <c>failed</c>, those are jobs with retries left.
    /// </summary>
    internal Task<JobPage> ListFailingJobsAsync(
        string system, string queue, string state, DateTimeOffset failedSince, string? text = null,
        string? errorGroup = null, int? limit = null, string? cursor = null,
        CancellationToken cancellation = default) => GetAsync<JobPage>(
            WithQuery(
                Routes.OfSystem(system, "jobs", queue), ("state", state), ("text", text),
                ("errorGroup", errorGroup), ("failedSince", Text(failedSince)), ("limit", Text(limit)),
                ("cursor", cursor)),
            cancellation);

    internal Task<JobFailures> GetJobFailuresInStateAsync(
        string system, string queue, string? state, DateTimeOffset failedSince, string groupBy,
        CancellationToken cancellation)
    {
        var path = Routes.OfSystem(system, "job-failures", queue);
        var query = WithQuery(path, ("state", state), ("groupBy", groupBy), ("failedSince", Text(failedSince)));
        return GetAsync<JobFailures>(query, cancellation);
    }

    /// <summary>Lists the failed or retrying jobs of all queues that the caller may read. Each job names its queue.</summary>
    public Task<JobPage> ListFailedJobsAsync(
        string system, string? state = null, string? text = null, string? errorGroup = null, int? limit = null,
        string? cursor = null, CancellationToken cancellation = default) => GetAsync<JobPage>(
            WithQuery(
                Routes.OfSystem(system, "failed-jobs"), ("state", state), ("text", text), ("errorGroup", errorGroup),
                ("limit", Text(limit)), ("cursor", cursor)),
            cancellation);

    /// <summary>
    /// Lists the schedules of BullMQ, Bull and Hangfire in one queue or in all queues, with their next and last run.
    /// </summary>
    public Task<Page<JobSchedule>> ListJobSchedulesAsync(
        string system, string? queue = null, int? limit = null, string? cursor = null,
        CancellationToken cancellation = default) =>
        GetAsync<Page<JobSchedule>>(
            WithQuery(Routes.OfSystem(system, "job-schedules"), ("queue", queue), ("limit", Text(limit)), ("cursor", cursor)),
            cancellation);

    /// <summary>Lists the workers of one queue or of all queues by host, with the jobs that they are running.</summary>
    public Task<JobWorkers> ListJobWorkersAsync(string system, string? queue = null, CancellationToken cancellation = default) =>
        GetAsync<JobWorkers>(WithQuery(Routes.OfSystem(system, "job-workers"), ("queue", queue)), cancellation);

    /// <summary>Lists the running and recent actions on jobs, newest first.</summary>
    public Task<Page<JobOperation>> ListJobOperationsAsync(string system, CancellationToken cancellation = default) =>
        GetAsync<Page<JobOperation>>(Routes.OfSystem(system, "job-operations"), cancellation);

    /// <summary>Returns the progress of the <see cref="SystemPreview.Operation"/> that an action has started.</summary>
    public Task<JobOperation> GetJobOperationAsync(string system, string id, CancellationToken cancellation = default) =>
        GetAsync<JobOperation>(Routes.OfSystem(system, "job-operations", id), cancellation);
}
