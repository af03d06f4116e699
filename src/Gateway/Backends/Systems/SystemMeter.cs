using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// The metrics of external systems. A system that does not respond has no tracked series, because old values would look current. Rules continue to see
/// its last reading, so that an outage does not resolve their alerts.
/// </summary>
internal sealed class SystemMeter(SystemSet systems, PinnedObjects pinned) : IObjectInstruments
{
    private static readonly string[] Facets = [SystemFacets.Queues, SystemFacets.Lag, SystemFacets.Locks];

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric<SystemQueue>("quorate_system_depth", row => row.Depth, "Messages in a topic, stream or list."),
        Metric<SystemQueue>("quorate_system_backlog", row => row.Backlog, "Messages in a topic that a consumer group has not consumed."),
        Metric<SystemQueue>(
            "quorate_system_unreplayed", row => row.Unreplayed,
            "Dead letters in a Kafka topic that have not been replayed."),
        Metric<SystemQueue>("quorate_system_write_rate", row => row.WritesPerSecond, "Offsets appended to a Kafka topic per second."),
        Metric<SystemLag>("quorate_system_read_rate", row => row.ReadsPerSecond, "Offsets that a Kafka group commits per second."),
        Metric<SystemLock>("quorate_system_lock_waiters", row => row.Waiters, "Clients waiting for a lock in a system.") with { IsExported = false },
        Estimated<SystemLag>(
            "quorate_system_lag", row => CountOf(row), "Lag of a consumer group in records, or of a replica in bytes.",
            exportsBound: _ => true),

        // The entries of a stream with custom ids have no time, so a bound is all that can ever be known.
        Estimated<SystemLag>(
            "quorate_system_lag_seconds", row => row.TimeLag,
            "Age of the oldest record that a group or replica has not read. Absent unless measured, or a lower "
                + "bound for a stream whose ids are not times.",
            exportsBound: row => row.Pending is not null),
        Metric<SystemLag>(
            "quorate_system_offset", row => PositionOf(row), "Position of a group or replica, summed over partitions."),
        Metric<SystemLag>("quorate_system_end_offset", row => row.Parts.Sum(part => part.End), "End position of the source, summed over partitions."),
    ];

    private TrackedRows<SystemRow> Chosen =>
        field ??= new(pinned, system => Facets.SelectMany(facet => Tracked(system, facet)));

    public void Register(GatedMeter meter)
    {
        meter.CreateObservableGauge("quorate_system_up", () => Each(view => Responds(view) ? 1 : 0), description: "1 while a system responds.");
        meter.CreateObservableCounter(
            "quorate_system_commands_total", () => Each(view => view.Commands), description: "Requests that this gateway sent to a system.");
        var untracked = new TrackedRows<Measurement<int>>(pinned, MeasureUntracked);
        meter.CreateObservableGauge(
            "quorate_system_untracked",
            () => systems.Others.Where(system => Responds(system.View)).SelectMany(untracked.Of),
            description: "Objects of a system that have no series in /metrics and no history. "
                + "Alert rules still cover them.");
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }
    }

    public static bool Responds(SystemView view) => view.Freshness is SystemFreshness.Live or SystemFreshness.Partial;

    /// <summary>Job queues have a limit of their own. Locks have none: only pinned ones are tracked.</summary>
    public IEnumerable<Measurement<int>> MeasureUntracked(SystemPicture system)
    {
        return
        [
            Measure(SystemFacets.Queues, CountUntracked(SystemFacets.Queues)),
            Measure(SystemFacets.Lag, CountUntracked(SystemFacets.Lag)),
            Measure(SystemFacets.Members, ServerMeter.CountUntracked(system, pinned)),
            Measure("jobs", JobMeter.CountUntracked(system, pinned)),
        ];

        int CountUntracked(string facet) =>
            RowsOf(system, facet).ExceptBy(Tracked(system, facet).Select(row => row.Id), row => row.Id).Count();

        Measurement<int> Measure(string facet, int count) =>
            new(count, new("system", system.View.Name), new("facet", facet));
    }

    /// <summary>An unknown row can lack the partitions that are behind.</summary>
    private static Estimate CountOf(SystemLag row)
    {
        var isIncomplete = row is { State: SystemStates.Unknown, IsAtLeast: true };
        return new(row.Behind, isIncomplete || row.IsCountCapped);
    }

    private static long? PositionOf(SystemLag row) => row.IsCountCapped ? null : row.Parts.Sum(part => part.Position);

    private static KeyValuePair<string, object?>[] LabelsOf(SystemRow row) => row is SystemLag lag
        ? [new("system", row.System), new("reader", row.Name), new("source", lag.Reads)]
        : [new("system", row.System), new("source", row.Name)];

    private static IEnumerable<SystemRow> RawRowsOf(SystemPicture system, string facet) => facet == SystemFacets.Queues ? system.RawRows : [];

    private static IEnumerable<SystemRow> RowsOf(SystemPicture system, string facet) =>
        system.Rows[facet].Concat(RawRowsOf(system, facet));

    private ObjectMetric Metric<TRow>(string name, Func<TRow, double?> read, string description)
        where TRow : SystemRow =>
        Estimated<TRow>(name, row => read(row) is { } value ? new Estimate(value) : null, description);

    private ObjectMetric Estimated<TRow>(
        string name, Func<TRow, Estimate?> read, string description, Predicate<TRow>? exportsBound = null)
        where TRow : SystemRow
    {
        var facet = SystemFacets.Of(typeof(TRow));
        return new(
            name,
            description,
            typeof(TRow) == typeof(SystemLag) ? ["system", "reader", "source"] : ["system", "source"],
            () => Measure(systems.Others.Where(system => Responds(system.View)).SelectMany(Chosen.Of).OfType<TRow>()),
            selector => Measure(systems.Others.SelectMany(system => RowsOf(system, facet)).Where(row => selector.Matches(LabelsOf(row)))));

        IEnumerable<Measurement<double>> Measure(IEnumerable<SystemRow> rows) =>
            from TRow row in rows
            let value = read(row)
            where value.HasValue && row is not SystemLag { Parts: [] }
            select value.GetValueOrDefault().ToExportedMeasurement(exportsBound?.Invoke(row) == true, LabelsOf(row));
    }

    /// <summary>Lock names are often unique, and each name would add a series. So a lock is tracked only if it is pinned.</summary>
    private IEnumerable<SystemRow> Tracked(SystemPicture system, string facet)
    {
        var (readers, sources) = (pinned["reader"], pinned["source"]);
        var worst = facet == SystemFacets.Locks ? [] : system.Worst[facet].Concat(RawRowsOf(system, facet).Take(SystemPicture.Followed));
        if (facet == SystemFacets.Queues)
        {
            // A dead-letter topic is small, and so is seldom among the worst.
            var dead = system.Rows[facet].OfType<SystemQueue>().Where(row => row.Unreplayed is not null);
            var largest = dead.OrderByDescending(row => row.Unreplayed).Take(SystemPicture.Followed);
            worst = worst.Concat(largest.Except(system.Worst[facet]));
        }

        return readers.Count + sources.Count == 0 ? worst : worst.UnionBy(RowsOf(system, facet).Where(IsPinned), row => row.Id);

        bool IsPinned(SystemRow row) => row is SystemLag lag ? readers.Contains(row.Name) || sources.Contains(lag.Reads) : sources.Contains(row.Name);
    }

    private IEnumerable<Measurement<double>> Each(Func<SystemView, double> read) =>
        systems.Others.Select(system => new Measurement<double>(read(system.View), new KeyValuePair<string, object?>("system", system.View.Name)));
}
