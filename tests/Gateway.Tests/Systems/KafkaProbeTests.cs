using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>When the monitor fetches a record to tell offsets from records. Each test runs single polls of a <see cref="StubKafka"/>.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaProbeTests : IDisposable
{
    private readonly StubKafka _kafka = new();
    private readonly AttachedSystem _system;

    public KafkaProbeTests(GuardedFixture gateways)
    {
        _kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps");
        var (address, backend) = SystemWatch.Parse($"kafka://{_kafka.Address}", gateways.Plain.Service<IEnumerable<IBackend>>());
        _system = backend.Open(address, new(gateways.Time.Systems, default));
    }

    public void Dispose()
    {
        _system.Dispose();
        _kafka.Dispose();
    }

    [Fact]
    public async Task RecordThatCompactionRemoves_LeavesTheDepth_OnceItsProbeHasExpired()
    {
        var log = _kafka.Create("compacted").Partitions[0];
        await _kafka.ProduceAsync("compacted", ("k", "1"), ("k", "2"), ("k", "3"));
        await UntilAsync(second: 0, reading => reading.Queues.Single().Counts is { Depth: 3, OldestAt: not null });

        log.Batches.RemoveRange(0, 2);

        await UntilAsync(second: 59, reading => reading.Queues.Single().Counts.Depth == 3);
        await UntilAsync(second: 60, reading => reading.Queues.Single().Counts.Depth == 1);
    }

    [Fact]
    public async Task MarkersInMorePartitionsThanOnePollProbes_AreNeverCertainLag()
    {
        var topic = _kafka.Create("orders", partitions: 300);
        await _kafka.ProduceAsync("orders", ("k", "1"));
        await _kafka.MarkAsync("orders", 2);
        _kafka.Groups["g"] = new(1);
        foreach (var (partition, log) in topic.Partitions.Index())
        {
            log.Batches.AddRange(partition == 0 ? [] : topic.Partitions[0].Batches);
            (log.End, _kafka.Commits[("g", "orders", partition)]) = (3, 1);
        }

        await UntilAsync(second: 0, reading =>
        {
            var behind = reading.Readers.Single().Parts.Where(part => part.End > part.Position).ToList();
            Assert.All(behind, part => Assert.Equal(SystemCaveats.MayBeMarker, part.Caveat));
            return behind is [];
        });
    }

    [Fact]
    public async Task OneRecord_DecidesForAllGroupsBeforeIt()
    {
        _kafka.Create("orders");
        await _kafka.ProduceAsync("orders", Enumerable.Repeat<(string?, string)>(("k", "1"), 9));
        foreach (var offset in Enumerable.Range(1, 5))
        {
            (_kafka.Groups[$"g{offset}"], _kafka.Commits[($"g{offset}", "orders", 0)]) = (new(1), offset);
        }

        await UntilAsync(second: 0, reading =>
        {
            Assert.All(reading.Readers, row => Assert.Null(row.Caveats));
            return reading.Readers.Count == 5;
        });
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, 5L)]
    public async Task Deletion_DuringAPoll_IsALoss_OnlyIfTheGroupHasNotCommittedPastIt(bool commits, long? lost)
    {
        var log = _kafka.Create("repartition").Partitions[0];
        await _kafka.ProduceAsync("repartition", Enumerable.Repeat<(string?, string)>(("k", "1"), 9));
        _kafka.Groups["g"] = new(1);
        _kafka.Commits[("g", "repartition", 0)] = 2;
        await UntilAsync(second: 0, reading => reading.Readers is [{ Behind: 7 }]);

        _kafka.BeforeOffsets = () =>
        {
            _kafka.Commits[("g", "repartition", 0)] = commits ? 7 : 2;
            log.Start = 7;
        };

        await UntilAsync(second: 5, reading =>
        {
            var part = reading.Readers.Single().Parts.Single();
            Assert.Equal((7, lost), (part.Position, part.Lost));
            return true;
        });
    }

    [Fact]
    public async Task OnlyKafkasOwnTopics_AreNotListed()
    {
        _kafka.Create("__consumer_offsets");
        _kafka.Create("__debezium-heartbeat.db");

        await UntilAsync(second: 0, reading => reading.Queues is [{ Name: "__debezium-heartbeat.db" }]);
    }

    /// <summary>Polls at a fixed time. A poll in which a request timed out is repeated.</summary>
    private Task UntilAsync(int second, Predicate<Reading> holds) => Eventually.HoldsAsync(async () =>
    {
        var reading = new Reading(DateTimeOffset.UnixEpoch.AddSeconds(second));
        await reading.OrGapAsync(_system.Get<ISystemMonitor>().ReadAsync(reading));
        return reading.Gaps.Count == 0 && holds(reading);
    });
}
