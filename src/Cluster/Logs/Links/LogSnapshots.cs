using System.IO.Compression;
using System.Security.Cryptography;
using Quorate.Core.Codec;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Logs.Logs;

namespace Quorate.Logs.Links;

/// <param name="Last">The last record whose effect it contains.</param>
internal sealed record LogSnapshot(LogRecord Last, Sequencer Log, ClusterState State);

/// <summary>Snapshots in a log of their own: compressed, in parts that each name the SHA-256 of the whole. Parts of several may be mixed, come twice, or be missing.</summary>
internal static class LogSnapshots
{
    /// <param name="sequencer">As <see cref="Sequencer.Encode"/> wrote it.</param>
    public static async Task SaveAsync(ICommandLog log, LogRecord last, byte[] sequencer, FrozenState state, CancellationToken cancel)
    {
        using var packed = new MemoryStream();
        using (var writer = new BinaryWriter(new BufferedStream(new DeflateStream(packed, CompressionLevel.Fastest, leaveOpen: true), 1 << 16)))
        {
            foreach (var record in state.Records().Prepend(sequencer).Prepend(last.Data).Append(default))
            {
                writer.Write(record.Length);
                writer.Write(record.Span);
            }
        }

        var whole = packed.GetBuffer().AsMemory(0, (int)packed.Length);
        var hash = Convert.ToHexString(SHA256.HashData(whole.Span));
        for (var offset = 0; offset < whole.Length; offset += ICommandLog.MaxPartBytes)
        {
            var part = whole.Slice(offset, Math.Min(ICommandLog.MaxPartBytes, whole.Length - offset));
            await log.AppendAsync(new ByteWriter().VarInt(last.Position).String(hash).VarInt(whole.Length).VarInt(offset).Bytes(part.Span).ToArray(), cancel);
        }
    }

    /// <param name="progress">Called while parts come.</param>
    /// <returns>The newest that is whole; null when none is.</returns>
    public static async Task<LogSnapshot?> LoadAsync(ICommandLog log, Action progress, CancellationToken cancel)
    {
        if (await log.LastAsync(cancel) is not { } end)
        {
            return null;
        }

        var found = new Dictionary<Label, MemoryStream>();
        await foreach (var record in log.ReadAsync(0, cancel).SelectMany(records => records))
        {
            progress();
            Collect(record, found);
            if (record.Position >= end)
            {
                break;
            }
        }

        return found.Where(each => IsWhole(each.Key, each.Value)).OrderByDescending(each => each.Key.Position).Select(each => Unpack(each.Key.Position, each.Value)).FirstOrDefault();
    }

    private static bool IsWhole(Label label, MemoryStream bytes) => bytes.Length == label.Length && Convert.ToHexString(SHA256.HashData(bytes.GetBuffer().AsSpan(0, (int)bytes.Length))) == label.Hash;

    private static void Collect(LogRecord record, Dictionary<Label, MemoryStream> found)
    {
        try
        {
            var reader = new ByteReader(record.Data);
            var key = new Label(reader.VarInt(), reader.String(), reader.VarInt());
            found.TryAdd(key, new MemoryStream());
            if (reader.VarInt() == found[key].Length)
            {
                found[key].Write(reader.Bytes().Span);
            }

            // A log that nobody may trim has all that were ever taken.
            if (IsWhole(key, found[key]))
            {
                found.Keys.Where(older => older.Position < key.Position).ToList().ForEach(older => found.Remove(older));
            }
        }
        catch (FormatException)
        {
            // Somebody else's record.
        }
    }

    private static LogSnapshot Unpack(long position, MemoryStream packed)
    {
        packed.Position = 0;
        using var reader = new BinaryReader(new BufferedStream(new DeflateStream(packed, CompressionMode.Decompress), 1 << 16));
        return new(new LogRecord(position, Next()), Sequencer.Decode(Next()), StateSnapshot.Read(Enumerable.InfiniteSequence(0, 1).Select(_ => Next()).TakeWhile(record => !record.IsEmpty)));

        ReadOnlyMemory<byte> Next() => reader.ReadBytes(reader.ReadInt32());
    }

    private sealed record Label(long Position, string Hash, long Length);
}
