using System.Text;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Wire;

/// <summary>What a peer reports about itself in libp2p's identify protocol. Only its key is verified.</summary>
public sealed record PeerDescription(string Agent, IReadOnlyList<string> Protocols);

/// <summary>The protobuf message of the identify protocol. All of its fields are length-delimited.</summary>
internal static class Identify
{
    public const string Protocol = "/ipfs/id/1.0.0";
    public const int MaxBytes = 8 << 10;

    private const int PublicKey = 1, ListenAddress = 2, OfferedProtocol = 3, ObservedAddress = 4, ProtocolVersion = 5, Agent = 6;
    private const int LengthDelimited = 2;

    public static byte[] Encode(PeerId id, IEnumerable<Multiaddress> addresses, IEnumerable<string> protocols, Multiaddress observed) =>
    [
        .. Field(PublicKey, id.ToProtobuf()),
        .. addresses.SelectMany(address => Field(ListenAddress, address.ToBytes())),
        .. protocols.SelectMany(protocol => Field(OfferedProtocol, Encoding.UTF8.GetBytes(protocol))),
        .. Field(ObservedAddress, observed.ToBytes()),
        .. Field(ProtocolVersion, "ipfs/0.1.0"u8),
        .. Field(Agent, "quorate"u8),
    ];

    public static async Task<PeerDescription> DecodeAsync(byte[] message, PeerId sender)
    {
        using var fields = new MemoryStream(message);
        var (agent, protocols) = ("", new List<string>());
        while (fields.ReadByte() is >= 0 and var tag)
        {
            var value = (tag & 0x87) == LengthDelimited ? await Framing.ReadAsync(fields.ReadAsync, message.Length, CancellationToken.None) : null;
            if (value is null || (tag >> 3 == PublicKey && PeerId.FromProtobuf(value) != sender))
            {
                throw new IOException("The peer's identify message is malformed or names another key.");
            }

            agent = tag >> 3 == Agent ? Encoding.UTF8.GetString(value) : agent;
            if (tag >> 3 == OfferedProtocol)
            {
                protocols.Add(Encoding.UTF8.GetString(value));
            }
        }

        return new(agent, protocols);
    }

    private static byte[] Field(int number, ReadOnlySpan<byte> value) => [(byte)((number << 3) | LengthDelimited), .. Framing.Prefixed(value)];
}
