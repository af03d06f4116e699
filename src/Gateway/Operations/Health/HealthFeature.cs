using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Health;

/// <summary>What needs a human: over the API, live, and as a metric.</summary>
internal static class HealthFeature
{
    public static IServiceCollection AddHealth(this IServiceCollection services) => HealthRules.Areas.Aggregate(services, AddArea)
        .AddSingleton<OwnCertificates>()
        .AddSingleton<SystemReach>().AddHostedService(provider => provider.GetRequiredService<SystemReach>())
        .AddSingleton<AlertFiles>()
        .AddSingleton<ActiveRules>()
        .AddHostedService<RuleSettings>()
        .AddSingleton<OldSchedules>().AddHostedService(provider => provider.GetRequiredService<OldSchedules>())
        .AddSingleton<HealthMonitor>()
        .AddRoutes(routes => routes.MapOperation(HttpMethods.Get, Routes.Problems, ListProblems).WithTags("Cluster").NeedsClusterOrSystems())
        .AddTopic(_ => new ValueTopic<ProblemsView>(Topics.Problems, ProblemsView.None))
        .AddSingleton<IScrapeSection, ProblemSeries>()
        .AddInstruments<ProblemMeter>();

    private static IServiceCollection AddArea(IServiceCollection services, Type area) =>
        services.AddSingleton(area).AddSingleton(provider => (IRuleArea)provider.GetRequiredService(area));

    /// <summary>Lists the health problems that need an operator's attention, most severe first. Works without a quorum.</summary>
    private static Ok<ProblemsView> ListProblems(HealthMonitor monitor, HttpContext context) => TypedResults.Ok(context.Rights().Narrow(monitor.Current));

    private sealed class ProblemMeter(HealthMonitor monitor) : IInstruments
    {
        public void Register(GatedMeter meter) => meter.CreateObservableGauge(
            "quorate_problems",
            () => CountsOf(monitor.Latest)
                .Select(count => new Measurement<long>(count.Count, new("kind", count.Kind), new("severity", count.Severity))),
            description: "Current health problems by kind and severity, as in GET /api/v1/problems.");

        /// <summary>A kind that was not evaluated has no series, because 0 would claim health.</summary>
        private static IEnumerable<ProblemCount> CountsOf(HealthEvaluation evaluation) => evaluation.View.Counts.UnionBy(
            from rule in HealthRules.All
            where !evaluation.View.IsLoading || !ProblemKindInfo.Of(rule.Kind).NeedsMirror
            where evaluation.Answers.GetValueOrDefault(rule.Name) is not { Facts: null }
            select new ProblemCount(rule.Kind, rule.Severity, 0),
            count => (count.Kind, count.Severity));
    }
}
