using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Quorate.Node.Storage;

namespace Quorate.Testing;

/// <summary>
/// The real disk, with Windows's rules for open files on every system. It serves all tests of each project that
/// compiles this file. As on older versions of Windows, a deleted file keeps its name until it is closed.
/// </summary>
internal sealed class StrictDisk : FileCalls
{
    private const int SharingViolation = unchecked((int)0x80070020);

    private readonly Lock _gate = new();
    private readonly List<OpenFile> _open = [];

    /// <summary>Each sync of a file below one of these directories fails.</summary>
    public static ConcurrentQueue<string> FailingSyncs { get; } = [];

    /// <summary>The paths of the refused calls.</summary>
    public static ConcurrentQueue<string> Refused { get; } = [];

    [ModuleInitializer]
    public static void Install() => Current = new StrictDisk();

    /// <summary>Opens a file as a virus scanner does.</summary>
    public static FileStream Hold(string path, FileShare share = FileShare.ReadWrite) =>
        Current.Open(path, new FileStreamOptions { Share = share }, isPrivate: false);

    public override FileStream Open(string path, FileStreamOptions options, bool isPrivate)
    {
        // FileAccess and FileShare have the same bits for reading and writing.
        var access = (FileShare)options.Access;
        Require(path, other => other.Share.HasFlag(access) && options.Share.HasFlag(other.Access));
        var file = base.Open(path, options, isPrivate);
        lock (_gate)
        {
            _open.Add(new OpenFile(new(file.SafeFileHandle), access, options.Share) { Path = file.Name });
        }

        return file;
    }

    public override void Sync(SafeFileHandle file, string path)
    {
        if (FailingSyncs.Any(directory => IsWithin(path, directory)))
        {
            throw new IOException($"fsync of {path}: Input/output error.");
        }

        base.Sync(file, path);
    }

    public override void Move(string from, string to, bool overwrite)
    {
        var moved = Require(from, other => other.Share.HasFlag(FileShare.Delete));
        Require(to, _ => false);
        base.Move(from, to, overwrite);
        foreach (var file in moved)
        {
            file.Path = Path.GetFullPath(to);
        }
    }

    public override void Delete(string path)
    {
        Require(path, other => other.Share.HasFlag(FileShare.Delete));
        base.Delete(path);
    }

    public override void MoveDirectory(string from, string to)
    {
        Require(from, _ => false);
        base.MoveDirectory(from, to);
    }

    public override void DeleteDirectory(string path)
    {
        Require(path, _ => false);
        base.DeleteDirectory(path);
    }

    private static bool IsWithin(string path, string root) => path.StartsWith(root, StringComparison.Ordinal)
        && (path.Length == root.Length || path[root.Length] == Path.DirectorySeparatorChar);

    /// <returns>The open files at or below the path, which all permit the call.</returns>
    private List<OpenFile> Require(string path, Predicate<OpenFile> permits)
    {
        var full = Path.GetFullPath(path);
        lock (_gate)
        {
            _open.RemoveAll(file => !file.Handle.TryGetTarget(out var handle) || handle.IsClosed);
            var files = _open.FindAll(file => IsWithin(file.Path, full));
            if (files.TrueForAll(permits))
            {
                return files;
            }

            Refused.Enqueue(full);
            throw new IOException($"Windows refuses this, because {files[0].Path} is open.", SharingViolation);
        }
    }

    private sealed record OpenFile(WeakReference<SafeFileHandle> Handle, FileShare Access, FileShare Share)
    {
        public required string Path { get; set; }
    }
}
