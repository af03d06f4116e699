namespace Quorate.Core.StateMachine.Elections;

/// <summary>The bytes of everything about elections: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class ElectionFormat
{
    public const byte ElectionTag = 52;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                100,
                (ref reader) => new ElectionCampaign(reader.String(), reader.String(), reader.OwnedBytes(), reader.OptionalInt64(), reader.OptionalInt64()),
                (writer, campaign) => writer
                    .String(campaign.Name).String(campaign.Candidate).Json(campaign.Value.Span).OptionalInt64(campaign.TtlMs).OptionalInt64(campaign.Session))
            .Add(
                101,
                (ref reader) => new ElectionRenew(reader.String(), reader.String(), reader.VarInt()),
                (writer, renew) => writer.String(renew.Name).String(renew.Candidate).VarInt(renew.Token))
            .Add(
                102,
                (ref reader) => new ElectionProclaim(reader.String(), reader.String(), reader.VarInt(), reader.OwnedBytes()),
                (writer, proclaim) => writer.String(proclaim.Name).String(proclaim.Candidate).VarInt(proclaim.Token).Json(proclaim.Value.Span))
            .Add(
                103,
                (ref reader) => new ElectionResign(reader.String(), reader.String(), reader.OptionalInt64()),
                (writer, resign) => writer.String(resign.Name).String(resign.Candidate).OptionalInt64(resign.Token));
        results
            .Add(
                100,
                (ref reader) => new CommandResult.ElectionStanding((int)reader.VarInt(), reader.OptionalInt64(), reader.OptionalLease(), reader.String()),
                (writer, standing) => writer.VarInt(standing.Position).OptionalInt64(standing.Token).OptionalLease(standing.ExpiresAt).String(standing.Leader))
            .Add(101, (ref reader) => new CommandResult.ElectionResigned(reader.Bool()), (writer, resigned) => writer.Bool(resigned.Led))
            .Add(102, (ref reader) => new CommandResult.ElectionLost(reader.OptionalInt64()), (writer, lost) => writer.OptionalInt64(lost.Newest))
            .Add(103, (ref _) => new CommandResult.CandidateNotFound())
            .Add(104, (ref reader) => new CommandResult.ElectionFull((int)reader.VarInt()), (writer, full) => writer.VarInt(full.Limit));
    }

    public static void Write(ByteWriter writer, ElectionState state) => writer
        .String(state.Name)
        .VarInt(state.NewestToken)
        .Optional(state.Leader, (to, leader) => to.Item(leader.Candidate, Write).VarInt(leader.Token).Time(leader.From))
        .List(state.Waiting, Write)
        .List(state.Past, Write);

    public static ElectionState Read(ref ByteReader reader)
    {
        var (name, newest) = (reader.String(), reader.VarInt());
        var leader = reader.Optional((ref reader) => new Incumbent(ReadCandidate(ref reader), reader.VarInt(), reader.Time()));
        return new ElectionState(name, leader, ElectionState.QueueIndex.Of(reader.List(ReadCandidate)), reader.List(ReadTerm), newest);
    }

    private static void Write(ByteWriter writer, Candidate candidate) => writer
        .String(candidate.Name)
        .Bytes(candidate.Value.Span)
        .Time(candidate.Since)
        .OptionalLease(candidate.ExpiresAt)
        .OptionalInt64(candidate.TtlMs)
        .OptionalInt64(candidate.Session);

    private static Candidate ReadCandidate(ref ByteReader reader) =>
        new(reader.String(), reader.Bytes().ToArray(), reader.Time(), reader.OptionalLease(), reader.OptionalInt64(), reader.OptionalInt64());

    private static void Write(ByteWriter writer, PastTerm term) => writer
        .VarInt(term.Token)
        .String(term.Leader)
        .Bytes(term.Value.Span)
        .Time(term.From)
        .Time(term.To)
        .Byte((byte)term.Cause)
        .OptionalString(term.Reason);

    private static PastTerm ReadTerm(ref ByteReader reader) => new(
        reader.VarInt(), reader.String(), reader.Bytes().ToArray(), reader.Time(), reader.Time(), reader.OneOf<TermEnd>(), reader.OptionalString());
}
