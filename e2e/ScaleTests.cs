using System.Diagnostics;
using System.Text.Json;
using Xunit.Abstractions;

namespace Quorate.EndToEnd;

/// <summary>What a team keeps after a year: the console finds each of it, and says nothing false about any.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class ScaleTests(Chromium browser, ITestOutputHelper output)
{
    private const int Keys = 20_000;
    private const int Locks = 5_000;
    private const int Queues = 2_000;
    private const int Messages = 200_000;
    private const int Batch = 1000;

    private const string FullQueue = "queue/1999";

    private static readonly JsonElement Body = JsonSerializer.SerializeToElement(new { order = 7 });

    [BrowserFact]
    public async Task Console_withThousandsOfEverything_findsEachOfThem()
    {
        await using var gateway = await Gateway.StartAsync();
        await FillAsync(gateway);
        await using var tab = await browser.OpenAsync(gateway, "/");

        await OpenAsync(tab, "/locks", "lock-row");
        await Expect(tab.TestId("row-count")).ToContainTextAsync("5,000 rows");
        await tab.TestId("table-filter").FillAsync("lock/4711");

        // The unfiltered table can also have one row, until the browser has reported the table's height.
        await Expect(tab.Row("lock-row", "lock/4711")).ToBeVisibleAsync();
        await Expect(tab.TestId("lock-row")).ToHaveCountAsync(1);
        await tab.TestId("lock-row").ClickAsync();
        await Expect(tab.TestId("lock-holder")).ToContainTextAsync("worker-11");

        await OpenAsync(tab, "/queues", "queue-row");
        await Expect(tab.TestId("queue-row").First).ToHaveAttributeAsync("data-key", FullQueue);
        await OpenAsync(tab, $"/queues/detail?queue={FullQueue}", "queue-message");
        await Expect(tab.TestId("queue-figures")).ToContainTextAsync("200,000");

        await OpenAsync(tab, "/kv", "kv-row");
        await Expect(tab.TestId("row-count")).ToContainTextAsync("20,000");
        await ScrollToTheEndAsync(tab, "key/01");
        await OpenAsync(tab, "/kv?prefix=key/&sort=-key&filter=KEY", "kv-row");
        Assert.Equal(Enumerable.Range(0, Keys).Reverse().Select(i => $"key/{i:D5}"), (await ExportAsync(tab)).Skip(1).Select(line => line.Split(',')[0]));
        await OpenAsync(tab, "/kv", "kv-row");
        await tab.TestId("kv-prefix").FillAsync("key/19999");
        await tab.TestId("kv-prefix").PressAsync("Enter");
        await Expect(tab.Row("kv-row", "key/19999")).ToBeVisibleAsync();
        await Expect(tab.TestId("kv-row")).ToHaveCountAsync(1);

        await OpenAsync(tab, "/cluster", "overview-region");
        await Expect(tab.TestId("messages-chart").Locator("summary b")).ToHaveTextAsync("200,000");
        if (Environment.GetEnvironmentVariable("QUORATE_MEASURE") == "true")
        {
            await MeasureAsync(gateway, tab);
        }
    }

    /// <summary>Times every page, then the lists again while 30 other tabs show them.</summary>
    private async Task MeasureAsync(Gateway gateway, Tab tab)
    {
        (string Path, string Ready)[] lists =
            [("/locks", "lock-row"), ("/queues", "queue-row"), ("/kv", "kv-row"), ("/", "overview-panel")];
        const string Others = "elections limits barriers counters documents conflicts blobs events cache topology leaders replication clients sessions audit backups faults access roles settings approvals alerts";
        foreach (var (path, ready) in Others.Split(' ').Select(page => ($"/{page}", "headline")).Append(("/timeline", "event-row")).Concat(lists))
        {
            await OpenAsync(tab, path, ready);
        }

        for (var i = 0; i < 30; i++)
        {
            var other = await tab.Page.Context.NewPageAsync();
            await other.GotoAsync(new Uri(gateway.Address, lists[i % lists.Length].Path).ToString());
            await Expect(other.GetByTestId(lists[i % lists.Length].Ready).First).ToBeVisibleAsync();
        }

        output.WriteLine("Beside 30 tabs:");
        foreach (var (path, ready) in lists)
        {
            await OpenAsync(tab, path, ready);
        }
    }

    private async Task OpenAsync(Tab tab, string path, string ready)
    {
        var begun = Stopwatch.GetTimestamp();
        await tab.GoAsync(path);
        await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
        output.WriteLine($"{path}: {Stopwatch.GetElapsedTime(begun).TotalMilliseconds:F0} ms until its first row");
    }

    /// <returns>The lines of the file.</returns>
    private async Task<string[]> ExportAsync(Tab tab)
    {
        var begun = Stopwatch.GetTimestamp();
        var download = await tab.Page.RunAndWaitForDownloadAsync(async () =>
        {
            await tab.TestId("table-export").GetByRole(AriaRole.Button).ClickAsync();
            await tab.TestId("export-csv").ClickAsync();
        });
        var lines = await File.ReadAllLinesAsync((await download.PathAsync())!);
        output.WriteLine($"export of {lines.Length - 1} rows: {Stopwatch.GetElapsedTime(begun).TotalMilliseconds:F0} ms");
        return lines;
    }

    /// <summary>Whoever scrolls sees the rows that are there.</summary>
    private static async Task ScrollToTheEndAsync(Tab tab, string until)
    {
        var list = tab.Page.Locator(".mud-table:not(.first-rows) > .mud-table-container");
        await Deadlines.EventuallyAsync(
            async () =>
            {
                await list.EvaluateAsync("list => list.scrollTop = list.scrollHeight");
                return await tab.TestId("kv-row").Last.GetAttributeAsync("data-key") is { } last && string.CompareOrdinal(last, until) >= 0;
            },
            $"scrolling reaches {until}");
    }

    private static async Task FillAsync(Gateway gateway)
    {
        await gateway.WriteManyAsync(Queues, (client, i) => client.PutQueueAsync($"queue/{i:D4}", new QueueConfiguration()));
        await gateway.WriteManyAsync(Keys / Batch, (client, batch) => client.RunBatchAsync(
            new([.. Enumerable.Range(batch * Batch, Batch).Select(i => new Operation.Put($"key/{i:D5}", Body))])));
        await gateway.WriteManyAsync(Locks, (client, i) => client.AcquireLockAsync(
            $"lock/{i:D4}", new AcquireLockRequest($"worker-{i % 100}", TtlMs: 600_000)));
        await gateway.WriteManyAsync(Messages / Batch, (client, _) => client.EnqueueAsync(FullQueue, [.. Enumerable.Repeat(new NewQueueMessage(Body), Batch)]));
    }
}
