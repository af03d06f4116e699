namespace Quorate.Core.StateMachine.Workflows;

/// <summary>How a change of a run is stored, and what follows from it.</summary>
public sealed partial class WorkflowTable
{
    private WorkflowRun? Find(string key) => _runs.TryGet(key, out var run) ? run : null;

    /// <summary>Never below the log's index, which a restore from a backup moves beyond all that was given out.</summary>
    private long NextNumber(long index) => _lastNumber = Math.Max(_lastNumber + 1, index);

    private RunTransitions Change(WorkflowRun run, ApplyContext context) => new(run, () => NextNumber(context.Index), _approvals, context);

    private WorkflowResult.Accepted Accept(RunTransitions change, in ApplyContext context)
    {
        var run = Store(change, context);
        Settle(context);
        return Accepted(run, changed: true);
    }

    private WorkflowRun Store(RunTransitions change, in ApplyContext context)
    {
        var run = change.Advance();
        Replace(Find(run.Key), run);
        context.Events.Add(new RunChanged(run.Workflow.Name, run.Id));
        for (var step = 0; step < run.Steps.Length; step++)
        {
            if (run.Steps[step] is { Status: StepStatus.Cancelled, Proposal: { } own } && run.Workflow.Steps[step].Kind == StepKind.Approval && _approvals.TryWithdraw(own, context))
            {
                _endedProposals.Enqueue(own);
            }
        }

        return run;
    }

    /// <summary>Wakes the runs whose proposals have ended, and the workers whose queues have filled. No recursion: the chain of runs that wake each other has no bound.</summary>
    private void Settle(in ApplyContext context)
    {
        while (_endedProposals.TryDequeue(out var id))
        {
            foreach (var (_, run) in _awaited.From((id, 0, 0)).TakeWhile(pair => pair.Key.Proposal == id).ToList())
            {
                Store(Change(Find(run)!, context), context);
            }
        }

        while (_filledQueues.TryDequeue(out var filled))
        {
            ServeWaiting(filled.Queue, filled.Step, context);
        }
    }

    private void Forget(WorkflowRun run, in ApplyContext context)
    {
        Replace(run, null);
        _runs.Remove(run.Key);
        context.Events.Add(new RunChanged(run.Workflow.Name, run.Id));
    }

    private void Replace(WorkflowRun? before, WorkflowRun? after)
    {
        if (before is not null)
        {
            _due.Remove(before.NextDue, before.Key);
            _counts[(int)before.Status]--;
            foreach (var (step, state) in Differing(before, after))
            {
                TasksThatAre(state.Status)?.Remove(new(before.QueueOf(step), state.Number));
                _awaited.Remove((state.Proposal ?? 0, before.Number, step));
                if (state.Status == StepStatus.Ready)
                {
                    var line = LineOf(before.QueueOf(step), before.Workflow.Steps[step].Name);
                    _readyByStep.Remove(new(line, state.Number));
                    Add(_stepBacklogs, line, -1);
                    Add(_backlogs, before.QueueOf(step), -1);
                }
            }
        }

        if (after is not null)
        {
            _runs.Set(after.Key, after);
            _due.Add(after.NextDue, after.Key);
            _counts[(int)after.Status]++;
            foreach (var (step, state) in Differing(after, before))
            {
                TasksThatAre(state.Status)?.Set(new(after.QueueOf(step), state.Number), (after.Key, step));
                if (state.Status == StepStatus.Ready)
                {
                    var name = after.Workflow.Steps[step].Name;
                    var line = LineOf(after.QueueOf(step), name);
                    _readyByStep.Set(new(line, state.Number), (after.Key, step, state.Number));
                    Add(_stepBacklogs, line, 1);
                    Add(_backlogs, after.QueueOf(step), 1);
                    _filledQueues.Enqueue((after.QueueOf(step), name));
                }
                else if (state is { Proposal: { } proposal, Status: StepStatus.Pending or StepStatus.Waiting })
                {
                    _awaited.Set((proposal, after.Number, step), after.Key);
                }
            }
        }

        static IEnumerable<(int, StepState)> Differing(WorkflowRun run, WorkflowRun? other) => run.Steps.Index().Where(step => !ReferenceEquals(step.Item, other?.Steps[step.Index]));
    }
}
