using Quorate.Dashboard.Components.Pages.Alerts;
using Quorate.Dashboard.Components.Pages.Changes;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Pages;

public class HistoryPagesTests : ConsoleContext
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 4, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Changes_WhileTheDatabaseIsBehind_SayWhatIsMissing()
    {
        Gateway.Answer("GET", Routes.Archive, new ArchiveStatus("postgresql", Noon, "Connection refused", 1, 1 << 20));
        Gateway.List(Routes.Changes, () => (EventView[])[new(1, Noon, "system.key.changed", "info", "k", "The key k was written.")]);

        var page = Open<ChangesPage>("/changes?kind=key");

        Assert.Matches("(?s)12:00:00.*Connection refused", Find(page, "archive-missing").TextContent);
        Assert.Contains("The key k was written.", Line(Find(page, "change-row")).TextContent);
        Assert.Contains(Gateway.Requests, request => request.Asked.EndsWith("kind=key", StringComparison.Ordinal));
    }

    [Fact]
    public void Chart_OfBufferedSamples_SaysThatHistoryIsDelayed()
    {
        var view = new SeriesView(Noon, Noon.AddHours(1), 10, [], 0) { Absence = SeriesAbsences.NotYetRecorded };
        const string Range = "from=2026-03-04T12%3A00%3A00.0000000Z&to=2026-03-04T13%3A00%3A00.0000000Z&width=240";
        Gateway.Answer("GET", $"{Routes.Series}?query=quorate_keys&{Range}", view with { DelayedSince = Noon });

        var chart = Render<Components.Controls.ArchiveChart>(
            given => given.Add(each => each.Query, "quorate_keys").Add(each => each.Span, (view.From, view.To)));

        Assert.Matches("delayed.*12:00:00", Find(chart, "chart-absence").TextContent);
    }

    [Theory]
    [InlineData("quorate_queue_messages", 826, "maximum")]
    [InlineData("quorate_commands_total", 826, "maximum")]
    [InlineData("quorate_node_disk_free_bytes", 3, "minimum")]
    public void Chart_OfALongPeriod_ShowsPeaks_AndSaysWhatItsLineIs(string metric, double expected, string figure)
    {
        var line = new SeriesLine(metric, new Dictionary<string, string>(), [new(Noon, 3, 826, 400, 5)]);
        const string Range = "from=2026-03-04T12%3A00%3A00.0000000Z&to=2026-03-05T12%3A00%3A00.0000000Z&width=240";
        Gateway.Answer(
            "GET", $"{Routes.Series}?query={metric}&{Range}", new SeriesView(Noon, Noon.AddDays(1), 360, [line], 1));

        var chart = Render<Components.Controls.ArchiveChart>(
            given => given.Add(each => each.Query, metric).Add(each => each.Span, (Noon, Noon.AddDays(1))));

        Assert.Matches($"{figure} within 6.min", Find(chart, "chart-caption").TextContent);
        Assert.Equal(
            expected, chart.FindComponent<Components.Controls.TimeChart>().Instance.Series[0].Samples[0].Value);
    }

    [Fact]
    public void Channel_ThatFails_SaysWhy_AndCanBeTested()
    {
        var channel = new AlertChannelView("ops", "chat", "example.org", "warning", Failure: "No answer");
        Gateway.List(Routes.AlertChannels, () => (AlertChannelView[])[channel]);
        Gateway.Answer("POST", Routes.TestChannel("ops"), channel);
        var page = Open<AlertsPage>("/alerts?view=channels");

        Assert.Contains("No answer", Line(Find(page, "channel-row")).TextContent);
        Press(page, "channel-test");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == $"POST {Routes.TestChannel("ops")}"));
    }

    [Theory]
    [InlineData("reader=billing source=orders system=events", "billing reading orders in events")]
    [InlineData("source=mail_1 state=failed system=shop", "mail_1 · Failed in shop")]
    [InlineData("from=eu to=us", "eu → us")]
    [InlineData("kind=dead_letters", "dead letters")]
    [InlineData("system=shop", "shop")]
    public void Legend_DescribesTheLabels(string labels, string expected) => Assert.Equal(
        expected,
        ArchiveLines.Legend(labels.Split(' ').Select(label => label.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]), new Text()));

    [Fact]
    public void Lines_OfTheDayBefore_LieOverThoseOfToday_AndWhatWasNotMeasuredIsAGap()
    {
        var lines = ArchiveLines.Of("quorate_keys", View(Noon, minute: 0, 5), View(Noon.AddDays(-1), minute: 2, 7), new Text());

        Assert.Equal([[5, null, null], [null, null, 7]], lines.Select(line => line.Samples.Select(sample => sample.Value).ToArray()));

        static SeriesView View(DateTimeOffset from, int minute, double value) =>
            new(from, from.AddMinutes(3), 60, [new(
                "quorate_keys", new Dictionary<string, string>(), [new(from.AddMinutes(minute), 0, value, 1, 0)])], 1);
    }
}
