using Microsoft.Win32.SafeHandles;

namespace Quorate.Node.Storage;

/// <summary>
/// Opens, syncs, renames and deletes files in the same way on every platform. New files and directories are private to
/// the user, whatever the umask. Peers and the native CLI compile this folder too.
/// </summary>
/// <remarks>
/// A file that was opened here can be reopened, renamed and deleted while it is open. Windows still refuses to replace
/// an open file, and to rename or delete a directory that contains one. Callers must close such files first.
/// </remarks>
internal static class Disk
{
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int LockViolation = unchecked((int)0x80070021);

    // A virus scanner, an indexer or a reader in another thread keeps a file open only briefly.
    private const int Retries = 40;
    private const int RetryPauseMs = 50;

    public static FileStream Open(
        string path, FileMode mode, FileAccess access, int bufferSize = 4096, bool isPrivate = true)
    {
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = Shared, BufferSize = bufferSize };
        FileStream? file = null;
        Retry(() => file = FileCalls.Current.Open(path, options, isPrivate));
        return file!;
    }

    public static FileStream OpenRead(string path, int bufferSize = 4096) =>
        Open(path, FileMode.Open, FileAccess.Read, bufferSize);

    /// <remarks>An unbuffered stream has no resource but its handle.</remarks>
    public static SafeFileHandle OpenHandle(string path, FileMode mode, FileAccess access) =>
        Open(path, mode, access, bufferSize: 0).SafeFileHandle;

    /// <summary>Opens a lock file exclusively. It fails immediately if another handle has the file.</summary>
    public static FileStream Lock(string path, FileOptions flags = FileOptions.None)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            Options = flags,
        };
        return FileCalls.Current.Open(path, options, isPrivate: true);
    }

    /// <summary>Makes the contents durable. The framework's own methods ignore a failure on Linux and macOS.</summary>
    /// <exception cref="IOException">The contents may be lost.</exception>
    public static void Sync(SafeFileHandle file, string path) => FileCalls.Current.Sync(file, path);

    /// <inheritdoc cref="Sync(SafeFileHandle, string)"/>
    public static void Sync(FileStream file)
    {
        file.Flush();
        Sync(file.SafeFileHandle, file.Name);
    }

    /// <summary>Makes the name of a file or directory durable.</summary>
    public static void SyncName(string path) =>
        NativeFile.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);

    /// <summary>Renames a synced file. The new name is durable only after <see cref="SyncName"/>.</summary>
    public static void Move(string from, string to, bool overwrite = true) =>
        Retry(() => FileCalls.Current.Move(from, to, overwrite));

    public static void Delete(string path) => Retry(() => FileCalls.Current.Delete(path));

    public static void MoveDirectory(string from, string to)
    {
        Retry(() => FileCalls.Current.MoveDirectory(from, to));
        SyncName(to);
    }

    /// <summary>Deletes a directory with its contents.</summary>
    public static void DeleteDirectory(string path) => Retry(() => FileCalls.Current.DeleteDirectory(path));

    /// <summary>Creates a directory and its missing parents, and makes each name durable.</summary>
    public static void CreateDirectory(string path, bool isPrivate = true)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Directory.Exists(full))
        {
            return;
        }

        if (Path.GetDirectoryName(full) is { } parent)
        {
            CreateDirectory(parent, isPrivate);
        }

        FileCalls.CreateDirectory(full, isPrivate);
        SyncName(full);
    }

    /// <summary>Whether Windows may have refused because another handle has the file open.</summary>
    public static bool IsInUse(Exception error) => error.HResult is SharingViolation or LockViolation
        || (OperatingSystem.IsWindows() && error.HResult == AccessDenied);

    private static void Retry(Action call)
    {
        for (var retriesLeft = Retries; ; retriesLeft--)
        {
            try
            {
                call();
                return;
            }
            catch (Exception error) when (retriesLeft > 0 && IsInUse(error))
            {
                Thread.Sleep(RetryPauseMs);
            }
        }
    }
}
