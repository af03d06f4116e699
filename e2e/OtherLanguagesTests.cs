using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>The clients in <c>clients/</c>: their own tests and the examples of their READMEs, against a gateway that asks for a token.</summary>
public sealed class OtherLanguagesTests
{
    private static readonly string Clients = Path.Combine(Paths.Repository, "clients");

    [ServerFact("python3")]
    public Task Types_areThoseOfTheApi() => LocalServer.RunAsync("python3", Path.Combine(Clients, "generate.py"), "--check");

    [ServerFact("npm")]
    public async Task TypeScript_passesItsTests_andItsReadmeRuns()
    {
        await File.WriteAllTextAsync(Path.Combine(Clients, "typescript/test/readme.ts"), Examples("typescript"));
        await RunAsync("typescript", "npm ci --no-audit --no-fund --ignore-scripts && npm test && node build/readme.js");
    }

    [ServerFact("python3")]
    public Task Python_passesItsTests_andItsReadmeRuns() => RunAsync("python", """python3 -m unittest && python3 -c "$1" """, Examples("python"));

    [ServerFact("mypy")]
    public Task Python_keepsToItsTypes() =>
        LocalServer.RunAsync("mypy", "--strict", "--cache-dir", Path.Combine(Paths.Repository, "artifacts", "mypy"), Path.Combine(Clients, "python/quorate"));

    private static string Examples(string language)
    {
        var blocks = Regex.Matches(File.ReadAllText(Path.Combine(Clients, language, "README.md")), $"```{language}\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        return string.Concat(blocks.Select(block => block.Groups[1].Value));
    }

    private static async Task RunAsync(string language, string script, string argument = "")
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Archive:Enabled", "false");
        await LocalServer
            .RunAsync("env", $"QUORATE_URL={gateway.Address}", $"QUORATE_TOKEN={gateway.Token}", "sh", "-c", $"""cd "$0" && {script}""", Path.Combine(Clients, language), argument)
            .WaitAsync(TimeSpan.FromMinutes(5));
    }
}
