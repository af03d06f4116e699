using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Applies the option <c>payloads</c> to every route below an attached system. The route's response type
/// selects its declaration in <see cref="PayloadViews"/>, so a handler contains no check.
/// </summary>
internal sealed class PayloadFilter(Type? response, IReadOnlyList<string> searches, EndpointFilterDelegate next)
{
    private const string Root = Routes.Systems + "/{name}/";

    /// <summary>
    /// The route parameters that a prefix of a grant can match. A route without one needs the grant for the whole system.
    /// </summary>
    private static readonly string[] ObjectParameters = ["topic", "queue", "stream", "key", "channel", "target"];

    /// <summary>On a route without a queue, these responses cover the job queues that the caller may read.</summary>
    private static readonly Type?[] AcrossQueues =
        [typeof(JobPage), typeof(JobFailures), typeof(Page<JobSchedule>), typeof(JobWorkers)];

    private readonly bool _hasPayloads = response is null || !PayloadViews.WithoutPayloads.Contains(response);
    private readonly Func<object, string, IResult>? _redact =
        response is null ? null : PayloadViews.Redacted.GetValueOrDefault(response);

    public static void ApplyTo(IEndpointConventionBuilder api) => api.Add(endpoint =>
    {
        if (endpoint is RouteEndpointBuilder { RoutePattern.RawText: { } pattern }
            && pattern.StartsWith(Root, StringComparison.Ordinal))
        {
            endpoint.FilterFactories.Add((_, next) => Create(endpoint.Metadata, next).InvokeAsync);
        }
    });

    private static PayloadFilter Create(IList<object> metadata, EndpointFilterDelegate next)
    {
        var success = metadata.OfType<IProducesResponseTypeMetadata>()
            .FirstOrDefault(each => each.StatusCode == StatusCodes.Status200OK);
        var parameters = metadata.OfType<ParameterDoc>().Where(each => each.In == ParameterLocation.Query);
        return new(success?.Type, [.. parameters.Select(each => each.Name).Except(PayloadViews.SafeParameters)], next);
    }

    private static string? Segment(HttpContext context, string parameter) =>
        context.Request.RouteValues[parameter] is string segment ? SegmentName.Decode(segment, parameter) : null;

    private static bool ShowsPayloads(HttpContext context) =>
        ActionInfo.Of(Segment(context, "action")).Declared.Shows == ActionPreview.Payloads;

    private static IEnumerable<string?> QueuesIn(object? result) => result switch
    {
        Ok<JobPage> { Value: { } page } => page.Items.Select(job => job.Queue),
        Ok<JobFailures> { Value: { } failures } => failures.Groups.SelectMany(group => group.Queues?.Keys ?? []),
        Ok<Page<JobSchedule>> { Value: { } page } => page.Items.Select(schedule => schedule.Queue),
        _ => Enumerable.Empty<string?>(),
    };

    private async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext call)
    {
        var context = call.HttpContext;
        var system = Segment(context, "name")!;
        var name = response == typeof(SystemKeyContent)
            ? context.Request.Query["key"].ToString()
            : ObjectParameters.Select(parameter => Segment(context, parameter)).FirstOrDefault(value => value is not null);
        var isAcrossQueues = name is null && AcrossQueues.Contains(response);
        if (response == typeof(Page<JobSchedule>))
        {
            name = QueryFilters.Text(context, "queue");
        }

        var access = new PayloadAccess(context, context.RequestServices, system, name) { IsOfReadableObjects = isAcrossQueues };
        if (access.Policy is null)
        {
            return await next(call);
        }

        if (access.IsHidden)
        {
            return await HideAsync(call, access);
        }

        var result = await next(call);
        if (RevealsPayloads(call, result))
        {
            var resource = response == typeof(SystemKeyContent)
                ? AuditContexts.ResourceOf(Routes.OfSystem(system, "keys", name!))
                : ((Admitted?)Admission.Of(context))?.Route.ResourceOf(context.Request);
            var queues = QueuesIn(isAcrossQueues ? result : null).OfType<string>().Distinct().Order(StringComparer.Ordinal);
            var parts = queues.Select(queue => Routes.OfSystem(system, "jobs", queue));
            NoteIfSuccessful(context.Response, () => access.NoteRead(resource ?? "", parts));
        }

        return result;
    }

    private async ValueTask<object?> HideAsync(EndpointFilterInvocationContext call, PayloadAccess access)
    {
        if (_hasPayloads && _redact is null)
        {
            access.Require();
        }

        if (ProbeIn(call) is { } probe)
        {
            access.Require($"'{probe}'");
        }

        var result = await next(call);
        if (result is Ok<SystemPreview> preview && ShowsPayloads(call.HttpContext))
        {
            result = TypedResults.Ok(PayloadViews.HideChanges(preview.Value!));
        }

        return _redact is null ? result : _redact(result!, access.Policy!);
    }

    /// <summary>Returns the parameter or member that would test stored content against the caller's guess.</summary>
    private string? ProbeIn(EndpointFilterInvocationContext call)
    {
        var query = call.HttpContext.Request.Query;
        var given = searches.Where(search => _hasPayloads && query[search].Any(value => value is { Length: > 0 }));
        return given.FirstOrDefault(search => search != "key" || response != typeof(SystemKeyContent))
            ?? call.Arguments.Select(PayloadViews.ProbeIn).FirstOrDefault(member => member is not null);
    }

    private bool RevealsPayloads(EndpointFilterInvocationContext call, object? result) => result switch
    {
        _ when ProbeIn(call) is not null => true,
        Ok<SystemPreview> => ShowsPayloads(call.HttpContext),
        Ok<SystemEntries> { Value.Type: "clients" } or Ok<JobOperation> or Ok<Page<JobOperation>> => false,
        Ok<JobWorkers> { Value: { } workers } => PayloadViews.HasFreeText(workers),
        _ => _hasPayloads,
    };

    /// <summary>A stream can still be rejected after its handler has returned.</summary>
    private static void NoteIfSuccessful(HttpResponse response, Action note)
    {
        if (response.HasStarted)
        {
            note();
            return;
        }

        response.OnStarting(() =>
        {
            if (response.StatusCode < StatusCodes.Status400BadRequest)
            {
                note();
            }

            return Task.CompletedTask;
        });
    }
}
