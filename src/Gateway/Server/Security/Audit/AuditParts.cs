using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// What a command is about although the path of its request does not say so: the parts of a transaction or a proposal, names in the body, ids that it gave out. By the paths that these things have, so
/// that each one's trail has the command.
/// </summary>
internal static class AuditParts
{
    /// <summary>Already in the audit log's form, which saves a string for each key of a batch.</summary>
    private static readonly string KeyResource = AuditContexts.ResourceOf(Routes.Kv + "/");

    /// <param name="place">Of a <see cref="CommandAudited"/> among the events. Those that its command caused stand before it.</param>
    /// <returns>Null when the path says it all.</returns>
    public static IReadOnlyList<string>? Of(in MirrorChange change, int place) =>
        PathsOf((CommandAudited)change.Events[place], change, place) is { } paths
            ? Array.ConvertAll(paths.Distinct().ToArray(), AuditContexts.ResourceOf)
            : null;

    /// <summary>The parts that a command with several operations has deleted; null if there are none.</summary>
    /// <param name="place">As in <see cref="Of"/>.</param>
    public static IReadOnlyList<string>? DeletedBy(in MirrorChange change, int place)
    {
        var audited = (CommandAudited)change.Events[place];
        var paths = (audited.Command, audited.Result) switch
        {
            (Batch batch, CommandResult.Batched done) => DeletedAmong(batch.Commands, done.Results),
            (Transaction transaction, CommandResult.TransactionDone done) =>
                DeletedAmong(done.Succeeded ? transaction.Then : transaction.Else, done.Results),

            // These results lack those of their operations.
            (ProcedureCommit, _) or (_, ApprovalResult.Stands) => Caused<StateEvent.KvChanged>(change, place)
                .Where(key => key.Change == KvChange.Deleted && key.Revision == audited.Index)
                .Select(key => Routes.Key(key.Key)),
            _ => null,
        };
        var deleted = paths?.Select(AuditContexts.ResourceOf).Distinct().ToList();
        return deleted is { Count: > 0 } ? deleted : null;
    }

    /// <summary>The revision that the key had which the command wrote or deleted; null: it had none, or the command is about something else.</summary>
    /// <param name="place">As in <see cref="Of"/>.</param>
    public static long? PreviousRevisionOf(in MirrorChange change, int place) =>
        change.Events[place] is CommandAudited { Result: CommandResult.KvWritten or CommandResult.KvDeleted } && Last<StateEvent.KvChanged>(change, place) is { PreviousRevision: > 0 } key ? key.PreviousRevision : null;

    /// <summary>Whether the command changed who may do what, or is the word of a second person. The same vote again is not.</summary>
    /// <param name="place">As in <see cref="Of"/>.</param>
    public static bool Authorizes(in MirrorChange change, int place) => ((CommandAudited)change.Events[place]).Result is var result
        && (result is AccessResult.Written or AccessResult.Deleted { Existed: true } or ApprovalResult.Rejected or ApprovalResult.Used
            || (result is ApprovalResult.Voted && Last<ApprovalChanged>(change, place) is not null));

    private static IEnumerable<string>? PathsOf(CommandAudited audited, in MirrorChange change, int place) => (audited.Command, audited.Result) switch
    {
        (_, ConsortiumResult.Rejected) => null,
        (_, ConsortiumResult.Voted voted) => [Routes.Motion(voted.Id)],
        (_, StakeResult.Changed changed) => [Routes.LedgerAccount(StakeAccounts.Of(changed.Member))],
        (KvPut put, _) => IfState(put.Key),
        (KvDelete delete, _) => IfState(delete.Key),

        // Nothing limits the names in an operation that a Byzantine cluster has not validated.
        (_, CommandResult.FenceStale) when audited.Member is not null => null,
        (Batch batch, CommandResult.Batched { Results: var results }) when audited.Member is not null =>
            PathsOf([.. batch.Commands.Where((_, i) => results[i] is not ConsortiumResult.Rejected)], change.State),
        (Batch batch, _) => PathsOf(batch.Commands, change.State),
        (Transaction transaction, CommandResult.TransactionDone { Succeeded: false } or CommandResult.TransactionRefused { Succeeded: false }) => PathsOf(transaction.Else, change.State),
        (Transaction transaction, _) => PathsOf(transaction.Then, change.State),
        (_, ApprovalResult.Stands stands) => PathsOf(Last<ProposalCommitted>(change, place) is { } committed && committed.Index == audited.Index ? committed.Change.Then : [], change.State).Prepend(Routes.Proposal(stands.Id)),
        (TransferCommand transfer, _) => PathsOf(transfer, change.State),
        (LedgerLink link, _) => PathsOf(link.Transfers, change.State),
        (LedgerMeterPut meter, _) => [Routes.LedgerAccount(meter.Account), Routes.LedgerAccount(meter.To)],
        (ClusterLinkTransfer transfer, _) => [Routes.LedgerTransfer(transfer.Id), Routes.LedgerAccount(transfer.From)],
        (ProcedureCommit { Effects.Then: [_, ..] effects }, _) => PathsOf(effects, change.State),
        (ProcedureDefine define, ProcedureResult.Defined defined) =>
            [FormattableString.Invariant($"{Routes.Procedure(define.Name)}/versions/{defined.Version}")],
        (LockAcquireAll locks, _) => locks.Parts.Select(part => Routes.Lock(part.Name)),
        (NodeRegister node, _) => [Routes.Member(node.Id)],
        (CollectionCreate create, _) => [Routes.Collection(create.Collection)],
        (ConflictResolve resolve, _) => PathsOf(resolve.Id, change.State),
        (ConflictUndo undo, _) => PathsOf(undo.Id, change.State),
        (ConflictUndoAt undo, _) => PathsOf(undo.Id, change.State),
        (AccessPut { Kind: AccessKind.Token } token, _) => [Routes.AccessToken(token.Name)],
        (AccessDelete { Kind: AccessKind.Token or AccessKind.Passkey or AccessKind.Invitation }, AccessResult.Deleted { Existed: true }) =>
            [Routes.Account(Last<AccessChanged>(change, place)!.Account!)],
        (_, CommandResult.SessionOpened) => [Routes.Session(SessionIds.Text(audited.Index)!)],
        (RunStart or TaskReport, WorkflowResult.Accepted accepted) => [Routes.Run(accepted.Workflow, accepted.Run)],
        (_, WorkflowResult.Taken taken) => [Routes.Run(taken.Workflow, taken.Run)],
        _ => null,
    };

