using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Live;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Health;

/// <summary>What needs a human: over the API, live, and as a metric.</summary>
internal static class HealthFeature
{
    public static IServiceCollection AddHealth(this IServiceCollection services) => services
        .AddSingleton<HealthMonitor>()
        .AddHostedService(provider => provider.GetRequiredService<HealthMonitor>())
        .AddRoutes(routes => routes.MapOperation(HttpMethods.Get, Routes.Problems, ListProblems).WithTags("Cluster").Needs(AccessAreas.Cluster))
        .AddTopic(_ => new ValueTopic<ProblemsView>(Topics.Problems, ProblemsView.None))
        .AddInstruments<ProblemMeter>();

    /// <summary>Lists what an operator has to do something about, the worst first. The answer needs no quorum.</summary>
    private static Ok<ProblemsView> ListProblems(HealthMonitor monitor, HttpContext context) => TypedResults.Ok(context.Rights().Narrow(monitor.Current));

    private sealed class ProblemMeter(HealthMonitor monitor) : IInstruments
    {
        public void Register(Meter meter) => meter.CreateObservableGauge(
            "quorate_problems",
            () => HealthRules.All.Select(rule => new Measurement<long>(
                monitor.Current.Counts.FirstOrDefault(count => count.Kind == rule.Kind)?.Count ?? 0,
                new KeyValuePair<string, object?>("kind", rule.Kind),
                new KeyValuePair<string, object?>("severity", rule.Severity))),
            description: "What needs a human, by kind; see GET /api/v1/problems.");
    }
}
