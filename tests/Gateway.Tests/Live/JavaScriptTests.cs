using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Live;

/// <summary>The example of the manual, run with Microsoft's client for JavaScript as it stands there.</summary>
[Trait("Category", "Slow")]
public sealed partial class JavaScriptTests
{
    private const string NothingSeen = "seen = {}";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Live", "javascript");

    /// <summary>The client begins as one that saw what this cluster does not know, and so first hears that it missed something.</summary>
    [NodeFact]
    public async Task Example_CutOff_GoesOnWithWhatItMissed()
    {
        await InstallAsync();
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        using var relay = new Relay(cluster.Address);
        var example = Example().Match(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "docs/reference/live-feed.md"))).Groups[1].Value;
        Assert.InRange(example.Split('\n').Length, 5, 17);
        Assert.Contains(NothingSeen, example, StringComparison.Ordinal);
        var script = Path.Combine(Folder, "example.js");
        await File.WriteAllTextAsync(script, example
            .Replace("http://localhost:5080", relay.Address.GetLeftPart(UriPartial.Authority), StringComparison.Ordinal)
            .Replace(".build()", ".configureLogging(\"error\").build()", StringComparison.Ordinal)
            .Replace(NothingSeen, "seen = { \"kv:orders/\": Number.MAX_SAFE_INTEGER }", StringComparison.Ordinal));

        await PutAsync(cluster, 0);
        using var node = Process.Start(new ProcessStartInfo("node", [script]) { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = Folder, Environment = { ["QUORATE_TOKEN"] = cluster.Token } })!;
        var errors = node.StandardError.ReadToEndAsync();
        try
        {
            // It says nothing of what there was when it began.
            var line = NextAsync(node.StandardOutput);
            var last = 0;
            await Eventually.HoldsAsync(async () =>
            {
                await PutAsync(cluster, ++last);
                return await Task.WhenAny(line, Task.Delay(200)) == line;
            });
            var seen = await line;
            while (seen < last)
            {
                Assert.Equal(++seen, await NextAsync(node.StandardOutput));
            }

            relay.Cut();
            await PutAsync(cluster, ++last);
            await PutAsync(cluster, ++last);
            relay.Heal();

            Assert.Equal(last - 1, await NextAsync(node.StandardOutput));
            Assert.Equal(last, await NextAsync(node.StandardOutput));
        }
        finally
        {
            node.Kill();
        }

        // The client catches what the example throws, and logs it.
        Assert.DoesNotContain("threw", await errors, StringComparison.Ordinal);
    }

    private static async Task PutAsync(ClusterFixture cluster, int value) => (await cluster.Api.PutAsync(Routes.Key("orders/js"), $$"""{"value":{{value}}}""")).Ok();

    /// <summary>The value of the next change; between them stands what the client logs.</summary>
    private static async Task<int> NextAsync(StreamReader output)
    {
        while (await output.ReadLineAsync().WaitAsync(Limit) is { } line)
        {
            if (Change().Match(line) is { Success: true } change)
            {
                return int.Parse(change.Groups[1].Value, CultureInfo.InvariantCulture);
            }
        }

        throw new EndOfStreamException();
    }

    private static Task InstallAsync() => Directory.Exists(Path.Combine(Folder, "node_modules"))
        ? Task.CompletedTask
        : Npm.RunAsync(Folder, "install", "--no-package-lock", "--no-audit", "--no-fund", "--silent");

    [GeneratedRegex("^put orders/js ([0-9]+)$")]
    private static partial Regex Change();

    [GeneratedRegex("```js\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
