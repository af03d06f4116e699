namespace Quorate.Core.StateMachine.Audit;

/// <summary>The bytes of what is said about who acts. Never reuse a tag.</summary>
internal static class AuditFormat
{
    public static void Declare(TaggedFormat<Command> commands) => commands.Add(
        228,
        (ref reader) => new AuditReport(reader.List(ReadNote)),
        (writer, report) => writer.List(report.Notes, (to, note) => Write(to.VarInt(note.AtMs), note.Context).String(note.Result).OptionalString(note.Reason).VarInt(note.Count)),
        since: 4);

    public static ByteWriter Write(ByteWriter writer, AuditContext context) =>
        writer.String(context.Account).String(context.Credential).String(context.Address).String(context.Trace).String(context.Level).String(context.Operation).String(context.Resource);

    public static ReadOnlyMemory<byte> SkipContext(ref ByteReader reader) => reader.Skip(texts: 7);

    private static AuditNote ReadNote(ref ByteReader reader) => new(reader.VarInt(), AuditContext.Decode(SkipContext(ref reader)), reader.String(), reader.OptionalString(), (int)reader.VarInt());
}
