using Microsoft.AspNetCore.Http.HttpResults;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Evaluates the lag rows in the description of a Kafka topic or group, as the list of lag does.</summary>
internal static class EvaluatedGroups
{
    private static readonly string[] Patterns =
        [Routes.Systems + "/{name}/topics/{topic}", Routes.Systems + "/{name}/groups/{group}"];

    public static void ApplyTo(IEndpointRouteBuilder routes) => ((IEndpointConventionBuilder)routes).Add(endpoint =>
    {
        if (endpoint is RouteEndpointBuilder route && Patterns.Contains(route.RoutePattern.RawText))
        {
            endpoint.FilterFactories.Add((_, next) => async call => Evaluate(await next(call), call.HttpContext));
        }
    });

    private static object? Evaluate(object? result, HttpContext context)
    {
        var evaluator = context.RequestServices.GetRequiredService<RegionEvaluator>();
        return result switch
        {
            Ok<SystemTopic> { Value: { } topic } => TypedResults.Ok(topic with { Groups = evaluator.Of(topic.Groups) }),
            Ok<SystemGroup> { Value: { } group } => TypedResults.Ok(group with { Topics = evaluator.Of(group.Topics) }),
            _ => result,
        };
    }
}
