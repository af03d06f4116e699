using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>The commands that users copy or run show their errors, and do not wait forever.</summary>
public sealed partial class ShellExampleTests
{
    [Theory]
    [InlineData("curl -sf localhost", true)]
    [InlineData("id=$(curl -sK data/curlrc localhost)", true)]
    [InlineData("curl --silent --fail-with-body localhost", true)]
    [InlineData("curl -sSf localhost", true)]
    [InlineData("curl -sS --fail localhost -o backup.tar", false)]
    [InlineData("curl -sS --fail-with-body localhost | jq -s .", false)]
    [InlineData("until quorate status; do sleep 1; done", true)]
    [InlineData("while ! quorate status; do\n  sleep 1\ndone", true)]
    [InlineData("until quorate status; do\n  ((SECONDS < end)) || exit\ndone", false)]
    [InlineData("for _ in $(seq 30); do quorate status && break; sleep 1; done", false)]
    public void Rule_FindsHiddenErrors_AndEndlessWaits(string script, bool isFault) => Assert.Equal(isFault, FaultsIn(script).Any());

    [Fact]
    public void ManualAndScripts_ShowEveryError_AndBoundEveryWait()
    {
        string[] folders = ["docs", "deploy", "samples", "bench"];
        var files = folders.SelectMany(folder => Repository.Files(folder))
            .Where(file => Path.GetExtension(file) is ".md" or ".sh" or ".yaml" or ".yml" or ".txt" or ".tpl")
            .Concat(["README.md", "docker-compose.yml"]);

        var faults = files.SelectMany(file => FaultsIn(Repository.Read(file)).Select(fault => $"{file}: {fault}")).ToList();

        Assert.True(faults is [], string.Join('\n', faults));
    }

    private static IEnumerable<string> FaultsIn(string text)
    {
        foreach (var command in Curl().Matches(text).Select(match => match.Value))
        {
            if (Has(command, 's', "silent") && !Has(command, 'S', "show-error"))
            {
                yield return $"add -S, or curl hides a failed connection: {command}";
            }

            // A download must not save an error as its file.
            if (Has(command, 'f', "fail") && !Has(command, 'o', "output"))
            {
                yield return $"use --fail-with-body, or curl hides the error: {command}";
            }
        }

        foreach (var loop in Wait().Matches(text).Where(loop => !loop.Value.Contains("SECONDS", StringComparison.Ordinal)))
        {
            yield return $"use a for loop, or a deadline in SECONDS: {loop.Value}";
        }
    }

    private static bool Has(string command, char letter, string name) =>
        Regex.IsMatch(command, $@" (-[A-Za-z]*{letter}[A-Za-z]*|--{name})( |$)");

    [GeneratedRegex(@"\bcurl (\\\n|[^|;`\n])*")]
    private static partial Regex Curl();

    [GeneratedRegex(@"\b(until|while !) [^\n]*(;|\n) *do\s[\s\S]*?\bdone\b")]
    private static partial Regex Wait();
}
