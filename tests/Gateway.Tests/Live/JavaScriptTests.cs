using System.Diagnostics;
using System.Text.RegularExpressions;
using Quorate.Gateway.Tests.Compatibility.Names;

namespace Quorate.Gateway.Tests.Live;

/// <summary>The examples of the manual and the README, run with Microsoft's client for JavaScript.</summary>
[Trait("Category", "Slow")]
public sealed partial class JavaScriptTests
{
    /// <summary>
    /// Shortens the example's pauses, and reports when those since the last input add up to two minutes. The input <c>invalidate</c> gives the example a
    /// version that the cluster does not know, as after a restore.
    /// </summary>
    private const string Harness = """
        let remainingMs = 0;
        console.error = () => {};
        process.stdin.on("data", line => {
          remainingMs = 120_000;
          if (line.includes("invalidate")) seen["kv:orders/"] = Number.MAX_SAFE_INTEGER;
        });
        function setTimeout(action, ms) {
          if (remainingMs > 0 && (remainingMs -= ms) <= 0) console.log("retried for two minutes");
          globalThis.setTimeout(action, ms / 200);
        }

        """;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Live", "javascript");

    [NodeFact]
    public async Task Example_AcrossOutages_ResumesOrReplacesItsState()
    {
        await InstallAsync();
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        using var relay = new Relay(cluster.Address);
        var example = Example().Match(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "docs/reference/http-api.md"))).Groups[1].Value;
        var script = Path.Combine(Folder, "example.js");
        await File.WriteAllTextAsync(script, Harness + example
            .Replace("http://localhost:5080", relay.Address.GetLeftPart(UriPartial.Authority), StringComparison.Ordinal)
            .Replace(".build()", ".configureLogging(\"none\").build()", StringComparison.Ordinal));

        await PutAsync("a", 1);
        relay.Cut();
        using var node = Process.Start(new ProcessStartInfo("node", [script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["QUORATE_TOKEN"] = cluster.Token },
        })!;
        try
        {
            await EndOutageAsync("keep");
            await ExpectAsync("put orders/a 1");
            await PutAsync("b", 2);
            await ExpectAsync("put orders/b 2");

            relay.Cut();
            await PutAsync("b", 3);
            await PutAsync("b", 4);
            await EndOutageAsync("keep");
            await ExpectAsync("put orders/b 3", "put orders/b 4");

            relay.Cut();
            await PutAsync("b", 5);
            await PutAsync("b", 6);
            await cluster.Api.DeleteAsync(Routes.Key("orders/a"));
            await EndOutageAsync("invalidate");
            await ExpectAsync("deleted orders/a undefined", "put orders/b 6");
        }
        finally
        {
            node.Kill();
        }

        async Task PutAsync(string key, int value) => (await cluster.Api.PutAsync(Routes.Key($"orders/{key}"), $$"""{"value":{{value}}}""")).Ok();

        async Task EndOutageAsync(string version)
        {
            await node.StandardInput.WriteLineAsync(version);
            await ExpectAsync("retried for two minutes");
            relay.Heal();
        }

        async Task ExpectAsync(params string[] lines)
        {
            foreach (var line in lines)
            {
                Assert.Equal(line, await node.StandardOutput.ReadLineAsync().WaitAsync(Limit));
            }
        }
    }

    [NodeFact]
    public async Task ReadmeSubscription_PrintsTheLocks_AndTheirChanges()
    {
        await InstallAsync();
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        var readme = await File.ReadAllTextAsync(Path.Combine(NameList.Repository, "README.md"));
        var example = Assert.Single(Example().Matches(readme)).Groups[1].Value;
        var address = cluster.Address.GetLeftPart(UriPartial.Authority);
        var script = Path.Combine(Folder, "readme.js");
        var source = example.Replace("http://localhost:5080", address, StringComparison.Ordinal);
        await File.WriteAllTextAsync(script, source);

        await AcquireAsync("first");
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync(Routes.SystemRows(SystemFacets.Locks))).Text.Contains("first"));
        using var node = Process.Start(new ProcessStartInfo("node", [script])
        {
            RedirectStandardOutput = true,
            Environment = { ["QUORATE_TOKEN"] = cluster.Token, ["FORCE_COLOR"] = "0" },
        })!;
        try
        {
            Assert.Equal("snapshot [ 'first' ] 1", await ReadMessageAsync());
            await AcquireAsync("second");
            Assert.Equal("delta [ 'second' ] 2", await ReadMessageAsync());
        }
        finally
        {
            node.Kill();
        }

        async Task AcquireAsync(string name) =>
            (await cluster.Api.PostAsync($"{Routes.Lock(name)}/acquire", """{"owner":"me","ttlMs":600000}""")).Ok();

        // Skips the log lines of the SignalR client, which begin with a time in brackets.
        async Task<string?> ReadMessageAsync()
        {
            while (true)
            {
                var line = await node.StandardOutput.ReadLineAsync().WaitAsync(Limit);
                if (line is null || !line.StartsWith('['))
                {
                    return line;
                }
            }
        }
    }

    [NodeFact]
    public async Task StatusPage_ShowsAllSixViews_AndTheirChanges()
    {
        var sample = Path.Combine(NameList.Repository, "samples", "StatusPage");
        await Npm.RunAsync(sample, "install", "--no-package-lock", "--no-audit", "--no-fund", "--silent");
        await Npm.RunAsync(sample, "run", "build");
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        using var node = Process.Start(new ProcessStartInfo("node", [Path.Combine(sample, "bin/samples/StatusPage/status.js")])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["QUORATE_URL"] = cluster.Address.GetLeftPart(UriPartial.Authority),
                ["QUORATE_TOKEN"] = cluster.Token,
                ["PORT"] = "0",
            },
        })!;
        try
        {
            using var page = new HttpClient { BaseAddress = new((await node.StandardOutput.ReadLineAsync().WaitAsync(Limit))!) };
            await ShowsAsync(["<h1>Live", "members (3 of 3)", .. SystemFacets.All.Select(facet => $"<h2>{facet} (")]);
            (await cluster.Api.PostAsync($"{Routes.Lock("report")}/acquire", """{"owner":"<me>","ttlMs":600000}""")).Ok();
            await ShowsAsync(["locks (1 of 1)", "held by &#60;me&#62;, 0 waiting"]);

            Task ShowsAsync(string[] texts) => Eventually.HoldsAsync(async () => texts.All((await page.GetStringAsync("/")).Contains));
        }
        finally
        {
            node.Kill();
        }
    }

    private static Task InstallAsync() => Directory.Exists(Path.Combine(Folder, "node_modules"))
        ? Task.CompletedTask
        : Npm.RunAsync(Folder, "install", "--no-package-lock", "--no-audit", "--no-fund", "--silent");

    [GeneratedRegex("```js\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
