using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The jobs in the queues of job libraries, and the progress of actions on them.</summary>
internal static class JobEndpoints
{
    public const string FailedSince = "failedSince";

    public static readonly ProblemKind[] Problems = SystemProblems.OfReads;

    private static readonly ParameterDoc FailedSinceDoc = Query(
        FailedSince, "Selects only jobs that failed in this second or later, such as 2026-05-01T12:30:00Z. "
            + "In a state other than failed, those are jobs with retries left.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems, AccessLevels.Read);
        var reads = system.MapGroup("").WithMetadata(new ActsOnRead()).NeedsObject("queue");
        reads.MapOperation(HttpMethods.Get, "/jobs/{queue}", ListJobs, Problems).WithMetadata(
            Query("state", $"One of {string.Join(", ", JobRequests.States)}. "
                + "Default: ready, or failed with `errorGroup` or `failedSince`."),
            Query("text", "Returns only jobs whose id, name, arguments or error contain this string (case-insensitive)."),
            Query("errorGroup", "Returns only jobs in this error group."),
            FailedSinceDoc);
        reads.MapOperation(HttpMethods.Get, "/jobs/{queue}/{id}", GetJob, Problems)
            .WithMetadata(Query("state", "The state to search first. Sidekiq and Celery have no index of ids."));
        reads.MapOperation(HttpMethods.Get, "/job-failures/{queue}", GetJobFailures, Problems)
            .WithMetadata(JobSystemEndpoints.StateDoc, JobSystemEndpoints.GroupByDoc, FailedSinceDoc);
        var operations = system.MapGroup("").NeedsSomeObjects();
        operations.MapOperation(HttpMethods.Get, "/job-operations", ListJobOperations, [ApiProblems.InvalidArgument, SystemProblems.NotFound]);
        operations.MapOperation(
            HttpMethods.Get, "/job-operations/{id}", GetJobOperation, [ApiProblems.InvalidArgument, ApiProblems.NotFound, SystemProblems.NotFound]);
    }

    /// <summary>
    /// Lists the jobs in one state of a BullMQ, Bull, Sidekiq, Celery, RQ or Hangfire queue. Each request reads at most 5,000 jobs, and returns the cursor
    /// to continue from.
    /// </summary>
    private static Task<Ok<JobPage>> ListJobs(SegmentName name, SegmentName queue, PageQuery page, SystemSet systems, HttpContext context)
    {
        var group = JobRequests.RequireErrorGroup(QueryFilters.Text(context, "errorGroup"));
        var since = QueryFilters.Time(context, FailedSince);
        var usualState = group is null && since is null ? JobStates.Ready : JobStates.Failed;
        var state = QueryFilters.Word(context, "state", JobRequests.States) ?? usualState;
        JobRequests.RequireFailed(since, state);
        var filter = new JobFilter(state, QueryFilters.Text(context, "text"), group) { FailedSince = since };
        var scope = JobSystemEndpoints.ScopeOf(name, queue.Value, context);
        return ReadAsync(
            systems.Require(name.Value),
            async jobs => scope.Readable(await jobs.ListAsync(queue.Value, filter, page.Limit, page.Cursor)),
            context,
            queue.Value);
    }

    /// <summary>Returns one job of a library's queue, with its arguments, errors, logs, result, parents and children.</summary>
    private static Task<Ok<JobView>> GetJob(SegmentName name, SegmentName queue, SegmentName id, SystemSet systems, HttpContext context)
    {
        var state = QueryFilters.Word(context, "state", JobRequests.States);
        var scope = JobSystemEndpoints.ScopeOf(name, queue.Value, context);
        return ReadAsync(
            systems.Require(name.Value),
            async jobs => scope.Readable(await jobs.GetAsync(queue.Value, id.Value, state, scope.IsWholeSystem)),
            context,
            queue.Value);
    }

    /// <summary>Groups the failed jobs of a library's queue by error. For a large queue, repeat the request until the result is complete.</summary>
    private static Task<Ok<JobFailures>> GetJobFailures(SegmentName name, SegmentName queue, SystemSet systems, HttpContext context)
    {
        var state = JobSystemEndpoints.FailureState(context);
        var byPattern = JobSystemEndpoints.GroupsByPattern(context);
        var since = QueryFilters.Time(context, FailedSince);
        JobRequests.RequireFailed(since, state);
        return ReadAsync(
            systems.Require(name.Value),
            jobs => jobs.GroupFailuresAsync(queue.Value, state, byPattern, since),
            context,
            queue.Value);
    }

    /// <summary>Lists the running and the 50 most recent actions on jobs, newest first.</summary>
    private static async Task<Ok<Page<JobOperation>>> ListJobOperations(SegmentName name, SystemSet systems, HttpContext context) =>
        TypedResults.Ok(new Page<JobOperation>(await OperationsOfAsync(systems.Require(name.Value), context), null));

    /// <summary>
    /// Returns the progress of an action on jobs. On another gateway than the one that runs it, it can be a second old.
    /// </summary>
    private static async Task<Ok<JobOperation>> GetJobOperation(
        SegmentName name, SegmentName id, SystemSet systems, HttpContext context)
    {
        var operations = await OperationsOfAsync(systems.Require(name.Value), context);
        return TypedResults.Ok(operations.Find(operation => operation.Id == id.Value)
            ?? throw NotFound($"The system '{name.Value}' has no recent job operation '{id.Value}'."));
    }

    private static async Task<List<JobOperation>> OperationsOfAsync(SystemWatch watch, HttpContext context)
    {
        var operations = await context.RequestServices.GetRequiredService<SharedOperations>().ListAsync(watch);
        return operations.FindAll(each => context.Rights().ReadsIn(watch.View.Name, each.Queue));
    }

    /// <param name="queue">The queue that the request names, if any.</param>
    public static Task<Ok<T>> ReadAsync<T>(SystemWatch watch, Func<IJobCatalog, Task<T>> read, HttpContext context, string? queue = null) =>
        watch.UseAsync(
            async system =>
            {
                var jobs = system.Find<IJobCatalog>() ?? throw NotFound($"The system '{watch.View.Name}' has no job queues.");
                if (queue is not null)
                {
                    await jobs.OpenAsync(queue);
                }

                return TypedResults.Ok(await read(jobs));
            },
            context);

    public static ParameterDoc Query(string name, string description) => new(name, ParameterLocation.Query, description);

    private static RefusedRequestException NotFound(string why) => new(new ProblemResult(ApiProblems.NotFound, why));
}
