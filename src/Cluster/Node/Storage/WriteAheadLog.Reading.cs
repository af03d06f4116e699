using System.Buffers;
using Quorate.Core.Codec;

namespace Quorate.Node.Storage;

/// <summary>
/// Reads flushed entries while the log is in use. Any thread can call these members: a flushed record never changes, and a reader opens its own files.
/// </summary>
public sealed partial class WriteAheadLog
{
    // The entries that the next flush writes, with their offsets in the batch.
    private readonly List<(LogIndex Index, int Start, int End)> _collected = [];
    private bool _isSnapshotCollected;

    // Set by Recover, before the constructor ends.
    private WalIndex _index = null!;

    /// <summary>The last entry that <see cref="Read"/> can return; zero if there is none.</summary>
    internal LogIndex ReadableIndex => _index.LastIndex;

    /// <summary>Reads a range of entries. A later flush can overwrite them, so the caller must check the term of the last one.</summary>
    /// <returns>Null if an entry is not flushed or was compacted, or if the process cannot open another file now.</returns>
    /// <exception cref="StorageException">A segment is corrupt, missing or unreadable.</exception>
    internal List<Entry>? Read(LogIndex first, LogIndex last)
    {
        if (_index.Find(first, last) is not { } runs)
        {
            return null;
        }

        try
        {
            var entries = new List<Entry>((int)(last - first) + 1);
            foreach (var run in runs)
            {
                ReadRun(run, first + entries.Count, LogIndex.Min(last, run.Last), entries);
            }

            return entries;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException and not StorageException)
        {
            // A compaction removes a segment from the index before it deletes the file.
            return DiskErrors.IsOutOfFiles(e) || _index.Find(first, last) is null
                ? null
                : throw new StorageException($"cannot read the log in {_directory}: {e.Message} Check its owner, permissions and disk.", e);
        }
    }

    private void ReadRun(EntryRun run, LogIndex next, LogIndex last, List<Entry> entries)
    {
        var (length, offset) = ((int)(run.End - run.Start), 0);
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            using var file = _files.Open(run.Path);
            var bytes = buffer.AsMemory(0, file.Read(buffer.AsSpan(0, length), run.Start));
            while (next <= last)
            {
                if (!WalRecord.TryRead(bytes, offset, run.Salt, out var record))
                {
                    throw new WalCorruptedException(run.Path, run.Start + offset, $"entry {next} cannot be read");
                }

                var reader = new ByteReader(record.Payload);
                if (record.Type == WalRecordType.Entry && EntryCodec.PeekIndex(reader) == next)
                {
                    entries.Add(EntryCodec.Read(ref reader));
                    next = next.Next;
                }

                offset = record.End;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <param name="offset">Where the batch was written in the active segment.</param>
    private void IndexCollected(long offset)
    {
        if (_isSnapshotCollected)
        {
            _index.Clear();
            _isSnapshotCollected = false;
        }

        foreach (var (index, start, end) in _collected)
        {
            _index.Add(index, _active.Path, _active.Salt, offset + start, offset + end);
        }

        _collected.Clear();
    }
}
