using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.StateMachine.Definitions.DefinitionRevision;

namespace Quorate.Core.StateMachine.Definitions;

/// <summary>
/// A digest of what a destructive command would destroy, for objects whose revision does not describe that. From log
/// format 12 on, a <see cref="ConditionalChange"/> accepts it in place of the revision. It must never change.
/// </summary>
public static class ContentRevision
{
    private static readonly AccessKind[] Credentials = [AccessKind.Token, AccessKind.Passkey, AccessKind.Password];

    /// <summary>Null if the object does not exist, or if its revision is all that the command compares.</summary>
    public static long? Of(ClusterState state, Command command) => command switch
    {
        QueueDelete delete when state.Queues.Get(delete.Name) is { } queue => Of(queue),
        CollectionDrop drop when state.Documents.Get(drop.Collection) is { } collection => Of(collection),
        AccessDelete { Kind: AccessKind.Account or AccessKind.Password } delete
            when state.Access.Get(AccessKind.Account, delete.Name) is { } account =>
            Of(account, Credentials.SelectMany(kind => state.Access.OwnedBy(account.Name, kind))),
        AccessDelete { Kind: AccessKind.Role } delete when state.Access.Get(AccessKind.Role, delete.Name) is { } role =>
            OfRole(role, HoldersOfRoles(state.Access)),
        LedgerAccountPut put when state.Ledger.Get(put.Name) is { } settings => Of(settings),
        ProcedureDelete delete when state.Procedures.Get(delete.Name) is { } procedure => Of(procedure),
        RunCommand change when state.Workflows.GetRun(change.Workflow, change.Id) is { } run => Of(run),
        _ => null,
    };

    /// <summary>Only a new message changes it. Consumers merely reduce the loss.</summary>
    public static long Of(MessageQueue queue) =>
        Digest(new ByteWriter().VarInt(DefinitionRevision.Of(queue)).VarInt(queue.Counters.Enqueued));

    /// <summary>Only the settings change it. The account's revision changes with each transfer.</summary>
    public static long Of(LedgerAccount account) => OfLedgerSettings(account.IsIssuer, account.LowBalance);

    public static long OfLedgerSettings(bool isIssuer, long? lowBalance) =>
        Digest(new ByteWriter().Bool(isIssuer).OptionalInt64(lowBalance));

    public static long Of(DocumentCollection collection) => Digest(new ByteWriter()
        .VarInt(DefinitionRevision.Of(collection))
        .VarInt(collection.Count)
        .VarInt(collection.LastSequence));

    /// <summary>A passkey's values are left out, because each sign-in changes its counter.</summary>
    /// <param name="owned">The account's entries, of each kind in the order of their names.</param>
    public static long Of(AccessEntry account, IEnumerable<AccessEntry> owned)
    {
        var writer = new ByteWriter().VarInt(DefinitionRevision.Of(account));
        foreach (var entry in owned.Where(entry => Credentials.Contains(entry.Kind)).OrderBy(entry => entry.Kind))
        {
            writer.Byte((byte)entry.Kind).String(entry.Name).Time(entry.CreatedAt);

            // A new password keeps its entry. Its hash has a secret salt, so the digest cannot test a guess.
            if (entry.Kind == AccessKind.Password)
            {
                writer.List(entry.Values, (to, value) => to.String(value));
            }
        }

        return Digest(writer);
    }

    /// <summary>The accounts that have each role, in the order of their names.</summary>
    public static ILookup<string, string> HoldersOfRoles(AccessTable access) => access.All(AccessKind.Account)
        .SelectMany(account => account.Values, (account, role) => (Role: role, Account: account.Name))
        .ToLookup(each => each.Role, each => each.Account, StringComparer.Ordinal);

    public static long OfRole(AccessEntry role, ILookup<string, string> holders) => Digest(new ByteWriter()
        .VarInt(DefinitionRevision.Of(role))
        .List(holders[role.Name].ToList(), (to, account) => to.String(account)));

    /// <summary>The version is not enough: it begins at 1 again after a deletion.</summary>
    public static long Of(Procedure procedure) => Digest(new ByteWriter().VarInt(procedure.Revision));

    /// <summary>It covers the steps that have begun. Retries and heartbeats change only the run's revision.</summary>
    public static long Of(WorkflowRun run) => Digest(new ByteWriter()
        .VarInt(run.Number)
        .Byte((byte)run.Status)
        .List(run.Steps.ToList(), (to, step) => to.Bool(step.Attempts > 0)));
}
