using Quorate.Dashboard.Components.Pages.Locks;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class LocksPageTests : ConsoleContext
{
    private LockView[] _locks = [];

    [Fact]
    public void Locks_AreReadAsOneScrolls_AndSearchedAndOrderedByTheGateway()
    {
        var page = Show("/locks?filter=worker-211&sort=-heldSince", [.. Enumerable.Range(0, 5000).Select(i => Examples.Lock($"lock-{i:0000}", $"worker-{i}"))]);

        Eventually(page, () => Assert.Contains("11 rows", Find(page, "row-count").TextContent));
        Assert.Contains(Gateway.Requests, request => request.Asked.Contains("search=worker-211&sort=-heldSince", StringComparison.Ordinal));
    }

    [Fact]
    public void Panel_OfADeadlockedLock_SaysSo_AndLinksToTheCycle()
    {
        var view = Examples.Lock("a", "worker-1", "worker-2");
        Gateway.Rows(() => (SystemLock[])[RowExamples.Of(view) with { Deadlock = new(Examples.Now, 88) }]);
        Gateway.Answer("GET", Routes.Lock("a"), view);

        var notice = Find(Open<LocksPage>("/locks?lock=a"), "lock-deadlocked");

        Assert.Contains("deadlocked", notice.TextContent);
        Assert.Equal("/locks?view=waits&deadlock=88", notice.QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void Locks_OfAllRegions_SayWhereTheyAreAndLeadThere()
    {
        ShowRegions();
        var page = Show("/locks", Examples.Lock("a") with { Region = "eu" }, Examples.Lock("a") with { Region = "us" });

        Eventually(page, () => Assert.Equal(["eu", "us"], All(page, "lock-row").Select(row => Line(row).QuerySelector(".region")!.TextContent.Trim())));
        Assert.Equal("/locks?lock=a&region=us", All(page, "lock-row")[1].GetAttribute("href"));
        Assert.All(Gateway.Requests, request => Assert.EndsWith("region=all", request.Asked, StringComparison.Ordinal));
    }

    [Fact]
    public void Page_LockTaken_AppearsWithoutReload()
    {
        var page = Show("/locks", Examples.Lock("a"));

        Change(Examples.Lock("a"), Examples.Lock("b", "worker-2", "worker-3"));

        Eventually(page, () => Assert.Equal(["a", "b"], Names(page)));
        var row = Line(All(page, "lock-row")[1]).TextContent;
        Assert.Contains("worker-2", row);
        Assert.Contains("contended", row);
        Assert.Contains("11000", row);
        Assert.Equal(["–", "worker-3"], All(page, "lock-first-waiter").Select(cell => cell.TextContent));
        Assert.Equal("–", All(page, "lock-longest-wait")[0].TextContent.Trim());
        Assert.Matches(@"^4\d\ss$", All(page, "lock-longest-wait")[1].TextContent.Trim());
    }

    [Fact]
    public void Page_LockReleased_Disappears()
    {
        var page = Show("/locks", Examples.Lock("a"), Examples.Lock("b"));

        Change(Examples.Lock("b"));

        Eventually(page, () => Assert.Equal(["b"], Names(page)));
    }

    [Fact]
    public void Ttl_TimePasses_CountsDownLocally()
    {
        var page = Show("/locks", Examples.Lock("a"));
        Assert.Equal("30\u202fs", Find(page, "countdown").TextContent);

        Time.Now += TimeSpan.FromSeconds(4);

        Eventually(page, () => Assert.Equal("26\u202fs", Find(page, "countdown").TextContent));
    }

    [Fact]
    public void Page_NoLocks_TeachesTheFirstStep()
    {
        var page = Show("/locks");

        Assert.Contains("curl -X POST 'http://localhost/api/v1/locks/orders%2Fnightly/acquire'", Find(page, "empty-state").TextContent);
    }

    [Fact]
    public void Filter_Typed_StandsInTheUrlAndFindsWaiters()
    {
        var page = Show("/locks", Examples.Lock("a"), Examples.Lock("b", "w1", "worker-77"));

        Type(page, "table-filter", "worker-77");

        Eventually(page, () => Assert.Equal("/locks?filter=worker-77", Address));
        Eventually(page, () => Assert.Equal(["b"], Names(page)));

        Type(page, "table-filter", "nobody");
        Eventually(page, () => Find(page, "clear-filter"));
        Press(page, "clear-filter");
        Eventually(page, () => Assert.Equal(["a", "b"], Names(page)));
    }

    [Fact]
    public void Sort_ByHead_StandsInTheUrl()
    {
        var page = Show("/locks", Examples.Lock("a"), Examples.Lock("b"));

        Sort(page, "Lock");
        Eventually(page, () => Assert.Equal("/locks?sort=name", Address));
        Sort(page, "Lock");

        Eventually(page, () => Assert.Equal("/locks?sort=-name", Address));
        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked.Contains("sort=-name", StringComparison.Ordinal)));
    }

    [Fact]
    public void Address_WithLock_OpensItsPanel()
    {
        var page = Show("/locks?lock=a", Examples.Lock("a", "worker-1", "worker-2", "worker-3"));

        Assert.Contains("worker-1", Find(page, "lock-holder").TextContent);
        Assert.Equal(2, All(page, "lock-waiter").Count);
        Assert.Contains("45\u202fs", All(page, "lock-waiter")[0].TextContent);
        Eventually(page, () => AssertOrder(page, "diagnosis", "lock-chart", "lock-force-release", "lock-holder"));
    }

    [Fact]
    public void Panel_LockGone_SaysSo()
    {
        Gateway.Refuse("GET", "/api/v1/locks/gone", FakeGateway.Problem(404, ErrorCodes.LockNotFound));

        var page = Show("/locks?lock=gone", Examples.Lock("a"));

        Eventually(page, () => Assert.Contains("no holders or waiters", Find(page, "lock-panel").TextContent));
    }

    [Fact]
    public void ForceRelease_Asked_NamesWhoLosesAndWhoIsNext()
    {
        var page = Show("/locks?lock=a", Examples.Lock("a", "worker-1", "worker-2", "worker-3"));

        Press(page, "lock-force-release");

        var words = Find(page, "confirm-consequences").TextContent;
        Assert.Contains("worker-1 loses the lock", words);
        Assert.Contains("worker-2 acquires the lock next; 1 more keep waiting.", words);
    }

    [Fact]
    public void ForceRelease_WithUnlistedHolders_BeginsWithTheirTotal()
    {
        var page = Show("/locks?lock=a", Examples.Lock("a", "worker-1") with { HolderCount = 300 });

        Press(page, "lock-force-release");

        Assert.Matches("(?s)All 300 holders.*worker-1 loses", Find(page, "confirm-consequences").TextContent);
    }

    [Fact]
    public void ForceRelease_WrongName_DoesNothing()
    {
        var page = Show("/locks?lock=a", Examples.Lock("a"));
        Press(page, "lock-force-release");

        Type(page, "confirm-input", "b");
        Submit(page, "confirm-dialog");

        Assert.DoesNotContain(Gateway.Requests, request => request.Asked.StartsWith("DELETE", StringComparison.Ordinal));
    }

    [Fact]
    public void ForceRelease_Confirmed_DeletesWithTheReason()
    {
        Gateway.Answer("DELETE", "/api/v1/locks/a%2F1", new ForceReleaseLockResponse("a/1", []));
        var page = Show("/locks?lock=a%2F1", Examples.Lock("a/1"));
        Press(page, "lock-force-release");

        Type(page, "confirm-input", "a/1");
        Type(page, "confirm-reason", "stuck");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        var delete = Assert.Single(Gateway.Requests, request => request.Asked.StartsWith("DELETE", StringComparison.Ordinal));
        Assert.Equal("stuck", delete.Headers["X-Reason"]);
    }

    [Fact]
    public void Locks_NotAnswered_SayWhy()
    {
        var page = Show("/locks", Examples.Lock("a"));
        Gateway.Forget(Routes.SystemRows(SystemFacets.Locks));

        Feed.Snapshot(Topics.Locks, new LocksPayload([], [], 1));

        Eventually(page, () => Assert.Contains("no answer", Find(page, "table-error").TextContent));
        Assert.Equal(["a"], Names(page));
    }

    [Fact]
    public void Bulk_ExternalLockPicked_CannotReleaseTheOwnLockOfTheSameName()
    {
        Gateway.Rows(() => (SystemLock[])[RowExamples.Of(Examples.Lock("a")), SystemLock.Of("a", "key", ["w"], null, null) with { System = "shop" }]);
        var page = Open<LocksPage>("/locks");

        Act(page, "pick", box => box.Change(true), box => box.GetAttribute("data-key") == "shop/a");

        Find(page, "locks-external");
        Assert.Empty(All(page, "locks-force-release"));
    }

    private IRenderedComponent<LocksPage> Show(string address, params LockView[] locks)
    {
        _locks = locks;
        Gateway.Rows(() => _locks.Select(RowExamples.Of));
        foreach (var view in locks)
        {
            Gateway.Answer("GET", Routes.Lock(view.Name), view);
        }

        var page = Open<LocksPage>(address);
        Find(page, locks.Length == 0 ? "empty-state" : "lock-row");
        return page;
    }

    private void Change(params LockView[] locks)
    {
        _locks = locks;
        Feed.Snapshot(Topics.Locks, new LocksPayload([], [], locks.Length));
    }

    private static IEnumerable<string?> Names(IRenderedComponent<LocksPage> page) =>
        All(page, "lock-row").Select(row => row.GetAttribute("data-key"));
}
