using Microsoft.AspNetCore.Http.HttpResults;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Several job libraries keep the jobs of all queues in one set, so the number of scanned entries reveals other queues. A caller with a part
/// of the system gets the number of its own jobs instead.
/// </summary>
internal static class JobTotalsFilter
{
    public static async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        var result = await next(call);
        if (call.HttpContext.Rights().ReadsAllOf((string)call.HttpContext.Request.RouteValues["name"]!))
        {
            return result;
        }

        return result switch
        {
            Ok<JobPage> { Value: { } page } => TypedResults.Ok(page with { Scanned = page.Items.Count }),
            Ok<JobFailures> { Value: { } failures } => TypedResults.Ok(Own(failures)),
            Ok<JobOperation> { Value: { } operation } => TypedResults.Ok(Own(operation)),
            Ok<Page<JobOperation>> { Value: { } page } => TypedResults.Ok(page with { Items = [.. page.Items.Select(Own)] }),
            Ok<SystemPreview> { Value: { } preview } => TypedResults.Ok(preview with
            {
                Count = preview.Count is null ? null : Own(preview.Count),
                Operation = preview.Operation is null ? null : Own(preview.Operation),
            }),
            _ => result,
        };
    }

    private static JobFailures Own(JobFailures failures)
    {
        var jobs = failures.Groups.Sum(group => group.Count) + failures.Others;
        return failures with { Scanned = jobs, Total = jobs };
    }

    private static JobOperation Own(JobOperation operation) =>
        operation with { Scanned = operation.Changed + operation.Skipped, Total = operation.Changed + operation.Skipped };

    private static JobPreviewCount Own(JobPreviewCount count) =>
        count with { Scanned = count.Selected + count.Skipped, Total = count.Selected + count.Skipped };
}
