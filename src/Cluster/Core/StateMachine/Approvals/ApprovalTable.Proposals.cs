using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Approvals;

/// <summary>Proposals: approvals with named voters, of whom a minority can be outvoted.</summary>
public sealed partial class ApprovalTable
{
    /// <summary>How long a proposal is kept after its end: a week.</summary>
    public const long KeepMs = 7 * 86_400_000;

    private readonly CowTree<long, Approval> _proposals = new(
        Comparer<long>.Default, each => SizeOf(each.Subject, each.Content) + each.Proposal!.Change.Length + each.Voters.Sum(voter => 4L * voter.Length));

    // One entry may open several proposals, so ids can be ahead of the log.
    private long _lastId;

    /// <summary>Is told the id of each proposal that ends, but for <see cref="TryWithdraw"/>.</summary>
    internal Action<long, ApplyContext>? ProposalEnded { get; set; }

    public Approval? GetProposal(long id) => _proposals.TryGet(id, out var proposal) ? proposal : null;

    /// <summary>Oldest first. The table must not change meanwhile.</summary>
    public IEnumerable<Approval> Proposals(long after = 0) => _proposals.From(after + 1).Select(pair => pair.Value);

    internal Approval Open(ProposalOpen open, string? member, in ApplyContext context) => Change(
        new Approval(NextId(context), open.Account, open.Subject, open.Content, Fingerprint: "", open.Voters, open.Quorum, [], context.Reason, context.Time,
            context.Lease.AddMs(open.TtlMs))
        {
            Proposal = new Proposal(ProposalStatus.Pending, open.Change, open.CommitsByItself, [], Refusal: null),
            Member = member,
        },
        context);

    internal bool TryWithdraw(long id, in ApplyContext context)
    {
        if (GetProposal(id) is not { Proposal.IsOpen: true } open)
        {
            return false;
        }

        Close(open, ProposalStatus.Withdrawn, context);
        return true;
    }

    internal CommandResult Apply(ProposalClose close, ClusterState state, in ApplyContext context) => (GetProposal(close.Id), close.Commits) switch
    {
        (null, _) => new ApprovalResult.NotFound(),
        ({ Proposal.Status: ProposalStatus.Approved } approved, true) => Commit(approved, state, context),
        ({ Proposal.IsOpen: true } open, false) => Decide(open, ProposalStatus.Withdrawn, context),
        ({ Proposal.Status: ProposalStatus.Committed } committed, true) => Standing(committed),
        ({ Proposal.Status: ProposalStatus.Withdrawn } withdrawn, false) => Standing(withdrawn),
        ({ } other, _) => new ApprovalResult.Conflict(other.Proposal!.Status),
    };

    /// <summary>Does what follows from the votes so far.</summary>
    internal CommandResult Count(Approval approval, ClusterState state, in ApplyContext context)
    {
        var proposal = approval.Proposal!;
        return approval.IsGiven && proposal.CommitsByItself ? Commit(approval, state, context)
            : approval.Voters.Count - proposal.Refused.Count < approval.Quorum ? Decide(approval, ProposalStatus.Rejected, context)
            : Standing(Change(approval with { Proposal = proposal with { Status = approval.IsGiven ? ProposalStatus.Approved : ProposalStatus.Pending } }, context));
    }

    private static ApprovalResult.Stands Standing(Approval approval) => new(approval.Id, approval.Proposal!.Status, approval.Missing);

    private static CommandResult Carry(ReadOnlyMemory<byte> change, string? member, ClusterState state, in ApplyContext context)
    {
        Command command;
        try
        {
            var reader = new ByteReader(change);
            command = StateFormats.Commands.Read(ref reader);
        }
        catch (FormatException error)
        {
            return new CommandResult.Malformed(error.Message);
        }

        if (command is not Transaction { Else: [] } transaction)
        {
            return new CommandResult.Malformed("the change is no transaction with one branch");
        }

        var result = state.Formats.Refuse(transaction) ?? state.AdmitFor(member, transaction, context);
        if (result is CommandResult.TransactionDone { Succeeded: true })
        {
            context.Events.Add(new ProposalCommitted(context.Index, transaction));
        }

        return result;
    }

    private long NextId(in ApplyContext context) => _lastId = Math.Max(_lastId + 1, context.Index);

    /// <summary>A vote is final: the same again changes nothing, and another is refused.</summary>
    private CommandResult Vote(Approval approval, Proposal proposal, ApprovalVote vote, ClusterState state, in ApplyContext context)
    {
        var (same, other) = vote.Agrees ? (approval.Agreed, proposal.Refused) : (proposal.Refused, approval.Agreed);
        return same.Contains(vote.Account) ? Standing(approval)
            : other.Contains(vote.Account) || !proposal.IsOpen ? new ApprovalResult.Conflict(proposal.Status)
            : Count(vote.Agrees ? approval with { Agreed = [.. same, vote.Account] } : approval with { Proposal = proposal with { Refused = [.. same, vote.Account] } }, state, context);
    }

    private ApprovalResult.Stands Commit(Approval approval, ClusterState state, in ApplyContext context) =>
        approval.Proposal is { Change.IsEmpty: false } proposal
        && Carry(proposal.Change, approval.Member, state, context with { Reason = approval.Reason })
            is not CommandResult.TransactionDone { Succeeded: true } and var refusal
            ? Decide(approval with { Proposal = proposal with { Refusal = refusal } }, ProposalStatus.Failed, context)
            : Decide(approval, ProposalStatus.Committed, context);

    private ApprovalResult.Stands Decide(Approval approval, ProposalStatus status, in ApplyContext context)
    {
        var closed = Close(approval, status, context);
        ProposalEnded?.Invoke(approval.Id, context);
        return Standing(closed);
    }

    private Approval Close(Approval approval, ProposalStatus status, in ApplyContext context)
    {
        _expiry.Remove(approval.ExpiresAt, approval.Id);
        return Change(approval with { ExpiresAt = context.Lease.AddMs(KeepMs), Proposal = approval.Proposal! with { Status = status, Change = default } }, context);
    }
}
