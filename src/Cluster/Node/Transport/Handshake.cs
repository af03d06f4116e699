using System.Buffers.Binary;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Core.Codec;

namespace Quorate.Node.Transport;

/// <summary>What a connection is for. The values are part of the wire format.</summary>
public enum ConnectionPurpose : byte
{
    /// <summary>Raft messages, from the one who dialled to the one who listens.</summary>
    Peer = 1,

    /// <summary>Requests of a client, both ways.</summary>
    Client = 2,

    /// <summary>Chunks of blobs, asked for by nodes and clients.</summary>
    Chunks = 3,

    /// <summary>One <see cref="Introduction"/> each way, between nodes that do not know yet whether they belong together.</summary>
    Introduction = 4,
}

/// <summary>Why a connection is not taken. The values are part of the wire format; 0 is a welcome.</summary>
public enum HandshakeRefusal : byte
{
    UnknownSender = 1,
    WrongReceiver = 2,
    WrongSecret = 3,
    WrongVersion = 4,
    Unavailable = 5,

    /// <summary>The data directories belong to different clusters.</summary>
    OtherCluster = 6,

    /// <summary>An operator removed the sender.</summary>
    Removed = 7,

    /// <summary>Another data directory has taken the sender's place.</summary>
    Replaced = 8,

    /// <summary>The sender's data directory has run on elsewhere: this is a copy, or what a copy was taken from.</summary>
    Copied = 9,

    /// <summary>Another process with the sender's name is connected.</summary>
    RunsAlready = 10,

    /// <summary>The sender's certificate names somebody else.</summary>
    WrongCertificate = 11,
}

/// <summary>
/// The first words on a connection, each after its length in four bytes:
/// <code>
///   dialling                                             listening
///   magic, version, purpose, from, to, nonce,
///   card of the sender                        ────────▶
///                                             ◀────────  verdict, nonce
///   proofs, one for each secret               ────────▶
///                                             ◀────────  verdict, proof, where other nodes listen, features
/// </code>
/// A proof is HMAC-SHA256 over everything said so far with the cluster secret as its key (challenge and response, both ways;
/// the side is part of it, so that a proof cannot be reflected). Without a secret there are none. Who dials proves himself first: a stranger gets nothing to try secrets on.
/// It tells members from strangers; against someone who can read or change packets on the way only TLS helps, and then the certificate must name the node that speaks.
/// </summary>
internal static class Handshake
{
    private const uint Magic = 0x31545251; // "QRT1"
    private const byte Version = 3;
    private const int NonceBytes = 16;
    private const byte Welcome = 0;

    /// <summary>A bit of the features, since 0.9.0. A node without it is too old to work with this one.</summary>
    private const byte ObservesPeers = 1;

    /// <summary>A bit of the features, since 0.10.0.</summary>
    private const byte KnowsFormats = 2;

    /// <summary>Room for the names of more founders than any cluster has.</summary>
    private const int MaxWordBytes = 16 << 10;

    /// <summary>Of the addresses of other nodes; a character has at most three bytes. What is beyond is left out.</summary>
    private const int MaxAddressCharacters = MaxWordBytes / 4;

    private enum Side : byte
    {
        Dialling = 1,
        Listening = 2,
    }

    /// <param name="Card">A node, or what a client calls itself.</param>
    /// <param name="To">The name of the node that the caller wants; a client may leave it open.</param>
    /// <param name="Word">The bytes that said all this.</param>
    internal sealed record Hello(ConnectionPurpose Purpose, PeerCard Card, NodeId To, byte[] Word)
    {
        public NodeId From => Card.Id;
    }

    /// <param name="Others">Where other nodes listen, as far as the other side is connected with them.</param>
    /// <param name="TakesFormat">Whether the other side reads a client's log format in its hello.</param>
    internal sealed record Acceptance(IReadOnlyList<PeerAddress> Others, bool TakesFormat);

