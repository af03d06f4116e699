using Microsoft.Win32.SafeHandles;

namespace Quorate.Node.Storage;

/// <summary>The real disk.</summary>
public sealed class DiskFiles : IWalFiles
{
    public static readonly DiskFiles Instance = new();

    private static readonly byte[] ZeroPage = new byte[Environment.SystemPageSize];

    private DiskFiles()
    {
    }

    public IDisposable Lock(string directory) => DirectoryLock.Acquire(directory);

    public IReadOnlyList<string> List(string directory) =>
        [.. Directory.EnumerateFiles(directory).Select(path => Path.GetFileName(path))];

    public IWalFile Create(string path, long length)
    {
        var handle = Disk.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite);
        try
        {
            NativeFile.Allocate(handle, path, length);
            return new DiskFile(handle, path);
        }
        catch
        {
            handle.Dispose();
            throw;
        }
    }

    public IWalFile Open(string path) =>
        new DiskFile(Disk.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite), path);

    public void Rename(string from, string to) => Disk.Move(from, to);

    public void Delete(string path) => Disk.Delete(path);

    public void SyncDirectory(string directory) => DurableFile.SyncDirectory(directory);

    public long FreeBytes(string directory) => NativeFile.SpaceOf(directory).Free;

    public long TotalBytes(string directory) => NativeFile.SpaceOf(directory).Total;

    /// <returns>Null if the file system is unknown.</returns>
    private static string? FormatOf(string file)
    {
        try
        {
            return new DriveInfo(Path.GetDirectoryName(Path.GetFullPath(file))!).DriveFormat;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private sealed class DiskFile(SafeFileHandle handle, string path) : IWalFile
    {
        /// <summary>
        /// ext4 and XFS mark reserved blocks as unwritten, so the first sync of each block also commits metadata. A copy-on-write file system gains nothing
        /// from zeros, and would lose the reservation.
        /// </summary>
        private readonly Lazy<bool> _overwritesInPlace = new(() => OperatingSystem.IsLinux() && FormatOf(path) is "ext2" or "ext3" or "ext4" or "xfs");

        public long Length => RandomAccess.GetLength(handle);

        public int Read(Span<byte> buffer, long offset)
        {
            var total = 0;
            while (total < buffer.Length)
            {
                var read = RandomAccess.Read(handle, buffer[total..], offset + total);
                if (read == 0)
                {
                    break;
                }

                total += read;
            }

            return total;
        }

        public void Write(ReadOnlySpan<byte> data, long offset) => RandomAccess.Write(handle, data, offset);

        public void Prepare(long offset, int length)
        {
            if (_overwritesInPlace.Value)
            {
                // Linux caches one large write in one large folio. Each later append would make all of it dirty,
                // which the kernel counts as written by this process.
                for (var done = 0; done < length; done += ZeroPage.Length)
                {
                    Write(ZeroPage.AsSpan(0, Math.Min(ZeroPage.Length, length - done)), offset + done);
                }
            }
        }

        public void Sync() => Disk.Sync(handle, path);

        public void Dispose() => handle.Dispose();
    }
}
