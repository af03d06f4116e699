namespace Quorate.Cli;

/// <summary>Files for this user's eyes only.</summary>
internal static class PrivateFile
{
    public static FileStream Create(string path, FileShare share = FileShare.Read) => Open(path, FileMode.Create, share, isPrivate: true);

    /// <summary>For a file that must never replace another.</summary>
    public static FileStream CreateNew(string path, bool isPrivate = true) => Path.Exists(path)
        ? throw new ExitException(Exit.Conflict, $"{path} already exists. Choose another name.")
        : Open(path, FileMode.CreateNew, FileShare.Read, isPrivate);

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
                file.Flush(flushToDisk: true);
            }

            verify?.Invoke(partial);
            File.Move(partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private static FileStream Open(string path, FileMode mode, FileShare share, bool isPrivate)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.Write, Share = share };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }
}
