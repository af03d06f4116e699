using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>
/// Runs commands of <c>quorate</c> inside the test process, which is much cheaper than a <see cref="Shell"/>. Use a shell for standard
/// input, streams, signals, contexts and environment variables.
/// </summary>
internal static class InProcess
{
    private static readonly AsyncLocal<StringWriter?> Output = new();
    private static readonly AsyncLocal<StringWriter?> Errors = new();

    static InProcess()
    {
        Console.SetOut(new CallersWriter(Output, Console.Out));
        Console.SetError(new CallersWriter(Errors, Console.Error));
    }

    /// <summary>Runs one command for each line, until one fails.</summary>
    /// <param name="lines">Arguments without the program's name. Single quotes enclose one argument.</param>
    /// <param name="token">Default: the administrator's.</param>
    public static Task<Shell.Outcome> QuorateAsync(this ClusterFixture gateway, string lines, string? token = null) =>
        RunLinesAsync($"{gateway.Address.GetLeftPart(UriPartial.Authority)};token={token ?? gateway.Token}", lines);

    /// <summary>Runs commands that need no gateway. The address keeps them away from the user's own contexts.</summary>
    public static Task<Shell.Outcome> OfflineAsync(string lines) => RunLinesAsync($"http://127.0.0.1:{FreePort.Next()}", lines);

    private static async Task<Shell.Outcome> RunLinesAsync(string connection, string lines)
    {
        Output.Value = new();
        Errors.Value = new();
        var code = 0;
        foreach (var line in lines.Split('\n').TakeWhile(_ => code == 0))
        {
            var words = Regex.Matches(line, "'([^']*)'|([^ ]+)").Select(word => word.Groups[1].Value + word.Groups[2].Value);
            code = await RunAsync(["--url", connection, .. words]);
        }

        return new(code, TextOf(Output.Value), TextOf(Errors.Value));
    }

    /// <summary>Tests expect the same line breaks on every system.</summary>
    private static string TextOf(StringWriter writer) => writer.ToString().Replace(Environment.NewLine, "\n");

    private static async Task<int> RunAsync(string[] arguments)
    {
        var parsed = CommandTree.Parse(arguments);
        Assert.Empty(parsed.Errors);
        var configuration = new InvocationConfiguration { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false };
        var code = await parsed.InvokeAsync(configuration).WaitAsync(2 * Eventually.Deadline);
        if (code == 0)
        {
            CommandReach.Record(CommandReach.Cli, arguments);
        }

        return code;
    }

    /// <summary>Keeps the output of concurrent tests apart.</summary>
    private sealed class CallersWriter(AsyncLocal<StringWriter?> own, TextWriter original) : TextWriter
    {
        public override Encoding Encoding => original.Encoding;

        public override void Write(char value) => (own.Value ?? original).Write(value);

        public override void Write(string? value) => (own.Value ?? original).Write(value);
    }
}
