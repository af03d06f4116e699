using Quorate.Dashboard.Components.Past;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public sealed class PointInTimeTests : ConsoleContext
{
    private const string At = "at=2026-03-01T14%3A03%3A00Z";

    [Theory]
    [InlineData("/queues?system=shop", "/locks?" + At, "/queues?system=shop&" + At)]
    [InlineData("/queues#top", "/kv?" + At, "/queues?" + At + "#top")]
    [InlineData("/locks?at=now", "/locks?" + At, "/locks?at=now")]
    [InlineData("/locks?past=hour", "/locks?" + At, "/locks?past=hour")]
    [InlineData("/queues", "/locks?at=now", "/queues")]
    public void Link_KeepsTheTime_UnlessItHasItsOwn(string target, string current, string expected) =>
        Assert.Equal(Uri.UnescapeDataString(expected), Uri.UnescapeDataString(PastLinks.Keep(target, current)));

    [Theory]
    [InlineData("/kv?" + At, "It shows the present, not")]
    [InlineData("/topology?view=charts&" + At, "It shows the present, not")]
    [InlineData("/locks?at=yesterday", "is not a time")]
    [InlineData("/?at=garbage", "is not a time")]
    public void Page_ThatShowsThePresent_SaysSo(string address, string words)
    {
        var notice = Render<PresentNotice>(parameters => parameters.Add(each => each.Address, address));

        Assert.False(PastQuery.Of(address).IsPast);
        Assert.Contains(words, Find(notice, "past-unavailable").TextContent);
    }

    [Theory]
    [InlineData("/?past=garbage", "past")]
    [InlineData("/timeline?from=garbage&to=garbage", "from to")]
    [InlineData("/?past=hour&from=2026-03-01T14%3A03%3A00Z&to=", "")]
    public void Range_ThatCannotBeRead_IsNamedInANotice(string address, string fields)
    {
        var notices = Render<InvalidTimeNotice>(parameters => parameters.Add(each => each.Address, address));

        Assert.Equal(
            fields, string.Join(' ', All(notices, "past-invalid").Select(each => each.GetAttribute("data-key"))));
    }

    [Fact]
    public void DetailPage_WithoutAPast_LinksToItsArchivedList()
    {
        var notice = Render<PresentNotice>(parameters => parameters.Add(each => each.Address, "/conflicts/detail?conflict=7&" + At));

        Assert.Equal("/conflicts?" + At, Find(notice, "moment-list").GetAttribute("href"));
    }

    [Fact]
    public void Scrubber_ReadsTheChosenTime_AndShowsNoPanelsInAGap()
    {
        foreach (var time in (string[])["14%3A10%3A00", "14%3A01%3A30"])
        {
            Gateway.Refuse("GET", $"{Routes.Overview}?at=2026-03-01T{time}.0000000Z&region=all", FakeGateway.Problem(404, ErrorCodes.NotArchived));
        }

        var from = new DateTimeOffset(2026, 3, 1, 14, 0, 0, TimeSpan.Zero);
        var scrubber = Render<OverviewScrubber>(parameters => parameters.Add(each => each.From, from).Add(each => each.To, from.AddMinutes(10)));
        Eventually(scrubber, () => Assert.Contains("14:10:00", Find(scrubber, "not-recorded").TextContent));

        Act(scrubber, "scrubber-slider", slider => slider.Input("90"));

        Eventually(scrubber, () => Assert.Contains("14:01:30", Find(scrubber, "not-recorded").TextContent));
        Assert.Empty(All(scrubber, "overview-panel"));
    }
}
