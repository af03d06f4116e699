using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Backends.Systems.JobEndpoints;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Failures, schedules and workers across the job queues of a system.</summary>
internal static class JobSystemEndpoints
{
    public static readonly ParameterDoc StateDoc = Query("state", "`failed` (default) or `retrying`.");

    public static readonly ParameterDoc GroupByDoc = Query(
        "groupBy", "`error` (default) compares the first lines of errors. `pattern` ignores their numbers, ids and addresses.");

    private static readonly ParameterDoc QueueDoc = Query("queue", "The name of one queue's row. Default: all queues.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var reads = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems, AccessLevels.Read)
            .NeedsSomeObjects().WithMetadata(new ActsOnRead());
        reads.MapOperation(HttpMethods.Get, "/job-failures", GetAllJobFailures, Problems).WithMetadata(StateDoc, GroupByDoc);
        reads.MapOperation(HttpMethods.Get, "/failed-jobs", ListFailedJobs, Problems).WithMetadata(
            StateDoc,
            Query("text", "Returns only jobs whose id, name, arguments or error contain this string (case-insensitive)."),
            Query("errorGroup", "Returns only jobs in this error group."));
        reads.MapOperation(HttpMethods.Get, "/job-schedules", ListJobSchedules, Problems).WithMetadata(QueueDoc);
        reads.MapOperation(HttpMethods.Get, "/job-workers", ListJobWorkers, Problems).WithMetadata(QueueDoc);
    }

    /// <exception cref="RefusedRequestException">The caller may not read the given queue.</exception>
    public static JobScope ScopeOf(SegmentName system, string? queue, HttpContext context)
    {
        var rights = context.Rights();
        if (queue is not null)
        {
            rights.RequireIn(AccessLevels.Read, system.Value, queue);
        }

        return new(queue, other => rights.ReadsIn(system.Value, other), rights.ReadsAllOf(system.Value));
    }

    public static string FailureState(HttpContext context) =>
        QueryFilters.Word(context, "state", [JobStates.Failed, JobStates.Retrying]) ?? JobStates.Failed;

    public static bool GroupsByPattern(HttpContext context) =>
        QueryFilters.Word(context, "groupBy", [JobGroupings.Error, JobGroupings.Pattern]) == JobGroupings.Pattern;

    /// <summary>Groups the failed jobs of all job queues by error. Repeat the request until the result is complete.</summary>
    private static Task<Ok<JobFailures>> GetAllJobFailures(SegmentName name, SystemSet systems, HttpContext context)
    {
        var state = FailureState(context);
        var byPattern = GroupsByPattern(context);
        var scope = ScopeOf(name, null, context);
        return ReadAsync(
            systems.Require(name.Value),
            jobs => jobs.GroupFailuresAsync(scope, state, byPattern),
            context);
    }

    /// <summary>
    /// Lists the failed jobs of all job queues, one queue after another. Sidekiq and Hangfire keep those of all their queues
    /// together. Each request reads at most 5,000 jobs, and returns the cursor to continue from.
    /// </summary>
    private static Task<Ok<JobPage>> ListFailedJobs(SegmentName name, PageQuery page, SystemSet systems, HttpContext context)
    {
        var group = JobRequests.RequireErrorGroup(QueryFilters.Text(context, "errorGroup"));
        var filter = new JobFilter(FailureState(context), QueryFilters.Text(context, "text"), group);
        var scope = ScopeOf(name, null, context);
        return ReadAsync(
            systems.Require(name.Value),
            async jobs =>
                scope.Readable(await jobs.ListAsync(scope, filter, page.Limit, page.Cursor)),
            context);
    }

    /// <summary>
    /// Lists the schedules of BullMQ, Bull and Hangfire with their next and last run. A page can have few or no items before the
    /// end.
    /// </summary>
    private static Task<Ok<Page<JobSchedule>>> ListJobSchedules(
        SegmentName name, PageQuery page, SystemSet systems, HttpContext context)
    {
        var scope = ScopeOf(name, QueryFilters.Text(context, "queue"), context);
        var region = context.RequestServices.GetRequiredService<Region>().Id;
        return ReadAsync(systems.Require(name.Value), ListAsync, context, scope.Queue);

        async Task<Page<JobSchedule>> ListAsync(IJobCatalog jobs)
        {
            var missing = jobs.GapsOf(scope)?.Select(gap => new MissingRegion(region, gap.Why) { System = name.Value }).ToList();
            return await jobs.ListSchedulesAsync(scope, page.Limit, page.Cursor) with { Missing = missing };
        }
    }

    /// <summary>Lists the workers of job queues by host, with the jobs that they are running.</summary>
    private static Task<Ok<JobWorkers>> ListJobWorkers(SegmentName name, SystemSet systems, HttpContext context)
    {
        var scope = ScopeOf(name, QueryFilters.Text(context, "queue"), context);
        return ReadAsync(systems.Require(name.Value), ListAsync, context, scope.Queue);

        async Task<JobWorkers> ListAsync(IJobCatalog jobs)
        {
            var workers = await jobs.ListWorkersAsync(scope);
            return workers with { Gaps = [.. workers.Gaps, .. jobs.GapsOf(scope) ?? []] };
        }
    }
}
