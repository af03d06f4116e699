using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Approvals;

public enum ProposalStatus : byte
{
    Pending = 1,

    /// <summary>It has its quorum, and waits to be committed.</summary>
    Approved = 2,
    Committed = 3,

    /// <summary>So many said no that the quorum is out of reach.</summary>
    Rejected = 4,
    Expired = 5,
    Withdrawn = 6,

    /// <summary>It had its quorum, but its change could not be carried out. Nothing of it was.</summary>
    Failed = 7,
}

/// <summary>What makes an <see cref="Approval"/> a proposal: the state machine itself carries it out, and remembers how it ended.</summary>
/// <param name="Change">See <see cref="ProposalOpen"/>.</param>
/// <param name="Refused">Who has said no.</param>
/// <param name="Refusal">Why it has failed: what its transaction was answered.</param>
public sealed record Proposal(ProposalStatus Status, ReadOnlyMemory<byte> Change, bool CommitsByItself, IReadOnlyList<string> Refused, CommandResult? Refusal)
{
    public bool IsOpen => Status is ProposalStatus.Pending or ProposalStatus.Approved;
}

/// <summary>Proposes a change. Votes are <see cref="ApprovalVote"/>s.</summary>
/// <param name="Account">Who proposes; empty: a workflow.</param>
/// <param name="Content">What the voters are shown.</param>
/// <param name="Change">The transaction that is carried out, from <see cref="Encode"/>; empty: none.</param>
/// <param name="Voters">Only they may vote.</param>
/// <param name="CommitsByItself">In the entry that gives it its quorum; else by a <see cref="ProposalClose"/>.</param>
public sealed record ProposalOpen(
    string Account, string Subject, ReadOnlyMemory<byte> Content, ReadOnlyMemory<byte> Change, IReadOnlyList<string> Voters, int Quorum, long TtlMs, bool CommitsByItself) : Command
{
    private const int MaxVoters = 100;

    public static ReadOnlyMemory<byte> Encode(Transaction change) => CommandCodec.Body(change);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.Approvals.Count(state.Approvals.Open(this, state.Signer, context), state, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => ApprovalTable.SizeOf(Subject, Content) + Change.Length;

    internal override void Declare(Footprint footprint)
    {
        DeclareBallot(footprint, Voters, Quorum).Alone().Writes(footprint.State.Approvals, Subject).Text(Account, Footprint.MaxLabelLength, "account")
            .Json(Content, "content").Require(Content.Span is [(byte)'{', ..], "content").Range(TtlMs, 1, Footprint.YearMs, "ttlMs");

        // The proposer chooses the voters, so their votes add nothing to the proposer's own rights.
        _ = CommandCodec.TryDecodeBody(Change) is Transaction { Else: [] } change && footprint.State.Formats.Refuse(change) is null
            ? footprint.Includes(change)
            : footprint.Require(Change.IsEmpty, "change");
    }

    internal override IEnumerable<StateItem> Created(CommandResult result) =>
        result is ApprovalResult.Stands opened ? [ApprovalTable.ItemOf(opened.Id, isProposal: true)] : [];

    internal static Footprint DeclareBallot(Footprint footprint, IReadOnlyList<string> voters, int quorum) => footprint
        .Each(voters, 0, MaxVoters, "voters", voter => footprint.Name(voter, "voters"))
        .Require(voters.Distinct().Count() == voters.Count, "voters").Range(quorum, Math.Min(voters.Count, 1), voters.Count, "quorum");
}

/// <summary>Commits a proposal that has its quorum, or withdraws one that is open.</summary>
public sealed record ProposalClose(long Id, bool Commits) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Approvals.Apply(this, state, context);

    internal override void Declare(Footprint footprint) => footprint.Alone(when: Commits || !footprint.State.Consortium.IsolatesMembers)
        .BelongsTo(footprint.State.Approvals.GetProposal(Id)?.Member, "proposal");
}

/// <summary>The change of a proposal was carried out. The state keeps it no longer.</summary>
/// <param name="Index">The entry of the log that did it.</param>
public sealed record ProposalCommitted(long Index, Transaction Change) : StateEvent;
