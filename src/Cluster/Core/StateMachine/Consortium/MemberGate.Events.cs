using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>Charges the changes that no footprint names: what a waiting request got, the growth of a run, and an election's history.</summary>
internal sealed partial class MemberGate
{
    /// <summary>Charges a signal, a worker's name, an output or an error to the member that sent it.</summary>
    private void ChargeRun(Command command, CommandResult result, string member)
    {
        if (!Owners.ChargesSender || command is not (RunCommand or TaskTake or TaskReport))
        {
            return;
        }

        // A resumed run opens its approvals again, which the starter did not ask for.
        if (command is RunResume resume && result is WorkflowResult.Accepted && RunOf(resume.Workflow, resume.Id) is { } run)
        {
            Owners.Store(run.OwnedBy(member));
        }

        NoteEvents(member);
    }

    private Holding? RunOf(string workflow, string id) => Owners.Get(new StateItem(state.Workflows.Area, workflow, ItemKind.Part, id));

    /// <param name="sender">The member that is charged for the growth of runs. Null: their owners.</param>
    private void NoteEvents(string? sender = null)
    {
        for (; _eventsSeen < Events.Count; _eventsSeen++)
        {
            switch (Events[_eventsSeen])
            {
                case IWaitEnded ended:
                    NoteWait(ended, sender);
                    break;
                case RunChanged changed when RunOf(changed.Workflow, changed.Id) is { } run:
                    NoteRun(run, sender);
                    break;
                case StateEvent.ElectionTermEnded ended when Owners.ChargesSender:
                    var leader = Owners.Get(new(state.Elections.Area, ended.Name, ItemKind.Holder, ended.Term.Leader));
                    Owners.Update(new(state.Elections.Area, ended.Name, ItemKind.Whole), member: null, leader?.Member);
                    break;
            }
        }
    }

    private void NoteWait(IWaitEnded ended, string? sender)
    {
        for (var i = 0; i < table.Members.Count; i++)
        {
            table.Members[i].Retries.Revise(ended.Ticket, ended.Result);
        }

        if (Owners.WaitOf(ended.Ticket) is not { Waiter: { } waiter } wait)
        {
            return;
        }

        NoteCreated(waiter, ended.Result, wait.Member);
        Owners.Update(wait.Item, member: null);

        // The run's history now has the worker's name.
        if (Owners.ChargesSender && (waiter, ended.Result) is (TaskTake take, WorkflowResult.Taken task) && RunOf(task.Workflow, task.Run) is { } run)
        {
            Owners.Store(run.Moved(2L * take.Worker.Length, sender ?? run.Member, wait.Member));
        }
    }

    private void NoteRun(Holding run, string? sender)
    {
        Owners.Update(run.Item, member: null, sender);
        foreach (var step in state.Workflows.GetRun(run.Item.Name, run.Item.Part)?.Steps ?? [])
        {
            if (step.Proposal is { } id && ApprovalTable.ItemOf(id, isProposal: true) is var item && Owners.Get(item) is null)
            {
                Owners.Update(item, run.Member);
            }
        }
    }
}
