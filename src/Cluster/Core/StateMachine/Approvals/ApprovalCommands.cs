namespace Quorate.Core.StateMachine.Approvals;

/// <summary>Asks others to agree to something. Who has asked for the very same already does not ask again.</summary>
/// <param name="Account">Who asks. He has no vote himself.</param>
/// <param name="Subject">What for, in the words of whoever carries it out.</param>
/// <param name="Content">The rest of what they agree to.</param>
/// <param name="Fingerprint">Identifies exactly what they agree to.</param>
/// <param name="Voters">Who may vote; empty: everybody else.</param>
/// <param name="Quorum">Votes that it takes, from 1.</param>
/// <param name="TtlMs">How long they have for it, and whoever asked for making use of it.</param>
public sealed record ApprovalOpen(
    string Account, string Subject, ReadOnlyMemory<byte> Content, string Fingerprint, IReadOnlyList<string> Voters, int Quorum, long TtlMs) : Command
{
    /// <summary>Finding a request reads all of them.</summary>
    internal const int MaxOpen = 4096;

    private const int MaxVoters = 256;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Approvals.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => ApprovalTable.SizeOf(Subject, Content);

    internal override void Declare(Footprint footprint) => footprint.Alone().Limited(footprint.State.Approvals, ItemKind.Part, MaxOpen)
        .Range(Voters.Count, 0, MaxVoters, "voters")
        .Text(Account + Fingerprint, Footprint.MaxLabelLength, "account").Range(TtlMs, 1, Footprint.YearMs, "ttlMs").Work += 16 * MaxOpen;

    internal override IEnumerable<StateItem> Created(CommandResult result) =>
        result is ApprovalResult.Waits waits ? [ApprovalTable.ItemOf(waits.Id, isProposal: false)] : [];
}

/// <summary>Agrees, or says no. One no ends a request; a proposal ends when its quorum is out of reach.</summary>
public sealed record ApprovalVote(long Id, string Account, bool Agrees) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Approvals.Apply(this, state, context);

    internal override void Declare(Footprint footprint)
    {
        footprint.Alone().Text(Account, Footprint.MaxLabelLength, "voter");

        // A request can have any number of votes, and each vote copies the earlier ones.
        if (Agrees && footprint.State.Approvals.Get(Id) is { } request)
        {
            footprint.Items.Add((ApprovalTable.ItemOf(Id, isProposal: false), ItemUse.Stores));
            footprint.Work += (long)StateSize.Item * request.Agreed.Count;
        }
    }
}

/// <summary>Uses an approval, which is single-use.</summary>
public sealed record ApprovalUse(string Account, string Fingerprint) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Approvals.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Alone().Work += 16 * ApprovalOpen.MaxOpen;
}

/// <summary>What became of a command about approvals. A closed hierarchy; <see cref="ApprovalFormat"/> knows every case.</summary>
public abstract record ApprovalResult : CommandResult
{
    /// <summary>It waits for votes.</summary>
    public sealed record Waits(long Id) : ApprovalResult;

    /// <param name="Missing">Votes that are still missing; 0: whoever asked may go on.</param>
    public sealed record Voted(int Missing) : ApprovalResult;

    /// <summary>Somebody said no.</summary>
    public sealed record Rejected : ApprovalResult;

    /// <summary>There is no such approval: it was used, rejected, or nobody voted in time.</summary>
    public sealed record NotFound : ApprovalResult;

    /// <summary>Who asks has no vote, nor has whoever was not named.</summary>
    public sealed record NoVote : ApprovalResult;

    public sealed record Used : ApprovalResult;

    /// <summary>Where a proposal stands afterwards.</summary>
    public sealed record Stands(long Id, ProposalStatus Status, int Missing) : ApprovalResult;

    /// <summary>The proposal is in no state for it, or the voter has voted otherwise.</summary>
    public sealed record Conflict(ProposalStatus Status) : ApprovalResult;
}

/// <summary>Somebody asks for an approval, has voted, or it has ended.</summary>
public sealed record ApprovalChanged(long Id) : StateEvent;
