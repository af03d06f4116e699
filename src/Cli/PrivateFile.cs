using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Files for this user's eyes only.</summary>
internal static class PrivateFile
{
    /// <summary>For a file that must never replace another.</summary>
    public static FileStream CreateNew(string path, bool isPrivate = true) => Path.Exists(path)
        ? throw new ExitException(Exit.Conflict, $"{path} already exists. Choose another name.")
        : Open(path, FileMode.CreateNew, isPrivate);

    /// <summary>The file has its name only once all of it is on disk.</summary>
    /// <param name="verify">Gets the path of the written file, and throws to discard it.</param>
    public static async Task WriteAsync(string path, Func<Stream, Task> write, Action<string>? verify = null)
    {
        var partial = $"{path}.{Environment.ProcessId}.partial";
        var file = Create(partial);
        try
        {
            await using (file)
            {
                await write(file);
                Disk.Sync(file);
            }

            verify?.Invoke(partial);
            Rename(partial, path);
            Disk.SyncName(path);
        }
        finally
        {
            Disk.Delete(partial);
        }
    }

    /// <summary>Writes to a path that the user has named, which can be a symbolic link, a device or a pipe.</summary>
    public static async Task ReplaceAsync(string path, Func<Stream, Task> write)
    {
        if (FileToReplace(path) is { } file)
        {
            await WriteAsync(file, write);
            return;
        }

        await using var output = Create(path);
        await write(output);
        await output.FlushAsync();

        // An empty file differs from a device only now, and still has the mode with which it was created.
        if (!OperatingSystem.IsWindows() && output.CanSeek && RandomAccess.GetLength(output.SafeFileHandle) > 0)
        {
            File.SetUnixFileMode(output.SafeFileHandle, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>
    /// The file at the end of a path's symbolic links. Null for a device or pipe, which has no length and must be written
    /// in place.
    /// </summary>
    private static string? FileToReplace(string path)
    {
        var file = new FileInfo(path);
        if (!file.Exists)
        {
            return path;
        }

        var target = file.ResolveLinkTarget(returnFinalTarget: true) ?? file;
        return target is FileInfo { Exists: true, Length: > 0 } ? target.FullName : null;
    }

    private static void Rename(string partial, string path)
    {
        try
        {
            Disk.Move(partial, path);
        }
        catch (Exception error) when (ExitException.CodeOf(error) is { } code)
        {
            // On Windows, the error of a rename names no file.
            throw new ExitException(code, $"Cannot write {path}: {error.Message}");
        }
    }

    private static FileStream Create(string path) => Open(path, FileMode.Create, isPrivate: true);

    private static FileStream Open(string path, FileMode mode, bool isPrivate)
    {
        Disk.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!, isPrivate: false);
        return Disk.Open(path, mode, FileAccess.Write, isPrivate: isPrivate);
    }
}
