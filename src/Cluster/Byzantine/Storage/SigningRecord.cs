using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;

namespace Quorate.Byzantine.Storage;

/// <summary>
/// What a key has signed, in a write-ahead log that detects corruption. Each entry holds the public key and a <see cref="SigningState"/>,
/// and only the last entry counts. A key without this record must never vote (ADR 14).
/// </summary>
internal sealed class SigningRecord : IDisposable
{
    private const int SegmentBytes = 8 << 20;

    private readonly WriteAheadLog _log;
    private readonly PublicKey _key;

    private SigningRecord(string directory, PublicKey key) =>
        (_log, _key) = (WriteAheadLog.Open(directory, new WalOptions { SegmentBytes = SegmentBytes }, NullLogger.Instance), key);

    /// <summary>Null if the key has signed nothing.</summary>
    public SigningState? Last { get; private set; }

    /// <summary>Starts the record of a key that was just generated.</summary>
    public static void Create(string directory, PublicKey key)
    {
        using var record = new SigningRecord(directory, key);
        record.Append([]);
    }

    /// <returns>Null if there is no record for this key.</returns>
    /// <exception cref="MemberStartException">The record is corrupt.</exception>
    public static SigningRecord? Open(string directory, PublicKey key)
    {
        SigningRecord? record = null;
        try
        {
            record = Directory.Exists(directory) ? new SigningRecord(directory, key) : null;
            if (record?._log.Recovered.Entries is not [.., { Data: var data }] || !data.Span.StartsWith(key.ToArray()))
            {
                record?.Dispose();
                return null;
            }

            record.Last = data.Length == Hash.Length ? null : SigningState.Decode(data[Hash.Length..].ToArray());
            record._log.ReleaseRecovered();
            return record;
        }
        catch (Exception error) when (error is WalCorruptedException or FormatException)
        {
            record?.Dispose();
            throw new MemberStartException(
                $"The signing record in {Path.GetFullPath(directory)} is corrupt, so this key could sign twice. "
                + "Empty the data directory, and have the members vote to replace the key.",
                error);
        }
    }

    /// <summary>The state is durable when this returns.</summary>
    /// <exception cref="WalDiskFullException">Calling again is safe.</exception>
    public void Save(SigningState state)
    {
        Append(state.Encode());
        Last = state;
    }

    public void Dispose() => _log.Dispose();

    private void Append(byte[] state)
    {
        // After a full disk, the previous attempt is still buffered.
        _log.Flush();
        var previous = _log.LastIndex;
        _log.Append(null, null, [new Entry(new Term(1), previous.Next, default, EntryKind.Command, (byte[])[.. _key.ToArray(), .. state])]);
        _log.Flush();
        _log.Compact(previous);
    }
}
