using System.Runtime.InteropServices;

namespace Quorate.Node.Hosting;

/// <summary>
/// The .NET runtime raises the soft limit of open files to the hard limit when it starts, and native code does not.
/// The soft limit is often 1,024, and a node derives its connection limits from it.
/// </summary>
internal static partial class OpenFileLimit
{
    /// <summary>RLIMIT_NOFILE on Linux.</summary>
    private const int Resource = 7;

    public static void Raise()
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return;
        }

        var result = GetLimit(Resource, out var limit);
        if (result != 0)
        {
            return;
        }

        // After a failure, the process runs within the limit that it has.
        _ = SetLimit(Resource, limit with { Soft = limit.Hard });
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, out Limit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, in Limit limit);

    private readonly record struct Limit(ulong Soft, ulong Hard);
}
