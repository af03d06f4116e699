using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The download of the jobs that a deletion would remove.</summary>
internal static class JobExportEndpoints
{
    private const string Repeated = "As in the preview's request. It is needed if another gateway has made the preview.";

    private static readonly ProblemKind[] Problems =
    [
        ApiProblems.InvalidArgument, ApiProblems.Overloaded, ApiProblems.NotFound, SystemProblems.NotFound,
        SystemProblems.Unavailable, Plan.Refused,
    ];

    public static void Map(IEndpointRouteBuilder routes) => routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems")
        .Needs(AccessAreas.Systems, AccessLevels.Read)
        .MapOperation(HttpMethods.Get, "/job-exports/{queue}", ExportJobs, Problems)
        .NeedsObject("queue")
        .Exports()
        .WithMetadata(
            new ActsOnRead(),
            new ParameterDoc("preview", ParameterLocation.Query, "The id of a preview of `delete-jobs`.") { Required = true },
            new ParameterDoc("text", ParameterLocation.Query, Repeated),
            new ParameterDoc("errorGroup", ParameterLocation.Query, Repeated),
            new ParameterDoc(JobEndpoints.FailedSince, ParameterLocation.Query, Repeated));

    /// <summary>
    /// Downloads the jobs that a preview of <c>delete-jobs</c> has selected, one per line, with their complete arguments. A job that
    /// has left its state since the preview is omitted, as it is from the deletion.
    /// </summary>
    private static async Task<IResult> ExportJobs(SegmentName name, SegmentName queue, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        var preview = context.Request.Query["preview"].ToString();
        ActionRequests.Require(preview != "", "preview", "is required: request a preview of delete-jobs first, and send its id");
        preview = PreviewSuffix.Reveal(preview, watch, context);
        var group = JobRequests.RequireErrorGroup(QueryFilters.Text(context, "errorGroup"));
        var filter = new JobFilter(JobStates.Failed, QueryFilters.Text(context, "text"), group)
        {
            FailedSince = QueryFilters.Time(context, JobEndpoints.FailedSince),
        };
        var scope = JobSystemEndpoints.ScopeOf(name, queue.Value, context);
        var payloads = new PayloadAccess(context, context.RequestServices, name.Value, queue.Value);
        bool MayRead(string other) => scope.MayRead(other) && (payloads.Policy is null || payloads.Reads(other));
        var jobs = await watch.UseAsync(
            system => system.Find<IJobExport>()?.OpenAsync(queue.Value, preview, filter, MayRead, context.RequestAborted)
                ?? throw new RefusedRequestException(new(ApiProblems.NotFound, $"The system '{name.Value}' has no job queues.")),
            context);
        return Export.Of(context, "jobs", WithProblemsAsync(jobs, scope));
    }

    private static async IAsyncEnumerable<JobView> WithProblemsAsync(IAsyncEnumerable<JobView> jobs, JobScope scope)
    {
        await using var reader = jobs.GetAsyncEnumerator();
        while (await MoveAsync())
        {
            yield return scope.WithReadableDetails(reader.Current);
        }

        async Task<bool> MoveAsync()
        {
            try
            {
                return await reader.MoveNextAsync();
            }
            catch (SystemFailure failure)
            {
                throw SystemProblems.Of(failure.Gap);
            }
        }
    }
}
