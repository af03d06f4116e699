using static Quorate.Dashboard.Hosting.Definitions;

namespace Quorate.Dashboard.Hosting;

/// <summary>
/// The facts to which each kind of destructive dialog is bound. A deletion that loses only a definition uses
/// <see cref="Definitions"/>. A target without a shown state is read when its dialog opens.
/// </summary>
internal static class Targets
{
    /// <summary>Lists leave larger values out, so a row and a read of the same key would differ.</summary>
    private const int MaxShownBytes = 1024;

    /// <summary>An object that cannot change under its id, or an action that depends on no stored object.</summary>
    public static Definition Immutable(QuorateClient client, string id) => Shown(client, id, id);

    /// <summary>Facts of a live page that the cluster cannot check, such as a prediction about its quorum.</summary>
    public static Definition Shown(QuorateClient client, string name, object facts)
    {
        var state = State(revision: null, facts) with { Stored = facts };
        return new Definition(client, name, state, () => Task.FromResult<DefinitionState?>(state));
    }

    public static Definition Key(QuorateClient client, string key, KeyView? shown) => Of(
        client, key, shown, () => client.GetKeyAsync(key),
        view => State(view.Revision, new { view.Revision, view.Size, Value = Small(view.Value, view.Size) }));

    public static Definition Cached(QuorateClient client, string key, CacheView? shown) => Of(
        client, key, shown, () => client.GetCachedAsync(key, fresh: true),
        view => State(view.Revision, new { view.Revision, view.Size, Value = Small(view.Value, view.Size) }));

    public static Definition Document(QuorateClient client, string collection, string key, DocumentView? shown) => Of(
        client, key, shown, () => client.GetDocumentAsync(collection, key),
        view => State(revision: null, new { view.Rev, view.Value }) with { Tag = view.Rev });

    public static Definition Collection(QuorateClient client, string name) => Of(
        client, name, shown: null, () => client.GetCollectionAsync(name),
        view => State(view.ContentRevision, new { view.Documents, view.Bytes, view.ConflictStrategy, view.CreatedAt })
            with { RevisionWithoutTraffic = view.Revision }).Busy();

    public static Definition Blob(QuorateClient client, BlobView shown) => Of(
        client, shown.Id, shown,
        () => FindAsync(client.ListBlobsAsync(shown.Id, limit: 1), blob => blob.Id == shown.Id),
        blob => State(revision: null, new { blob.Size, blob.Sha256, blob.ModifiedAt }) with { Tag = blob.Sha256 });

    /// <summary>The request carries the upload's number.</summary>
    public static Definition Upload(QuorateClient client, string id) => Of(
        client, id, shown: null, () => client.GetBlobUploadAsync(id),
        upload => State(revision: null, new { upload.Upload, upload.Received, upload.StartedAt }));

    /// <summary>A lock without a holder counts as gone.</summary>
    public static Definition Lock(QuorateClient client, string name, LockView? shown) => Of(
        client, name, Held(shown), async () => Held(await client.GetLockAsync(name))!,
        view => State(
            view.FencingToken,
            new { Holders = List(view.Holders.Select(holder => holder.Owner)), view.FencingToken }));

    /// <summary>The request carries the leader's name and token.</summary>
    public static Definition Leader(QuorateClient client, string election, ElectionLeader? shown) => Of(
        client, election, shown, async () => (await client.GetElectionAsync(election)).Leader!,
        leader => State(revision: null, new { Leader = leader.Candidate, leader.FencingToken }));

    public static Definition Barrier(QuorateClient client, BarrierView shown) => Of(
        client, shown.Name, shown, () => client.GetBarrierAsync(shown.Name),
        view => State(view.Revision, new { Waiting = Parties(view.Waiting), Inside = Parties(view.Inside) }));

    public static Definition Session(QuorateClient client, SessionView session) => Of(
        client, session.Name ?? session.Id, shown: null, async () => (await client.GetSessionAsync(session.Id)).Holdings!,
        held => State(held.Revision, new { held.Locks, held.Keys, held.Candidacies })).Busy();

    public static Definition Queue(QuorateClient client, string name) => Of(
        client, name, shown: null, () => client.GetQueueAsync(name),
        view => State(
            view.ContentRevision,
            new { view.Ready, view.Delayed, view.InFlight, view.Dead, view.Counters.Enqueued, view.Configuration })
            with { RevisionWithoutTraffic = view.Revision }).Busy();

    /// <summary>
    /// The messages that a dry run has counted. Later messages do not change the target, because the request leaves
    /// them alone.
    /// </summary>
    public static Definition Messages(QuorateClient client, string queue, Func<Task<CountedMessages>> count) =>
        Of(client, queue, shown: null, count, _ => State(revision: null, queue)) with { IsReadOnce = true };

