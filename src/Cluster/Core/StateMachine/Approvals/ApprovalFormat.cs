namespace Quorate.Core.StateMachine.Approvals;

/// <summary>The bytes of everything about approvals: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class ApprovalFormat
{
    public const byte ApprovalTag = 103;
    public const byte ProposalTag = 105;
    public const byte LastIdTag = 106;
    private const int ProposalsSince = 6;

    private const int Since = 4;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                221,
                (ref reader) => new ApprovalOpen(
                    reader.String(), reader.String(), reader.OwnedBytes(), reader.String(), ReadNames(ref reader), (int)reader.VarInt(), reader.VarInt()),
                (writer, open) => writer
                    .String(open.Account).String(open.Subject).Json(open.Content.Span).String(open.Fingerprint)
                    .List(open.Voters, WriteName).VarInt(open.Quorum).VarInt(open.TtlMs),
                since: Since)
            .Add(222, (ref reader) => new ApprovalVote(reader.VarInt(), reader.String(), reader.Bool()), (writer, vote) => writer.VarInt(vote.Id).String(vote.Account).Bool(vote.Agrees), since: Since)
            .Add(223, (ref reader) => new ApprovalUse(reader.String(), reader.String()), (writer, use) => writer.String(use.Account).String(use.Fingerprint), since: Since)
            .Add(
                210,
                (ref reader) => new ProposalOpen(
                    reader.String(), reader.String(), reader.OwnedBytes(), reader.OwnedBytes(), ReadNames(ref reader), (int)reader.VarInt(), reader.VarInt(),
                    reader.Bool()),
                (writer, open) => writer
                    .String(open.Account).String(open.Subject).Json(open.Content.Span).Item(open.Change, WriteChange)
                    .List(open.Voters, WriteName).VarInt(open.Quorum)
                    .VarInt(open.TtlMs).Bool(open.CommitsByItself),
                since: ProposalsSince)
            .Add(211, (ref reader) => new ProposalClose(reader.VarInt(), reader.Bool()), (writer, close) => writer.VarInt(close.Id).Bool(close.Commits), since: ProposalsSince);
        results
            .Add(221, (ref reader) => new ApprovalResult.Waits(reader.VarInt()), (writer, waits) => writer.VarInt(waits.Id))
            .Add(222, (ref reader) => new ApprovalResult.Voted((int)reader.VarInt()), (writer, voted) => writer.VarInt(voted.Missing))
            .Add(223, (ref _) => new ApprovalResult.Rejected())
            .Add(224, (ref _) => new ApprovalResult.NotFound())
            .Add(225, (ref _) => new ApprovalResult.NoVote())
            .Add(226, (ref _) => new ApprovalResult.Used())
            .Add(
                210,
                (ref reader) => new ApprovalResult.Stands(reader.VarInt(), reader.OneOf<ProposalStatus>(), (int)reader.VarInt()),
                (writer, stands) => writer.VarInt(stands.Id).Byte((byte)stands.Status).VarInt(stands.Missing))
            .Add(211, (ref reader) => new ApprovalResult.Conflict(reader.OneOf<ProposalStatus>()), (writer, conflict) => writer.Byte((byte)conflict.Status));
    }

    public static void Write(ByteWriter writer, Approval approval) => writer
        .VarInt(approval.Id).String(approval.Account).String(approval.Subject).Bytes(approval.Content.Span).String(approval.Fingerprint).List(approval.Voters, WriteName).VarInt(approval.Quorum)
        .List(approval.Agreed, WriteName).OptionalString(approval.Reason).Time(approval.CreatedAt).Lease(approval.ExpiresAt);

    public static Approval ReadApproval(ref ByteReader reader) => new(
        reader.VarInt(), reader.String(), reader.String(), reader.Bytes().ToArray(), reader.String(), ReadNames(ref reader), (int)reader.VarInt(),
        ReadNames(ref reader), reader.OptionalString(), reader.Time(), reader.Lease());

    public static void WriteProposal(ByteWriter writer, Approval approval) => writer.Item(approval, Write).Item(approval.Proposal!, (_, proposal) => writer
        .Byte((byte)proposal.Status).Bytes(proposal.Change.Span).Bool(proposal.CommitsByItself).List(proposal.Refused, WriteName)
        .Optional(proposal.Refusal, StateFormats.Results.Write)).Item(approval.Member, WriteMember);

    public static void WriteRequest(ByteWriter writer, Approval approval) => writer.Item(approval, Write).Item(approval.Member, WriteMember);

    /// <summary>Ends a snapshot record of a Byzantine cluster. In other clusters it takes no bytes.</summary>
    public static void WriteMember(ByteWriter writer, string? member) => _ = member is null ? writer : writer.String(member);

    public static string? ReadMember(ref ByteReader reader) => reader.Remaining > 0 ? reader.String() : null;

    public static Proposal ReadProposal(ref ByteReader reader) =>
        new(reader.OneOf<ProposalStatus>(), reader.Bytes().ToArray(), reader.Bool(), ReadNames(ref reader), reader.Optional(StateFormats.Results.Read));

    public static string[] ReadNames(ref ByteReader reader) => reader.List((ref each) => each.String());

    public static void WriteName(ByteWriter writer, string name) => writer.String(name);

    /// <summary>The change is an encoded transaction, whose JSON values have a canonical form too.</summary>
    private static void WriteChange(ByteWriter writer, ReadOnlyMemory<byte> change)
    {
        try
        {
            var reader = new ByteReader(change);
            if (writer.IsCanonical && StateFormats.Commands.Read(ref reader) is Transactions.Transaction transaction)
            {
                StateFormats.Commands.Write(writer, transaction);
                return;
            }
        }
        catch (FormatException)
        {
            // Committing the proposal reports the error.
        }

        writer.Bytes(change.Span);
    }
}
