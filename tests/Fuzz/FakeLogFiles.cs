using Quorate.Node.Storage;

namespace Quorate.Fuzz;

/// <summary>Read-only log segments in memory, numbered from 1.</summary>
internal sealed class FakeLogFiles(List<byte[]> segments) : IWalFiles
{
    public IReadOnlyList<string> List(string directory) => [.. Enumerable.Range(1, segments.Count).Select(number => $"{number:D16}.wal")];

    public IWalFile Open(string path) => new Segment(segments[int.Parse(Path.GetFileNameWithoutExtension(path), provider: null) - 1]);

    public IDisposable Lock(string directory) => throw new NotSupportedException();

    public IWalFile Create(string path, long length) => throw new NotSupportedException();

    public void Rename(string from, string to) => throw new NotSupportedException();

    public void Delete(string path) => throw new NotSupportedException();

    public void SyncDirectory(string directory) => throw new NotSupportedException();

    private sealed class Segment(byte[] bytes) : MemoryStream(bytes), IWalFile
    {
        public int Read(Span<byte> buffer, long offset)
        {
            Position = offset;
            return Read(buffer);
        }

        public void Write(ReadOnlySpan<byte> data, long offset) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();
    }
}
