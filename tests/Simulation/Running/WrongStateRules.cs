using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Simulation.Running;

/// <summary>The rules of the state machine with one mistake in them.</summary>
internal sealed class WrongStateRules(Mutation mutation) : StateRules
{
    private const long TooEarlyMs = 200;

    public override bool AppliesOnce => mutation != Mutation.RetryAppliedTwice;

    public override CommandResult Apply(Command command, ClusterState state, in ApplyContext context)
    {
        switch (mutation, command)
        {
            case (Mutation.LockRegrantedEarly, ILockRequest):
                state.Locks.ExpireDue(context with { Over = context.Over.AddMs(TooEarlyMs) });
                break;
            case (Mutation.AckedMessageRedelivered, QueueAck ack):
                return base.Apply(new QueueNack(ack.Name, ack.Receipts, DelayMs: 0), state, context);
            case (Mutation.GrantOutlivesWithdrawal, LockGiveBack or QueueGiveBack):
                return new CommandResult.Done();
            case (Mutation.BarrierOpensEarly, BarrierEnter enter):
                return base.Apply(enter with { Parties = enter.Parties - 1 }, state, context);
            case (Mutation.TransactionInParts, Transaction transaction):
                return ApplyInParts(transaction, state, context);
            case (Mutation.CandidateJoinsLeader, ElectionCampaign campaign):
                return base.Apply(campaign, state, context) is CommandResult.ElectionStanding { Token: null } standing
                    ? standing with { Position = 0, Token = state.Elections.Get(campaign.Name)!.Leader!.Token }
                    : base.Apply(campaign, state, context);
            case (Mutation.LateReportAccepted, TaskComplete report):
                var step = state.Workflows.Runs("").SelectMany(run => run.Steps).FirstOrDefault(step => step.History.Any(each => each.Number == report.Token));
                return base.Apply(report with { Token = step?.Number ?? 0 }, state, context);
            case (Mutation.FinishedStepRunsAgain, TaskComplete report) when report.Token % 3 == 0:
                return base.Apply(new TaskGiveBack(report.Queue, report.Token, HadEffect: true), state, context);
            case (Mutation.ProposalCommitsEarly, ProposalOpen open):
                return base.Apply(open with { Quorum = open.Quorum - 1 }, state, context);
            case (Mutation.ProposedChangeDropped, ProposalOpen open):
                return base.Apply(open with { Change = default }, state, context);
            case (Mutation.BoundIgnored, CounterAdd add):
                return base.Apply(add with { Min = null, Max = null }, state, context);
            case (Mutation.PartialPostCreditsAll, LedgerPost):
                var posted = base.Apply(command, state, context);
                if (posted is LedgerResult.Transferred { Replayed: false, Transfer: var transfer } && state.Ledger.Get(transfer.To) is { } to)
                {
                    state.Ledger.Store(to with { Balance = to.Balance + transfer.Amount - transfer.PostedAmount }, to);
                }

                return posted;
            case (Mutation.KeyOutlivesSession, KvPutInSession put):
                return state.Kv.Apply(put.Put, context, put.Session);
            case (Mutation.UsedPermitsFree, LimitTake take):
                return base.Apply(take with { Used = 0 }, state, context);
            case (Mutation.DroppedEventNumbered, EventPublish):
                var published = base.Apply(command, state, context);
                if (published is CommandResult.EventPublished { Sequence: null })
                {
                    SkipNumber(state.Events);
                }

                return published;
        }

        return base.Apply(command, state, context);
    }

    private static CommandResult.TransactionDone ApplyInParts(Transaction transaction, ClusterState state, in ApplyContext context)
    {
        var succeeded = transaction.Compare.All(condition => condition.Holds(state));
        var results = new List<CommandResult>();
        foreach (var operation in succeeded ? transaction.Then : transaction.Else)
        {
            results.Add(operation.Apply(state, context));
        }

        return new CommandResult.TransactionDone(context.Index, succeeded, results);
    }

    private static void SkipNumber(EventTable events)
    {
        var settings = new ByteWriter().Item(events.Routing, EventFormat.Write).Item(events.Counters, EventFormat.Write).VarInt(events.LastSequence + 1);
        var reader = new ByteReader(settings.WrittenMemory);
        events.Restore(EventFormat.EventSettingsTag, ref reader);
    }
}
