using Quorate.Dashboard.Components.Pages.Incidents;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The runs that an incident lists. Its alert can have counted them before the page reads them.</summary>
public sealed class RunRepairTests : ConsoleContext
{
    private static readonly RecentFailures Wave = new(Examples.Now, HasStopped: false) { NewSince = Examples.Now };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Wave_HasAllItsRuns_AndNoOlderOne_WhateverTheAlertHasCounted(int count)
    {
        ListFailures();

        var page = Show(count, Wave);

        Eventually(page, () => Assert.Equal(["newest", "first"], Listed(page)));
        Find(page, "runs-resume");
    }

    [Fact]
    public void Count_ThatGrowsWithoutAWave_AddsTheRunsThatItCovers()
    {
        ListFailures();
        var page = Show(count: 1, wave: null);
        Eventually(page, () => Assert.Equal(["newest"], Listed(page)));

        page.Render(given => given.Add(each => each.Count, 2));

        Eventually(page, () => Assert.Equal(["newest", "first"], Listed(page)));
    }

    /// <summary>A list by prefix could be filled with the failures of "orders-eu".</summary>
    [Fact]
    public void Runs_AreRequestedByTheExactNameOfTheirWorkflow()
    {
        ListFailures();

        Find(Show(count: 2, Wave), "incident-run");

        var lists = Gateway.Requests.Where(request => request.Asked.StartsWith($"GET {Routes.Runs}?")).ToList();
        Assert.NotEmpty(lists);
        Assert.All(lists, request => Assert.Contains("workflow=orders&", request.Asked));
    }

    private static IEnumerable<string?> Listed(IRenderedComponent<RunRepairs> page) =>
        All(page, "incident-run").Select(run => run.GetAttribute("data-key"));

    private RunSummary Failed(string id, TimeSpan afterWaveBegan)
    {
        var at = Examples.Now + afterWaveBegan;
        var run = new RunView("orders", id, 1, RunStatuses.Failed, 1, null, at, at, "declined", CanResume: true, []);
        Gateway.Answer("GET", Routes.Run("orders", id), run);
        return new("orders", id, run.Status, [], 0, 1, at, at, run.Error);
    }

    private void ListFailures()
    {
        RunSummary[] runs =
        [
            Failed("newest", TimeSpan.FromSeconds(2)),
            Failed("first", TimeSpan.Zero),
            Failed("older", TimeSpan.FromDays(-20)),
        ];
        Gateway.List(Routes.Runs, () => runs);
    }

    private IRenderedComponent<RunRepairs> Show(int count, RecentFailures? wave) =>
        FramedWith<RunRepairs>(("Name", "orders"), ("Status", RunStatuses.Failed), ("Count", count), ("Wave", wave));
}