    /// <summary>The part of a client.</summary>
    /// <exception cref="HandshakeException">The other side refused, or could not prove that it knows the secret.</exception>
    public static Acceptance Dial(Stream stream, ConnectionPurpose purpose, NodeId from, NodeId to, ClusterSecret? secret) =>
        Dial(stream, purpose, PeerCard.Of(from), to, secret);

    /// <summary>The part of the one who dialled.</summary>
    /// <exception cref="HandshakeException">The other side refused, or could not prove that it knows the secret.</exception>
    public static Acceptance Dial(Stream stream, ConnectionPurpose purpose, PeerCard from, NodeId to, ClusterSecret? secret)
    {
        if (NameOf(stream) is { } name && !to.IsNone && name.Id != to.Name.Value)
        {
            throw new HandshakeException($"the peer presented the certificate of {name}, not of {CertificateName.Node} '{to.Name}'");
        }

        var writer = new ByteWriter();
        writer.UInt32(Magic);
        writer.Byte(Version);
        writer.Byte((byte)purpose);
        EntryCodec.WriteNode(writer, from.Id);
        EntryCodec.WriteNode(writer, to);
        writer.Bytes(RandomNumberGenerator.GetBytes(NonceBytes));
        from.Write(writer);
        var hello = writer.ToArray();
        Send(stream, writer);

        var challenge = new ByteReader(Receive(stream));

        // Anybody could say this, so that it has no consequence but another attempt. What has is proved below.
        if (challenge.Byte() is var first && first is not (Welcome or (byte)HandshakeRefusal.WrongReceiver or (byte)HandshakeRefusal.WrongVersion or (byte)HandshakeRefusal.WrongCertificate))
        {
            throw new HandshakeException($"{to} sent an unknown response");
        }

        ThrowUnlessWelcome(first, to, []);
        var nonce = challenge.Bytes().ToArray();
        writer.Clear();
        var proofs = secret?.Prove(Said(Side.Dialling, Welcome, hello, nonce)) ?? [];
        writer.VarInt(proofs.Count);
        foreach (var proof in proofs)
        {
            writer.Bytes(proof);
        }

        Send(stream, writer);
        var verdict = new ByteReader(Receive(stream));
        var answer = verdict.Byte();
        var theirs = verdict.Bytes().ToArray();
        if (secret is not null && answer != (byte)HandshakeRefusal.WrongSecret && secret.Match([theirs], Said(Side.Listening, answer, hello, nonce)) is null)
        {
            throw new HandshakeException($"{to} could not prove that it knows this node's cluster secret. Use the same secret on all nodes and gateways");
        }

        var addresses = new PeerAddress[verdict.Remaining > 0 ? verdict.Count() : 0];
        for (var i = 0; i < addresses.Length; i++)
        {
            addresses[i] = new PeerAddress(EntryCodec.ReadNode(ref verdict), verdict.String());
        }

        ThrowUnlessWelcome(answer, to, addresses);
        var features = verdict.Remaining > 0 ? verdict.Byte() : 0;
        if ((features & ObservesPeers) == 0)
        {
            throw new HandshakeException(
                $"{to} runs a version before 0.9.0. Upgrade it to 0.9.0 first, or upgrade all nodes at the same time");
        }

        return new Acceptance(addresses, TakesFormat: (features & KnowsFormats) != 0);
    }

