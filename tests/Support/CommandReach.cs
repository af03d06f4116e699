using System.Diagnostics;
using System.Reflection;

namespace Quorate.Testing;

/// <summary>
/// Records the successful command lines of <c>quorate</c> and <c>quorate-node</c> in <see cref="Reach"/>. A startup hook observes the
/// unchanged programs, including those that a script or another command starts.
/// </summary>
internal static class CommandReach
{
    public const string Cli = "quorate";
    public const string Node = "quorate-node";

    private const string GatewayVariable = "QUORATE_TEST_REACH_URL";
    private const char Separator = '\0';

    /// <summary>A command that runs until it is interrupted ends with this code after SIGTERM.</summary>
    private const int Terminated = 143;

    /// <param name="start">A program, or a shell that runs programs.</param>
    /// <remarks>
    /// If <paramref name="start"/> has a <c>QUORATE_URL</c>, commands for other addresses do not count: those may be stubs.
    /// </remarks>
    public static ProcessStartInfo Observe(ProcessStartInfo start)
    {
        if (Reach.Folder is not null)
        {
            start.Environment.TryGetValue("QUORATE_URL", out var gateway);
            start.Environment[GatewayVariable] = gateway;
            start.Environment["QUORATE_TEST_REACH"] = Reach.Folder;
            start.Environment["DOTNET_STARTUP_HOOKS"] = typeof(CommandReach).Assembly.Location;
        }

        return start;
    }

    public static void Record(string program, IEnumerable<string> arguments) =>
        Reach.Record(program, string.Join(Separator, arguments).ReplaceLineEndings(" "));

    public static IEnumerable<string[]> Recorded(string program) => Reach.Recorded(program).Select(line => line.Split(Separator));

    public static void RecordThisProcess()
    {
        var program = Assembly.GetEntryAssembly()?.GetName().Name;
        var arguments = Environment.GetCommandLineArgs()[1..];
        if (program is Cli or Node && Environment.ExitCode is 0 or Terminated && !NamesAnotherGateway(arguments))
        {
            Record(program, arguments);
        }
    }

    private static bool NamesAnotherGateway(string[] arguments)
    {
        var gateway = Environment.GetEnvironmentVariable(GatewayVariable);
        if (string.IsNullOrEmpty(gateway))
        {
            return false;
        }

        return Environment.GetEnvironmentVariable("QUORATE_URL") != gateway
            || Array.Exists(arguments, word => word.StartsWith("--url", StringComparison.Ordinal) || word == "--context");
    }
}
