using System.Text.Json;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The Prometheus rules for failures that a gateway cannot report itself.</summary>
[Trait("Category", "Slow")]
public sealed class AvailabilityRulesTests
{
    /// <summary>The end of <c>rules.yml</c>.</summary>
    public const string Group = """
          - name: quorate-availability
            rules:
              - alert: quorate_gateway_down
                expr: up{job=~".*quorate.*"} == 0
                for: 5m
                labels: { severity: warning }
                annotations:
                  description: "Prometheus cannot scrape this gateway. Check the process, its certificate and the token."
              - alert: quorate_all_gateways_down
                expr: max without (instance, pod) (up{job=~".*quorate.*"}) == 0
                for: 1m
                labels: { severity: critical }
                annotations:
                  description: "Prometheus cannot scrape any gateway, so no other Quorate alert can fire. Check the gateways and the token."
              - alert: quorate_metrics_absent
                expr: absent(quorate_problems)
                for: 5m
                labels: { severity: critical }
                annotations:
                  description: "Prometheus has no metrics from Quorate. Check that the gateways run and that the scrape job finds them."

        """;

    [ServerFact("promtool")]
    public async Task Gateways_ThatFailOneByOneAndThenVanish_FireEachRule()
    {
        // One sample a minute. The first gateway fails at 10, the second at 20, and both targets are removed at 30.
        (string Series, string Values)[] input =
        [
            ("""up{job="default/quorate",instance="a",pod="a"}""", "1x9 0x19 stale"),
            ("""up{job="default/quorate",instance="b",pod="b"}""", "1x19 0x9 stale"),
            ("""up{job="other",instance="c"}""", "0x40"),
            ("""quorate_problems{job="default/quorate",instance="b",pod="b"}""", "0x19 stale"),
        ];
        (int Minute, string Alert, int Count)[] firing =
        [
            (9, ".+", 0), (16, ".+", 1), (16, "quorate_gateway_down", 1), (22, "quorate_all_gateways_down", 1),
            (40, ".+", 1), (40, "quorate_metrics_absent", 1),
        ];
        var file = Path.Combine(AppContext.BaseDirectory, "availability.test.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(new
        {
            rule_files = new[] { "deploy/prometheus/rules.yml" },
            tests = new[]
            {
                new
                {
                    interval = "1m",
                    input_series = input.Select(each => new { series = each.Series, values = each.Values }),
                    promql_expr_test = firing.Select(each => new
                    {
                        expr = $$"""count(ALERTS{alertstate="firing",alertname=~"{{each.Alert}}"}) or vector(0)""",
                        eval_time = $"{each.Minute}m",
                        exp_samples = new[] { new { labels = "{}", value = each.Count } },
                    }),
                },
            },
        }));

        Assert.Contains("SUCCESS", await LocalServer.RunAsync("promtool", "test", "rules", file), StringComparison.Ordinal);
    }
}