    /// <summary>The part of the one who listens.</summary>
    /// <param name="refuse">Why the caller is not taken, with the reason in words; null when it is. Asked once it has proved that it knows the secret.</param>
    /// <param name="others">Where other nodes listen, for a peer that may not know.</param>
    /// <exception cref="HandshakeException">A stranger, or something that does not speak this protocol.</exception>
    /// <exception cref="FormatException">Likewise.</exception>
    public static Hello Accept(
        Stream stream, NodeId self, ClusterSecret? secret, Func<Hello, (HandshakeRefusal Why, string Reason)?> refuse, Func<IReadOnlyList<PeerAddress>>? others = null)
    {
        var hello = ReadHello(stream);
        if (hello.To != self && !(hello.To.IsNone && hello.Purpose == ConnectionPurpose.Client))
        {
            throw Refuse(stream, HandshakeRefusal.WrongReceiver, $"the peer expected node '{hello.To}', but this is '{self}'");
        }

        if (NameOf(stream) is { } name && !MayBe(name, hello))
        {
            throw Refuse(stream, HandshakeRefusal.WrongCertificate, $"the peer claims to be '{hello.From}', but presented the certificate of {name}");
        }

        var nonce = RandomNumberGenerator.GetBytes(NonceBytes);
        var writer = new ByteWriter();
        writer.Byte(Welcome);
        writer.Bytes(nonce);
        Send(stream, writer);

        var reader = new ByteReader(Receive(stream));
        var proofs = new byte[reader.Count()][];
        for (var i = 0; i < proofs.Length; i++)
        {
            proofs[i] = reader.Bytes().ToArray();
        }

        var key = secret?.Match(proofs, Said(Side.Dialling, Welcome, hello.Word, nonce));
        if (key is null && (secret is not null || proofs.Length > 0))
        {
            throw Refuse(stream, HandshakeRefusal.WrongSecret,
                secret is null ? $"'{hello.From}' has a cluster secret, but this node has none" : $"'{hello.From}' does not know the cluster secret");
        }

        if (refuse(hello) is var (why, reason))
        {
            // A follower refuses a restarted node until that node has reached the leader, which may have moved.
            var addresses = why == HandshakeRefusal.Unavailable ? Addresses() : null;
            throw Refuse(stream, why, reason, Proof((byte)why), addresses);
        }

        writer.Clear();
        writer.Byte(Welcome);
        writer.Bytes(Proof(Welcome));
        Write(writer, Addresses());
        writer.Byte(ObservesPeers | KnowsFormats);
        Send(stream, writer);
        return hello;

        IReadOnlyList<PeerAddress> Addresses() =>
            hello.Purpose == ConnectionPurpose.Peer && others is not null ? others() : [];

        byte[] Proof(byte verdict) => key is null ? [] : HMACSHA256.HashData(key, Said(Side.Listening, verdict, hello.Word, nonce).Span);
    }

    /// <summary>Whom the other side's certificate names; null without TLS.</summary>
    private static CertificateName? NameOf(Stream stream) => stream is SslStream { RemoteCertificate: X509Certificate2 shown } ? CertificateName.Of(shown) : null;

    private static bool MayBe(CertificateName name, Hello hello) =>
        hello.Purpose is ConnectionPurpose.Client or ConnectionPurpose.Chunks || name == new CertificateName(CertificateName.Node, hello.From.Name.Value);

    private static void Write(ByteWriter writer, IReadOnlyList<PeerAddress> addresses)
    {
        var bytes = 0;
        var told = addresses.TakeWhile(other => (bytes += other.Name.Value.Length + other.Address.Length) < MaxAddressCharacters).ToList();
        writer.VarInt(told.Count);
        foreach (var (name, address) in told)
        {
            EntryCodec.WriteNode(writer, name);
            writer.String(address);
        }
    }

    private static Hello ReadHello(Stream stream)
    {
        var word = Receive(stream);
        var reader = new ByteReader(word);
        if (reader.UInt32() != Magic)
        {
            throw new HandshakeException("the peer does not use this protocol");
        }

        var version = reader.Byte();
        if (version != Version)
        {
            throw Refuse(stream, HandshakeRefusal.WrongVersion, $"the peer uses protocol version {version}, and this node uses {Version}");
        }

        var purpose = (ConnectionPurpose)reader.Byte();
        var (from, to) = (EntryCodec.ReadNode(ref reader), EntryCodec.ReadNode(ref reader));
        var nonce = reader.Bytes();
        var hello = new Hello(purpose, PeerCard.Read(from, ref reader), to, word.ToArray());
        reader.End();
        return purpose is >= ConnectionPurpose.Peer and <= ConnectionPurpose.Introduction && nonce.Length == NonceBytes
            ? hello
            : throw new HandshakeException($"purpose {(byte)purpose} is unknown");
    }

