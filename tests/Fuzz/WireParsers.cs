using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Clients;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;
using static Quorate.Fuzz.Samples;

namespace Quorate.Fuzz;

/// <summary>The decoders of the protocols between nodes, gateways and regions.</summary>
internal static class WireParsers
{
    private const int NonceBytes = 16;

    private static readonly Type[] StreamErrors = [typeof(FormatException), typeof(EndOfStreamException), typeof(HandshakeException)];

    public static Parser[] All =>
    [
        new("wire", "raft-message", input => MessageCodec.Read(input), RaftSeeds, typeof(FormatException)),
        new("wire", "client-request", input => ClientRequestCodec.Read(input), () => RequestFrames().Select(frame => frame[4..]), typeof(FormatException)),
        new("wire", "client-reply", ReadReply, ReplySeeds, typeof(FormatException)),
        new("wire", "region-message", input => RegionMessageCodec.Read(input), RegionSeeds, typeof(FormatException)),
        new("wire", "frames", ReadFrames, () => [[.. RequestFrames().SelectMany(frame => frame)]], StreamErrors),
        new("wire", "handshake-accept", input => Accept(input), () => [Hello()], StreamErrors),
        new("wire", "handshake-dial", input => Dial(new FakeConnection(input)), () => [WithoutNonce(Accept(Hello()), 6)], StreamErrors),
        new("wire", "introduction", input => Handshake.Listen(new MemoryStream(input)), IntroductionSeeds, StreamErrors),
    ];

    private static IEnumerable<byte[]> RaftSeeds() => new Message[]
    {
        new VoteRequest(GroupId.Default, N1, N2, new(2), new(7), new(1), true, false),
        new VoteResponse(GroupId.Default, N1, N2, new(2), true, false, new(5, true, 9, 2)),
        new AppendRequest(GroupId.Default, N1, N2, new(2), new(7), new(1), new(6), [Entry(8), Entry(9)]),
        new AppendResponse(GroupId.Default, N1, N2, new(2), true, new(7), new(6), new(1)),
        new HeartbeatRequest(GroupId.Default, N1, N2, new(2), new(7), 3, Meta.Lease),
        new HeartbeatResponse(GroupId.Default, N1, N2, new(2), 3, new(5, true, 9)),
        new SnapshotChunk(GroupId.Default, N1, N2, new(2), Meta, 0, new byte[] { 1, 2 }, true),
        new SnapshotResponse(GroupId.Default, N1, N2, new(2), new(7), 2, true),
        new TimeoutNow(GroupId.Default, N1, N2, new(2)),
    }.Select(message => Bytes(message, MessageCodec.Write));

    private static IEnumerable<byte[]> RequestFrames() => new ClientRequest[]
    {
        new ClientRequest.Hello(1), new ClientRequest.Propose(new(2), 3, new byte[] { 1, 2 }), new ClientRequest.ReadIndex(4),
        new ClientRequest.Follow(1, new(7)), new ClientRequest.Unfollow(), new ClientRequest.Transfer(5, N2), new ClientRequest.Campaign(6),
    }.Select(request => Bytes(request, ClientRequestCodec.Write));

    private static void ReadReply(byte[] input) =>
        _ = ClientReplyCodec.Read(input) is ClientReply.StatePart part ? ClientReplyCodec.Unpack(part.Packed).Count() : 0;

    private static IEnumerable<byte[]> ReplySeeds()
    {
        var second = TimeSpan.FromSeconds(1);
        var progress = new MemberProgress(N2, Enum.GetValues<ProgressState>()[0], new(7), new(8), 3, true, new MemberReport(7, true, 9), -5);
        var status = new NodeStatus(
            N1, RaftRole.Leader, new(2), N1, N1, new(7), new(7), new(7), new(7), Members, second, [progress], [new(N2, second)], DateTimeOffset.UnixEpoch,
            new(second, second), 1, 1, 2, true, "fault", new(new(7), "abc"), new(1, 2, 3), 3_600_000, new ClusterId("c"));
        return new ClientReply[]
        {
            new ClientReply.Welcome(1), new ClientReply.Refused(1, ProposeStatus.ChangePending), new ClientReply.ReadIndexAnswer(2, new(7)),
            new ClientReply.Entries(1, [Entry(8), Entry(9)]), new ClientReply.StateBegin(1), new ClientReply.StatePart(new byte[] { 2, 1, 1, 1, 255 }),
            new ClientReply.StateEnd(true), new ClientReply.Behind(1), new ClientReply.Report(status), new ClientReply.Answer(3, true),
        }.Select(reply => Bytes(reply, ClientReplyCodec.Write)[4..]);
    }

