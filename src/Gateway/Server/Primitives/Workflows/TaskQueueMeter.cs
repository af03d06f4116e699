using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>One series of each instrument for every task queue.</summary>
internal sealed class TaskQueueMeter(ClusterClient cluster, TaskQueueMonitor queues, TimeProvider time) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        Gauge("quorate_task_queue_backlog", queue => queue.Backlog, "Workflow tasks that are ready for a worker.");
        Gauge("quorate_task_queue_unattended_tasks", queue => queue.UnattendedSince is null ? 0 : queue.Backlog, "Ready tasks that no worker takes.");
        Gauge("quorate_task_queue_workers", queue => queue.WorkerCount, "Workers that hold a task, wait for one, or leased one in the last minute.");
        Gauge(
            "quorate_task_queue_oldest_age_seconds",
            queue => Math.Max(0, (time.GetUtcNow() - queue.Oldest?.ReadyAt)?.TotalSeconds ?? 0),
            "Waiting time of the oldest ready task.");

        void Gauge(string name, Func<TaskQueueView, double> value, string description) => meter.CreateObservableGauge(
            name,
            () => cluster.Peek(state => queues.Range(state))
                .Select(queue => new Measurement<double>(value(queue), KeyValuePair.Create("task_queue", (object?)queue.Name))),
            description: description);
    }
}
