using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>
/// The single-file build of src/Cli, which contains the gateway and the .NET runtime. deploy/single-file.sh appends it to this program, with a trailer:
/// its length as 20 decimal digits, and its SHA-256 digest as 64 hexadecimal digits.
/// </summary>
internal static class FullProgram
{
    private const int LengthDigits = 20;
    private const int TrailerBytes = LengthDigits + 64;

    /// <summary>Replaces this process, so that the process id, the standard streams and the exit code are those that the caller expects.</summary>
    /// <exception cref="ExitException">The program is missing or corrupt, or cannot be executed.</exception>
    public static Task Run()
    {
        var path = Unpack();
        string?[] arguments = [path, .. Environment.GetCommandLineArgs()[1..], null];
        _ = execv(path, arguments);
        throw new ExitException(
            Exit.Failed, $"Cannot execute {path}: {Marshal.GetLastPInvokeErrorMessage()}. Set DOTNET_BUNDLE_EXTRACT_BASE_DIR to another directory.");
    }

    /// <summary>Unpacks once for each release, into the directory where the full program unpacks its own content.</summary>
    private static string Unpack()
    {
        using var self = Disk.OpenRead(Environment.ProcessPath!);
        var trailer = new byte[TrailerBytes];
        self.Seek(-TrailerBytes, SeekOrigin.End);
        self.ReadExactly(trailer);
        var digest = Encoding.ASCII.GetString(trailer.AsSpan(LengthDigits));
        if (!int.TryParse(trailer.AsSpan(0, LengthDigits), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || length > self.Length - TrailerBytes || !digest.All(char.IsAsciiHexDigit))
        {
            throw Incomplete();
        }

        var path = Path.Combine(CacheDirectory(), "quorate", digest[..16], "quorate");
        if (!File.Exists(path))
        {
            var content = new byte[length];
            self.Seek(-TrailerBytes - length, SeekOrigin.End);
            self.ReadExactly(content);
            Store(path, Convert.ToHexStringLower(SHA256.HashData(content)) == digest ? content : throw Incomplete());
        }

        return path;
    }

    private static void Store(string path, byte[] content)
    {
        PrivateFile.WriteAsync(path, file => file.WriteAsync(content).AsTask(), MakeExecutable).GetAwaiter().GetResult();

        static void MakeExecutable(string file)
        {
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            }
        }
    }

    private static string CacheDirectory() => Environment.GetEnvironmentVariable("DOTNET_BUNDLE_EXTRACT_BASE_DIR") is { Length: > 0 } chosen ? chosen
        : Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 0 } home ? Path.Combine(home, ".net")
        : throw new ExitException(Exit.Failed, "This user has no home directory. Set DOTNET_BUNDLE_EXTRACT_BASE_DIR to a directory for the unpacked server.");

    private static ExitException Incomplete() =>
        new(Exit.Failed, $"{Environment.ProcessPath} is incomplete or corrupt. Download it again, and do not strip it.");

    [DllImport("libc", SetLastError = true)]
    private static extern int execv(string path, string?[] arguments);
}

internal static partial class SetupCommands
{
    private static Task RunDevAsync(Call call) => FullProgram.Run();
}

internal static partial class BackupCommands
{
    private static Task RunBackupAsync(Call call) => FullProgram.Run();

    private static Task RunRestoreAsync(Call call) => FullProgram.Run();
}

internal static class OfflineCommands
{
    public static Task InitAsync(Call call) => FullProgram.Run();

    public static Task CreateGenesisAsync(Call call) => FullProgram.Run();

    public static Task ShowGenesisAsync(Call call) => FullProgram.Run();

    public static Task VerifyAsync(Call call) => FullProgram.Run();
}
