using Quorate.Core.StateMachine.Approvals;

namespace Quorate.Core.StateMachine.Workflows;

/// <summary>The rules by which a run goes from state to state, within one entry of the log. Nothing else changes a step.</summary>
internal sealed class RunTransitions(WorkflowRun run, Func<long> nextNumber, ApprovalTable approvals, ApplyContext context)
{
    /// <summary>Transitions that are kept of a step: enough for all attempts of its task and of its compensation.</summary>
    public const int MaxHistory = 200;

    public WorkflowRun Run { get; private set; } = run;

    private IEnumerable<int> Places => Enumerable.Range(0, Run.Steps.Length);

    public void Lease(int step, string worker, long leaseMs)
    {
        Move(step, StepStatus.Running, worker);
        Set(step, Run.Steps[step] with { Attempts = Run.Steps[step].Attempts + 1, Deadline = In(Run.Workflow.Steps[step].TimeoutMs) });
        Renew(step, leaseMs);
    }

    public LeaseTime Renew(int step, long leaseMs)
    {
        var (wanted, deadline) = (context.Lease.AddMs(leaseMs), Run.Steps[step].Deadline);
        var until = deadline < wanted ? deadline.Value : wanted;
        Set(step, Run.Steps[step] with { Due = until });
        return until;
    }

    /// <summary>Whether the step's work is still of use.</summary>
    public bool IsWanted(int step) => Run.Status == RunStatus.Running || Run.Steps[step].Compensates;

    public void Complete(int step, ReadOnlyMemory<byte>? output = null)
    {
        if (Run.Steps[step].Compensates)
        {
            Move(step, StepStatus.Compensated);
            return;
        }

        Move(step, StepStatus.Completed);
        Set(step, Run.Steps[step] with { Output = output ?? Run.Steps[step].Output });
        NoteEffect(step, hadEffect: true);
    }

    public void Fail(int step, string error, bool retry = false, bool hadEffect = false)
    {
        NoteEffect(step, hadEffect);
        var (definition, state) = (Run.Workflow.Steps[step], Run.Steps[step]);
        if (retry && IsWanted(step) && state.Attempts < definition.MaxAttempts)
        {
            Move(step, StepStatus.Retrying, error, In(definition.BackoffMs(state.Attempts)));
            return;
        }

        Move(step, StepStatus.Failed, error);
        if (state.Compensates)
        {
            Run = Run with { Status = RunStatus.Stuck };
        }
        else if (Run.Status == RunStatus.Running)
        {
            Stop($"{definition.Name}: {error}");
        }
    }

    public void GiveBack(int step, bool hadEffect)
    {
        NoteEffect(step, hadEffect);
        Set(step, Run.Steps[step] with { Attempts = Run.Steps[step].Attempts - 1 });
        Move(step, IsWanted(step) ? StepStatus.Ready : StepStatus.Cancelled, "The worker gave it back.");
    }

    public void Signal(int step, ReadOnlyMemory<byte> payload) => Set(step, Run.Steps[step] with { Output = payload });

    /// <summary>Begins nothing more. A running task that can be undone has until its lease ends: its compensation must not overtake it.</summary>
    public void Stop(string? error, bool isCancelled = false)
    {
        Run = Run with { Status = RunStatus.Compensating, Error = error, IsCancelled = isCancelled, Due = null };
        foreach (var step in Places.Where(step => Run.Steps[step].IsActive && (Run.Steps[step].Status != StepStatus.Running || Run.Workflow.Steps[step].Compensation is null)))
        {
            Move(step, StepStatus.Cancelled);
        }
    }

    public void Resume()
    {
        var isStuck = Run.Status == RunStatus.Stuck;
        Run = isStuck ? Run with { Status = RunStatus.Compensating } : Run with { Status = RunStatus.Running, Error = null, Due = In(Run.Workflow.TimeoutMs) };
        foreach (var step in Places.Where(step => Run.Steps[step] is { Status: StepStatus.Failed or StepStatus.Cancelled } state && state.Compensates == isStuck))
        {
            Set(step, Run.Steps[step] with { Attempts = 0 });
            Move(step, isStuck ? StepStatus.Ready : StepStatus.Pending, "The run was resumed.");
        }
    }

    /// <summary>Ends the one thing that is due first.</summary>
    /// <returns>The lease, if it was one.</returns>
    public (string Queue, StepTransition Grant)? Expire()
    {
        var due = Run.NextDue;
        if (Run.Due == due)
        {
            Stop("The run's time limit has passed.");
            return null;
        }

        var step = Places.First(step => Run.Steps[step].Due == due);
        switch (Run.Steps[step].Status)
        {
            case StepStatus.Retrying:
                Move(step, StepStatus.Ready);
                break;
            case StepStatus.Running:
                var lease = (Run.QueueOf(step), Run.Steps[step].History[^1]);
                Fail(step, Run.Steps[step].Deadline == due ? "The attempt's time limit has passed." : "The lease ended without a report.", retry: true, hadEffect: true);
                return lease;
            case StepStatus.Waiting when Run.Workflow.Steps[step].Kind == StepKind.Timer:
                Complete(step);
                break;
            default:
                Fail(step, "The step's time limit has passed.");
                break;
        }

        return null;
    }

