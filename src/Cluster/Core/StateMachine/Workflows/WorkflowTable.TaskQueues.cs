namespace Quorate.Core.StateMachine.Workflows;

/// <summary>A worker's claim on a task queue: a task that it has leased, or a request that waits for one.</summary>
public readonly record struct WorkerClaim(string Worker, HlcTimestamp Since, bool IsLease)
{
    /// <summary>The steps that a waiting request has declared; null for a lease, and for a request for all steps.</summary>
    public IReadOnlyList<string>? Steps { get; init; }
}

/// <summary>The ready tasks of one step in a task queue.</summary>
public sealed record StepBacklog(string Step, int Tasks, HlcTimestamp ReadyAt);

/// <summary>The step that has been ready for the longest time in its task queue.</summary>
public sealed record OldestTask(string Workflow, string Run, string Step, HlcTimestamp ReadyAt);

/// <summary>Read-only views of the task queues. The table must not change while they are enumerated.</summary>
public sealed partial class WorkflowTable
{
    private readonly CowTree<string, int> _backlogs = new(StringComparer.Ordinal);
    private readonly CowTree<string, int> _stepBacklogs = new(StringComparer.Ordinal);

    /// <summary>The task queues that a definition names, or that have a task or a waiting worker. Unordered.</summary>
    public IEnumerable<string> TaskQueues() => _workflows.All().SelectMany(workflow => workflow.Value.Steps)
        .Where(step => step.Kind == StepKind.Task).SelectMany(step => new[] { step.Queue, step.Compensation }).OfType<string>()
        .Concat(_backlogs.All().Select(backlog => backlog.Key))
        .Concat(_leased.All().Select(task => task.Key.Queue))
        .Concat(_waits.All().Select(wait => wait.Key.Queue))
        .Distinct(StringComparer.Ordinal);

    /// <summary>The number of tasks that are ready for a worker.</summary>
    public int Backlog(string queue) => _backlogs.TryGet(queue, out var count) ? count : 0;

    public OldestTask? Oldest(string queue) => First(_ready, queue) is ({ } key, var step) && Find(key) is { } run
        ? new(run.Workflow.Name, run.Id, run.Workflow.Steps[step].Name, run.Steps[step].History[^1].At)
        : null;

    public IEnumerable<WorkerClaim> Claims(string queue) => Within(_leased, queue)
        .Select(task => Find(task.Run)!.Steps[task.Step].History[^1])
        .Select(lease => new WorkerClaim(lease.Detail ?? "", lease.At, IsLease: true))
        .Concat(Within(_waits, queue).Select(wait => new WorkerClaim(wait.Worker, wait.Since, IsLease: false) { Steps = wait.Steps }));

    /// <summary>The steps that have ready tasks, by name.</summary>
    public IEnumerable<StepBacklog> BacklogsOf(string queue)
    {
        var prefix = LineOf(queue, "");
        var lines = _stepBacklogs.From(prefix).TakeWhile(line => line.Key.StartsWith(prefix, StringComparison.Ordinal));
        foreach (var (line, tasks) in lines)
        {
            var oldest = First(_readyByStep, line);
            yield return new(line[prefix.Length..], tasks, Find(oldest.Run)!.Steps[oldest.Step].History[^1].At);
        }
    }

    private static IEnumerable<T> Within<T>(CowTree<QueuePlace, T> places, string queue) =>
        places.From(new(queue, 0)).TakeWhile(place => place.Key.Queue == queue).Select(place => place.Value);

    private static void Add(CowTree<string, int> backlogs, string key, int change)
    {
        var count = (backlogs.TryGet(key, out var before) ? before : 0) + change;
        if (count > 0)
        {
            backlogs.Set(key, count);
        }
        else
        {
            backlogs.Remove(key);
        }
    }
}
