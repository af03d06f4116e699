using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>The clients in <c>clients/</c>: their own tests and the examples of their READMEs, against a gateway with tokens and a sub-path.</summary>
public sealed partial class OtherLanguagesTests(OtherLanguagesTests.ClientsGateway shared, Chromium browser)
    : IClassFixture<Chromium>, IClassFixture<OtherLanguagesTests.ClientsGateway>
{
    private static readonly string Clients = Path.Combine(Paths.Repository, "clients");

    private const string InstallTypeScript = """
        set -e
        if ! cmp -s package-lock.json node_modules/.installed; then
          npm ci --no-audit --no-fund --ignore-scripts
          cp package-lock.json node_modules/.installed
        fi
        """;

    [ServerFact("python3")]
    public Task Types_areThoseOfTheApi() => LocalServer.RunAsync("python3", Path.Combine(Clients, "generate.py"), "--check");

    [ServerFact("npm")]
    [Trait("Category", "Slow")]
    public async Task TypeScript_passesItsTests_andItsReadmeRuns()
    {
        await File.WriteAllTextAsync(Path.Combine(Clients, "typescript/test/readme.ts"), Examples("typescript"));

        // Tests are compiled without type checks. The examples must also satisfy the types.
        const string checkExamples = "node_modules/.bin/tsc --noEmit --strict --skipLibCheck --target ES2022 --lib ES2022 --module NodeNext test/readme.ts";
        await RunAsync("typescript", $"""
            {InstallTypeScript}
            rm -rf build
            npm test
            {checkExamples}
            node build/readme.js
            """);
    }

    [ServerFact("python3")]
    [Trait("Category", "Slow")]
    public Task Python_passesItsTests_andItsReadmeRuns() => RunAsync("python", """python3 test_reach.py && python3 -c "$1" """, Examples("python"));

    [ServerFact("mypy")]
    [Trait("Category", "Slow")]
    public async Task Python_keepsToItsTypes()
    {
        // The package, its examples, and every other Python file that is linted and is not part of a test.
        var linted = await LocalServer.RunAsync(Path.Combine(Paths.Repository, "lint.sh"), "--list", "python");
        var sources = linted.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(path => !Regex.IsMatch(path, "^(tests|e2e|clients/python/quorate)/|(^|/)test_[^/]*$"))
            .Append("clients/python/quorate")
            .Select(path => Path.Combine(Paths.Repository, path));
        var cache = Path.Combine(Paths.Repository, "artifacts", "mypy");
        var examples = Path.Combine(Directory.CreateDirectory(cache).FullName, "readme.py");
        await File.WriteAllTextAsync(examples, Examples("python"));
        await LocalServer.RunAsync(
            "mypy", ["--strict", "--scripts-are-modules", "--cache-dir", cache, examples, .. sources]);
    }

    [ServerFact("npm")]
    [Trait("Category", "Slow")]
    public async Task MixedFleet_hasOneLeader_withEitherPrimitive()
    {
        await CompileTypeScriptAsync();
        await Task.WhenAll(LeadInTurnAsync(LeaderPrimitive.Lock), LeadInTurnAsync(LeaderPrimitive.Election));
    }

    /// <summary>.NET leads first. Python and TypeScript must wait for it, and then each makes one fenced write.</summary>
    private async Task LeadInTurnAsync(LeaderPrimitive primitive)
    {
        var kind = primitive.ToString().ToLowerInvariant();
        var name = $"fleet/{kind} ü";
        var connection = $"{shared.Gateway.Address}quorate/;token={shared.Gateway.Token}";
        using var http = QuorateConnection.Parse(connection).CreateHttpClient();
        var client = new QuorateClient(http, shared.Gateway.Token);
        await using var backend = ClusterSyncBackend.Connect(connection);
        await using var elector = new LeaderElector(backend, name, new() { Primitive = primitive, Ttl = TimeSpan.FromHours(1) });
        elector.Start();
        var term = await elector.WaitAsync().WaitAsync(Eventually.Deadline);

        var python = RunAsync("python", """python3 -c "$1" """, $"""
            from quorate import Quorate
            with Quorate().leader("{name}", primitive="{kind}") as term:
                Quorate().put("{name}", "python", headers=term.fence)
            """);
        var typeScript = RunAsync("typescript", """node --input-type=module -e "$1" """, $$"""
            import { Quorate } from "quorate";
            const quorate = new Quorate();
            await quorate.leader("{{name}}", ({ fence }) => quorate.put("{{name}}", "typescript", { headers: fence }), { primitive: "{{kind}}" });
            """);
        await Eventually.HoldsAsync(async () => await WaitingAsync() == 2);
        var fenced = client.With(term.Fence);
        Assert.True((await fenced.PutKeyAsync(name, JsonSerializer.SerializeToElement(".NET"))).Created);
        await elector.DisposeAsync();
        await Task.WhenAll(python, typeScript);

        var late = await Assert.ThrowsAsync<QuorateException>(() => fenced.DeleteKeyAsync(name));
        Assert.Equal("stale_token", late.Code);
        Assert.Equal(3, (await client.GetKeyAsync(name)).Version);

        async Task<int> WaitingAsync() => primitive == LeaderPrimitive.Lock
            ? (await client.GetLockAsync(name)).Waiters.Count
            : (await client.GetElectionAsync(name)).Waiting.Count;
    }

    private Task CompileTypeScriptAsync() => RunAsync(
        "typescript", $"{InstallTypeScript}\n[ -z \"$(find src -newer dist/index.js 2>&1)\" ] || node_modules/.bin/tsc --noCheck");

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
            "--Regions:NodesPerRegion", "1", "--regions", "eu,us", "--Archive:Enabled", "false",
            "--Approvals:Operations", "purgeQueue", "--Gateway:PathBase", "/quorate");
    }
}
