using System.Text.Json;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The files for Prometheus and Grafana are made of the rules here, and compared with those in <c>deploy</c>.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DeployFilesTests(ClusterFixture cluster)
{
    private const string ObjectLabels = "system, object, source, overflow, runbook_url";
    private const string RunbookUrl = "{{ $labels.runbook_url }}";

    private const string Summary = "{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}"
        + "{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}";

    private const string CustomRule = $$$"""
              - alert: quorate_custom
                expr: >-
                  max without (instance, pod) (quorate_problem_objects{kind="custom"} or ignoring ({{{ObjectLabels}}}, rule)
                  quorate_problems{kind="custom"} > 0)
                annotations:
                  summary: "{{ or $labels.rule `A custom rule` }}{{{Summary}}}"

        """;

    [Fact]
    public void Rules_AreThoseOfTheGateway() => AssertCommitted("prometheus/rules.yml", """
        # Generated from the gateway's rules by DeployFilesTests. The gateway waits before it counts a problem, so these need no "for".
        # Each alert names its system and object. An alert with the label overflow="true" counts the objects beyond the first 50.
        # Where only the count arrives, as through OTLP, an alert fires without these labels.
        groups:
          - name: quorate
            rules:

        """ + string.Concat(HealthRules.All.Select(rule => $$"""
              - alert: quorate_{{rule.Name}}
                expr: >-
                  max without (instance, pod) (quorate_problem_objects{kind="{{rule.Kind}}"} or ignoring ({{ObjectLabels}})
                  quorate_problems{kind="{{rule.Kind}}"} > 0)
                annotations:
                  summary: "{{rule.Name}}{{Summary}}"
                  condition: "{{rule.Expression}}"
                  description: "{{rule.Advice}}"
                  runbook: "docs/operations/runbook.md#{{rule.Name}}"
                  runbook_url: "{{RunbookUrl}}"

        """)) + CustomRule + AvailabilityRulesTests.Group);

    [Fact]
    public void MainDashboard_IsTheCommittedOne() =>
        AssertCommitted("grafana/quorate.json", GrafanaDashboards.JsonOf("quorate", "Quorate", GrafanaDashboards.Main));

    [Fact]
    public void ByzantineDashboard_IsTheCommittedOne() => AssertCommitted(
        "grafana/quorate-byzantine.json",
        GrafanaDashboards.JsonOf("quorate-byzantine", "Quorate: Byzantine mode", GrafanaDashboards.Byzantine));

    [Fact]
    public void Dashboards_HaveTheSeriesOfEveryRule_AndOnlyMetricsThatExist()
    {
        Assert.Empty(
            ProblemKindInfo.All.Select(kind => kind.Series?.Split('{')[0]).OfType<string>().Except(GrafanaDashboards.Metrics));
        Assert.Equal(
            [ProblemSeries.Name, "quorate_write_duration_seconds_bucket"],
            GrafanaDashboards.Metrics.Except(cluster.Service<SeriesSampler>().Names));
    }

    [ServerFact("promtool")]
    [Trait("Category", "Slow")]
    public Task Dashboards_HaveValidQueries() => AssertInPromtoolAsync(
        "dashboards", new { promql_expr_test = GrafanaDashboards.Expressions.Select(expr => new { expr, eval_time = "0m" }) });

    [ServerFact("promtool")]
    [Trait("Category", "Slow")]
    public Task Alerts_OfTwoGateways_NameEachObjectOnce_AndLinkToTheRunbook()
    {
        var rule = ProblemKindInfo.Of(ProblemKinds.ReaderStuck);
        var runbook = $"https://example.org/runbook#{rule.Name}";
        var problems = Enumerable.Range(0, 53).Select(i => ProblemSeriesTests.Problem(rule.Name, $"events/group{i}/orders"));
        var samples = ProblemSeriesTests.TextOf(problems).Split('\n')[2..^1]
            .Append("""quorate_problems{kind="reader_stuck",severity="warning"} 53""").Select(line => line.Split(' '));
        var expected = Enumerable.Range(0, 50)
            .Select(i => Alert(
                $" in events: group{i} on orders", new() { ["system"] = "events", ["object"] = $"group{i}", ["source"] = "orders" }))
            .Append(Alert(": 3 more objects", new() { ["overflow"] = "true" }));

        return AssertInPromtoolAsync("objects", new
        {
            interval = "1m",
            input_series = from sample in samples
                           from gateway in (string[])["a", "b"]
                           select new { series = sample[0].Replace("{", $"{{instance=\"{gateway}\","), values = sample[1] },
            alert_rule_test = new[] { new { eval_time = "0m", alertname = "quorate_reader_stuck", exp_alerts = expected } },
        });

        object Alert(string summary, Dictionary<string, string> labels) => new
        {
            exp_labels =
                new Dictionary<string, string>(labels) { ["kind"] = rule.Name, ["severity"] = "warning", ["runbook_url"] = runbook },
            exp_annotations = AnnotationsOf(rule, summary, runbook),
        };
    }

    [ServerFact("promtool")]
    [Trait("Category", "Slow")]
    public Task CustomRule_Fires_WithItsNameAndObject_ForTheMetricsRole()
    {
        var problem = ProblemSeriesTests.Problem(
            ProblemKinds.Custom, """billing-lag quorate_system_lag{reader="billing",source="orders",system="events"}""");
        string[] series =
            [ProblemSeriesTests.TextOf([problem]).Split('\n')[2][..^2], """quorate_problems{kind="custom",severity="warning"}"""];
        var labels = new
        {
            kind = "custom", severity = "warning", rule = "billing-lag", system = "events", @object = "billing", source = "orders",
            runbook_url = "https://example.org/runbook#custom",
        };
        var alert = new { exp_labels = labels, exp_annotations = new { summary = "billing-lag in events: billing on orders" } };

        return AssertInPromtoolAsync("custom", new
        {
            interval = "1m",
            input_series = series.Select(each => new { series = each, values = "1" }),
            alert_rule_test = new[] { new { eval_time = "0m", alertname = "quorate_custom", exp_alerts = new[] { alert } } },
        });
    }

    /// <summary>The series are those of a real scrape; each is 0 in the first minute and 1 in the second.</summary>
    [ServerFact("promtool")]
    [Trait("Category", "Slow")]
    public async Task Rules_OverTheSeriesOfAScrape_FireInPromtool()
    {
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var series = (await http.GetStringAsync(Routes.Metrics)).Split('\n')
            .Where(line => line.StartsWith("quorate_problems{", StringComparison.Ordinal)).Select(line => line.Split(' ')[0]);
        var expected = HealthRules.All.SelectMany(_ => (int[])[0, 1], (rule, minute) => new
        {
            eval_time = $"{minute}m",
            alertname = $"quorate_{rule.Name}",
            exp_alerts = Enumerable.Repeat(
                new
                {
                    exp_labels = new { kind = rule.Kind, severity = rule.Severity },
                    exp_annotations = AnnotationsOf(ProblemKindInfo.Of(rule.Kind), objects: "", url: ""),
                },
                minute),
        });

        await AssertInPromtoolAsync("rules", new
        {
            interval = "1m",
            input_series = series.Select(each => new { series = each, values = "0 1" }),
            alert_rule_test = expected,
        });
    }

    private static object AnnotationsOf(ProblemKindInfo rule, string objects, string url) => new
    {
        summary = rule.Name + objects,
        condition = rule.Expression,
        description = rule.Advice,
        runbook = $"docs/operations/runbook.md#{rule.Name}",
        runbook_url = url,
    };

    private static async Task AssertInPromtoolAsync(string name, object test)
    {
        var file = Path.Combine(AppContext.BaseDirectory, $"{name}.test.json");
        await File.WriteAllTextAsync(
            file, JsonSerializer.Serialize(new { rule_files = new[] { "deploy/prometheus/rules.yml" }, tests = new[] { test } }));

        Assert.Contains("SUCCESS", await LocalServer.RunAsync("promtool", "test", "rules", file), StringComparison.Ordinal);
    }

    private static void AssertCommitted(string name, string text)
    {
        var file = Path.Combine(AppContext.BaseDirectory, "deploy", name);
        File.WriteAllText(file + ".current", text);
        Assert.True(File.ReadAllText(file) == text, $"The rules have changed. If that is intended:\n  cp {file}.current deploy/{name}");
    }
}
