namespace Quorate.Node.Storage;

/// <summary>Reads a segment through a sliding buffer, so that recovery does not hold a whole segment in memory.</summary>
/// <param name="length">The number of bytes to expose, at most the length of the file.</param>
internal sealed class SegmentWindow(IWalFile file, int length)
{
    private const int WindowsPerSegment = 64;

    private byte[] _buffer = new byte[(length / WindowsPerSegment) + 1];
    private int _start;
    private int _end;

    public int Length => length;

    /// <summary>At least <paramref name="count"/> bytes from an offset, or all that remain. Valid until the next call.</summary>
    /// <exception cref="IOException">The file cannot be read, or was truncated during recovery.</exception>
    public ReadOnlyMemory<byte> Read(int offset, long count)
    {
        count = Math.Min(count, length - offset);
        if (count <= 0)
        {
            return default;
        }

        if (offset < _start || offset + count > _end)
        {
            _buffer = _buffer.Length < count ? new byte[count] : _buffer;
            var wanted = Math.Min(_buffer.Length, length - offset);
            if (file.Read(_buffer.AsSpan(0, wanted), offset) < wanted)
            {
                throw new IOException("A segment was truncated during recovery.");
            }

            (_start, _end) = (offset, offset + wanted);
        }

        return _buffer.AsMemory((offset - _start)..(_end - _start));
    }
}
