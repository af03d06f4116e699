using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The metrics of job queues. A value that is not available has no series. Outages are treated as in <see cref="SystemMeter"/>.</summary>
internal sealed class JobMeter(SystemSet systems, PinnedObjects pinned) : IObjectInstruments
{
    private static readonly string[] Labels = ["system", "source"];

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric(MetricCatalog.Jobs, "Jobs in a job library's queue, by state.", [.. Labels, "state"], queue =>
            MetricCatalog.StatesOfJobs.SelectMany(state => queue.Measure(queue.Jobs.CountOf(state), new KeyValuePair<string, object?>("state", state)))),
        Metric(
            "quorate_system_job_oldest_age_seconds", "Age of the oldest ready job at the last poll.", Labels,
            queue => queue.MeasureAge()),
        Metric(
            "quorate_system_job_overdue", "Delayed, repeating and retrying jobs that were due more than 30 seconds ago.",
            Labels, queue => queue.Measure(queue.Jobs.Overdue)),
        Metric(
            "quorate_system_job_overdue_seconds", "Time since the oldest overdue job was due, at the last poll.", Labels,
            queue => queue.Measure(queue.OverdueAge)),
        Metric("quorate_system_job_workers", "Workers that serve a job queue.", Labels, queue => queue.Measure(queue.Jobs.Workers)),
        Metric("quorate_system_job_paused", "1 while a job queue is paused.", Labels, queue =>
            queue.Measure(queue.Jobs.IsPaused is { } isPaused ? Convert.ToInt32(isPaused) : null)),
    ];

    private TrackedRows<PolledQueue> Chosen => field ??= new(pinned, system => Tracked(system, pinned));

    public void Register(GatedMeter meter)
    {
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }
    }

    /// <summary>The number of job queues that the limit leaves without series.</summary>
    public static int CountUntracked(SystemPicture system, PinnedObjects pinned) =>
        QueuesOf(system).Count(queue => queue.Row.State != SystemStates.Unknown) - Tracked(system, pinned).Count();

    private static IEnumerable<PolledQueue> QueuesOf(SystemPicture system) =>
        from SystemQueue row in system.Rows[SystemFacets.Queues]
        where row.Jobs is not null
        select new PolledQueue(row, row.Jobs!, row.ReadAt ?? system.View.ReadAt);

    private ObjectMetric Metric(
        string name, string description, string[] labels, Func<PolledQueue, IEnumerable<Measurement<double>>> measure)
    {
        // The values change only with a poll.
        var measured = new TrackedRows<Measurement<double>>(pinned, system => Chosen.Of(system).SelectMany(measure));
        return new(
            name,
            description,
            labels,
            () => systems.Others.Where(system => SystemMeter.Responds(system.View)).SelectMany(measured.Of),
            _ => systems.Others.SelectMany(QueuesOf).SelectMany(measure));
    }

    /// <summary>Job queues have their own limit, so that large streams and lists do not displace their history.</summary>
    private static IEnumerable<PolledQueue> Tracked(SystemPicture system, PinnedObjects pinned)
    {
        var queues = QueuesOf(system).Where(queue => queue.Row.State != SystemStates.Unknown).ToList();
        return queues.OrderByDescending(queue => (queue.Jobs.Ready ?? 0) + (queue.Jobs.Overdue ?? 0) + (queue.Jobs.Failed ?? 0))
            .ThenByDescending(queue => (queue.Jobs.Delayed ?? 0) + (queue.Jobs.Retrying ?? 0)).Take(SystemPicture.Followed)
            .UnionBy(queues.Where(queue => pinned["source"].Contains(queue.Row.Name)), queue => queue.Row.Name);
    }

    private sealed record PolledQueue(SystemQueue Row, JobQueueView Jobs, DateTimeOffset? ReadAt)
    {
        /// <summary>An empty queue has the age 0, unless its library never records when a job was enqueued.</summary>
        public double? OldestAge => ReadAt - Row.OldestAt is { } age ? Math.Max(0, age.TotalSeconds)
            : Jobs is { Ready: 0, Library: not JobLibraries.Celery } ? 0
            : null;

        public double? OverdueAge => Jobs.Overdue == 0 ? 0 : (ReadAt - Jobs.OldestOverdueAt)?.TotalSeconds;

        /// <summary>An age is unknown only while jobs may be ready.</summary>
        public IEnumerable<Measurement<double>> MeasureAge()
        {
            if (OldestAge is null && Jobs.Ready != 0)
            {
                return [Estimate.Unknown.ToMeasurement(new("system", Row.System), new("source", Row.Name))];
            }

            return Measure(OldestAge);
        }

        public IEnumerable<Measurement<double>> Measure(double? value, params KeyValuePair<string, object?>[] labels)
        {
            KeyValuePair<string, object?>[] tags = [new("system", Row.System), new("source", Row.Name), .. labels];
            return value is { } known ? [new Measurement<double>(known, tags)] : [];
        }
    }
}
