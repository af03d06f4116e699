using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Quorate.Node.Storage;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>
/// A ring buffer on disk with the hashes of recent headers. Under load, a member trims blocks sooner than they are anchored. Each slot holds a height
/// and a hash, so an unwritten or overwritten slot is recognized.
/// </summary>
internal sealed class HeaderArchive(string path, int capacity = HeaderArchive.DefaultCapacity) : IDisposable
{
    public const int DefaultCapacity = 1 << 23;

    private const int SlotBytes = sizeof(long) + Hash.Length;
    private const int SlotsPerRead = 1024;

    // A failure to open is not cached, so the next use tries again.
    private readonly Lazy<SafeFileHandle> _file = new(
        () => Disk.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite), LazyThreadSafetyMode.PublicationOnly);

    public void Write(long height, Hash header)
    {
        Span<byte> slot = stackalloc byte[SlotBytes];
        BinaryPrimitives.WriteInt64LittleEndian(slot, height);
        header.CopyTo(slot[sizeof(long)..]);
        RandomAccess.Write(_file.Value, slot, height % capacity * SlotBytes);
    }

    public void Flush() => Disk.Sync(_file.Value, path);

    /// <summary>The first consecutive hashes that are stored between two heights, at most as many as one anchor covers.</summary>
    public (long First, Hash[] Headers) Read(long from, long to)
    {
        var (first, headers, slots) = (0L, new List<Hash>(), new byte[SlotsPerRead * SlotBytes]);
        for (long height = Math.Max(from, to - capacity + 1), offset = 0, length = 0; height <= to && headers.Count < Anchor.MaxBlocks; height++)
        {
            if ((offset += SlotBytes) >= length || height % capacity == 0)
            {
                Array.Clear(slots);
                (offset, length) = (0, slots.Length);
                RandomAccess.Read(_file.Value, slots, height % capacity * SlotBytes);
            }

            if (BinaryPrimitives.ReadInt64LittleEndian(slots.AsSpan((int)offset)) == height)
            {
                first = headers.Count == 0 ? height : first;
                headers.Add(new Hash(slots.AsSpan((int)offset + sizeof(long), Hash.Length)));
            }
            else if (headers.Count > 0)
            {
                break;
            }
        }

        return (first, [.. headers]);
    }

    public void Dispose()
    {
        if (_file.IsValueCreated)
        {
            _file.Value.Dispose();
        }
    }
}
