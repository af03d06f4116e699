namespace Quorate.Core.StateMachine.Grants;

/// <summary>The bytes of grants and withdrawals. Never reuse a tag.</summary>
internal static class GrantFormat
{
    public const byte GrantTag = 64;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results) =>
        commands.Add(4, ReadWithdraw, (writer, withdraw) => writer.List(withdraw.Requests, Write));

    public static void Write(ByteWriter writer, Grant grant) => writer
        .VarInt(grant.Ticket)
        .List(grant.Undo, StateFormats.Commands.Write)
        .List(grant.Sharers, Write);

    public static Grant ReadGrant(ref ByteReader reader) => new(reader.VarInt(), reader.List(StateFormats.Commands.Read), reader.List(ReadSharer));

    private static RequestWithdraw ReadWithdraw(ref ByteReader reader)
    {
        var requests = reader.List(ReadRequest);
        return requests.Length is > 0 and <= RequestWithdraw.MaxRequests
            ? new RequestWithdraw(requests)
            : throw new FormatException($"a withdrawal of {requests.Length} requests is not of this version");
    }

    private static void Write(ByteWriter writer, Sharer sharer) => writer
        .Item(sharer.Request, Write)
        .VarInt(sharer.Reply)
        .OptionalInt64(sharer.Number?.Session)
        .VarInt(sharer.Number?.Sequence ?? 0);

    private static Sharer ReadSharer(ref ByteReader reader)
    {
        var (request, reply, session, sequence) = (ReadRequest(ref reader), reader.VarInt(), reader.OptionalInt64(), reader.VarInt());
        return new Sharer(request, reply, session is { } id ? new SessionSequence(id, sequence) : null);
    }

    private static void Write(ByteWriter writer, RequestId request) => writer.Int64(request.Client).VarInt(request.Number);

    private static RequestId ReadRequest(ref ByteReader reader) => new(reader.Int64(), reader.VarInt());
}
