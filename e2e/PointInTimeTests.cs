using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class PointInTimeTests(Chromium browser)
{
    /// <summary>Longer than the silence after which the gateway records a suspension.</summary>
    private static readonly TimeSpan Freeze = TimeSpan.FromSeconds(9);

    [BrowserFact(RedisServer.Program)]
    public async Task Past_hasTheOrdinaryPagesAndSystems_keepsItsTime_andShowsNoStateInAFreeze()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET lock:orders worker");
        await using var gateway = await Gateway.StartAsync(
        [
            Gateway.OwnProcess, "--regions", "eu,us", "--Regions:NodesPerRegion", "3", "--Archive:Enabled", "true",
            "--Archive:IntervalMs", "100",
            $"--Systems:shop=redis://{redis.Address}",
        ]);
        var us = gateway.Client.In("us");
        await us.AcquireLockAsync("checkout", new AcquireLockRequest("worker-211", TtlMs: 600_000));
        await us.PutQueueAsync("mails", new QueueConfiguration());
        var waiting = us.AcquireLockAsync("checkout", new AcquireLockRequest("worker-212", TtlMs: 600_000, WaitMs: 600_000));
        var then = await RecordedAsync(gateway, view => view is { Locks: { Held: 2, Waiting: 1 }, Queues.Queues: 1, Topology.Up: 7 });
        await us.ForceReleaseLockAsync("checkout");
        await waiting;
        (await gateway.Http.DeleteAsync($"{Routes.Queue("mails")}?region=us")).EnsureSuccessStatusCode().Dispose();

        await using var tab = await browser.OpenAsync(gateway, $"/locks?at={then.UtcDateTime:O}");
        await Expect(tab.Rows("lock-row")).ToContainTextAsync("worker-211");
        await Expect(tab.Rows("lock-row").GetByTestId("row-state")).ToHaveAttributeAsync("data-state", new Regex("contended|pending|alerting"));
        await Expect(tab.TestId("past-row")).ToHaveCountAsync(2);
        await Expect(tab.TestId("of-region")).ToHaveCountAsync(0);
        await tab.TestId("lock-row").ClickAsync();
        await Expect(tab.TestId("system-row-panel")).ToContainTextAsync("worker-211");
        await Expect(tab.TestId("lock-force-release")).ToHaveCountAsync(0);
        Assert.Empty(await Axe.ViolationsAsync(tab));
        await tab.ShootAsync("past-locks");
        await tab.TestId("panel-close").ClickAsync();
        await Expect(tab.TestId("system-row-panel")).ToHaveCountAsync(0);

        await tab.TestId("view-waits").ClickAsync();
        await Expect(tab.TestId("past-waits")).ToContainTextAsync("worker-212");
        await SavedViewTests.CheckAsync(tab, "past-waits");

        await tab.TestId("nav-queues").First.ClickAsync();
        await Expect(tab.Row("past-row", "mails")).ToBeVisibleAsync();
        await Expect(tab.TestId("picture-taken")).ToBeVisibleAsync();
        await tab.Row("past-row", "mails").ClickAsync();
        await Expect(tab.TestId("past-object").GetByTestId("row-state")).ToHaveAttributeAsync("data-severity", RowSeverities.Healthy);
        await Expect(tab.TestId("archive-chart")).ToHaveCountAsync(4);
        await Expect(tab.TestId("skeleton")).ToHaveCountAsync(0);
        await SavedViewTests.CheckAsync(tab, "past-queue");
        await tab.TestId("nav-data").ClickAsync();
        await Expect(tab.TestId("past-unavailable")).ToBeVisibleAsync();
        await tab.TestId("moment-leave").ClickAsync();
        await Expect(tab.TestId("past-unavailable")).ToHaveCountAsync(0);

        foreach (var look in Look.WantsPictures ? (Look[])[Look.Dark, Look.Phone] : [Look.Phone])
        {
            await using var other = await browser.OpenAsync(gateway, $"/topology?at={then.UtcDateTime:O}", look);
            await Expect(other.TestId("node-card-n1")).ToHaveCountAsync(2);
            await Expect(other.TestId("past-row")).ToHaveCountAsync(7);
            await other.ExpectFitsAsync("topology in the past");
            await other.ShootAsync($"past-topology-{look.Name}");
        }

        await tab.Page.GotoAsync("about:blank");
        await gateway.HangAsync();
        await Task.Delay(Freeze / 2);
        var frozen = DateTimeOffset.UtcNow;
        await Task.Delay(Freeze / 2);
        await gateway.WakeAsync();
        await RecordedAsync(gateway, view => view.At > frozen);

        await using var gap = await browser.OpenAsync(gateway, $"/?at={frozen.UtcDateTime:O}");
        await Expect(gap.TestId("not-recorded")).ToBeVisibleAsync();
        await Expect(gap.TestId("overview-panel")).ToHaveCountAsync(0);
        Assert.Empty(await Axe.ViolationsAsync(gap));
        await gap.ShootAsync("past-gap");
    }

    /// <summary>Returns the time of a snapshot that meets the condition. Each current overview makes the gateway read.</summary>
    private static async Task<DateTimeOffset> RecordedAsync(Gateway gateway, Func<OverviewView, bool> condition)
    {
        OverviewView? view = null;
        await Deadlines.EventuallyAsync(
            async () =>
            {
                try
                {
                    return condition(view = await gateway.Client.GetOverviewAsync(at: (await gateway.Client.GetOverviewAsync()).At));
                }
                catch (QuorateException error) when (error.Code == ErrorCodes.NotArchived)
                {
                    return false;
                }
            },
            "the state is archived");
        return view!.At;
    }
}
