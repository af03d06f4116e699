using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Files for this user's eyes only.</summary>
internal static class PrivateFile
{
    public static FileStream Create(string path) => Open(path, FileMode.Create, isPrivate: true);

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

    private static FileStream Open(string path, FileMode mode, bool isPrivate)
    {
        Disk.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!, isPrivate: false);
        return Disk.Open(path, mode, FileAccess.Write, isPrivate: isPrivate);
    }
}
