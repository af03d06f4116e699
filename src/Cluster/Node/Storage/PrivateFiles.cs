using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Node.Storage;

/// <summary>
/// Restricts existing data to the user that runs the process: directories 0700, files 0600. <see cref="Disk"/> creates
/// new ones with those modes.
/// </summary>
public static partial class PrivateFiles
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Others = (UnixFileMode)0b000_111_111;

    /// <summary>What the directories of nodes, followers and gateways are made of.</summary>
    private static readonly string[] Parts = ["log", "snapshots", "chunks", "keys", "followers", "founders"];

    /// <summary>Sets the umask, which also covers the files of other libraries. Only a program may call it.</summary>
    public static void Begin()
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = SetFileModeMask((uint)Others);
        }
    }

    /// <summary>Creates a directory for durable data, or closes an existing one to others, with all that is in it.</summary>
    /// <remarks>A directory in which somebody else keeps things too, such as <c>/tmp</c>, stays as it is, except for our own parts.</remarks>
    /// <exception cref="DataDirectoryException">It cannot be created or written.</exception>
    public static void Claim(string directory)
    {
        DurableFile.CreateDirectory(directory);
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            var children = new DirectoryInfo(directory).GetDirectories();
            if (children.All(IsOurs))
            {
                Close(new DirectoryInfo(directory));
            }
            else
            {
                Array.ForEach([.. children.Where(IsOurs)], Close);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException($"cannot restrict the directory {directory} to this user: {e.Message} Check its owner.", e);
        }
    }

    internal static void Close(SafeFileHandle file)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file, Owner);
        }
    }

    private static bool IsOurs(DirectoryInfo child) =>
        Parts.Contains(child.Name) || Parts.Any(part => Path.Exists(Path.Combine(child.FullName, part)));

    // A directory after its files: while it is open to others, they have not been gone through. Of a million chunks none is looked at twice.
    [UnsupportedOSPlatform("windows")]
    private static void Close(DirectoryInfo directory)
    {
        foreach (var below in directory.EnumerateDirectories().Where(below => below.LinkTarget is null))
        {
            Close(below);
        }

        if ((directory.UnixFileMode & Others) == 0)
        {
            return;
        }

        foreach (var file in directory.EnumerateFiles().Where(file => file.LinkTarget is null))
        {
            file.UnixFileMode = Owner;
        }

        directory.UnixFileMode = Owner | UnixFileMode.UserExecute;
    }

    [LibraryImport("libc", EntryPoint = "umask")]
    private static partial uint SetFileModeMask(uint mask);
}