    /// <summary>Does all that follows from what has changed. One pass is enough, as the steps are in topological order.</summary>
    public WorkflowRun Advance()
    {
        for (var step = 0; step < Run.Steps.Length; step++)
        {
            // Kept like a signal that comes early: the proposal may be forgotten by the time the step's turn comes.
            if (Run.Steps[step] is { Proposal: { } id, Output: null } && approvals.GetProposal(id)?.Proposal!.Status == ProposalStatus.Committed)
            {
                Signal(step, ReadOnlyMemory<byte>.Empty);
            }
        }

        for (var step = 0; step < Run.Steps.Length && Run.Status == RunStatus.Running; step++)
        {
            if (Run.Steps[step].Status == StepStatus.Pending && Run.Workflow.Steps[step].After.All(before => Run.Steps[before].Status == StepStatus.Completed))
            {
                Begin(step, Run.Workflow.Steps[step]);
            }

            if (Run.Steps[step].Status == StepStatus.Waiting)
            {
                EndWait(step, Run.Steps[step]);
            }
        }

        if (!Run.HasEnded && !Run.Steps.Any(step => step.IsActive))
        {
            CompensateOrEnd();
        }

        return Run with { Revision = context.Index, ChangedAt = context.Time };
    }

    private void Begin(int step, WorkflowStep definition)
    {
        switch (definition.Kind)
        {
            case StepKind.Task:
                Move(step, StepStatus.Ready);
                break;
            case StepKind.Approval:
                var asked = new ProposalOpen(
                    Account: "", $"{Run.Workflow.Name}/{Run.Id}/{definition.Name}", Run.Input, Change: default, definition.Voters, definition.Quorum, definition.TimeoutMs ?? 0, CommitsByItself: true);
                Set(step, Run.Steps[step] with { Proposal = approvals.Open(asked, Run.Workflow.Member, context with { Reason = null }).Id });
                Move(step, StepStatus.Waiting);
                break;
            default:
                Move(step, StepStatus.Waiting, due: In(definition.Kind == StepKind.Timer ? definition.DelayMs : definition.TimeoutMs));
                break;
        }
    }

    private void EndWait(int step, StepState state)
    {
        if (state.Output is not null)
        {
            Complete(step);
        }
        else if (state.Proposal is { } id && approvals.GetProposal(id)?.Proposal is not { IsOpen: true } and var ended)
        {
            Fail(step, $"Proposal {id} was not committed: {ended?.Status.ToString().ToLowerInvariant() ?? "it has ended long ago"}.");
        }
    }

    /// <summary>One compensation at a time, the latest effect first (Garcia-Molina and Salem, Sagas, 1987).</summary>
    private void CompensateOrEnd()
    {
        var owed = Places.Where(step => Run.Workflow.Steps[step].Compensation is not null && Run.Steps[step] is { Effect: > 0, Compensates: false }).ToList();
        if (Run.Status == RunStatus.Compensating && owed.Count > 0)
        {
            var latest = owed.MaxBy(step => Run.Steps[step].Effect);
            Set(latest, Run.Steps[latest] with { Attempts = 0 });
            Move(latest, StepStatus.Ready, compensates: true);
            return;
        }

        Run = Run with { Status = Run.Status == RunStatus.Running ? RunStatus.Completed : Run.IsCancelled ? RunStatus.Cancelled : RunStatus.Failed, Due = In(Run.Workflow.KeepMs) };
    }

    private void Move(int step, StepStatus status, string? detail = null, LeaseTime? due = null, bool compensates = false)
    {
        var state = Run.Steps[step];
        var transition = new StepTransition(nextNumber(), status, compensates || state.Compensates, context.Time, detail);
        Set(step, state with { History = [.. state.History.TakeLast(MaxHistory - 1), transition], Due = due, Deadline = null });
    }

    private void NoteEffect(int step, bool hadEffect) => Set(step, Run.Steps[step] with { Effect = hadEffect ? Run.Steps[step].Number : Run.Steps[step].Effect });

    private void Set(int step, StepState state) => Run = Run with { Steps = Run.Steps.SetItem(step, state) };

    private LeaseTime? In(long? ms) => ms is { } duration ? context.Lease.AddMs(duration) : null;
}