    /// <summary>One word of a connection that is about words only.</summary>
    internal static void Say(Stream stream, Introduction introduction)
    {
        var writer = new ByteWriter();
        IntroductionCodec.Write(writer, introduction);
        Send(stream, writer);
    }

    /// <exception cref="FormatException">It is no introduction.</exception>
    internal static Introduction Listen(Stream stream)
    {
        var reader = new ByteReader(Receive(stream));
        var introduction = IntroductionCodec.Read(ref reader);
        reader.End();
        return introduction;
    }

    private static HandshakeException Refuse(
        Stream stream, HandshakeRefusal why, string reason,
        ReadOnlySpan<byte> proof = default, IReadOnlyList<PeerAddress>? others = null)
    {
        var writer = new ByteWriter();
        writer.Byte((byte)why);
        writer.Bytes(proof);
        if (others is { Count: > 0 })
        {
            Write(writer, others);
        }

        Send(stream, writer);
        return new HandshakeException(reason, why);
    }

    private static void ThrowUnlessWelcome(byte verdict, NodeId to, IReadOnlyList<PeerAddress> others)
    {
        if (verdict != Welcome)
        {
            throw new HandshakeException(
                (HandshakeRefusal)verdict switch
                {
                    HandshakeRefusal.UnknownSender => $"{to} does not know this node. Add it: POST /api/v1/cluster/members",
                    HandshakeRefusal.WrongReceiver => $"the node at this address is not {to}",
                    HandshakeRefusal.WrongSecret => $"{to} has a different cluster secret. Use the same secret on all nodes and gateways",
                    HandshakeRefusal.WrongVersion => $"{to} uses a different protocol version. Upgrade the older of the two",
                    HandshakeRefusal.Unavailable => $"{to} is not accepting connections",
                    HandshakeRefusal.OtherCluster =>
                        $"{to} belongs to a different cluster than this data directory. Check the addresses, or empty the directory to join",
                    HandshakeRefusal.Removed => "this node was removed from the cluster. Add it again (POST /api/v1/cluster/members), then start it",
                    HandshakeRefusal.Replaced =>
                        "this node has rejoined the cluster with another data directory. Empty this one and start the node, so that it rejoins",
                    HandshakeRefusal.Copied => "this data directory is an outdated copy. Empty it and start the node, so that it rejoins",
                    HandshakeRefusal.RunsAlready => $"another process with this node's id is connected to {to}. Stop one of the two",
                    HandshakeRefusal.WrongCertificate => $"{to} rejected the certificate of this process, because it was issued for a different name",
                    _ => $"{to} sent an unknown response",
                },
                (HandshakeRefusal)verdict)
            {
                Others = others,
            };
        }
    }

    /// <summary>What a proof is about.</summary>
    private static ReadOnlyMemory<byte> Said(Side side, byte verdict, ReadOnlySpan<byte> hello, ReadOnlySpan<byte> nonce)
    {
        var said = new ByteWriter();
        said.String("quorate");
        said.Byte((byte)side);
        said.Byte(verdict);
        said.Bytes(hello);
        said.Bytes(nonce);
        return said.WrittenMemory;
    }

    private static void Send(Stream stream, ByteWriter word)
    {
        var frame = new byte[sizeof(uint) + word.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(frame, (uint)word.Length);
        word.WrittenSpan.CopyTo(frame.AsSpan(sizeof(uint)));
        stream.Write(frame);
    }

    private static ReadOnlyMemory<byte> Receive(Stream stream)
    {
        Span<byte> prefix = stackalloc byte[sizeof(uint)];
        stream.ReadExactly(prefix);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(prefix);
        if (length is 0 or > MaxWordBytes)
        {
            throw new HandshakeException("the peer does not use this protocol");
        }

        var word = new byte[length];
        stream.ReadExactly(word);
        return word;
    }
}
