using System.Buffers.Binary;

namespace Quorate.Core.StateMachine.Sessions;

/// <summary>
/// Distinguishes a retry from another request with the same idempotency key or sequence number. A fingerprint is the
/// hash of a command, optionally followed by the digest of its request.
/// </summary>
/// <remarks>
/// A gateway can build a command from a new secret, from its clock or from state that it has read. The retry is then
/// another command. It does not get the first result, because its gateway would present that as the result of its own
/// command, for example with a token that was never stored.
/// </remarks>
internal static class RetryFingerprint
{
    private const int PartBytes = 8;

    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> commandHash, long? requestDigest)
    {
        if (requestDigest is not { } digest)
        {
            return commandHash;
        }

        var fingerprint = new byte[2 * PartBytes];
        commandHash.CopyTo(fingerprint);
        BinaryPrimitives.WriteInt64LittleEndian(fingerprint.AsSpan(PartBytes), digest);
        return fingerprint;
    }

    /// <summary>The result of a write whose key or number is known; null if it is another request.</summary>
    public static CommandResult? ResultOf(ReadOnlyMemory<byte> retry, ReadOnlyMemory<byte> first, CommandResult result)
    {
        if (CommandOf(retry).SequenceEqual(CommandOf(first)))
        {
            return result;
        }

        return RequestOf(retry).SequenceEqual(RequestOf(first)) ? new CommandResult.ResultUnavailable() : null;
    }

    /// <summary>The part that the marker of an evicted result keeps.</summary>
    public static uint Shorten(ReadOnlyMemory<byte> fingerprint) =>
        BinaryPrimitives.ReadUInt32LittleEndian(RequestOf(fingerprint));

    /// <summary>The first attempt may have had no digest, for example before the log format was raised.</summary>
    public static bool MatchesShortened(ReadOnlyMemory<byte> retry, uint first) =>
        first == Shorten(retry) || first == BinaryPrimitives.ReadUInt32LittleEndian(CommandOf(retry));

    private static ReadOnlySpan<byte> CommandOf(ReadOnlyMemory<byte> fingerprint) => fingerprint.Span[..PartBytes];

    /// <summary>Without a digest, the command identifies the request.</summary>
    private static ReadOnlySpan<byte> RequestOf(ReadOnlyMemory<byte> fingerprint) => fingerprint.Span[^PartBytes..];
}
