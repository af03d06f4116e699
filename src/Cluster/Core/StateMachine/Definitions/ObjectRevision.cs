using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.StateMachine.Definitions.DefinitionRevision;

namespace Quorate.Core.StateMachine.Definitions;

/// <summary>
/// The revisions of the objects that take a condition from log format 12 on. Like those of
/// <see cref="DefinitionRevision"/>, they are part of the log format. An object that does not exist has revision 0.
/// </summary>
public static class ObjectRevision
{
    public static bool Covers(Command command) => command
        is LockForceRelease or BarrierBreak or SessionClose or FollowerLeave
        or LedgerAccountPut or LedgerAccountDelete or LedgerMeterPut or LedgerMeterDelete or GatewayRecordPut
        or ProcedureDefine or ProcedureDelete or WorkflowDefine or WorkflowDelete or RunCancel or RunResume or RunDelete
        or DeletionGuardRelease or DeletionGuardRefuse
        or AccessDelete { Kind: AccessKind.Password };

    /// <summary>The revision of the object that a command would change.</summary>
    public static long Of(ClusterState state, Command command) => command switch
    {
        LockForceRelease force => Of(state.Locks.Get(force.Name)),
        BarrierBreak barrier => Of(state.Barriers.Get(barrier.Name)),
        SessionClose close => SessionHoldings.Of(state, close.Session)?.Revision ?? 0,
        FollowerLeave leave => Of(state.Sync.GetFollower(leave.Id)),
        GatewayRecordPut put => state.GatewayRecords.Get(put.Name)?.Revision ?? 0,
        LedgerAccountPut put => state.Ledger.Get(put.Name)?.Revision ?? 0,
        LedgerAccountDelete delete => state.Ledger.Get(delete.Name)?.Revision ?? 0,
        LedgerMeterPut put => Of(state.Ledger.GetMeter(put.Prefix)),
        LedgerMeterDelete delete => Of(state.Ledger.GetMeter(delete.Prefix)),
        ProcedureDefine define => state.Procedures.Get(define.Name)?.Version ?? 0,
        ProcedureDelete delete => state.Procedures.Get(delete.Name)?.Version ?? 0,
        WorkflowDefine define => Of(state.Workflows.Get(define.Workflow.Name)),
        WorkflowDelete delete => Of(state.Workflows.Get(delete.Name)),
        RunCommand run => state.Workflows.GetRun(run.Workflow, run.Id)?.Revision ?? 0,
        DeletionGuardRelease release => Of(state.Regions.DeletionGuards.Get(release.Collection)),
        DeletionGuardRefuse refuse => Of(state.Regions.DeletionGuards.Get(refuse.Collection)),
        AccessDelete password => DefinitionRevision.Of(state.Access.Get(AccessKind.Account, password.Name)),
        _ => 0,
    };

    /// <summary>Each grant raises the token, so an equal token means that the lock has gained no holder.</summary>
    public static long Of(LockState? held)
    {
        if (held is not { Holds.Count: > 0 })
        {
            return 0;
        }

        return held.NewestToken;
    }

    public static long Of(BarrierState? barrier)
    {
        if (barrier is null)
        {
            return 0;
        }

        return Digest(new ByteWriter().List(
            barrier.Members, (to, party) => to.VarInt(party.Ticket).OptionalInt64(party.Generation)));
    }

    /// <summary>The revision changes when the read replica makes progress, which shows that it is in use.</summary>
    public static long Of(Follower? follower)
    {
        if (follower is null)
        {
            return 0;
        }

        return Digest(new ByteWriter().Time(follower.RegisteredAt).VarInt(follower.Sequence));
    }

    /// <summary>The totals are left out, because each metered write changes them.</summary>
    public static long Of(LedgerMeter? meter)
    {
        if (meter is null)
        {
            return 0;
        }

        return Digest(new ByteWriter()
            .String(meter.Account).String(meter.To).VarInt(meter.PricePerByte).Byte((byte)meter.Areas));
    }

    /// <summary>The version is not enough: it begins at 1 again after a deletion.</summary>
    public static long Of(Workflow? workflow)
    {
        if (workflow is null)
        {
            return 0;
        }

        var writer = new ByteWriter();
        StateFormats.Commands.Write(writer, new WorkflowDefine(workflow));
        return Digest(writer.VarInt(workflow.Version));
    }

    public static long Of(DeletionGuard? guard)
    {
        if (guard is not { Since: { } since })
        {
            return 0;
        }

        return Digest(new ByteWriter().Time(since).VarInt(guard.Held));
    }
}