    private static IEnumerable<byte[]> RegionSeeds()
    {
        var version = new DocumentVersion("us", "2-a", 2, "{}"u8.ToArray(), Meta.Time, Meta.Time, VectorClock.Of([new("eu", 1), new("us", 2)]));
        var settlement = new Settlement("id", ConflictStrategy.Fork, SettlementKind.Resolved, [version, version with { Value = null }], "us", "why");
        ChangeEvent[] changes = [new("us", 7, ChangeKind.Update, Meta.Time, "c", ConflictStrategy.Fork, Meta.Time, "k", version, settlement, 99)];
        OriginPosition[] positions = [new("eu", 4), new("us", 0)];
        Refusal[] refusals = [new(3, RefusalCodes.Gap, "gap")];
        return new RegionMessage[]
        {
            new HelloRequest("us", 5, 3), new HelloAnswer(9, refusals, positions), new PushRequest("us", 5, 3, changes), new PushAnswer(9, refusals),
            new PullRequest("us", positions, positions, 1000, 1 << 20, 5000), new PullAnswer([new OriginChanges("us", 6, 9, changes, 12, 345)]),
            new CopyRequest("us", "1:1000", 10, 20), new CopyAnswer(changes, positions, "1:2000"), new RefusedAnswer(RefusalCodes.Cut, "cut"),
            new ChunkRequest("us", default), new ChunkAnswer(new byte[] { 1, 2 }),
            new ApiRequest("PUT", "/api/v1/kv/a", [new("If-Match", "7")], new byte[] { 1 }), new ApiAnswer(200, [new("ETag", "8")], new byte[] { 4 }),
        }.Select(message => Bytes(message, RegionMessageCodec.Write));
    }

    private static IEnumerable<byte[]> IntroductionSeeds()
    {
        using var sent = new MemoryStream();
        Handshake.Say(sent, new("n1", "a", Enum.GetValues<ArrivalStage>()[0], ["n1", "n2"], null, new ClusterId("c"), ["n2"], true));
        return [sent.ToArray()];
    }

    private static void ReadFrames(byte[] input)
    {
        var frames = new FrameReader(new MemoryStream(input), maxFrameBytes: 1 << 30);
        while (frames.Read() is { } frame)
        {
            ClientRequestCodec.Read(frame);
        }
    }

    /// <returns>What the listener sent.</returns>
    private static byte[] Accept(byte[] input)
    {
        var connection = new FakeConnection(input);
        Handshake.Accept(connection, N2, secret: null, _ => null, () => [new(new("n3"), "node3:7000")]);
        return connection.Sent.ToArray();
    }

    private static void Dial(FakeConnection connection) => Handshake.Dial(connection, ConnectionPurpose.Peer, N1, N2, secret: null);

    /// <summary>What a peer without a secret sends: its hello, and an empty list of proofs.</summary>
    private static byte[] Hello()
    {
        var connection = new FakeConnection([]);
        try
        {
            Dial(connection);
        }
        catch (EndOfStreamException)
        {
            // The hello has been sent.
        }

        return [.. WithoutNonce(connection.Sent.ToArray(), 17), 1, 0, 0, 0, 0];
    }

    /// <summary>Seeds must be the same in every run.</summary>
    private static byte[] WithoutNonce(byte[] sent, int offset) => [.. sent[..offset], .. new byte[NonceBytes], .. sent[(offset + NonceBytes)..]];

    private sealed class FakeConnection(byte[] received) : MemoryStream(received)
    {
        public MemoryStream Sent { get; } = new();

        public override void Write(byte[] buffer, int offset, int count) => Sent.Write(buffer, offset, count);
    }
}
