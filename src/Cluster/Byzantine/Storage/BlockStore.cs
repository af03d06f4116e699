using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Quorate.Node.Storage;

namespace Quorate.Byzantine.Storage;

/// <param name="Message">The encoded <see cref="CertifiedBlock"/>, as peers receive it.</param>
/// <param name="Results">The encoded results of the previous block, whose root this block's header holds.</param>
internal sealed record StoredBlock(ReadOnlyMemory<byte> Message, ReadOnlyMemory<byte> Results)
{
    public CertifiedBlock Decode() => (CertifiedBlock)MessageCodec.Decode(Message);

    /// <summary>The header follows the message's tag.</summary>
    public Header DecodeHeader()
    {
        var reader = new ByteReader(Message[1..]);
        return Header.Read(ref reader);
    }
}

/// <summary>
/// Consecutive decided blocks, in files that are named after their first height. A quorum holds every block, so a damaged one is discarded and
/// fetched again. One thread writes, and any thread may read.
/// </summary>
/// <remarks>docs/internals/byzantine.md describes the frames.</remarks>
internal sealed class BlockStore : IDisposable
{
    private const int HeaderBytes = 20;
    private const string Extension = ".blocks";

    private readonly Lock _gate = new();
    private readonly List<Segment> _segments = [];
    private readonly string _directory;
    private readonly long _segmentBytes;
    private long _next;

    /// <param name="next">The first height that the snapshot does not cover. Blocks that do not connect to it are deleted.</param>
    /// <exception cref="MemberStartException">The blocks begin after that height.</exception>
    public BlockStore(string directory, long next, long segmentBytes)
    {
        (_directory, _segmentBytes, _next) = (directory, segmentBytes, next);
        DurableFile.CreateDirectory(directory);
        foreach (var path in Directory.GetFiles(directory, "*" + Extension).Order(StringComparer.Ordinal))
        {
            if (!long.TryParse(Path.GetFileNameWithoutExtension(path), NumberStyles.None, CultureInfo.InvariantCulture, out var first))
            {
                continue;
            }

            if (_segments.Count == 0 && first > next)
            {
                throw new MemberStartException($"The blocks in {Path.GetFullPath(directory)} begin at height {first}, but no snapshot covers the earlier "
                    + "ones. Delete that folder, so that the member fetches the state from its peers.");
            }

            if (_segments is [.., var last] && last.Next != first)
            {
                if (first > next)
                {
                    Disk.Delete(path);
                    continue;
                }

                Reset(next);
            }

            _segments.Add(Segment.Scan(path, first));
        }

        _next = _segments is [.., var newest] ? newest.Next : next;
        if (_next < next)
        {
            Reset(next);
        }
    }

    /// <summary>The height of the next block to append.</summary>
    public long Next => Volatile.Read(ref _next);

    public long First => Locked(() => _segments is [var first, ..] ? first.First : _next);

    public long Bytes => Locked(() => _segments.Sum(segment => segment.Length));

    /// <summary>The log index before the oldest block; null if there is no block.</summary>
    public long? FirstIndex => Locked<long?>(() => _segments is [{ Frames: [var frame, ..] }, ..] ? frame.IndexBefore : null);

    /// <summary>The block is durable when this returns. After a full disk, calling again is safe.</summary>
    public void Append(StoredBlock block, long indexBefore)
    {
        if (_segments is not [.., var segment] || segment.Length >= _segmentBytes)
        {
            segment = new Segment(Path.Combine(_directory, _next.ToString("D16", CultureInfo.InvariantCulture) + Extension), _next);
            DurableFile.SyncDirectory(_directory);
            using var adding = _gate.EnterScope();
            _segments.Add(segment);
        }

        var header = new ByteWriter(HeaderBytes).UInt32(0).UInt32((uint)block.Message.Length).UInt32((uint)block.Results.Length).Int64(indexBefore);
        header.PatchUInt32(0, Crc32C.Compute(block.Results.Span, Crc32C.Compute(block.Message.Span, Crc32C.Compute(header.WrittenSpan[4..]))));
        RandomAccess.Write(segment.Handle, [header.WrittenMemory, block.Message, block.Results], segment.Length);
        DurableFile.Sync(segment.Handle, segment.Path);
        using var alone = _gate.EnterScope();
        segment.Frames.Add(new Frame(segment.Length, indexBefore));
        segment.Length += HeaderBytes + block.Message.Length + block.Results.Length;
        _next++;
    }

