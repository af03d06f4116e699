using System.Buffers.Binary;
using System.Text;
using Quorate.Peers.Keys;

namespace Quorate.Peers.Discovery;

/// <summary>
/// A peer's signed list of its own addresses. Any peer can relay it, and the highest sequence number wins.
/// The encoding is the signature, the key, the sequence number, and one multiaddress per line.
/// </summary>
internal sealed record AddressRecord(PeerId Peer, ulong Sequence, Multiaddress[] Addresses, byte[] Bytes)
{
    public const int MaxAddresses = 8;
    public const int MaxBytes = 2400;

    private const int KeyOffset = PeerId.SignatureLength;
    private const int SequenceOffset = KeyOffset + PeerId.KeyLength;
    private const int AddressesOffset = SequenceOffset + sizeof(ulong);

    public static AddressRecord Sign(PeerKey key, byte[] network, ulong sequence, IEnumerable<Multiaddress> addresses)
    {
        Multiaddress[] plain = [.. addresses.Select(address => address with { Peer = null })];
        byte[] body = [.. key.Id.PublicKey, .. new byte[sizeof(ulong)], .. Encoding.ASCII.GetBytes(string.Join<Multiaddress>('\n', plain))];
        BinaryPrimitives.WriteUInt64BigEndian(body.AsSpan(PeerId.KeyLength), sequence);
        return new(key.Id, sequence, plain, [.. key.Sign(SignedBytes(network, body)), .. body]);
    }

    /// <summary>Returns null for a malformed record. Does not verify the signature.</summary>
    public static AddressRecord? Parse(byte[] bytes)
    {
        if (bytes.Length is <= AddressesOffset or > MaxBytes)
        {
            return null;
        }

        var lines = Encoding.ASCII.GetString(bytes.AsSpan(AddressesOffset)).Split('\n', MaxAddresses + 1);
        Multiaddress[] addresses = [.. lines.Select(line => Multiaddress.TryParse(line, out var address) ? address : null).OfType<Multiaddress>()];
        var peer = PeerId.FromPublicKey(bytes.AsSpan(KeyOffset, PeerId.KeyLength));

        // Lines that this version cannot parse are skipped, so that a later version can add transports.
        return lines.Length <= MaxAddresses ? new(peer, BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(SequenceOffset)), addresses, bytes) : null;
    }

    public bool IsSignedFor(byte[] network) => Peer.Verify(SignedBytes(network, Bytes.AsSpan(KeyOffset)), Bytes.AsSpan(0, KeyOffset));

    private static byte[] SignedBytes(byte[] network, ReadOnlySpan<byte> body) => [.. "quorate-address-record:"u8, .. network, .. body];
}
