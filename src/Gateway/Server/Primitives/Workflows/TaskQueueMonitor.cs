using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>
/// Describes task queues for the API, the metrics and the health rules. The replicated state has only the workers that hold or await a task. A worker that
/// polls is invisible between two tasks, so this also remembers recent leases. All members run with the mirror locked.
/// </summary>
internal sealed class TaskQueueMonitor(TimeProvider time) : IStateFollower
{
    private const int MaxListedWorkers = 100;

    /// <summary>Beyond this many workers of one queue, the least recent is evicted.</summary>
    private const int MaxRememberedWorkers = 1000;

    /// <summary>How long a worker counts as present after it leased, renewed or ended a task.</summary>
    private static readonly TimeSpan Presence = TimeSpan.FromMinutes(1);

    /// <summary>Workers that hold tasks and lease, renew or end none for this long are considered hung or dead.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromMinutes(15);

    private readonly Dictionary<string, Dictionary<string, DateTimeOffset>> _leases = new(StringComparer.Ordinal);
    private readonly DeclaredSteps _declared = new();
    private long _lastTransition;
    private DateTimeOffset _evictedAt;

    public void Note(MirrorChange change)
    {
        var seen = _lastTransition = change.Restored ? 0 : _lastTransition;
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is RunChanged changed && change.State.Workflows.GetRun(changed.Workflow, changed.Id) is { } run)
            {
                RememberLeases(run, seen);
            }
            else if (change.Events[i] is TaskReported report)
            {
                Remember(report.Queue, report.Worker, Times.Of(report.At));
            }
            else if (change.Events[i] is StepsDeclared declared)
            {
                _declared.Note(declared);
                Remember(declared.Queue, declared.Worker, Times.Of(declared.At));
            }
        }
    }

    /// <summary>The task queues with a prefix, ordered by name.</summary>
    /// <param name="after">The name after which the list begins; null: the first.</param>
    public List<TaskQueueView> Range(ClusterState state, string prefix = "", string? after = null) =>
    [
        .. state.Workflows.TaskQueues()
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
            .Order(StringComparer.Ordinal)
            .Select(name => Get(state, name)),
    ];

    public TaskQueueView Get(ClusterState state, string name)
    {
        var now = time.GetUtcNow();
        var leases = _leases.GetValueOrDefault(name) ?? [];
        var claims = state.Workflows.Claims(name).ToList();
        var workers = claims.Select(claim => new TaskWorkerView(claim.Worker, claim.IsLease ? 1 : 0, claim.IsLease ? 0 : 1, Times.Of(claim.Since)))
            .Concat(leases.Where(lease => now - lease.Value < Presence).Select(lease => new TaskWorkerView(lease.Key, 0, 0, lease.Value)))
            .GroupBy(worker => worker.Name, StringComparer.Ordinal)
            .Select(all => new TaskWorkerView(all.Key, all.Sum(each => each.Running), all.Sum(each => each.Waiting), all.Max(each => each.LastRequestAt)))
            .OrderBy(worker => worker.Name, StringComparer.Ordinal)
            .ToList();
        var oldest = state.Workflows.Oldest(name) is { } task ? new ReadyTaskView(task.Workflow, task.Run, task.Step, Times.Of(task.ReadyAt)) : null;
        DateTimeOffset? idleSince = oldest is null ? null : workers.Select(worker => worker.LastRequestAt).Concat(leases.Values).Append(oldest.ReadyAt).Max();
        var isUnattended = workers.Count == 0 || now - idleSince >= Stall;
        var unhandled = isUnattended ? [] : _declared.Unhandled(state, name, workers.Select(each => each.Name), claims);
        var unhandledSince = unhandled.Min(step => (DateTimeOffset?)Times.Of(step.ReadyAt));
        return new(
            name, state.Workflows.Backlog(name), claims.Count(claim => claim.IsLease), oldest, workers.Count, [.. workers.Take(MaxListedWorkers)],
            isUnattended ? idleSince : unhandledSince)
        {
            UnhandledSteps = unhandled is [] ? null : unhandled.ToDictionary(step => step.Step, step => (long)step.Tasks),
        };
    }

    /// <param name="seen">Transitions are numbered across all runs. Those up to this number belong to earlier batches.</param>
    private void RememberLeases(WorkflowRun run, long seen)
    {
        for (var step = 0; step < run.Steps.Length; step++)
        {
            var history = run.Steps[step].History;
            for (var place = history.Count - 1; place >= 0 && history[place].Number > seen; place--)
            {
                _lastTransition = Math.Max(_lastTransition, history[place].Number);
                if (history[place] is { Status: StepStatus.Running, Detail: { } worker } lease)
                {
                    var definition = run.Workflow.Steps[step];
                    Remember(lease.Compensates ? definition.Compensation! : definition.Queue, worker, Times.Of(lease.At));
                }
            }
        }
    }

    private void Remember(string queue, string worker, DateTimeOffset at)
    {
        if (at - _evictedAt > Presence)
        {
            EvictBefore(at - Stall);
            _evictedAt = at;
        }

        if (!_leases.TryGetValue(queue, out var leases))
        {
            _leases[queue] = leases = new(StringComparer.Ordinal);
        }

        if (at > leases.GetValueOrDefault(worker))
        {
            leases[worker] = at;
        }

        if (leases.Count > MaxRememberedWorkers)
        {
            leases.Remove(leases.MinBy(lease => lease.Value).Key);
        }
    }

    private void EvictBefore(DateTimeOffset limit)
    {
        foreach (var (queue, leases) in _leases)
        {
            foreach (var (worker, _) in leases.Where(lease => lease.Value < limit))
            {
                leases.Remove(worker);
            }

            if (leases.Count == 0)
            {
                _leases.Remove(queue);
            }
        }
    }
}

internal sealed class TaskQueuesTable : ITable<TaskQueueView>
{
    public static IReadOnlyDictionary<string, Func<TaskQueueView, long?>> Figures { get; } = new Dictionary<string, Func<TaskQueueView, long?>>
    {
        ["unattended"] = queue => queue.UnattendedSince is null ? 0 : queue.Backlog,
        ["backlog"] = queue => queue.Backlog,
        ["running"] = queue => queue.Running,
        ["workers"] = queue => queue.WorkerCount,
        ["oldest"] = queue => ~queue.Oldest?.ReadyAt.ToUnixTimeMilliseconds(),
    };

    public static string NameOf(TaskQueueView item) => item.Name;

    public static IEnumerable<string?> TextsOf(TaskQueueView item) => [item.Name, .. item.Workers.Select(worker => worker.Name)];
}
