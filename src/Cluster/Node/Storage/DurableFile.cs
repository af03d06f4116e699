using Microsoft.Win32.SafeHandles;

namespace Quorate.Node.Storage;

/// <summary>Files and names that are still there after a power failure.</summary>
public static class DurableFile
{
    /// <summary>Makes creations, renames and deletions in <paramref name="directory"/> durable.</summary>
    public static void SyncDirectory(string directory) => NativeFile.SyncDirectory(directory);

    /// <summary>Makes the contents of an open file durable.</summary>
    public static void Sync(SafeFileHandle handle, string path) => Disk.Sync(handle, path);

    /// <summary>Gives a durable file its final name, replacing what has it: afterwards there is the old or the new one, whole.</summary>
    public static void Rename(string from, string to)
    {
        Disk.Move(from, to);
        Disk.SyncName(to);
    }

    /// <summary>Replaces a small file atomically.</summary>
    /// <param name="room">Bytes kept beside it for the next time, which then succeeds on a full disk too.</param>
    public static void Replace(string path, ReadOnlySpan<byte> contents, int room = 0)
    {
        var temporary = Stage(path, contents);
        Rename(temporary, path);
        if (room > 0)
        {
            Reserve(temporary, room);
        }
    }

    /// <summary>Writes the durable replacement of a file beside it, and returns its path.</summary>
    internal static string Stage(string path, ReadOnlySpan<byte> contents)
    {
        var temporary = path + ".tmp";
        using var handle = Disk.OpenHandle(temporary, FileMode.OpenOrCreate, FileAccess.Write);
        PrivateFiles.Close(handle);
        RandomAccess.Write(handle, contents, 0);
        RandomAccess.SetLength(handle, contents.Length);
        Sync(handle, temporary);
        return temporary;
    }

    // What it takes was just given back by the file that was replaced.
    private static void Reserve(string path, int bytes)
    {
        try
        {
            using var file = Disk.Open(path, FileMode.Create, FileAccess.Write);
            file.Write(new byte[bytes]);
        }
        catch (IOException)
        {
            // The next one needs space as any other file.
        }
    }

    /// <summary>Creates a private directory with its parents, and makes each name durable.</summary>
    /// <exception cref="DataDirectoryException">It cannot be created or written.</exception>
    public static void CreateDirectory(string directory)
    {
        var full = Path.GetFullPath(directory);
        try
        {
            Disk.CreateDirectory(full);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException($"cannot create the directory {full}: {e.Message} Check its owner and permissions.", e);
        }
    }
}
