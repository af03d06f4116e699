using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// Counts the brokers and the unhealthy partitions of each attached Kafka. While the state of some of them is unknown,
/// a count is only a lower bound. It is then not exported, and it can fire an alert but not resolve one.
/// </summary>
internal sealed class KafkaMeter(SystemSet systems) : IObjectInstruments
{
    /// <summary>A large cluster has many partitions, so each poll's rows are counted once.</summary>
    private readonly ConditionalWeakTable<SystemPicture, Counts> _counts = [];

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric("quorate_system_brokers", counts => counts.Brokers, "Known brokers of a Kafka, whether up or down."),
        Metric(
            "quorate_system_brokers_down", counts => counts.Down,
            "Brokers of a Kafka that are down, or that this gateway cannot reach."),
        Metric(
            "quorate_system_under_replicated_partitions", counts => counts.UnderReplicated,
            "Kafka partitions that have a leader, and a replica that is not in sync."),
        Metric(
            "quorate_system_offline_partitions", counts => counts.Offline,
            "Kafka partitions that have no leader, or whose leader this gateway cannot reach."),
    ];

    public void Register(GatedMeter meter)
    {
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }
    }

    private static Counts Count(SystemPicture system)
    {
        var brokers = system.Rows[SystemFacets.Members].Select(row => row.State).ToList();
        var partitions = system.Rows[SystemFacets.Leaders].Select(row => row.State).ToList();

        // The metadata can still list a broker that does not respond as an in-sync replica.
        var hasSilentBroker = system.Rows[SystemFacets.Members]
            .Any(row => row.Caveats?.Contains(SystemCaveats.NoResponse) == true);
        var hasUnknownPartition = partitions.Contains(SystemStates.Unknown);
        return new(
            new(brokers.Count),
            new(brokers.Count(state => state == SystemStates.Unreachable), brokers.Contains(SystemStates.Unknown)),
            new(partitions.Count(state => state == SystemStates.UnderReplicated), hasUnknownPartition || hasSilentBroker),
            new(partitions.Count(state => state == SystemStates.Leaderless), hasUnknownPartition));
    }

    private ObjectMetric Metric(string name, Func<Counts, Estimate> read, string description)
    {
        // As in SystemMeter, rules continue to see the last reading during an outage.
        return new(
            name,
            description,
            ["system"],
            () => Measure(systems.Others.Where(system => SystemMeter.Responds(system.View))),
            _ => Measure(systems.Others));

        IEnumerable<Measurement<double>> Measure(IEnumerable<SystemPicture> all) => all
            .Where(system => system.View is { Kind: "kafka", ReadAt: not null })
            .Select(system => read(_counts.GetValue(system, Count))
                .ToMeasurement(new KeyValuePair<string, object?>("system", system.View.Name)));
    }

    private sealed record Counts(Estimate Brokers, Estimate Down, Estimate UnderReplicated, Estimate Offline);
}
