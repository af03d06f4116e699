namespace Quorate.Core.StateMachine.Approvals;

/// <param name="Id">Greater than that of every approval before it.</param>
/// <param name="Agreed">Who has agreed, in the order of their votes.</param>
/// <param name="ExpiresAt">When it ends, approved or not; of a proposal that has ended: when it is forgotten.</param>
public sealed record Approval(
    long Id,
    string Account,
    string Subject,
    ReadOnlyMemory<byte> Content,
    string Fingerprint,
    IReadOnlyList<string> Voters,
    int Quorum,
    IReadOnlyList<string> Agreed,
    string? Reason,
    HlcTimestamp CreatedAt,
    LeaseTime ExpiresAt)
{
    public bool IsGiven => Agreed.Count >= Quorum;

    public int Missing => Math.Max(0, Quorum - Agreed.Count);

    /// <summary>Null: it is for a request, which whoever asked sends again.</summary>
    public Proposal? Proposal { get; init; }

    /// <summary>In a Byzantine cluster, the member that opened it, or that defined the workflow that did.</summary>
    public string? Member { get; init; }

    /// <summary>
    /// The name under which a person of a member votes; null if the person has no vote. In a proposal, <c>member::person</c> names a person of any member,
    /// and a plain name a person of <see cref="Member"/>.
    /// </summary>
    public string? VoterFor(string? member, string person) =>
        Member is null || Proposal is null ? (MayVote(person) ? person : null)
        : $"{member}::{person}" is var qualified && MayVote(qualified) ? qualified
        : member == Member && !person.Contains("::", StringComparison.Ordinal) && MayVote(person) ? person
        : null;

    /// <summary>Nobody is the second person for a request of their own.</summary>
    public bool MayVote(string account) => Proposal is null ? account != Account && (Voters.Count == 0 || Voters.Contains(account)) : Voters.Contains(account);
}

/// <summary>What several people have to agree to, before it is done: a request that a gateway holds up, or a proposal.</summary>
public sealed partial class ApprovalTable : StateTable
{
    private const string AreaName = "proposals";

    private readonly CowTree<long, Approval> _approvals = new(Comparer<long>.Default, approval => SizeOf(approval.Subject, approval.Content));
    private readonly ExpiryIndex<long> _expiry = new(Comparer<long>.Default);

    internal override long Size => _approvals.Bytes + _proposals.Bytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    internal override StateFormat? Format => ApprovalFormat.Declare;

    /// <summary>In a Byzantine cluster, the member whose requests are visible. All members share the proposals.</summary>
    internal string? Member { get; set; }

    public Approval? Get(long id) => _approvals.TryGet(id, out var approval) && approval.Member == Member ? approval : null;

    /// <summary>Oldest first. The table must not change meanwhile.</summary>
    public IEnumerable<Approval> All() => _approvals.From(0).Select(pair => pair.Value).Where(approval => approval.Member == Member);

    /// <summary>What somebody has asked for; null when he has not.</summary>
    public Approval? Find(string account, string fingerprint) => All().FirstOrDefault(approval => approval.Account == account && approval.Fingerprint == fingerprint);

    internal static long SizeOf(string subject, ReadOnlyMemory<byte> content) => StateSize.Of(subject) + content.Length;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(ApprovalFormat.ApprovalTag, _approvals.Freeze(), ApprovalFormat.WriteRequest)
        .Concat(SnapshotRecord.Of(ApprovalFormat.ProposalTag, _proposals.Freeze(), ApprovalFormat.WriteProposal)).Concat(SnapshotRecord.OfCounter(ApprovalFormat.LastIdTag, _lastId));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case ApprovalFormat.ApprovalTag or ApprovalFormat.ProposalTag:
                Store(ApprovalFormat.ReadApproval(ref reader) with
                {
                    Proposal = tag == ApprovalFormat.ProposalTag ? ApprovalFormat.ReadProposal(ref reader) : null,
                    Member = ApprovalFormat.ReadMember(ref reader),
                });
                return true;
            case ApprovalFormat.LastIdTag:
                _lastId = reader.VarInt();
                return true;
            default:
                return false;
        }
    }

    internal CommandResult Apply(ApprovalOpen open, in ApplyContext context)
    {
        if (Find(open.Account, open.Fingerprint) is { } known)
        {
            return new ApprovalResult.Waits(known.Id);
        }

        var id = context.Rules.NumbersApprovals ? NextId(context) : context.Index;
        var approval = new Approval(
            id, open.Account, open.Subject, open.Content, open.Fingerprint, open.Voters, open.Quorum, [], context.Reason, context.Time,
            context.Lease.AddMs(open.TtlMs));
        Change(approval with { Member = Member }, context);
        return new ApprovalResult.Waits(id);
    }

    internal CommandResult Apply(ApprovalVote vote, ClusterState state, in ApplyContext context)
    {
        if ((Get(vote.Id) ?? GetProposal(vote.Id)) is not { } approval)
        {
            return new ApprovalResult.NotFound();
        }

        if (approval.VoterFor(Member, vote.Account) is not { } voter)
        {
            return new ApprovalResult.NoVote();
        }

        if (approval.Proposal is { } proposal)
        {
            return Vote(approval, proposal, vote with { Account = voter }, state, context);
        }

        if (!vote.Agrees)
        {
            End(approval, context);
            return new ApprovalResult.Rejected();
        }

        if (!approval.Agreed.Contains(vote.Account))
        {
            approval = Change(approval with { Agreed = [.. approval.Agreed, vote.Account] }, context);
        }

        return new ApprovalResult.Voted(approval.Missing);
    }

    internal CommandResult Apply(ApprovalUse use, in ApplyContext context)
    {
        if (Find(use.Account, use.Fingerprint) is not { IsGiven: true } approval)
        {
            return new ApprovalResult.NotFound();
        }

        End(approval, context);
        return new ApprovalResult.Used();
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var id))
        {
            if (GetProposal(id) is { Proposal.IsOpen: true } open)
            {
                Decide(open, ProposalStatus.Expired, context);
            }
            else if (OfAnyMember(id) is { } over)
            {
                End(over, context);
            }
        }
    }

    internal override string Area => AreaName;

    internal static StateItem ItemOf(long id, bool isProposal) => new(AreaName, "", isProposal ? ItemKind.Whole : ItemKind.Part, Number: id);

    internal override long? Measure(StateItem item) => OfAnyMember(item.Number) is { } found
        ? SizeOf(found.Subject + found.Reason, found.Content) + found.Voters.Concat(found.Agreed).Sum(voter => 4L * voter.Length)
            + (found.Proposal?.Change.Length ?? 0) + (found.Proposal?.Refusal is { } refusal ? ResultCodec.Measure(new ByteWriter(), refusal) : 0)
        : null;

    private Approval? OfAnyMember(long id) => _approvals.TryGet(id, out var approval) ? approval : GetProposal(id);

    private CowTree<long, Approval> TreeOf(Approval approval) => approval.Proposal is null ? _approvals : _proposals;

    private Approval Change(Approval approval, in ApplyContext context)
    {
        Store(approval);
        context.Events.Add(new ApprovalChanged(approval.Id));
        return approval;
    }

    private void Store(Approval approval)
    {
        TreeOf(approval).Set(approval.Id, approval);
        _expiry.Add(approval.ExpiresAt, approval.Id);
    }

    private void End(Approval approval, in ApplyContext context)
    {
        TreeOf(approval).Remove(approval.Id);
        _expiry.Remove(approval.ExpiresAt, approval.Id);
        context.Events.Add(new ApprovalChanged(approval.Id));
    }
}
