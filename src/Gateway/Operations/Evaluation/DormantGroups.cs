using Microsoft.AspNetCore.Http.HttpResults;

namespace Quorate.Gateway.Evaluation;

/// <summary>Marks the dormant groups in the description of a Kafka topic or group, as the list of lag does.</summary>
internal static class DormantGroups
{
    private static readonly string[] Patterns =
        [Routes.Systems + "/{name}/topics/{topic}", Routes.Systems + "/{name}/groups/{group}"];

    public static void ApplyTo(IEndpointRouteBuilder routes) => ((IEndpointConventionBuilder)routes).Add(endpoint =>
    {
        if (endpoint is RouteEndpointBuilder route && Patterns.Contains(route.RoutePattern.RawText))
        {
            endpoint.FilterFactories.Add((_, next) => async call => Mark(await next(call), call.HttpContext));
        }
    });

    private static object? Mark(object? result, HttpContext context)
    {
        var dormancy = context.RequestServices.GetRequiredService<RegionEvaluator>().Dormancy;
        return result switch
        {
            Ok<SystemTopic> { Value: { } topic } => TypedResults.Ok(topic with { Groups = Marked(topic.Groups) }),
            Ok<SystemGroup> { Value: { } group } => TypedResults.Ok(group with { Topics = Marked(group.Topics) }),
            _ => result,
        };

        List<SystemLag> Marked(IEnumerable<SystemLag> rows) => [.. rows.Select(dormancy.Mark).Cast<SystemLag>()];
    }
}
