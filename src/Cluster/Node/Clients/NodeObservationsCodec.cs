using Quorate.Core.Codec;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Clients;

/// <summary>The bytes of <see cref="NodeObservations"/>. Durations are in ticks of 100 ns.</summary>
internal static class NodeObservationsCodec
{
    /// <summary>A hundred years. Sums and differences of such durations cannot overflow.</summary>
    private const long MaxTicks = 36_500 * TimeSpan.TicksPerDay;

    public static void Write(ByteWriter writer, NodeObservations observed)
    {
        writer.VarInt(observed.ElectionTimeout.Ticks);
        writer.VarInt(observed.SavedIndex.Value);
        writer.VarInt(observed.Backlogs.Count);
        foreach (var backlog in observed.Backlogs)
        {
            EntryCodec.WriteNode(writer, backlog.Id);
            writer.VarInt(Math.Min(backlog.Age.Ticks, MaxTicks));
            writer.Bool(backlog.IsAtLeast);
            writer.VarInt(backlog.SnapshotOffset);
            writer.OptionalInt64(backlog.SnapshotBytes);
        }

        writer.VarInt(observed.ReplacedVoters.Count);
        foreach (var voter in observed.ReplacedVoters)
        {
            EntryCodec.WriteNode(writer, voter);
        }

        writer.VarInt(observed.AppendedBytes);
        writer.VarInt(observed.Contacts.Count);
        foreach (var contact in observed.Contacts)
        {
            EntryCodec.WriteNode(writer, contact.Peer);
            writer.Bool(contact.IsConnected);
            writer.Bool(contact.HasReceived);
            writer.VarInt(contact.Silence.Ticks);

            // A gateway of 0.9.0 reads here whether the peer sends probes. Every peer does.
            writer.Bool(contact.HasReceived);
            writer.VarInt(contact.PartialBytes);
            writer.OptionalInt64(contact.RoundTrip?.Ticks);
            writer.OptionalInt64(contact.SinceEcho?.Ticks);
        }
    }

    /// <exception cref="FormatException">The bytes are not observations.</exception>
    public static NodeObservations Read(ref ByteReader reader) => new(
        ElectionTimeout: DurationOf(reader.VarInt()),
        SavedIndex: EntryCodec.ReadIndex(ref reader),
        Backlogs: reader.List(ReadBacklog),
        ReplacedVoters: reader.List(EntryCodec.ReadNode))
    {
        AppendedBytes = ClientStatusCodec.AtMost(ref reader, long.MaxValue / 2),
        Contacts = reader.List(ReadContact),
    };

    private static MemberBacklog ReadBacklog(ref ByteReader reader) => new(
        Id: EntryCodec.ReadNode(ref reader),
        Age: DurationOf(reader.VarInt()),
        IsAtLeast: reader.Bool(),
        SnapshotOffset: ClientStatusCodec.AtMost(ref reader, long.MaxValue / 2),
        SnapshotBytes: reader.OptionalInt64());

    private static PeerContact ReadContact(ref ByteReader reader)
    {
        var peer = EntryCodec.ReadNode(ref reader);
        var isConnected = reader.Bool();
        var hasReceived = reader.Bool();
        var silence = DurationOf(reader.VarInt());

        // Only a gateway of 0.9.0 uses this flag.
        reader.Bool();
        return new(
            peer, isConnected, hasReceived, silence,
            PartialBytes: (int)ClientStatusCodec.AtMost(ref reader, int.MaxValue),
            RoundTrip: ReadOptionalDuration(ref reader),
            SinceEcho: ReadOptionalDuration(ref reader));
    }

    private static TimeSpan? ReadOptionalDuration(ref ByteReader reader) =>
        reader.OptionalInt64() is { } ticks ? DurationOf(ticks) : null;

    private static TimeSpan DurationOf(long ticks)
    {
        if (ticks is < 0 or > MaxTicks)
        {
            throw new FormatException($"{ticks} is not a valid duration");
        }

        return new TimeSpan(ticks);
    }
}
