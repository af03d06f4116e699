using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>A task queue with its backlog and workers.</summary>
/// <param name="Backlog">The number of tasks that are ready for a worker.</param>
/// <param name="Running">The number of tasks that are leased to workers.</param>
/// <param name="Oldest">The task that has been ready for the longest time; null if the backlog is empty.</param>
/// <param name="WorkerCount">The number of workers that hold a task, wait for one, or had one in the last minute.</param>
/// <param name="Workers">The first 100 of these workers, ordered by name.</param>
/// <param name="UnattendedSince">
/// Since when no worker has taken the backlog. Set if the queue has a backlog and no workers, or if its workers have leased, renewed or
/// ended no task for 15 minutes, or if it has <c>unhandledSteps</c>.
/// </param>
public sealed record TaskQueueView(
    string Name, long Backlog, long Running, ReadyTaskView? Oldest, int WorkerCount, IReadOnlyList<TaskWorkerView> Workers, DateTimeOffset? UnattendedSince)
    : RegionalItem
{
    /// <summary>The number of ready tasks of each step that none of the queue's workers handles. Absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, long>? UnhandledSteps { get; init; }
}

/// <summary>A workflow task that is waiting for a worker.</summary>
public sealed record ReadyTaskView(string Workflow, string Run, string Step, DateTimeOffset ReadyAt);

/// <param name="Running">The number of tasks that are leased to the worker.</param>
/// <param name="Waiting">The number of the worker's requests that are waiting for a task.</param>
/// <param name="LastRequestAt">When the worker last leased, renewed or ended a task, or began to wait for one.</param>
public sealed record TaskWorkerView(string Name, int Running, int Waiting, DateTimeOffset LastRequestAt);
