using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Controls;

/// <summary>The pickers and the preview of a custom alert rule.</summary>
public class RuleControlsTests : ConsoleContext
{
    [Fact]
    public void Pickers_WriteTheExpression_AndKeepTheLabelsThatAnotherMetricAlsoHas()
    {
        var queue = new AlertMetricLabel("queue", ["mail"], Closed: false);
        AlertMetricView[] metrics =
            [new("depth", "", [queue, new("state", ["dead"], Closed: true)]), new("sent_total", "", [queue])];
        string? expression = null;
        var pickers = Render<RulePickers>(parameters => parameters
            .Add(each => each.Metrics, metrics).Add(each => each.ExpressionChanged, changed => expression = changed));

        Act(pickers, "rule-metric", field => field.Change("depth"));
        Act(pickers, "rule-comparison", field => field.Change(">="));
        Act(pickers, "rule-label", field => field.Change("dead"), field => field.GetAttribute("data-key") == "state");
        Type(pickers, "rule-label", "a\"b");
        Type(pickers, "rule-threshold", "5");
        Assert.Equal("""depth{queue="a\"b",state="dead"} >= 5""", expression);

        Act(pickers, "rule-metric", field => field.Change("sent_total"));
        Assert.Equal("""sent_total{queue="a\"b"} >= 5""", expression);
    }

    [Fact]
    public void Preview_WithHistory_SaysHowOftenTheRuleWouldHaveFired_AndDrawsTheThreshold()
    {
        var now = Examples.Now;
        SeriesPoint[] points = [new(now.AddMinutes(-2), 1, 1, 1, 1), new(now.AddMinutes(-1), 9, 9, 9, 9)];
        var history = new SeriesView(now.AddHours(-1), now, 60, [new("depth", new Dictionary<string, string>(), points)], Total: 4);
        Gateway.Answer("GET", Routes.AlertPreview + "?expression=depth%3E5&forMs=0", new AlertPreview(4, 1, null, 2, now, history));

        var preview = Render<RulePreview>(parameters => parameters
            .Add(each => each.Client, Gateway.Client()).Add(each => each.Expression, "depth>5"));

        Assert.Matches("(?s)covers 1 of 4.*would have fired 2 times", Find(preview, "rule-preview-past").TextContent);
        Assert.Contains("holds for 1 of 4 series", Find(preview, "rule-preview-now").TextContent);
        Eventually(preview, () => Assert.Equal(
            [5, 5], preview.FindComponent<TimeChart>().Instance.Series[^1].Samples.Select(sample => sample.Value)));
    }
}