    public static Definition Account(QuorateClient client, AccountView shown) => Of(
        client, shown.Name, shown, () => client.GetAccountAsync(shown.Name),
        account => State(
            account.ContentRevision,
            new
            {
                Roles = List(account.Roles),
                Tokens = List(account.Tokens.Select(token => token.Id)),
                Passkeys = List(account.Passkeys.Select(passkey => passkey.Label)),
                account.HasPassword,
            }));

    public static Definition Role(QuorateClient client, RoleView shown) => Of(
        client, shown.Name, shown, () => FindAsync(client.ListRolesAsync(), role => role.Name == shown.Name),
        role => State(role.ContentRevision, new { Grants = List(role.Grants.Select(TextOf)), role.Accounts }));

    public static Definition LedgerAccount(QuorateClient client, LedgerAccountView shown) => Of(
        client, shown.Name, shown, () => client.GetLedgerAccountAsync(shown.Name),
        view => State(view.Revision, new { view.Balance, view.Issuer, view.LowBalance, view.ModifiedAt }));

    public static Definition Meter(QuorateClient client, string prefix, LedgerMeterView? shown) => Of(
        client, prefix, shown, () => client.GetLedgerMeterAsync(prefix),
        view => State(view.Revision, new { view.Account, view.To, view.PricePerByte, Areas = List(view.Areas) }));

    public static Definition Procedure(QuorateClient client, ProcedureView shown) => Of(
        client, shown.Name, shown, () => client.GetProcedureAsync(shown.Name),
        view => State(view.ContentRevision, new { view.Version, view.Author, view.Source }));

    public static Definition Workflow(QuorateClient client, WorkflowView shown) => Of(
        client, shown.Name, shown, () => client.GetWorkflowAsync(shown.Name),
        view => State(view.Revision, new { view.Version, Steps = List(view.Steps.Select(step => step.Name)) }));

    public static Definition Run(QuorateClient client, RunView shown) => Of(
        client, shown.Id, shown, () => client.GetRunAsync(shown.Workflow, shown.Id),
        run => State(run.ContentRevision, new { run.Status, run.StartedAt, Begun = BegunSteps(run) }));

    /// <summary>The change of a proposal is fixed, and the cluster cannot withdraw one that has ended.</summary>
    public static Definition Proposal(QuorateClient client, ProposalView shown) => Of(
        client, shown.Subject, shown, () => client.GetProposalAsync(shown.Id),
        view => State(revision: null, new { view.Status, Agreed = List(view.Agreed) }));

    public static Definition DeletionGuard(QuorateClient client, DeletionGuardView shown) => Of(
        client, shown.Collection, shown,
        () => FindAsync(client.ListDeletionGuardsAsync(shown.Region), guard => guard.Collection == shown.Collection),
        guard => State(guard.Revision, new { guard.Held, guard.Since, Origins = List(guard.Origins) }));

    public static Definition ReadReplica(QuorateClient client, string id) => Of(
        client, id, shown: null,
        async () => (await client.GetSyncStatusAsync()).Followers.FirstOrDefault(replica => replica.Id == id)!,
        replica => State(replica.Revision, new { replica.State, replica.Sequence, replica.RegisteredAt }));

    /// <summary>The gateway rejects a removal that would cost the quorum, whatever the dialog has shown.</summary>
    public static Definition Member(QuorateClient client, string id) => Of(
        client, id, shown: null, () => client.RemoveMemberAsync(id, dryRun: true),
        change => State(
            revision: null,
            new { Voters = List(change.After.Voters), change.After.FaultTolerance, change.Warnings }));

    /// <summary>
    /// The state that an approved request would replace. The gateway checks it when the request is sent again.
    /// </summary>
    public static Definition Approval(QuorateClient client, ApprovalView approval) => Of<PlannedChange[]>(
        client, Uri.UnescapeDataString(approval.Request), shown: null,
        async () => await PlannedChanges.OfAsync(client, approval) is { } change ? [change] : [],
        changes => State(revision: null, new { Current = changes.FirstOrDefault()?.Before })) with
    {
        CanBeBusy = approval.Request.StartsWith($"DELETE {Routes.Queues}/", StringComparison.Ordinal),
    };

    private static Definition Busy(this Definition target) => target with { CanBeBusy = true };

    private static JsonElement? Small(JsonElement? value, int size) => size <= MaxShownBytes ? value : null;

    private static LockView? Held(LockView? view) => view is { Holders.Count: > 0 } ? view : null;

    private static string Parties(IEnumerable<BarrierMember> members) => List(members.Select(member => member.Party));

    private static string BegunSteps(RunView run) =>
        List(run.Steps.Where(step => step.Attempts > 0).Select(step => step.Definition.Name));
}

/// <summary>The result of the dry run of a purge, a redrive or a requeue.</summary>
internal sealed record CountedMessages(long Count, string? AsOf)
{
    /// <summary>Whether the messages are those of an earlier request for approval.</summary>
    public bool IsEarlier { get; init; }
}
