using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Operations.Evaluation;

internal static class EvaluationFeature
{
    /// <summary>Registers what the process has once.</summary>
    public static IServiceCollection AddEvaluation(this IServiceCollection services) =>
        services.AddSingleton<RemoteRegionReader>().AddSingleton<StateEvaluator>().AddSingleton<RowHistory>().AddRoutes(EvaluationEndpoints.Map)
            .AddSingleton<Sparklines>()
            .AddRoutes(EvaluatedGroups.ApplyTo);

    /// <summary>Registers what each region has.</summary>
    public static IServiceCollection AddRegionEvaluation(this IServiceCollection services) =>
        services.AddSingleton<RegionEvaluator>().AddTopic<SystemsTopic>().AddTopicFamily<RowTopics>()
            .AddMonitoringService<TrendStore>();

    private sealed class RowTopics(SystemSet systems, RegionEvaluator evaluator, ChangeFeed feed, Sparklines sparklines)
        : ITopicFamily
    {
        public string Prefix => Topics.SystemRows;

        public bool Accepts(string parameter) => SystemFacets.All.Contains(parameter);

        public ITopic Open(string name, string parameter) =>
            new RowTopic(name, parameter, systems, evaluator, feed.Find(Topics.Systems)!, sparklines);
    }

    private sealed record RowTopic(
        string Name, string Facet, SystemSet Systems, RegionEvaluator Evaluator, ITopic Readings, Sparklines Sparklines)
        : ITopic
    {
        public long Version => Readings.Version;

        public TopicRead Snapshot()
        {
            Systems.All.Skip(1).ToList().ForEach(watch => _ = watch.LookAsync());
            var rows = Evaluator.WorstExternalRows(Facet).Select(Sparklines.Add);
            return new(Version, new Page<object>([.. rows], null), IsDelta: false);
        }

        public TopicRead? Since(long version) => version == Version ? null : Snapshot() with { IsDelta = true };
    }
}
