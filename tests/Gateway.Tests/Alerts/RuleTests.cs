using System.Net;
using System.Text.Json;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Metrics;
using static Quorate.Gateway.Tests.Archive.HistoryTests;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>A rule covers every object that it selects, or it is rejected.</summary>
[Collection(ClusterCollection.Name)]
public sealed class RuleTests(ClusterFixture shared)
{
    [Theory]
    [InlineData("""quorate_queue_messages{name="x"} > 0""", "Its labels are: queue, state.")]
    [InlineData("""quorate_queue_messages{state="redy"} > 0""", "Its values are: ready, delayed, inflight, dead.")]
    [InlineData("""quorate_queue_messages{queue="a",queue="b"} > 0""", "given twice")]
    [InlineData("""quorate_system_depth{reader="a"} > 0""", "Its labels are: system, source.")]
    [InlineData("""quorate_keys{region="eu"} > 0""", "It has no labels.")]
    [InlineData("""quorate_problems{kind="no_qourum"} > 0""", "is never")]
    [InlineData("quorate_queue_mesages > 0", "no gauge or counter")]
    public async Task Rule_ThatCanNeverMatch_IsRejectedWithTheReason(string expression, string reason)
    {
        var answer = await shared.Api.PutAsync(Routes.AlertRule("never"), Rule(expression));

        Assert.Contains(reason, answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expression")["detail"].GetString());
    }

    [Fact]
    public async Task StoredRule_WithAnUnknownLabel_LoadsAsInvalid_AndCanBeDisabled()
    {
        var stored = new WrittenRule("warning", "None.", Expression: """quorate_queue_messages{name="x"} > 0""");
        await RuleBook.Written.TryPutAsync(shared.Cluster, "released", stored, expected: -1, default);

        Assert.Contains("\"status\":\"invalid\"", (await AwaitAsync(shared, Routes.AlertRules, "released")).Text);
        Assert.False((await shared.Api.PutAsync(Routes.AlertRule("released"), """{"enabled":false}""")).Ok()["enabled"].GetBoolean());
        (await shared.Api.PutAsync(Routes.AlertRule("released"), """{"enabled":true}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expression");
        await shared.Api.DeleteAsync(Routes.AlertRule("released"));
    }

    [Fact]
    public async Task Put_ChangesOnlyTheMembersThatItNames()
    {
        var (path, preset) = (Routes.AlertRule(ProblemKinds.FollowerBehind), HealthRules.All.Single(rule => rule.Name == ProblemKinds.FollowerBehind));
        (await shared.Api.PutAsync(path, """{"expression":"follower.lag_seconds > 60","enabled":false}""")).Ok();

        var rule = Read<AlertRuleView>(await shared.Api.PutAsync(path, """{"severity":"critical"}"""));

        Assert.Equal(
            ("follower.lag_seconds > 60", (long)preset.After.TotalMilliseconds, "critical", preset.Advice, false),
            (rule.Expression, rule.ForMs, rule.Severity, rule.Advice, rule.Enabled));
        Assert.Equal($"{shared.Address}runbook#follower_behind", rule.Runbook);
        Assert.Equal(0, Read<AlertRuleView>(await shared.Api.PutAsync(path, """{"forMs":0}""")).ForMs);

        var advised = Read<AlertRuleView>(await shared.Api.PutAsync(path, """{"severity":"info","advice":"Wait."}"""));
        Assert.Equal(("follower.lag_seconds > 60", 0, false), (advised.Expression, advised.ForMs, advised.Enabled));
        await shared.Api.DeleteAsync(path);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task QueuesBeyondTheFirst200_AreEvaluated_AndHaveHistoryIfTheyAreLargeOrNamed()
    {
        using var receiver = new Receiver();
        await using var cluster = await ClusterFixture.StartAsync("--Archive:IntervalMs=100", $"--Alerts:Channels=room chat {receiver.Address} critical");
        await Parallel.ForAsync(0, 540, async (i, _) => (await cluster.Api.PutAsync(Routes.Queue($"q{i:000}"), "{}")).Ok());
        await cluster.Api.PostAsync($"{Routes.Queue("q539")}/messages", """{"messages":[{"body":1},{"body":2}]}""");
        await cluster.Api.PostAsync($"{Routes.Lock("cron")}/acquire", """{"owner":"w","ttlMs":600000}""");

        await AwaitAsync(cluster, Series("""quorate_queue_messages{queue="q539",state="ready"}"""), "\"max\":2");
        await AwaitAsync(cluster, Series("""quorate_queue_messages{queue="q400"}"""), SeriesAbsences.NotTracked);
        await AwaitAsync(cluster, Series("""quorate_queue_messages{queue="q001"}"""), SeriesAbsences.Idle);
        await AwaitAsync(cluster, Series("""quorate_queue_messages{queue="none"}"""), SeriesAbsences.NoSeries);
        var preview = Read<AlertPreview>(await cluster.Api.GetAsync($"{Routes.AlertPreview}?expression={Uri.EscapeDataString("quorate_queue_messages > 1")}"));
        Assert.Equal((540 * 4, 1, 2.0, 1), (preview.Series, preview.Matching, preview.Value, preview.Firings));

        (await cluster.Api.PutAsync(Routes.AlertRule("named"), Rule("""quorate_queue_acked_total{queue="q400"} == 0"""))).Ok();
        (await cluster.Api.PutAsync(Routes.AlertRule("held"), Rule("""quorate_lock_held_seconds{lock="cron"} > 0"""))).Ok();
        await AwaitAsync(cluster, Series("""quorate_queue_messages{queue="q400"}"""), SeriesAbsences.Idle);
        await AwaitAsync(cluster, Routes.Alerts, "q400");
        await AwaitAsync(cluster, Routes.Alerts, "cron");

        (await cluster.Api.PutAsync(Routes.AlertRule("all"), Rule("quorate_queue_waiting_consumers == 0", "critical"))).Ok();
        await Eventually.HoldsAsync(() => cluster.Service<HealthMonitor>().Verdicts.Count(verdict => verdict.Rule == "all") == 540);
        await Eventually.HoldsAsync(() => receiver.Bodies("/").Count > 0);
        Assert.Contains("539 more", Assert.Single(receiver.Bodies("/")));
        Assert.Contains(cluster.Service<SeriesSampler>().Tracked, sample => sample is { Series.Name: "quorate_queues_untracked", Value: > 0 });

        static string Series(string query) => $"{Routes.Series}?query={Uri.EscapeDataString(query)}";
    }

    [ServerFact("redis-server")]
    [Trait("Category", "Slow")]
    public async Task RedisListBeyondTheLargest100_IsEvaluated()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("EVAL for\ti=1,105\tdo\tredis.call('RPUSH','large'..i,'a','b')\tend 0", "RPUSH small a");
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", $"--Systems:jobs=redis://{redis.Address}");

        (await cluster.Api.PutAsync(Routes.AlertRule("short"), Rule("quorate_system_depth == 1"))).Ok();

        await AwaitAsync(cluster, Routes.Alerts, "small");
        await Eventually.HoldsAsync(() => cluster.Service<SeriesSampler>().Tracked.Any(sample => sample.Series.Labels.GetValueOrDefault("source") == "small"));
    }

    /// <summary>The reference is generated from the series of a running gateway.</summary>
    [Fact]
    public void Catalog_HasTheLabelsOfTheMetricsReference()
    {
        var documented = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "docs/reference/metrics.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(line => line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries))
            .ToDictionary(cells => cells[1], cells => cells[^3].Split(", ", StringSplitOptions.RemoveEmptyEntries));

        Assert.All(shared.Service<SeriesSampler>().Catalog.All.Where(metric => documented.ContainsKey(metric.Name)), metric =>
            Assert.Equal(documented[metric.Name].Order(), metric.Labels.Where(label => label != MetricCatalog.GatewayLabel).Order()));
        Assert.Contains("quorate_queue_messages", documented.Keys);
    }

    private static string Rule(string expression, string severity = "warning") => JsonSerializer.Serialize(new { severity, advice = "None.", expression });

    private static T Read<T>(Answer answer) => answer.Ok().Json.Deserialize<T>(ContractJson.Options)!;
}
