using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Transport;

namespace Quorate.Node.Clients;

/// <summary>
/// How a client and a node talk after the handshake. Frames both ways, each after its length in four bytes:
/// <code>
///   | length | group | kind | fields ...
///
///   client                                       node
///   Hello(version, format)      ────────▶
///                               ◀────────  Welcome(version)
///                               ◀────────  Report(status)      at once when role, term or leader change, and regularly
///   Propose(term, number, ..)   ────────▶                      an appended command is not answered: the followed log tells
///                               ◀────────  Refused(number, why)
///   ReadIndex(number)           ────────▶
///                               ◀────────  ReadIndexAnswer(number, index?)
///   Follow(epoch, after)        ────────▶
///                               ◀────────  Entries(epoch, ..) | StateBegin(epoch) StatePart* StateEnd
///                               ◀────────  Behind(epoch)       the client is too slow: it gets no more until it follows again
///   Transfer, Campaign(number)  ────────▶
///                               ◀────────  Answer(number, yes or no)
///                               ◀────────  RollCall(names)     once a second, only to gateways
///   Present                     ────────▶
/// </code>
/// The client counts its Follow requests (the epoch), so that what was sent before the latest one is told apart. Reports and
/// answers may come between the parts of a state.
/// </summary>
internal static class ClientProtocol
{
    public const byte Version = 5;

    /// <summary>
    /// The version of 0.9.0. Its hello names no log format, and its reports have no <c>FormatReport</c>.
    /// </summary>
    public const byte WithoutFormats = 4;

    /// <summary>A client whose name begins with this takes part in roll calls.</summary>
    public const string RollCallPrefix = "gateway.roll-call.";

    /// <summary>Longest frame from a client. Less than what nodes send each other, so that every command can be replicated.</summary>
    public const int MaxRequestBytes = 32 << 20;

    /// <summary>A request is at most so much longer than its command.</summary>
    public const int RequestOverhead = 64;

    /// <summary>Longest command in a proposal.</summary>
    public const int MaxCommandBytes = MaxRequestBytes - RequestOverhead;

    /// <summary>Longest frame from a node: one entry, or one record of a state, whatever is larger.</summary>
    public const int MaxReplyBytes = 64 << 20;

    /// <summary>Entries and records are gathered into frames of about this size.</summary>
    public const int BatchBytes = 64 << 10;

    /// <summary>How often a node reports when nothing changes.</summary>
    public static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A connection on which nothing moves for so long is given up, by either side.</summary>
    public static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(3);

    public static readonly TimeSpan RollCallInterval = TimeSpan.FromSeconds(1);

    /// <summary>A frozen client keeps its connection. It is absent after this many unanswered roll calls.</summary>
    public const int MaxMissedRollCalls = 10;

    /// <summary>The newest log format of the last release that used a protocol version.</summary>
    public static int FormatOf(byte version) => version switch
    {
        > WithoutFormats => FormatTable.Newest,
        WithoutFormats => 11,
        _ => 10,
    };

    internal static int BeginFrame(ByteWriter writer, byte kind)
    {
        var start = writer.Length;
        writer.UInt32(0);
        writer.VarInt(GroupId.Default.Value);
        writer.Byte(kind);
        return start;
    }

    internal static void EndFrame(ByteWriter writer, int start) =>
        writer.PatchUInt32(start, (uint)(writer.Length - start - FrameReader.PrefixSize));

    /// <summary>Reads what every frame begins with; the kind of frame.</summary>
    /// <exception cref="FormatException">It is for a group that does not exist here.</exception>
    internal static byte ReadFrameStart(ref ByteReader reader)
    {
        var group = reader.VarInt();
        return group == GroupId.Default.Value ? reader.Byte() : throw new FormatException($"there is no group {group}");
    }
}
