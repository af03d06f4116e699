using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Quorate.Core.Codec;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node.Replication.Regions;

/// <summary>
/// A message between regions as bytes: CRC-32C of the rest, then the message. Beside it goes a proof that whoever sent it knows the shared
/// secret: an HMAC-SHA256, so that the secret itself never travels, in either direction.
/// </summary>
public static class RegionFrame
{
    /// <summary>HTTP header with the proof, hexadecimal.</summary>
    public const string ProofHeader = "X-Quorate-Proof";

    public const string ContentType = "application/x-quorate-changes";

    private const int Checksum = 4;

    public static byte[] Seal(RegionMessage message)
    {
        var writer = new ByteWriter(1024);
        writer.UInt32(0);
        RegionMessageCodec.Write(writer, message);
        writer.PatchUInt32(0, Crc32C.Compute(writer.WrittenSpan[Checksum..]));
        return writer.ToArray();
    }

    /// <exception cref="RegionLinkException">The bytes are damaged, or no message of this version.</exception>
    public static RegionMessage Open(ReadOnlyMemory<byte> frame)
    {
        if (frame.Length < Checksum || BinaryPrimitives.ReadUInt32LittleEndian(frame.Span) != Crc32C.Compute(frame.Span[Checksum..]))
        {
            throw new RegionLinkException(RefusalCodes.WrongChecksum, $"A message of {frame.Length} bytes was corrupted in transit.");
        }

        try
        {
            return RegionMessageCodec.Read(frame[Checksum..]);
        }
        catch (FormatException error)
        {
            throw new RegionLinkException(RefusalCodes.Malformed, $"A message of {frame.Length} bytes cannot be read: {error.Message}", error);
        }
    }

    /// <summary>Proves that a question comes from somebody who knows the secret: a proof for each one that is valid.</summary>
    /// <param name="path">What is asked, so that one question cannot be passed off as another.</param>
    public static string ProveRequest(ClusterSecret secret, string path, ReadOnlySpan<byte> frame) =>
        string.Join(',', secret.Prove(About($"request {path}", frame)).Select(Convert.ToHexStringLower));

    /// <summary>The secret that a question is proved with; null when it is proved with none that is valid.</summary>
    public static byte[]? KeyOf(ClusterSecret secret, string path, ReadOnlySpan<byte> frame, string? proof) => secret.Match(Parse(proof), About($"request {path}", frame));

    /// <summary>Proves that an answer comes from somebody who knows the secret, and is the answer to this question.</summary>
    public static string ProveAnswer(byte[] key, string requestProof, ReadOnlySpan<byte> frame) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(key, About($"answer {requestProof}", frame).Span));

    public static bool IsAnswer(ClusterSecret secret, string requestProof, ReadOnlySpan<byte> frame, string? proof) =>
        secret.Match(Parse(proof), About($"answer {requestProof}", frame)) is not null;

    private static byte[][] Parse(string? proofs)
    {
        try
        {
            return [.. (proofs ?? "").Split(',').Select(Convert.FromHexString)];
        }
        catch (FormatException)
        {
            return [];
        }
    }

    private static ReadOnlyMemory<byte> About(string what, ReadOnlySpan<byte> frame) => (byte[])[.. Encoding.UTF8.GetBytes(what), 0, .. SHA256.HashData(frame)];
}
