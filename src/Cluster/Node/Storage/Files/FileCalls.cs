using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Node.Storage;

/// <summary>The system calls behind <see cref="Disk"/>. Tests override them to enforce the rules of Windows.</summary>
internal class FileCalls
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static FileCalls Current { get; set; } = new();

    public static void CreateDirectory(string path, bool isPrivate)
    {
        if (!isPrivate)
        {
            Directory.CreateDirectory(path);
        }
        else if (OperatingSystem.IsWindows())
        {
            new DirectoryInfo(path).Create(Protect(new DirectorySecurity(), inheritance: "OICI"));
        }
        else
        {
            Directory.CreateDirectory(path, Owner | UnixFileMode.UserExecute);
        }
    }

    public virtual FileStream Open(string path, FileStreamOptions options, bool isPrivate)
    {
        if (!isPrivate || options.Mode == FileMode.Open)
        {
            return new FileStream(path, options);
        }

        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = Owner;
            return new FileStream(path, options);
        }

        // The stream of the method that accepts an ACL has no name, so the file is opened again.
        var acl = Protect(new FileSecurity(), inheritance: "");
        new FileInfo(path).Create(options.Mode, FileSystemRights.Write, options.Share, 1, default, acl).Dispose();
        return new FileStream(path, FileMode.Open, options.Access, options.Share, options.BufferSize, options.Options);
    }

    public virtual void Sync(SafeFileHandle file, string path) => NativeFile.SyncData(file, path);

    public virtual void Move(string from, string to, bool overwrite) => File.Move(from, to, overwrite);

    public virtual void Delete(string path) => File.Delete(path);

    public virtual void MoveDirectory(string from, string to) => Directory.Move(from, to);

    public virtual void DeleteDirectory(string path) => Directory.Delete(path, recursive: true);

    /// <summary>Grants access to this user, the owner, the system and administrators, and inherits nothing.</summary>
    [SupportedOSPlatform("windows")]
    private static T Protect<T>(T acl, string inheritance)
        where T : FileSystemSecurity
    {
        // On a network share, the owner can be another account than the local user.
        using var identity = WindowsIdentity.GetCurrent();
        string[] accounts = [identity.User!.Value, "S-1-3-4", "SY", "BA"];
        var entries = accounts.Select(account => $"(A;{inheritance};FA;;;{account})");
        acl.SetSecurityDescriptorSddlForm("D:P" + string.Concat(entries), AccessControlSections.Access);
        return acl;
    }
}