    /// <returns>Null if the block is not stored, or is corrupt.</returns>
    public StoredBlock? Read(long height)
    {
        using var alone = _gate.EnterScope();
        if (_segments.FindLast(each => each.First <= height) is not { } segment || height >= segment.Next)
        {
            return null;
        }

        var offset = segment.OffsetOf(height);
        var frame = new byte[segment.OffsetOf(height + 1) - offset];
        if (RandomAccess.Read(segment.Handle, frame, offset) != frame.Length
            || BinaryPrimitives.ReadUInt32LittleEndian(frame) != Crc32C.Compute(frame.AsSpan(4)))
        {
            return null;
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(frame.AsSpan(4));
        return new StoredBlock(frame.AsMemory(HeaderBytes, length), frame.AsMemory(HeaderBytes + length));
    }

    /// <summary>The last stored block that began before an entry. It contains the entry, provided that the entry exists.</summary>
    public long? HeightOf(long index)
    {
        using var alone = _gate.EnterScope();
        var segment = _segments.FindLast(each => each.Frames is [var first, ..] && first.IndexBefore < index);
        return segment?.First + segment?.Frames.FindLastIndex(frame => frame.IndexBefore < index);
    }

    /// <summary>Deletes whole files of blocks before a height, oldest first, while at least <paramref name="retainedBytes"/> remain.</summary>
    public void Trim(long before, long retainedBytes)
    {
        using var alone = _gate.EnterScope();
        while (_segments is [var oldest, _, ..] && oldest.Next <= before && Bytes - oldest.Length >= retainedBytes)
        {
            Delete(0);
        }
    }

    /// <summary>Deletes a block and all later ones.</summary>
    public void Truncate(long height)
    {
        using var alone = _gate.EnterScope();
        while (_segments is [.., var last] && last.First >= height)
        {
            Delete(_segments.Count - 1);
        }

        _segments.LastOrDefault()?.Truncate(height);
        _next = height;
    }

    /// <summary>Deletes all blocks.</summary>
    public void Reset(long next)
    {
        using var alone = _gate.EnterScope();
        while (_segments.Count > 0)
        {
            Delete(0);
        }

        _next = next;
    }

    public void Dispose()
    {
        using var alone = _gate.EnterScope();
        _segments.ForEach(segment => segment.Handle.Dispose());
        _segments.Clear();
    }

    private void Delete(int position)
    {
        var segment = _segments[position];
        _segments.RemoveAt(position);
        segment.Handle.Dispose();
        Disk.Delete(segment.Path);
    }

    private T Locked<T>(Func<T> read)
    {
        using var alone = _gate.EnterScope();
        return read();
    }

    private readonly record struct Frame(long Offset, long IndexBefore);

    private sealed class Segment(string path, long first)
    {
        public string Path => path;

        public SafeFileHandle Handle { get; } = Disk.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite);

        public List<Frame> Frames { get; } = [];

        public long Length { get; set; }

        public long First => first;

        public long Next => first + Frames.Count;

        /// <summary>Reads the frame headers, and cuts the file at the first that does not fit. Checksums are verified when a block is read.</summary>
        public static Segment Scan(string path, long first)
        {
            var segment = new Segment(path, first);
            using var file = Disk.OpenRead(path, bufferSize: 64 << 10);
            var (header, end) = (new byte[HeaderBytes], file.Length);
            while (file.ReadAtLeast(header, HeaderBytes, throwOnEndOfStream: false) == HeaderBytes)
            {
                var (block, results) = (BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(4)), BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(8)));
                if (block is 0 or > MessageCodec.MaxBytes || file.Position + block + results > end)
                {
                    break;
                }

                segment.Frames.Add(new Frame(segment.Length, BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(12))));
                segment.Length = file.Position += (long)block + results;
            }

            if (segment.Length < end)
            {
                segment.Truncate(segment.Next);
            }

            return segment;
        }

        public long OffsetOf(long height) => height < Next ? Frames[(int)(height - first)].Offset : Length;

        public void Truncate(long height)
        {
            Length = OffsetOf(height);
            CollectionsMarshal.SetCount(Frames, (int)(height - first));
            RandomAccess.SetLength(Handle, Length);
        }
    }
}