    /// <summary>Shared state is keys under another path.</summary>
    private static string[]? IfState(string key) => key.StartsWith(StateKeys.Prefix, StringComparison.Ordinal) ? [Routes.Key(key)] : null;

    private static string[] PathsOf(string conflict, ClusterState state) =>
        state.Regions.Conflicts.Get(conflict) is { } found ? [Routes.Conflict(conflict), Routes.Document(found.Collection, found.Key)] : [Routes.Conflict(conflict)];

    private static List<string> PathsOf(IReadOnlyList<Command> parts, ClusterState state)
    {
        var paths = new List<string>(parts.Count);
        foreach (var part in parts)
        {
            if (part is ConflictResolve resolve)
            {
                paths.AddRange(PathsOf(resolve.Id, state));
            }
            else if (part is TransferCommand transfer)
            {
                paths.AddRange(PathsOf(transfer, state));
            }
            else if (PathOf(part) is { } path)
            {
                paths.Add(path);
            }
        }

        return paths;
    }

    private static string[] PathsOf(TransferCommand transfer, ClusterState state) =>
        ((transfer as LedgerTransfer)?.To ?? state.Ledger.GetTransfer(transfer.Id)?.To) is { } to
            ? [Routes.LedgerTransfer(transfer.Id), Routes.LedgerAccount(transfer.From), Routes.LedgerAccount(to)]
            : [Routes.LedgerTransfer(transfer.Id), Routes.LedgerAccount(transfer.From)];

    private static IEnumerable<string> DeletedAmong(
        IReadOnlyList<Command> parts, IReadOnlyList<CommandResult> results) =>
        parts.Zip(results).Where(part => IsDeletion(part.Second)).Select(part => PathOf(part.First)).OfType<string>();

    private static bool IsDeletion(CommandResult result) =>
        result is CommandResult.KvDeleted or CommandResult.CacheDeleted or CounterResult.Deleted or DocumentResult.Deleted
        && !AuditResults.ChangedNothing(result);

    /// <summary>The events between the previous audit event and this one.</summary>
    private static List<T> Caused<T>(in MirrorChange change, int place)
        where T : StateEvent
    {
        var events = new List<T>();
        for (var i = place - 1; i >= 0 && change.Events[i] is not AuditEvent; i--)
        {
            if (change.Events[i] is T found)
            {
                events.Add(found);
            }
        }

        events.Reverse();
        return events;
    }

    private static T? Last<T>(in MirrorChange change, int place)
        where T : StateEvent
    {
        while (--place >= 0 && change.Events[place] is not AuditEvent)
        {
            if (change.Events[place] is T found)
            {
                return found;
            }
        }

        return null;
    }

    private static string? PathOf(Command part) => part switch
    {
        KvPut put => KeyResource + Routes.Segment(put.Key),
        KvPutInSession bound => PathOf(bound.Put),
        KvDelete delete => KeyResource + Routes.Segment(delete.Key),
        CacheCommand cache => Routes.CacheKey(cache.Key),
        CounterCommand counter => Routes.Counter(counter.Name),
        QueueCommand queue => Routes.Queue(queue.Name),
        LockRenew renew => Routes.Lock(renew.Name),
        LockRelease release => Routes.Lock(release.Name),
        ElectionProclaim proclaim => Routes.ElectionOf(proclaim.Name),
        ElectionResign resign => Routes.ElectionOf(resign.Name),
        EventPublish publish => $"{Routes.Events}/{Uri.EscapeDataString(publish.Topic)}",
        DocumentPut put => Routes.Document(put.Collection, put.Key),
        DocumentDelete delete => Routes.Document(delete.Collection, delete.Key),
        _ => null,
    };
}
