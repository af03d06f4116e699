using System.IO.Compression;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// Batches on disk, a file each. Those that were written stay as long as there is room, so that a database that was restored from a backup gets them again. When the buffer is full
/// the oldest go.
/// </summary>
internal sealed class ArchiveBuffer
{
    private const string Extension = ".json.gz";

    /// <summary>What a file takes at least.</summary>
    private const long BlockBytes = 4096;

    /// <summary>Of the files that are read at once.</summary>
    private const long MaxReadBytes = 64 * BlockBytes;

    private readonly Lock _gate = new();
    private readonly Queue<(long Number, long Bytes)> _files = [];
    private readonly string _directory;
    private readonly long _maxBytes;

    /// <summary>The newest batch, until it is read once. That spares the writer from parsing its file.</summary>
    private ArchiveBatch? _unread;

    public ArchiveBuffer(string directory, long maxBytes)
    {
        (_directory, _maxBytes) = (directory, maxBytes);
        DurableFile.CreateDirectory(directory);
        foreach (var file in new DirectoryInfo(directory).EnumerateFiles("*" + Extension).OrderBy(file => file.Name, StringComparer.Ordinal))
        {
            if (long.TryParse(file.Name[..^Extension.Length], CultureInfo.InvariantCulture, out var number))
            {
                Keep(number, file.Length);
            }
        }
    }

    public long Bytes { get; private set; }

    /// <summary>The number of the newest batch; 0: there is none.</summary>
    public long Last { get; private set; }

    /// <summary>One caller at a time.</summary>
    public void Append(DateTimeOffset now, List<BatchSeries> series, List<RecordRow> records)
    {
        var batch = new ArchiveBatch(Math.Max(Last + 1, now.ToUnixTimeMilliseconds()), Last, [], records)
        {
            Samples = series.Count == 0 ? null : SeriesCodec.PackBatch(series),
        };
        using var bytes = new MemoryStream();
        using (var packed = new GZipStream(bytes, CompressionLevel.Optimal, leaveOpen: true))
        {
            JsonSerializer.Serialize(packed, batch);
        }

        DurableFile.Replace(PathOf(batch.Number), bytes.ToArray());
        Keep(batch.Number, bytes.Length);
        Volatile.Write(ref _unread, batch);
    }

    /// <summary>The next batches behind a number. What is lost or damaged shows in the <see cref="ArchiveBatch.Previous"/> of the next.</summary>
    public List<ArchiveBatch> After(long position, int limit = int.MaxValue)
    {
        var newest = Interlocked.Exchange(ref _unread, null);
        if (newest?.Previous == position)
        {
            return [newest];
        }

        var (batches, bytes) = (new List<ArchiveBatch>(), 0L);
        foreach (var file in Behind(position).TakeWhile(_ => bytes < MaxReadBytes && batches.Count < limit))
        {
            try
            {
                using var stream = Disk.OpenRead(PathOf(file.Number));
                using var packed = new GZipStream(stream, CompressionMode.Decompress);
                batches.Add(JsonSerializer.Deserialize<ArchiveBatch>(packed) ?? throw new JsonException());
                bytes += file.Bytes;
            }
            catch (Exception error) when (error is FileNotFoundException or InvalidDataException or JsonException)
            {
                // A gap.
            }
        }

        return batches;
    }

    /// <summary>Deletes what is before a number, and the oldest of what there is no room for. The newest stays: the next is numbered by it.</summary>
    public void Trim(long before)
    {
        lock (_gate)
        {
            while (_files.Count > 1 && (Bytes > _maxBytes || _files.Peek().Number < before))
            {
                try
                {
                    Disk.Delete(PathOf(_files.Peek().Number));
                }
                catch (IOException)
                {
                    // On Windows, a backup can hold the file open. Failing would append the newest batch twice.
                    return;
                }

                Bytes -= _files.Dequeue().Bytes;
            }
        }
    }

    private List<(long Number, long Bytes)> Behind(long position)
    {
        lock (_gate)
        {
            return [.. _files.SkipWhile(file => file.Number <= position)];
        }
    }

    private void Keep(long number, long length)
    {
        lock (_gate)
        {
            var bytes = Math.Max(length, BlockBytes);
            _files.Enqueue((number, bytes));
            (Last, Bytes) = (number, Bytes + bytes);
        }

        Trim(0);
    }

    private string PathOf(long number) => Path.Combine(_directory, $"{number:D16}{Extension}");
}
