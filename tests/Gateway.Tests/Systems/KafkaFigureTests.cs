using System.Text.Json;
using Quorate.Gateway.Operations.Overview;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Lag, depth, replay and search where offsets mislead. These tests run against any <see cref="TestKafka"/>.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaFigureTests(GuardedFixture gateways) : IAsyncLifetime
{
    private readonly TestKafka _kafka = TestKafka.Start();
    private Fronted _system = null!;

    public async Task InitializeAsync() => _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Hosts}?allow=reset-offsets,replay,publish");

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Fact]
    public async Task Partition_WithoutACommit_IsBacklog_UntilItIsReset_AndTheOverviewCountsOnlyBacklog()
    {
        var topic = await _kafka.CreateAsync(partitions: 2);
        await Task.WhenAll(_kafka.ProduceAsync(topic, 10), _kafka.ProduceAsync(topic, 500, partition: 1));
        await QueueAsync(topic, row => row is { Depth: 510, Backlog: 0, Caveats: [SystemCaveats.NoGroup] });
        await _kafka.CommitAsync(topic, 10);

        await LagAsync(row => row is { Members: 0, Behind: 500, Parts: [{ Caveat: null }, { Caveat: SystemCaveats.NoCommit }] });
        Assert.Equal(500, FacetSummarizer.Summarize(SystemFacets.Queues, [await QueueAsync(topic, row => row.Depth == 510)], null).Amount);
        await _system.ActAsync(SystemActions.ResetOffsets, _kafka.Group, new(topic, "latest", Partition: 1));

        await LagAsync(row => row is { State: SystemStates.Ok, Behind: 0, Caveats: null });
        await QueueAsync(topic, row => row is { Depth: 510, IsAtMost: true, Backlog: 0, Caveats: null });
    }

    [Fact]
    public async Task Group_ThatNeverCommitted_IsUnknown_WithTheWholeTopicAsItsLag()
    {
        var topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(topic, 300);

        _kafka.Join(topic);

        await LagAsync(row => row is { State: SystemStates.Unknown, Members: 1, Behind: 300, Caveats: [SystemCaveats.NoCommit] });
    }

    [Fact]
    public async Task Commit_BeyondTheEnd_IsUnknown_AndBeforeTheStart_IsALoss()
    {
        var topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(topic, 100);

        await _kafka.CommitAsync(topic, 5000);
        await LagAsync(row => row is { State: SystemStates.Unknown, Parts: [{ Position: 5000, End: 100, Caveat: SystemCaveats.CommitBeyondEnd }] });
        await _kafka.CommitAsync(topic, 10);
        await _kafka.DeleteBeforeAsync(topic, 100);
        await LagAsync(row => row is { State: SystemStates.LostRecords, Behind: 0, Lost: 90 });

        Assert.Contains("lost up to 90 records", (await _system.FindingAsync(ProblemKinds.ReaderStuck, $"{_kafka.Group}/{topic}", value: 90)).Message);
        Assert.Contains("10 to 99", (await _system.LookAsync("messages", topic, position: "0:10")).Skipped!.Single().Why);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task MarkersAndAbortedRecords_CountNeitherForReplay_NorAsNewestMessages_NorAsLagOrLoss()
    {
        var (topic, target) = (await _kafka.CreateAsync(), await _kafka.CreateAsync());
        await _kafka.TransactAsync(topic, 9, commits: false);
        for (var i = 0; i < 4; i++)
        {
            await _kafka.TransactAsync(topic, 1, commits: true);
        }

        await _kafka.TransactAsync(topic, 60, commits: false);
        await _kafka.CommitAsync(topic, 17);

        Assert.Equal(["0:14", "0:16"], (await _system.LookAsync("messages", topic, limit: 2)).Items.Select(entry => entry.Position));
        Assert.Equal("0:10–14", (await _system.ActAsync(SystemActions.Replay, topic, new(To: target, Count: 3))).Single().Subject);
        await QueueAsync(target, row => row.Depth == 3);
        Assert.Equal("0:16–16", (await _system.ActAsync(SystemActions.Replay, topic, new(To: target))).Single().Subject);
        await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, topic, new(To: target, Count: 1));
        await QueueAsync(topic, row => row is { Depth: 69, IsAtMost: true, Backlog: 0 });
        await _kafka.DeleteBeforeAsync(topic, 79);
        await LagAsync(row => row is { State: SystemStates.Ok, Behind: 0, Lost: null, Parts: [{ Position: 79 }] });
    }

    [Fact]
    public async Task Replay_AfterItsNextRecordsWereDeleted_NamesThem()
    {
        var (topic, target) = (await _kafka.CreateAsync(), await _kafka.CreateAsync());
        await _kafka.ProduceAsync(topic, 10);
        await _kafka.DeleteBeforeAsync(topic, 1);
        Assert.Null((await PreviewAsync()).Skipped);
        await _system.ActAsync(SystemActions.Replay, topic, new(To: target, Count: 2));

        await _kafka.DeleteBeforeAsync(topic, 7);
        var preview = await PreviewAsync();

        Assert.Equal("0:7–9", preview.Changes.Single().Subject);
        Assert.Contains("Offsets 3 to 6 were deleted", preview.Skipped!.Single().Why);
        await _system.ActAsync(SystemActions.Replay, topic, new(To: target, Count: 1));
        Assert.Null((await PreviewAsync()).Skipped);

        Task<SystemPreview> PreviewAsync() => gateways.Admin.PreviewSystemActionAsync(_system.Name, SystemActions.Replay, topic, new(To: target));
    }

    [Fact]
    public async Task Messages_DistinguishATombstone_AndNameAnOpenTransaction()
    {
        var topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(topic, 1, value: "");
        await _kafka.ProduceAsync(topic, 1, value: null);
        var all = await _system.LookAsync("messages", topic);
        Assert.Equal([(false, JsonValueKind.String), (true, JsonValueKind.Null)], all.Items.Select(entry => (entry.IsTombstone, entry.Value.ValueKind)));
        Assert.Null(all.Skipped);

        await _kafka.OpenTransactionAsync(topic);
        await _kafka.ProduceAsync(topic, 1, value: "needle");
        var search = await _system.LookAsync("messages", topic, text: "needle");

        Assert.Empty(search.Items);
        Assert.Contains("open transaction at 2", search.Skipped!.Single().Why);
    }

    [Fact]
    public async Task Topic_WithFewerReplicasThanItsMinimum_AcceptsWrites()
    {
        var topic = await _kafka.CreateAsync(settings: new() { ["min.insync.replicas"] = "2" });
        await QueueAsync(topic, row => row.Depth == 0);

        await _system.ActAsync(SystemActions.Publish, topic, new(Value: "1"));

        await QueueAsync(topic, row => row is { Depth: 1, RejectsWrites: null });
    }

    private Task<SystemLag> LagAsync(Predicate<SystemLag> holds) => _system.RowAsync(_kafka.Group, holds);

    private Task<SystemQueue> QueueAsync(string topic, Predicate<SystemQueue> holds) => _system.RowAsync(topic, holds);
}
