namespace Quorate.Core.StateMachine.Workflows;

/// <summary>A worker that waits for a task.</summary>
internal sealed record TaskWait(long Ticket, string Queue, string Worker, long LeaseMs, HlcTimestamp Since, LeaseTime Until)
{
    /// <inheritdoc cref="TaskTake.Steps"/>
    public IReadOnlyList<string>? Steps { get; init; }

    public long Size => StateSize.Of(Queue + Worker) + (Steps?.Sum(step => StateSize.Of(Queue + step)) ?? 0);
}

/// <summary>A place in a task queue.</summary>
internal readonly record struct QueuePlace(string Queue, long Number) : IComparable<QueuePlace>
{
    public static Comparer<QueuePlace> Order => Comparer<QueuePlace>.Default;

    public int CompareTo(QueuePlace other) => string.CompareOrdinal(Queue, other.Queue) is not 0 and var order ? order : Number.CompareTo(other.Number);
}

/// <summary>Task queues: first in, first out, for tasks and for the workers that wait for them.</summary>
public sealed partial class WorkflowTable
{
    /// <summary>Workers that may wait, at all queues together.</summary>
    internal const int MaxWaiters = 50_000;

    private readonly CowTree<QueuePlace, (string Run, int Step)> _ready = new(QueuePlace.Order);
    private readonly CowTree<QueuePlace, (string Run, int Step)> _leased = new(QueuePlace.Order);
    private readonly CowTree<QueuePlace, TaskWait> _waits = new(QueuePlace.Order, wait => wait.Size);
    private readonly ExpiryIndex<QueuePlace> _waitDue = new(QueuePlace.Order);

    // The same tasks and waits by LineOf. A wait for all steps is in the line of the empty name.
    private readonly CowTree<QueuePlace, (string Run, int Step, long Number)> _readyByStep = new(QueuePlace.Order);
    private readonly CowTree<QueuePlace, TaskWait> _waitsByStep = new(QueuePlace.Order);

    public bool IsLeased(string queue, long token) => _leased.TryGet(new(queue, token), out _);

    /// <summary>Who has the task with this token; null: nobody.</summary>
    public string? WorkerOf(string queue, long token) => _leased.TryGet(new(queue, token), out var task) ? Find(task.Run)!.Steps[task.Step].History[^1].Detail : null;

    internal TaskWait? WaitOf(string queue, long ticket) => _waits.TryGet(new(queue, ticket), out var wait) ? wait : null;

    internal CommandResult Apply(TaskTake take, in ApplyContext context)
    {
        if (take.Steps is { } steps)
        {
            context.Events.Add(new StepsDeclared(take.Queue, take.Worker, steps, context.Time));
        }

        if (Lease(take.Queue, take.Steps, take.Worker, take.LeaseMs, context) is { } task)
        {
            return task;
        }

        if (take.WaitMs <= 0 || _waits.Count >= MaxWaiters)
        {
            return take.WaitMs <= 0 ? new WorkflowResult.NoTask() : new WorkflowResult.TooManyWaiters(MaxWaiters);
        }

        Store(new TaskWait(context.Index, take.Queue, take.Worker, take.LeaseMs, context.Time, context.Lease.AddMs(take.WaitMs))
        {
            Steps = take.Steps,
        });
        return new WorkflowResult.Waiting(context.Index);
    }

    internal CommandResult Apply(TaskCancelWait cancel, in ApplyContext context)
    {
        if (WaitOf(cancel.Queue, cancel.Ticket) is { } wait)
        {
            End(wait, new WorkflowResult.NoTask(), context);
        }

        return new WorkflowResult.NoTask();
    }

    internal CommandResult Apply(TaskReport report, in ApplyContext context)
    {
        if (!_leased.TryGet(new(report.Queue, report.Token), out var task) || Find(task.Run) is not { } run || run.Steps[task.Step].Due <= context.Over)
        {
            return new WorkflowResult.LeaseLost();
        }

        context.Events.Add(new TaskReported(report.Queue, run.Steps[task.Step].History[^1].Detail ?? "", context.Time));
        var change = Change(run, context);
        switch (report)
        {
            case TaskComplete complete:
                change.Complete(task.Step, complete.Output);
                return Accept(change, context);
            case TaskFail fail:
                change.Fail(task.Step, fail.Error, fail.Retry, fail.HadEffect);
                return Accept(change, context);
            case TaskGiveBack back:
                change.GiveBack(task.Step, back.HadEffect);
                return Accept(change, context);
            case TaskRenew renew when change.IsWanted(task.Step):
                var until = change.Renew(task.Step, renew.LeaseMs);
                Replace(run, change.Run);
                context.Events.Add(new RunChanged(run.Workflow.Name, run.Id));
                return new WorkflowResult.Renewed(until);
            default:
                return new WorkflowResult.LeaseLost();
        }
    }

