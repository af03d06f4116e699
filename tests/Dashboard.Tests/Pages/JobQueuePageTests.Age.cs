namespace Quorate.Dashboard.Tests.Pages;

public partial class JobQueuePageTests
{
    [Fact]
    public void Panel_ShowsWhenItWasLoaded()
    {
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed", Job("1"));

        var page = Show($"{Failed}&job=1");

        Eventually(page, () => Assert.Contains(
            Time.Now.UtcDateTime.ToString("O"),
            Find(page, "job-panel").QuerySelectorAll("dt").Where(term => term.TextContent == "Loaded")
                .Select(term => term.NextElementSibling!.QuerySelector("time")!.GetAttribute("datetime"))));
    }
}
