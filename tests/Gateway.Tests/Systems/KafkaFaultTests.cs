using Confluent.Kafka;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>States that a test cannot create on a shared broker. The stub's replies follow those recorded from Kafka 4.3.1.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaFaultTests(GuardedFixture gateways) : IDisposable
{
    private const string Monitor = "Monitor depth and lag";
    private const string View = "View messages and their timestamps";

    private readonly StubKafka _kafka = new();

    private int? Worker => gateways.Plain.Service<KafkaSupervisor>().ProcessId;

    public void Dispose() => _kafka.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Coordinator_ThatReturnsAfterARequestTimedOut_DoesNotAbortTheClient()
    {
        using var mock = MockKafka.Stoppable("orders");
        Array.ForEach(["orders", "quorate", "quorate-snapshots"], topic => mock.Elect(topic, 0, 1));
        mock.SetCoordinator("g", 3);
        using (var reader = new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = mock.Hosts, GroupId = "g" }).Build())
        {
            reader.Commit([new("orders", 0, 0)]);
        }

        await using var system = await Fronted.AddAsync(gateways, $"kafka://{mock.Hosts}?groups=g");
        await system.RowAsync<SystemLag>("g", row => row.State == SystemStates.Ok);
        var worker = Assert.NotNull(Worker);

        using var timeouts = gateways.UseProductionTimeouts();
        mock.SetUp(false, broker: 3);
        await system.UntilAsync(view => view.Gaps.Any(gap => gap.Request == "OffsetFetch g" && gap.Why.Contains("imed out")));
        mock.SetCoordinator("g", 1);
        mock.SetUp(true, broker: 3);
        var repairedAt = DateTimeOffset.UtcNow;

        // The library retries a waiting request once a second.
        await system.RowAsync<SystemLag>("g", row => row.State == SystemStates.Ok && system.Watch.View.ReadAt > repairedAt.AddSeconds(2));
        Assert.Equal(worker, Worker);
    }

    [Fact]
    public async Task OfflinePartition_IsCritical_AndIsNamedByEveryResult_WhileTheOthersWork()
    {
        var (solo, _) = (_kafka.Create("solo", partitions: 3), _kafka.Create("target"));
        (solo.Partitions[2].Replicas, solo.Partitions[2].InSync) = ([3], []);
        (_kafka.Groups["g"], _kafka.Commits[("g", "solo", 0)]) = (new(0), 0);
        await using var system = await AddAsync(Monitor, View, SystemActions.Replay, SystemActions.ResetOffsets);
        var worker = Assert.NotNull(Worker);

        await system.ActAsync(SystemActions.Publish, "solo", new(Partition: 0, Value: "1"));
        var reset = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.ResetOffsets, "g", new("solo", "latest"));
        var replay = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.Replay, "solo", new(To: "target"));
        var messages = await system.LookAsync("messages", "solo", position: "0:0,2:0");

        Assert.All([reset.Skipped, replay.Skipped, messages.Skipped], skipped => Assert.Equal("solo:2", skipped!.Single().Request));
        Assert.True(messages is { Items.Count: 1, Length: null });
        Assert.Equal(ProblemSeverities.Critical, (await system.FindingAsync(ProblemKinds.SystemDegraded, "writes", value: 1)).Severity);

        // A DescribeTopics that hung would have paused the permission checks.
        _kafka.Grant(DocumentedPermissions.Systems, Monitor);
        Assert.Contains("Write on", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Publish, "target", new(Value: "1")));
        Assert.Equal(worker, Worker);
    }

    [Fact]
    public async Task Partition_WhoseLeaderReturnsNoOffsets_IsUnknownInsteadOfEmpty()
    {
        var orders = _kafka.Create("orders", partitions: 2);
        await _kafka.ProduceAsync("orders", ("k", "1"));
        await using var system = await AddAsync(Monitor, View);

        orders.Partitions[0].HasNoOffsets = true;

        await system.RowAsync<SystemQueue>("orders", row => row is { State: SystemStates.Unknown, Depth: 1 });
    }

    [Fact]
    public async Task UnderReplicatedPartition_IsCriticalOnlyBelowItsMinimum_WhichNeedsAPermission()
    {
        foreach (var minimum in (string[])["1", "2"])
        {
            var topic = _kafka.Create($"min{minimum}");
            (topic.Settings["min.insync.replicas"], topic.Partitions[0].Replicas, topic.Partitions[0].InSync) = (minimum, [1, 3], [1]);
        }

        await using (var blind = await AddAsync(Monitor))
        {
            await blind.RowAsync<SystemLeader>("min2:0", row => row.Caveats is [SystemCaveats.MinInSyncUnknown]);
        }

        await using var system = await AddAsync(Monitor, "Detect topics that reject writes");

        await system.RowsAsync<SystemLeader>(rows => rows is [{ Severity: RowSeverities.Warning }, { Severity: RowSeverities.Critical }]);
        await system.RowsAsync<SystemQueue>(rows => rows is [{ Severity: RowSeverities.Healthy }, { Severity: RowSeverities.Critical }]);
        Assert.Contains("'min2'", (await system.FindingAsync(ProblemKinds.SystemDegraded, "writes", value: 1)).Message);
    }

    [Fact]
    public async Task Topic_ThatDeniesReads_AffectsOnlyItsOwnRows_AndIsNotFetchedAgain()
    {
        foreach (var topic in (string[])["denied", "readable"])
        {
            _kafka.Create(topic).DeniesRead = topic == "denied";
            await _kafka.ProduceAsync(topic, ("k", "1"));
            await _kafka.MarkAsync(topic, 1);
            (_kafka.Groups["g"], _kafka.Commits[("g", topic, 0)]) = (new(0), 1);
        }

        await using var system = await AddAsync(Monitor, View);

        await system.RowsAsync<SystemLag>(rows => system.Watch.View.Freshness == SystemFreshness.Live && rows is
            [{ State: SystemStates.Unknown, Caveats: [SystemCaveats.MayBeMarker, SystemCaveats.ReadDenied] }, { State: SystemStates.Ok, Behind: 0 }]);

        // The second gateway monitors the system too.
        await Eventually.HoldsAsync(() => gateways.Strict.Service<SystemSet>().Find(system.Name)?.View.ReadAt is not null);
        var readers = _kafka["denied"].Readers.Count;
        await _kafka.ProduceAsync("denied", ("k", "2"), ("k", "3"));
        await system.RowsAsync<SystemLag>(rows => rows[0] is { State: not SystemStates.Unknown, Members: 0, Behind: 3 });
        Assert.Equal(readers, _kafka["denied"].Readers.Count);
    }

    [Fact]
    public async Task CompactedTopic_IsMeasuredAndReplayedFromItsFirstRecord()
    {
        var (compacted, target) = (_kafka.Create("compacted"), _kafka.Create("target"));
        compacted.Partitions[0].End = 990;
        await _kafka.ProduceAsync("compacted", Enumerable.Repeat<(string?, string)>(("k", "1"), 11));
        await using var system = await AddAsync(Monitor, View, SystemActions.Replay);

        await system.ActAsync(SystemActions.Replay, "compacted", new(To: "target"));

        Assert.Equal(11, target.Partitions[0].End);
        await system.RowAsync<SystemQueue>("compacted", row => row is { Depth: 11, IsAtMost: true });
    }

    [Fact]
    public async Task ShareGroup_IsUnknown_AndAGroupThatTheListOmits_KeepsItsMembers()
    {
        _kafka.Create("orders");
        (_kafka.Groups["shareg"], _kafka.Groups["g"], _kafka.Commits[("g", "orders", 0)]) = (new(1) { IsShare = true }, new(1), 0);
        await using var system = await AddAsync(Monitor, SystemActions.ResetOffsets);

        await system.RowAsync<SystemLag>("shareg", row => row is { State: SystemStates.Unknown, Caveats: [SystemCaveats.UnsupportedGroup] });
        Assert.Contains(system.Watch.View.Gaps, gap => gap.Request == SystemFacets.Lag && gap.Why.Contains("'shareg'"));
        _kafka.Groups["g"] = new(2) { IsOmitted = true };

        await system.RowAsync<SystemLag>("g", row => row.Members == 2 && system.Watch.View.Gaps.Any(gap => gap.Request == "ListGroups"));
        Assert.Contains("members (2)", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ResetOffsets, "g", new("orders", "latest")));
    }

    [Fact]
    public void Assignment_AsRecordedOrTruncated_IsParsed()
    {
        var recorded = Convert.FromBase64String("AAMAAAABAAZvcmRlcnMAAAADAAAAAAAAAAEAAAAC/////w==");

        Assert.Equal(["orders"], ListGroups.AssignedTopics(recorded));
        Assert.All(Enumerable.Range(0, 18), length => Assert.Empty(ListGroups.AssignedTopics(recorded.AsSpan(0, length))));
    }

    /// <summary>0xCBF43926 is the check value of CRC-32.</summary>
    [Fact]
    public async Task Publish_WithTheOptionCrc32_PartitionsAsLibrdkafkaDoes()
    {
        var orders = _kafka.Create("orders", partitions: 17);
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, SystemActions.Publish);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=publish&partitioner=crc32");

        await system.ActAsync(SystemActions.Publish, "orders", new(Key: "123456789", Value: "1"));

        Assert.Equal(1, orders.Partitions[0xCBF43926 % 17].End);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task SaslListener_WithoutCredentials_IsExplained()
    {
        using var kafka = new StubKafka { RequiresSasl = true };

        Assert.Contains("add user:password@", (await gateways.Admin.TestSystemAsync($"kafka://{kafka.Address}")).Gaps.Single().Why);
    }

    private Task<Fronted> AddAsync(params string[] purposes)
    {
        _kafka.Grant(DocumentedPermissions.Systems, purposes);
        return Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=reset-offsets,replay,publish");
    }
}
