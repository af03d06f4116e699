using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Harness;

/// <summary>A shell in an empty directory that has <c>quorate</c> and the recipes on its path, and a gateway to talk to.</summary>
public sealed class Terminal : IAsyncLifetime
{
    /// <summary><c>await</c> waits for a condition, <c>code</c> prints an exit code, and <c>gone</c> says whether the process has ended whose id is in a file.</summary>
    private const string Words = """
        set -eo pipefail
        trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT
        await() { until "$@" >/dev/null 2>&1; do sleep 0.05; done; }
        code() { "$@" >&2 && echo 0 || echo $?; }
        gone() { ! grep -qs '^State:.[^Z]' /proc/$(cat $1)/status; }

        """;

    internal Gateway Gateway { get; private set; } = null!;

    /// <summary>The blocks of a document that are in one language.</summary>
    public static string[] Blocks(string document, string language = "sh") => BlocksOf(Read(document), language);

    /// <summary>The same, for the text between two headings, or from one heading to the end.</summary>
    public static string[] BlocksBetween(string document, string first, string? next, string language)
    {
        var text = Read(document);
        var start = text.IndexOf($"\n{first}\n", StringComparison.Ordinal);
        var end = next is null ? text.Length : text.IndexOf($"\n{next}\n", StringComparison.Ordinal);
        return BlocksOf(text[start..end], language);
    }

    public async Task InitializeAsync() => Gateway = await Gateway.StartAsDeliveredAsync("--Archive:Enabled", "false");

    public async Task DisposeAsync() => await Gateway.DisposeAsync();

    /// <summary>Runs a script that must succeed; its output, with spaces for line breaks.</summary>
    public Task<string> RunAsync(string script) => RunAsync(script, Gateway);

    internal static async Task<string> RunAsync(string script, Gateway? gateway)
    {
        using var home = new TempDirectory();
        using var shell = Process.Start(CommandReach.Observe(new ProcessStartInfo("bash", ["-c", "exec >.out 2>.errors </dev/null\n" + Words + script])
        {
            WorkingDirectory = home.Path,
            Environment =
            {
                ["PATH"] = $"{Path.GetDirectoryName(Paths.CliAssembly)}:{Paths.Repository}samples/recipes:{Environment.GetEnvironmentVariable("PATH")}",
                ["AWS_EC2_METADATA_DISABLED"] = "true",
                ["AWS_CONFIG_FILE"] = Path.Combine(home.Path, "aws-config"),
                ["AWS_SHARED_CREDENTIALS_FILE"] = Path.Combine(home.Path, "aws-credentials"),
                ["MSBUILDDISABLENODEREUSE"] = "1",
                ["QUORATE_HOME"] = home.Path,
                ["QUORATE_URL"] = gateway?.Address.GetLeftPart(UriPartial.Authority),
                ["QUORATE_TOKEN"] = gateway?.Token,
            },
        }))!;
        await Task.WhenAny(shell.WaitForExitAsync(), Task.Delay(Deadlines.Script));
        shell.Kill(entireProcessTree: true);
        var output = await File.ReadAllTextAsync(Path.Combine(home.Path, ".out"));
        Assert.True(shell is { HasExited: true, ExitCode: 0 }, output + await File.ReadAllTextAsync(Path.Combine(home.Path, ".errors")));
        return output.Trim().ReplaceLineEndings(" ");
    }

    private static string Read(string document) => File.ReadAllText(Path.Combine(Paths.Repository, document));

    private static string[] BlocksOf(string text, string language) =>
        [.. Regex.Matches(text, "```(\\w*)\n(.*?)```", RegexOptions.Singleline)
            .Where(block => block.Groups[1].Value == language).Select(block => block.Groups[2].Value)];
}
