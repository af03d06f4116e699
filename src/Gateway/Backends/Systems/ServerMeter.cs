using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The load of each server of an attached Redis. A value that is not known has no measurement, which the archive shows as a gap.</summary>
internal sealed class ServerMeter(SystemSet systems, PinnedObjects pinned) : IObjectInstruments
{
    /// <summary>The servers of one system whose history is kept, primaries first. Servers that a rule names are tracked in addition.</summary>
    private const int MaxTracked = 64;

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric("quorate_system_server_memory_bytes", row => row.Bytes, "Memory that a Redis server uses."),
        Metric("quorate_system_server_max_memory_bytes", row => row.Statistics!.MaxMemoryBytes, "Memory limit of a Redis server that has one."),
        Metric("quorate_system_server_keys", row => row.Statistics!.Keys, "Keys in all databases of a Redis server."),
        Metric("quorate_system_server_operations_per_second", row => row.Statistics!.OperationsPerSecond, "Commands that a Redis server processes."),
        Metric("quorate_system_server_hit_ratio", row => row.Statistics!.HitRatio, "Share of key lookups on a Redis server that find their key."),
        Metric("quorate_system_server_clients", row => row.Statistics!.Clients, "Client connections of a Redis server."),
        Metric("quorate_system_server_evictions_per_second", row => row.Statistics!.EvictionsPerSecond, "Keys that a Redis server evicts to free memory."),
        Metric("quorate_system_server_replicas", row => row.Statistics!.Replicas, "Replicas connected to a Redis server."),
        Estimated(
            "quorate_system_server_replication_lag_bytes", ReplicationLagOf,
            "Bytes that a Redis replica has not acknowledged. For a primary, the maximum over its replicas."),
    ];

    public void Register(GatedMeter meter)
    {
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }
    }

    /// <summary>The number of servers that the limit leaves without series.</summary>
    public static int CountUntracked(SystemPicture system, PinnedObjects pinned) =>
        ServersOf(system).Count() - Tracked(system, pinned).Count();

    private static IEnumerable<SystemMember> Tracked(SystemPicture system, PinnedObjects pinned) => ServersOf(system)
        // Sentinel keeps listing replaced servers. They must not displace those that respond.
        .OrderBy(row => row.Statistics is null).ThenBy(row => row.Type != "primary")
        .Where((row, i) => i < MaxTracked || pinned["server"].Contains(row.Name));

    private static IEnumerable<SystemMember> ServersOf(SystemPicture system) =>
        system.Rows[SystemFacets.Members].OfType<SystemMember>()
            .Where(row => row.Statistics is not null || row is { Type: "primary" or "replica" });

    /// <summary>
    /// A primary without replicas has no lag. That of any other server is unknown unless it is reported.
    /// </summary>
    private static Estimate? ReplicationLagOf(SystemMember row)
    {
        if (row is { Type: not "replica", Statistics: { ReplicationLagBytes: null, Replicas: null or 0 } })
        {
            return null;
        }

        return Estimate.Of(row.Statistics?.ReplicationLagBytes);
    }

    private ObjectMetric Metric(string name, Func<SystemMember, double?> read, string description) => Estimated(
        name, row => row.Statistics is not null && read(row) is { } value ? new Estimate(value) : null, description);

    private ObjectMetric Estimated(string name, Func<SystemMember, Estimate?> read, string description)
    {
        // As in SystemMeter, rules continue to see the last reading during an outage.
        return new(name, description, ["system", "server"], () => Measure(Tracked()), _ => Measure(systems.Others.SelectMany(ServersOf)));

        IEnumerable<Measurement<double>> Measure(IEnumerable<SystemMember> rows) =>
            from row in rows
            let value = read(row)
            where value.HasValue
            select value.GetValueOrDefault().ToMeasurement(new("system", row.System), new("server", row.Name));
    }

    private IEnumerable<SystemMember> Tracked() => systems.Others
        .Where(system => system.View.Freshness is SystemFreshness.Live or SystemFreshness.Partial)
        .SelectMany(system => Tracked(system, pinned));
}
