using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>The binary encoding of the commands, results and snapshot records of links. Never reuse a tag.</summary>
internal static class ClusterLinkFormat
{
    public const byte SnapshotTag = 150;

    private const int Since = 7;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                112,
                (ref reader) => new ClusterLinkOpen(reader.String(), reader.String(), ReadSettings(ref reader)),
                (writer, it) => Write(writer.String(it.Name).String(it.Genesis), it.Settings),
                since: Since)
            .Add(113, (ref reader) => new ClusterLinkResume(reader.String()), (writer, it) => writer.String(it.Name), since: Since)
            .Add(114, (ref reader) => new ClusterLinkClose(reader.String(), reader.Bool()), (writer, it) => writer.String(it.Name).Bool(it.Force), since: Since)
            .Add(115, (ref reader) => new ClusterLinkPoll(reader.String()), (writer, it) => writer.String(it.Name), since: Since)
            .Add(
                116,
                (ref reader) => new ClusterLinkSubmit(reader.String(), reader.OwnedBytes()),
                (writer, it) => writer.String(it.Name).Bytes(it.Proof.Span),
                since: Since)
            .Add(
                117,
                (ref reader) => new ClusterLinkTransfer(reader.String(), reader.String(), reader.String(), reader.String(), reader.VarInt()),
                (writer, it) => writer.String(it.Name).String(it.Id).String(it.From).String(it.To).VarInt(it.Amount),
                since: Since);
        results
            .Add(113, (ref reader) => new ClusterLinkResult.Rejected(reader.OneOf<ClusterLinkError>()), (writer, it) => writer.Byte((byte)it.Error))
            .Add<ClusterLinkResult.Statement>(114, ClusterLinkResult.Statement.Read, ClusterLinkResult.Statement.Write)
            .Add(
                115,
                (ref reader) => new ClusterLinkResult.Accepted(reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt()),
                (writer, it) => writer.VarInt(it.Height).VarInt(it.Delivered).VarInt(it.Refused).VarInt(it.Acknowledged).VarInt(it.Returned))
            .Add(116, (ref reader) => new ClusterLinkResult.Froze(ReadConflict(ref reader)), (writer, it) => Write(writer, it.Conflict))
            .Add(117, (ref reader) => new ClusterLinkResult.Escrowed(reader.OptionalInt64()), (writer, it) => writer.OptionalInt64(it.Sequence));
    }

    public static void Write(ByteWriter writer, ClusterLink it) => writer
        .String(it.Name).String(it.Peer).String(it.PeerName).Item(it.Settings, Write).Item(it.Trust, Write).Bool(it.IsClosed).VarInt(it.Settled)
        .List(it.Pending, Write).VarInt(it.Returned).Optional(it.LastReturn, Write).VarInt(it.Received).VarInt(it.Refused).List(it.Refusals, Write)
        .OptionalInt64((long?)it.Blocked);

    public static ClusterLink ReadLink(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.String(), ReadSettings(ref reader), ReadTrust(ref reader))
        {
            IsClosed = reader.Bool(),
            Settled = reader.VarInt(),
            Pending = reader.List(ReadPacket),
            Returned = reader.VarInt(),
            LastReturn = reader.Optional(ReadRefusal),
            Received = reader.VarInt(),
            Refused = reader.VarInt(),
            Refusals = reader.List(ReadRefusal),
            Blocked = (PacketFault?)reader.OptionalInt64(),
        };

    public static void Write(ByteWriter writer, Packet it) => writer
        .VarInt(it.ReadyAtMs).VarInt(it.DeadlineMs).Optional(it.Message, QueueFormat.Write).VarInt(it.Delivery.Message).VarInt(it.Delivery.Delivery)
        .Optional(it.Credit, (to, credit) => to.String(credit.Member).String(credit.From).String(credit.To).VarInt(credit.Amount));

    public static Packet ReadPacket(ref ByteReader reader) => new(
        reader.VarInt(), reader.VarInt(), reader.Optional(QueueFormat.ReadNewMessage), new(reader.VarInt(), reader.VarInt()),
        reader.Optional((ref each) => new PacketCredit(each.String(), each.String(), each.String(), each.VarInt())));

    public static void Write(ByteWriter writer, PacketRefusal it) => writer.VarInt(it.Sequence).Byte((byte)it.Fault);

    public static PacketRefusal ReadRefusal(ref ByteReader reader) => new(reader.VarInt(), reader.OneOf<PacketFault>());

    private static void Write(ByteWriter writer, ClusterLinkSettings it) =>
        writer.OptionalString(it.Source).OptionalString(it.Target).VarInt(it.TimeoutMs).VarInt(it.TrustMs).VarInt(it.CreditLimit);

    private static ClusterLinkSettings ReadSettings(ref ByteReader reader) =>
        new(reader.OptionalString(), reader.OptionalString(), reader.VarInt(), reader.VarInt(), reader.VarInt());

    private static void Write(ByteWriter writer, PeerTrust it) => writer
        .String(it.Members).VarInt(it.VerifiedAtMs).List(it.Headers, WriteHash).List(it.Retired, WriteHash).Optional(it.Conflict, Write).VarInt(it.Dismissed);

    private static PeerTrust ReadTrust(ref ByteReader reader) => new(reader.String(), reader.VarInt())
    {
        Headers = reader.List(ReadHash),
        Retired = reader.List(ReadHash),
        Conflict = reader.Optional(ReadConflict),
        Dismissed = reader.VarInt(),
    };

    private static void WriteHash(ByteWriter writer, (long Number, string Hash) it) => writer.VarInt(it.Number).String(it.Hash);

    private static (long, string) ReadHash(ref ByteReader reader) => (reader.VarInt(), reader.String());

    private static void Write(ByteWriter writer, HeaderConflict it) => writer.VarInt(it.Height).String(it.First).String(it.Second);

    private static HeaderConflict ReadConflict(ref ByteReader reader) => new(reader.VarInt(), reader.String(), reader.String());
}
