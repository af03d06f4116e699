using System.Diagnostics.Metrics;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Live;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Systems;

/// <summary>The Redis, Kafka and etcd beside the cluster: over the API, live, and as metrics, which also takes them to the archive.</summary>
internal static class SystemFeature
{
    public static IServiceCollection AddSystems(this IServiceCollection services) => services
        .AddSingleton<OwnCluster>()
        .AddSingleton<SystemSet>()
        .AddHostedService(provider => provider.GetRequiredService<SystemSet>())
        .AddRoutes(SystemEndpoints.Map)
        .AddRoutes(SystemUseEndpoints.Map)
        .AddTopic(_ => new ValueTopic<Page<SystemView>>(Topics.Systems, new([], null)))
        .AddInstruments<SystemMeter>();

    /// <summary>Of a system that does not answer there are no figures: old ones would pass for new.</summary>
    private sealed class SystemMeter(SystemSet systems) : IInstruments
    {
        public void Register(Meter meter)
        {
            meter.CreateObservableGauge("quorate_system_up", () => Each(view => Answers(view) ? 1 : 0), description: "1 while a system answers.");
            meter.CreateObservableCounter("quorate_system_commands_total", () => Each(view => view.Commands), description: "What this gateway has asked of a system.");
            Gauge<SystemQueue>("quorate_system_depth", row => row.Depth, "Messages in a topic, stream or list.");
            Gauge<SystemLag>("quorate_system_lag", row => row.Behind, "Records that a group is behind, or bytes that a replica is.");
            Gauge<SystemLag>("quorate_system_lag_seconds", row => row.BehindSeconds, "Age of the oldest thing that a group or replica has not read.");
            Gauge<SystemLag>("quorate_system_offset", row => row.Parts.Sum(part => part.Position), "Where a group or replica stands, summed over partitions.");
            Gauge<SystemLag>("quorate_system_end_offset", row => row.Parts.Sum(part => part.End), "Where what it reads ends, summed over partitions.");

            void Gauge<TRow>(string name, Func<TRow, double?> read, string description)
                where TRow : SystemRow => meter.CreateObservableGauge(
                    name,
                    () => from system in systems.Others
                          where Answers(system.View)
                          from TRow row in system.Worst[SystemFacets.Of(typeof(TRow))]
                          where read(row) is not null
                          select new Measurement<double>(read(row)!.Value, LabelsOf(row)),
                    description: description);
        }

        private static bool Answers(SystemView view) => view.Freshness is SystemFreshness.Live or SystemFreshness.Partial;

        private static KeyValuePair<string, object?>[] LabelsOf(SystemRow row) =>
            row is SystemLag lag ? [new("system", row.System), new("reader", row.Name), new("source", lag.Reads)] : [new("system", row.System), new("source", row.Name)];

        private IEnumerable<Measurement<double>> Each(Func<SystemView, double> read) =>
            systems.Others.Select(system => new Measurement<double>(read(system.View), new KeyValuePair<string, object?>("system", system.View.Name)));
    }
}
