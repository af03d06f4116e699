using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Server.Cluster.Timeline;

namespace Quorate.Gateway.Tests.Timeline;

public sealed class TimelineStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-timeline-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Entries_AfterARestart_AreThereInOrder_AndLaterOnesHaveHigherIds()
    {
        await RunAsync(store => Add(store, 1, 2));

        await RunAsync(store => Add(store, 3));

        var entries = Open().All();
        Assert.Equal(["3", "2", "1"], entries.Select(entry => entry.Message));
        Assert.Equal(entries.OrderByDescending(entry => entry.Id), entries);
    }

    [Fact]
    public void Entry_ThatIsFlushed_SurvivesWithoutAStop()
    {
        using var killed = Open();
        Add(killed, 1);

        killed.Flush();

        using var restarted = Open();
        Assert.Equal("1", Assert.Single(restarted.All()).Message);
    }

    [Fact]
    public async Task Entry_ThatIsHeardOfAgain_IsKeptOnce()
    {
        await RunAsync(store => Add(store, 1, 2));

        await RunAsync(store => Assert.All([1, 2], number => Assert.Null(store.Add(Entry(number)))));

        Assert.Equal(2, Open().All().Count);
    }

    [Fact]
    public async Task Entry_ThatIsReplayedInOtherWords_IsKeptOnce_WithOrWithoutAStoredCode()
    {
        await RunAsync(store => Assert.All([Entry(1), Coded(2, "n1 was stopped.")], entry => Assert.NotNull(store.Add(entry))));

        await RunAsync(store => Assert.All([1, 2], number => Assert.Null(store.Add(Coded(number, "Reworded.")))));

        Assert.Equal([Coded(2, "n1 was stopped."), Entry(1)], Open().All().Select(entry => entry with { Id = 0 }));

        static EventView Coded(int number, string message) =>
            Entry(number) with { Message = message, Code = "node.stopped", Arguments = new Dictionary<string, string> { ["node"] = "n1" } };
    }

    [Fact]
    public async Task Line_ThatACrashTore_IsLostAlone()
    {
        await RunAsync(store => Add(store, 1));
        await File.AppendAllTextAsync(Path.Combine(_directory, "timeline.jsonl"), "\n{\"id\":17,\"at\":\"20");

        await RunAsync(store => Add(store, 2));

        Assert.Equal(["2", "1"], Open().All().Select(entry => entry.Message));
        using var log = new Access.CapturedLog();
        using var logs = new LoggerFactory([log]);
        using var store = new TimelineStore(_directory, TimeProvider.System, logs.CreateLogger<TimelineStore>());
        Assert.Contains("timeline.jsonl: 1.", Assert.Single(log.Lines));
        Assert.Equal([new(Entry(1).At, Entry(2).At)], store.Gaps());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Files_HoweverMuchHappens_AreTwo_AndHaveWhatIsKept()
    {
        for (var run = 0; run < 4; run++)
        {
            await RunAsync(store => Add(store, [.. Enumerable.Range(run * TimelineStore.KeptEntries, TimelineStore.KeptEntries)]));
        }

        Assert.Equal(2, Directory.EnumerateFiles(_directory).Count());
        Assert.Equal(TimelineStore.KeptEntries, Open().All().Count);
    }

    private async Task RunAsync(Action<TimelineStore> use)
    {
        using var store = Open();
        await store.StartAsync(CancellationToken.None);
        use(store);
        await store.StopAsync(CancellationToken.None);
    }

    private TimelineStore Open() => new(_directory, TimeProvider.System, NullLogger<TimelineStore>.Instance);

    private static void Add(TimelineStore store, params int[] numbers) => Assert.All(numbers, number => Assert.NotNull(store.Add(Entry(number))));

    private static EventView Entry(int number) =>
        new(0, DateTimeOffset.UnixEpoch.AddSeconds(number), "system.node.stopped", "warning", "n1", $"{number}");
}