    /// <summary>
    /// Has workers ask again. One that died with its gateway still seems to wait, and would cost a task a lease and an attempt: that is likely at the start of a term, and when a
    /// worker of its name has let a lease end.
    /// </summary>
    internal void EndWaits(in ApplyContext context) => EndWaits(_waits.All(), context);

    private void EndWaits(IEnumerable<KeyValuePair<QueuePlace, TaskWait>> waits, ApplyContext context) => waits.ToList().ForEach(wait => End(wait.Value, new WorkflowResult.NoTask(), context));

    private static T? First<T>(CowTree<QueuePlace, T> places, string queue) => places.From(new(queue, 0)).FirstOrDefault() is var first && first.Key.Queue == queue ? first.Value : default;

    private CowTree<QueuePlace, (string Run, int Step)>? TasksThatAre(StepStatus status) => status == StepStatus.Ready ? _ready : status == StepStatus.Running ? _leased : null;

    private static string LineOf(string queue, string step) => $"{queue}\0{step}";

    private (string? Run, int Step) OldestOf(string queue, IReadOnlyList<string>? steps)
    {
        if (steps is null)
        {
            return First(_ready, queue);
        }

        var firsts = steps.Select(step => First(_readyByStep, LineOf(queue, step))).Where(task => task.Run is not null);
        return firsts.OrderBy(task => task.Number).Select(task => (task.Run, task.Step)).FirstOrDefault();
    }

    private WorkflowResult.Taken? Lease(
        string queue, IReadOnlyList<string>? steps, string worker, long leaseMs, in ApplyContext context)
    {
        if (OldestOf(queue, steps) is not ({ } run, var step))
        {
            return null;
        }

        var change = Change(Find(run)!, context);
        change.Lease(step, worker, leaseMs);
        var task = change.Run.TaskOf(step);
        Store(change, context);
        return task;
    }

    /// <summary>Offers a task that has become ready to the workers that handle its step, in their order.</summary>
    private void ServeWaiting(string queue, string step, in ApplyContext context)
    {
        // A worker takes its oldest task, which can be another one that became ready in the same entry.
        var line = LineOf(queue, step);
        while (First(_waitsByStep, line) is { } declared && First(_readyByStep, line).Run is not null)
        {
            var ofAll = First(_waitsByStep, LineOf(queue, ""));
            Serve(ofAll?.Ticket < declared.Ticket ? ofAll : declared, context);
            if (First(_readyByStep, line).Run is null)
            {
                return;
            }
        }

        if (First(_waitsByStep, LineOf(queue, "")) is { } wait)
        {
            Serve(wait, context);
        }
    }

    private void Serve(TaskWait wait, in ApplyContext context)
    {
        if (Lease(wait.Queue, wait.Steps, wait.Worker, wait.LeaseMs, context) is { } task)
        {
            End(wait, task, context);
        }
    }

    private void Store(TaskWait wait)
    {
        _waits.Set(new(wait.Queue, wait.Ticket), wait);
        _waitDue.Add(wait.Until, new(wait.Queue, wait.Ticket));
        foreach (var step in wait.Steps ?? [""])
        {
            _waitsByStep.Set(new(LineOf(wait.Queue, step), wait.Ticket), wait);
        }
    }

    private void End(TaskWait wait, WorkflowResult result, in ApplyContext context)
    {
        _waits.Remove(new(wait.Queue, wait.Ticket));
        _waitDue.Remove(wait.Until, new(wait.Queue, wait.Ticket));
        foreach (var step in wait.Steps ?? [""])
        {
            _waitsByStep.Remove(new(LineOf(wait.Queue, step), wait.Ticket));
        }

        context.Events.Add(new TaskWaitEnded(wait.Ticket, result));
    }
}
