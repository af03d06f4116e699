using Quorate.Dashboard.Components.Pages.Elections;
using Quorate.Dashboard.Components.Pages.Locks;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class BoundedPanelTests : ConsoleContext
{
    [Theory]
    [InlineData(2, "2 waiters", null)]
    [InlineData(5000, "5,000 waiters", "The first 2 of 5,000 are listed.")]
    public void LockPanel_RequestsTheFirstWaiters_AndShowsTheirTotal(int total, string heading, string? note)
    {
        var view = Examples.Lock("a", "holder", "first", "second") with { WaiterCount = total, HolderCount = 1 };
        Gateway.Rows(() => new[] { RowExamples.Of(view) });
        Gateway.Answer("GET", "/api/v1/locks/a?maxWaiters=100&maxHolders=100", view);

        var page = Open<LocksPage>("/locks?lock=a");

        Eventually(page, () => Assert.Equal(2, All(page, "lock-waiter").Count));
        Assert.Contains(heading, Find(page, "lock-panel").TextContent);
        Assert.Equal(note, All(page, "parties-unlisted").SingleOrDefault()?.TextContent);
    }

    [Fact]
    public void ElectionPanel_RequestsTheFirstCandidates_AndShowsTheirTotal()
    {
        var view = Examples.Election("a", "worker-2") with { WaitingCount = 300 };
        Gateway.List("/api/v1/elections", () => new[] { view });
        Gateway.Answer("GET", "/api/v1/elections/a?maxWaiters=100", view);

        var page = Open<ElectionsPage>("/elections?election=a");

        Assert.Equal("The first 1 of 300 are listed.", Find(page, "parties-unlisted").TextContent);
    }

    [Fact]
    public void LockPanel_AfterAFailedRead_DoesNotLookAsIfItWereLoading()
    {
        var page = Open<LocksPage>("/locks?lock=a");

        Find(page, "lock-error");
        Assert.Null(Find(page, "lock-panel").QuerySelector("[data-testid=skeleton]"));
    }

    [Fact]
    public void ElectionPanel_AfterAFailedRead_DoesNotLookAsIfItWereLoading()
    {
        var page = Open<ElectionsPage>("/elections?election=a");

        Find(page, "election-error");
        Assert.Null(Find(page, "election-panel").QuerySelector("[data-testid=skeleton]"));
    }
}
