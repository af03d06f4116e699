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
        Assert.All(checks, check => Assert.Contains(check[0], (string[])["bash", "/app/quorate-node"]));
    }

    [Fact]
    public void Services_stopOnTheirSignal_andRestartIndependently()
    {
        var services = ComposeFile.Parse()["services"]!.AsObject();

        Assert.All(services, service =>
        {
            Assert.Equal("true", (string?)service.Value!["init"]);
            Assert.NotNull(service.Value!["stop_grace_period"]);
            Assert.Null(service.Value!["network_mode"]);
        });
        Assert.Equal("SIGTERM", (string?)services["proxy"]!["stop_signal"]);
    }

    [Fact]
    public void Gateways_haveTheirServicesNames_andAcceptTheHostThatSeedCalls()
    {
        var services = ComposeFile.Parse()["services"]!;
        var url = ComposeFile.Read()["seed"].Variables["QUORATE_URL"];

        Assert.Equal("gateway1", (string?)services["gateway1"]!["hostname"]);
        Assert.Equal("gateway2", (string?)services["gateway2"]!["hostname"]);
        Assert.Equal(new Uri(url).Host, (string?)services["gateway1"]!["networks"]!["default"]!["aliases"]![0]);
        Assert.Contains(url, ComposeFile.Read()["gateway1"].Variables["Gateway__AllowedOrigins"].Split(','));
    }

    /// <summary>Released volumes keep their names and paths, and no volume that an image declares is anonymous.</summary>
    [Theory]
    [InlineData("n1", "/data", "n1")]
    [InlineData("n2", "/data", "n2")]
    [InlineData("n3", "/data", "n3")]
    [InlineData("gateway1", "/data", "gateway1")]
    [InlineData("gateway2", "/data", "gateway2")]
    [InlineData("prepare", "/secrets", "authority")]
    [InlineData("prepare", "/secrets/postgres", "postgres-secrets")]
    [InlineData("postgres", "/var/lib/postgresql/data", "postgres")]
    [InlineData("redis", "/data", "redis")]
    [InlineData("kafka", "/var/lib/kafka/data", "kafka")]
    [InlineData("kafka", "/etc/kafka/secrets", "kafka-secrets")]
    [InlineData("kafka", "/mnt/shared/config", "kafka-config")]
    public void Volume_isNamed(string service, string path, string volume) =>
        Assert.Equal(volume, ComposeFile.Read()[service].Files[path]);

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
            () => compose.LogOf("gateway1").Contains("console  ") && compose.LogOf("gateway2").Contains("console  "), "both print");
        Assert.DoesNotMatch(@"curl |Ctrl\+C", compose.LogOf("gateway1"));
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

        // `restart` runs the one-shot services again, while the servers read their certificates.
        var certificate = await File.ReadAllTextAsync(compose.PathOf("n1", "/secrets/tls.crt"));
        foreach (var name in (string[])["prepare", "seed"])
        {
            await compose.RestartAsync(name);
            await compose.AwaitAsync(name, "service_completed_successfully");
        }

        Assert.Equal(certificate, await File.ReadAllTextAsync(compose.PathOf("n1", "/secrets/tls.crt")));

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
