using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

/// <summary>
/// The files in <c>deploy/console</c>, with the chart's pods as processes, librdkafka's mock, and a stub of PagerDuty.
/// </summary>
[Trait("Category", "Extended")]
public sealed class ConsoleRecipeTests
{
    private static readonly string Recipe = Path.Combine(Paths.Repository, "deploy/console");
    private static readonly string[] Queues = ["bull:mail", "orders"];

    [PostgresFact("curl", "helm", "openssl", "redis-server")]
    public async Task Console_watchesRedisAndKafka_andAnotherGatewayResolvesThePage()
    {
        using var folder = new TempDirectory();
        var certificate = Path.Combine(folder.Path, "tls.crt");
        var key = Path.Combine(folder.Path, "tls.key");
        var tlsPort = FreePort.Next();
        await LocalServer.RunAsync(
            "openssl", "req", "-x509", "-nodes", "-subj", "/CN=redis", "-addext", "subjectAltName=IP:127.0.0.1",
            "-out", certificate, "-keyout", key);
        await using var redis = await RedisServer.StartAsync(
            $"tls-port {tlsPort}", $"tls-cert-file {certificate}", $"tls-key-file {key}", "tls-auth-clients no");
        await redis.SayAsync(
            "HSET bull:mail:meta version bullmq:5.0.0", "HSET bull:mail:1 failedReason busy",
            $"ZADD bull:mail:failed {DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()} 1");
        using var kafka = new MockKafka("orders");
        using var pagerDuty = new StubPagerDuty();
        await using var postgres = new LocalPostgres();
        await postgres.StartAsync();

        var chart = await Chart.RenderFileAsync(Path.Combine(Recipe, "values.yaml"));
        V1Secret[] secrets =
        [
            chart.One<V1Secret>(),
            Secret("quorate-settings", "ConnectionStrings__Archive", postgres.Connection()),
            Secret("quorate-trust", "ca.crt", await File.ReadAllTextAsync(certificate)),
        ];
        var ports = new ConcurrentDictionary<(string, int), int>();
        var (node, gateway) = (chart.Nodes().Spec.Template, chart.Gateways().Spec.Template);
        await using LocalPod n0 = Pod("quorate-0", node), n1 = Pod("quorate-1", node), n2 = Pod("quorate-2", node),
            first = Pod("first", gateway), second = Pod("second", gateway);
        await Task.WhenAll(n0.StartAsync(), n1.StartAsync(), n2.StartAsync(), first.StartAsync());
        await Deadlines.EventuallyAsync(() => File.Exists(first.PathOf("/data/gateway/curlrc")), "the gateway has made a token");

        // The second gateway starts later, so that the first one owns the alert. All processes share one file system.
        await Terminal.RunAsync(gateway: null, script: $"""
            export QUORATE_URL=https://localhost:{ports[("first", 8443)]} SSL_CERT_FILE={first.PathOf("/https/ca.crt")}
            export QUORATE_TOKEN=$(cat {first.PathOf("/data/gateway/admin-token")})
            export REDIS_URL='rediss://127.0.0.1:{tlsPort}?ca={first.PathOf("/trust/ca.crt")}&dormant=1d'
            export KAFKA_URL='kafka://{kafka.Hosts}?dormant=1d'
            export PAGERDUTY_URL='{pagerDuty.Address()}'
            quorate config apply '{Recipe}/quorate.yaml'
            """);

        // The recipe pages only for critical alerts.
        await CurlAsync(
            "first", Routes.AlertRule(ProblemKinds.JobsFailed), "-X", "PUT", "--json", """{"severity":"critical"}""");
        await Deadlines.EventuallyAsync(() => Trigger() is not null, "the failed job is paged");
        var incidentKey = $"{Trigger()!["dedup_key"]}";
        var incident = incidentKey["quorate-".Length..];
        Assert.Equal($"https://console.example.org{Routes.IncidentPage(incident)}", $"{Trigger()!["client_url"]}");
        Assert.Contains(
            "runbook_url=\"https://console.example.org/runbook#jobs_failed\",system=\"jobs\",object=\"bull:mail\"",
            await CurlAsync("first", Routes.Metrics));
        await CurlAsync("first", Routes.AcknowledgeIncident(incident), "-X", "POST");
        await Deadlines.EventuallyAsync(() => Actions().Contains("acknowledge"), "the page is acknowledged");
        await second.StartAsync();
        await second.ReadyAsync();

        first.Kill();
        n0.Kill();
        await Deadlines.EventuallyAsync(
            async () => Queues.All((await CurlAsync("second", Routes.SystemRows("queues"))).Contains),
            "the second gateway reads both systems");
        Assert.Contains("postgres", await CurlAsync("second", Routes.Archive), StringComparison.OrdinalIgnoreCase);
        await redis.SayAsync("DEL bull:mail:failed");

        // A system that is viewed is polled more often.
        await Deadlines.EventuallyAsync(
            async () => await CurlAsync("second", Routes.SystemRows("queues")) != "" && Actions().Contains("resolve"),
            "the second gateway resolves the page",
            Deadlines.ProcessStart);

        // A gateway that fails before it records a delivery causes a duplicate.
        Assert.Equal(["trigger", "acknowledge", "resolve"], Actions().Distinct());

        JsonNode? Trigger() => pagerDuty.Events.Find(each => $"{each["payload"]?["class"]}" == ProblemKinds.JobsFailed);

        IEnumerable<string> Actions() =>
            pagerDuty.Events.Where(each => $"{each["dedup_key"]}" == incidentKey).Select(each => $"{each["event_action"]}");

        LocalPod Pod(string name, V1PodTemplateSpec template) =>
            new(name, template.Spec, secrets, (pod, port) => ports.GetOrAdd((pod, port), _ => FreePort.Next()));

        // The public name, as the ingress passes it on, is mapped to the pod's port on loopback.
        Task<string> CurlAsync(string pod, string path, params string[] options) => LocalServer.RunAsync(
            "curl",
            ["-sS", "--fail-with-body", "--retry", "5", "--noproxy", "*", "--cacert", first.PathOf("/https/ca.crt"),
                "-K", first.PathOf("/data/gateway/curlrc"), "--connect-to", $"::127.0.0.1:{ports[(pod, 8443)]}",
                .. options, $"https://console.example.org{path}"]);
    }

    private static V1Secret Secret(string name, string key, string value) =>
        new() { Metadata = new() { Name = name },
            Data = new Dictionary<string, byte[]> { [key] = Encoding.UTF8.GetBytes(value) } };
}
