using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.Evaluation;

internal static class EvaluationFeature
{
    /// <summary>Registers what the process has once.</summary>
    public static IServiceCollection AddEvaluation(this IServiceCollection services) =>
        services.AddSingleton<RemoteRegionReader>().AddSingleton<StateEvaluator>().AddSingleton<RowHistory>().AddRoutes(EvaluationEndpoints.Map)
            .AddSingleton<Sparklines>()
            .AddSingleton<LockHolders>()
            .AddSingleton<ViewReader>()
            .AddRoutes(ViewWatchEndpoints.Map)
            .AddRoutes(EvaluatedGroups.ApplyTo);

    /// <summary>Registers what each region has.</summary>
    public static IServiceCollection AddRegionEvaluation(this IServiceCollection services) =>
        services.AddSingleton<RegionEvaluator>().AddTopic<SystemsTopic>().AddTopicFamily<ViewTopics>()
            .AddMonitoringService<TrendStore>();
}
