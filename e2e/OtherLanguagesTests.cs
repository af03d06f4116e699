using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>The clients in <c>clients/</c>: their own tests and the examples of their READMEs, against a gateway with tokens and a sub-path.</summary>
public sealed class OtherLanguagesTests(OtherLanguagesTests.ClientsGateway shared) : IClassFixture<OtherLanguagesTests.ClientsGateway>
{
    private static readonly string Clients = Path.Combine(Paths.Repository, "clients");

    [ServerFact("python3")]
    public Task Types_areThoseOfTheApi() => LocalServer.RunAsync("python3", Path.Combine(Clients, "generate.py"), "--check");

    [ServerFact("npm")]
    public async Task TypeScript_passesItsTests_andItsReadmeRuns()
    {
        await File.WriteAllTextAsync(Path.Combine(Clients, "typescript/test/readme.ts"), Examples("typescript"));

        // Tests are compiled without type checks. The examples must also satisfy the types.
        const string checkExamples = "node_modules/.bin/tsc --noEmit --strict --skipLibCheck --target ES2022 --lib ES2022 --module NodeNext test/readme.ts";
        await RunAsync("typescript", $"""
            set -e
            if ! cmp -s package-lock.json node_modules/.installed; then
              npm ci --no-audit --no-fund --ignore-scripts
              cp package-lock.json node_modules/.installed
            fi
            rm -rf build
            npm test
            {checkExamples}
            node build/readme.js
            """);
    }

    [ServerFact("python3")]
    public Task Python_passesItsTests_andItsReadmeRuns() => RunAsync("python", """python3 test_reach.py && python3 -c "$1" """, Examples("python"));

    [ServerFact("mypy")]
    public async Task Python_keepsToItsTypes()
    {
        // The package, and every other Python file that is linted and is not part of a test.
        var linted = await LocalServer.RunAsync(Path.Combine(Paths.Repository, "lint.sh"), "--list", "python");
        var sources = linted.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(path => !Regex.IsMatch(path, "^(tests|e2e|clients/python/quorate)/|(^|/)test_[^/]*$"))
            .Append("clients/python/quorate")
            .Select(path => Path.Combine(Paths.Repository, path));
        var cache = Path.Combine(Paths.Repository, "artifacts", "mypy");
        await LocalServer.RunAsync("mypy", ["--strict", "--scripts-are-modules", "--cache-dir", cache, .. sources]);
    }

    private static string Examples(string language)
    {
        var blocks = Regex.Matches(File.ReadAllText(Path.Combine(Clients, language, "README.md")), $"```{language}\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        return string.Concat(blocks.Select(block => block.Groups[1].Value));
    }

    private async Task RunAsync(string language, string script, string argument = "")
    {
        var gateway = shared.Gateway;
        string[] environment = [$"QUORATE_URL={gateway.Address}quorate/", $"QUORATE_TOKEN={gateway.Token}", "QUORATE_TEST_APPROVALS=1"];
        await LocalServer
            .RunAsync("env", [.. environment, "sh", "-c", $"""cd "$0" || exit; {script}""", Path.Combine(Clients, language), argument])
            .WaitAsync(TimeSpan.FromMinutes(5));
    }

    public sealed class ClientsGateway : SharedGateway
    {
        private protected override Task<Gateway> StartAsync() => Gateway.StartAsDeliveredAsync(
            "--nodes", "1", "--Archive:Enabled", "false", "--Approvals:Operations", "purgeQueue", "--Gateway:PathBase", "/quorate");
    }
}
