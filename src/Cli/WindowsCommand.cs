using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Quorate.Cli;

/// <summary>Starts a guarded command on Windows, which has neither <c>env</c> nor process groups.</summary>
internal static class WindowsCommand
{
    /// <summary>cmd.exe has no escape for '%' within quotes. It expands this variable, but not the result.</summary>
    private const string PercentVariable = "_QUORATE_PERCENT";

    private const int InvalidParameter = 87;
    private const int ExtendedLimits = 9;
    private const int AllowBreakaway = 0x800;
    private const int KillOnClose = 0x2000;
    private const nint CurrentProcess = -1;

    private static readonly string[] Runnable = [".COM", ".EXE", ".BAT", ".CMD"];

    /// <summary>With /s, cmd.exe removes only the outer quotes.</summary>
    public static ProcessStartInfo InShell(string line) =>
        new(Path.Combine(Environment.SystemDirectory, "cmd.exe"), $"/v:off /s /c \"{line}\"");

    /// <exception cref="Win32Exception">An argument cannot be passed to a batch file.</exception>
    public static ProcessStartInfo Of(string[] command)
    {
        var program = Find(command[0]);
        if (program is null || ExtensionOf(program) is not (".BAT" or ".CMD"))
        {
            return new(program ?? command[0], command[1..]);
        }

        var start = InShell(string.Join(' ', command[1..].Prepend(program).Select(Quote)));
        start.Environment[PercentVariable] = "%";
        return start;
    }

    /// <summary>Makes Windows kill all descendants when this process ends, which closes the job's handle.</summary>
    public static void EndDescendantsOnExit()
    {
        // JOBOBJECT_EXTENDED_LIMIT_INFORMATION has its flags after two 64-bit times.
        var limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        BitConverter.TryWriteBytes(limits.AsSpan(16), KillOnClose | AllowBreakaway);
        var job = CreateJobObjectW(0, 0);
        Require(job != 0);
        Require(SetInformationJobObject(job, ExtendedLimits, limits, limits.Length));
        Require(AssignProcessToJobObject(job, CurrentProcess));
    }

    /// <summary>Makes an argument of a batch file plain text for cmd.exe.</summary>
    internal static string Quote(string argument)
    {
        if (argument.AsSpan().ContainsAny('\r', '\n'))
        {
            throw new Win32Exception(InvalidParameter, "An argument of a batch file cannot contain a line break.");
        }

        if (argument.Length > 0 && argument.All(each => char.IsLetterOrDigit(each) || @"+-./:@\_".Contains(each)))
        {
            return argument;
        }

        // A program that receives the argument from the batch file halves the backslashes before each quote.
        var parts = argument.Split('"').Select(part => part + part[part.TrimEnd('\\').Length..]);
        return '"' + string.Join("\"\"", parts).Replace("%", $"%{PercentVariable}%") + '"';
    }

    /// <summary>Searches as cmd.exe does. CreateProcess would try only the extension .exe.</summary>
    private static string? Find(string name)
    {
        string[] folders = Path.GetFileName(name) == name ? ["", .. ListOf("PATH") ?? []] : [""];
        string[] extensions = ["", .. ListOf("PATHEXT") ?? Runnable];
        var paths = folders.SelectMany(_ => extensions, (folder, extension) => Path.Combine(folder, name + extension));
        var files = paths.Where(File.Exists).Select(Path.GetFullPath);
        return files.FirstOrDefault(file => Runnable.Contains(ExtensionOf(file)));
    }

    private static string ExtensionOf(string path) => Path.GetExtension(path).ToUpperInvariant();

    private static string[]? ListOf(string variable) =>
        Environment.GetEnvironmentVariable(variable)?.Replace("\"", "").Split(';');

    private static void Require(bool hasSucceeded)
    {
        if (!hasSucceeded)
        {
            throw new Win32Exception($"Cannot create a job object: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [DllImport("kernel32", SetLastError = true)]
    private static extern nint CreateJobObjectW(nint security, nint name);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool SetInformationJobObject(nint job, int kind, byte[] information, int length);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool AssignProcessToJobObject(nint job, nint process);
}
