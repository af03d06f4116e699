using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Deployment;

/// <summary>What a user of <c>docker compose up</c> gets. No container runs: see <see cref="LocalCompose"/>.</summary>
public sealed class ComposeTests
{
    [Fact]
    public void HealthChecks_startNoDotnet()
    {
        var checks = ComposeFile.Read().Values.Select(service => service.HealthCheck).OfType<string[]>().ToList();

        Assert.Equal(5, checks.Count);
        Assert.All(checks, check => Assert.Equal(["bash", "/probe.sh"], check[..2]));
    }

    [PostgresFact("curl", "haproxy", "kcat", "redis-server")]
    [Trait("Category", "Extended")]
    public async Task Up_endsInAConsoleWithDataAndRepairs_thatOutlivesTheQuorum()
    {
        var notifications = new ConcurrentQueue<string>();
        using var stubWebhook = new StubHttpServer((_, body) =>
        {
            notifications.Enqueue(body);
            return "{}";
        });
        await using var compose = new LocalCompose();
        await compose.UpAsync();
        var (console, cookies) = ($"https://localhost:{compose.PublishedPort}", compose.PathOf("proxy", "/cookies"));

        // The printed link has the gateway's port, which therefore must be the published one.
        await Deadlines.EventuallyAsync(
            () => compose.LogOf("gateway1").Contains("Ctrl+C") && compose.LogOf("gateway2").Contains("Ctrl+C"), "both print");
        var link = Assert.Single(Regex.Matches(string.Concat(compose.Services.Keys.Select(compose.LogOf)), "/sign-in/[0-9a-f]+"));
        Assert.StartsWith($"https://0.0.0.0:{compose.Published[1]};", compose.Services["gateway1"].Variables["urls"]);
        await CurlAsync(link.Value, "-c", cookies);
        await ShowsAsync(Routes.Identity, "\"admin\"");

        await ShowsAsync(Routes.AlertRules, "billing-lag");
        await ShowsAsync(Routes.SystemRows("queues"), "bull:emails", "payments", "orders");
        await ShowsAsync(Routes.SystemRows("lag"), "billing", "shipping", "ledger");
        await ShowsAsync(Routes.SystemRows("locks"), "lock:inventory");
        await CurlAsync(Routes.OfSystem("redis", "keys"));
        Assert.Contains("postgres", await CurlAsync(Routes.Archive), StringComparison.OrdinalIgnoreCase);

        // The nodes have the default election timeout. During an election the gateway returns 503, and curl resends the request.
        await CurlAsync(
            Routes.AlertChannel("hook"), "--retry", "5",
            "-X", "PUT", "--json", $$"""{"kind":"webhook","address":"{{stubWebhook.Url}}"}""");
        await Deadlines.EventuallyAsync(
            () => notifications.Any(body => body.Contains("bull:emails")), "the failed jobs are notified");
        var alert = JsonNode.Parse(notifications.First(body => body.Contains("bull:emails")))!;
        foreach (var url in (string[])[$"{alert["group"]!["incidentUrl"]}", $"{alert["runbook"]}"])
        {
            Assert.StartsWith($"{console}/", url);
            Assert.Contains("<html", await CurlAsync(url[console.Length..]));
        }

        var preview = JsonNode.Parse(await CurlAsync(
            Routes.OfSystem("redis", "previews", "retry-jobs", "bull:emails"), "--json", """{"all":true,"state":"failed"}"""))!;
        await CurlAsync(
            Routes.OfSystem("redis", "actions", "retry-jobs", "bull:emails"),
            "-H", "X-Reason: test", "--json", $$"""{"all":true,"state":"failed","preview":"{{preview["id"]}}"}""");
        await ShowsAsync($"{Routes.OfSystem("redis", "jobs", "bull:emails")}?state=failed", "\"items\":[]");

        // The proxy chooses a gateway by the caller's address.
        await Deadlines.EventuallyAsync(() => compose.IsHealthyAsync("n3"), "the node is healthy");
        var logged = compose.LogOf("proxy").Length;
        await Task.WhenAll(compose.KillAsync("n1"), compose.KillAsync("n2"), compose.KillAsync("gateway2"));
        await Deadlines.EventuallyAsync(
            () => compose.LogOf("proxy")[logged..].Contains("'ready' has no server"), "the proxy finds no ready gateway");
        Assert.False(await compose.IsHealthyAsync("gateway1"));
        for (var caller = 1; caller <= 8; caller++)
        {
            Assert.Contains("kafka", await CurlAsync(Routes.Systems, "--interface", $"127.0.0.{caller}"));
        }

        Task<string> CurlAsync(string path, params string[] options) => LocalServer.RunAsync(
            "curl",
            ["-4sS", "--fail-with-body", "--noproxy", "*", "--max-time", "60",
                "--cacert", compose.PathOf("proxy", "/secrets/ca.crt"),
                "-b", cookies, .. options, console + path]);

        Task ShowsAsync(string path, params string[] texts) => Deadlines.EventuallyAsync(
            async () => texts.All((await CurlAsync(path, "--retry", "10", "--retry-delay", "1", "--retry-all-errors")).Contains),
            $"{path} has {string.Join(", ", texts)}");
    }
}
