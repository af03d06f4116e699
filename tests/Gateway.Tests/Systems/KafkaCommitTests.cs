using Quorate.Gateway.Backends.Streaming;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The commits of a group that consumes through the gateway. A stub shows each commit, and can lose it.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaCommitTests(GuardedFixture gateways) : IAsyncLifetime
{
    private static readonly (string, string, int) Commit = ("g", "orders", 0);

    private readonly StubKafka _stub = new();
    private Fronted _system = null!;

    public async Task InitializeAsync()
    {
        _stub.Grant(
            DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", "consume");
        _stub.Create("orders", partitions: 2);
        await _stub.ProduceAsync("orders", ("k", "a"), ("k", "b"));
        _system = await Fronted.AddAsync(gateways, $"kafka://{_stub.Address}?allow=consume,tail");
    }

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        _stub.Dispose();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Commit_OfAQuietPartition_IsRenewedWhileTheGroupPolls()
    {
        await AckAsync(await ConsumeAsync());

        for (var round = 0; round < 2; round++)
        {
            var commits = _stub.CommitRequests;
            await AgeRenewalAsync();
            Assert.Empty((await ConsumeAsync(waitMs: 0)).Records);
            Assert.Equal((commits + 1, 2), (_stub.CommitRequests, _stub.Commits[Commit]));
        }

        _stub.CommitError = Confluent.Kafka.ErrorCode.InvalidCommitOffsetSize;
        await AgeRenewalAsync();
        Assert.Contains("could not be renewed", (await ConsumeAsync(waitMs: 0)).Warning);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Group_ThatOnceHadClassicMembers_IsWarnedOfTheExpiry()
    {
        _stub.Groups["g"] = new(0);
        var batch = await ConsumeAsync();
        Assert.Contains("once had members", batch.Warning);
        await AckAsync(batch);
        Assert.Contains("once had members", (await ConsumeAsync(waitMs: 0)).Warning);

        _stub.Groups["g"] = new(0, IsNewProtocol: true);
        Assert.Null((await ConsumeAsync(waitMs: 0)).Warning);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Commit_ThatHasVanishedOrMovedBack_IsReportedUntilTheNextAck()
    {
        await AckAsync(await ConsumeAsync());

        _stub.Commits.Clear();
        Assert.EndsWith("expired or were deleted: 0:2.", (await ConsumeAsync(visibilityMs: 1)).Warning);
        var again = await ConsumeAsync();
        Assert.EndsWith("expired or were deleted: 0:2.", again.Warning);
        await AckAsync(again);

        _stub.Commits[Commit] = 0;
        var rewound = await ConsumeAsync(max: 1);
        Assert.EndsWith("moved back: 0:2.", rewound.Warning);
        await AckAsync(rewound);
        Assert.Null((await ConsumeAsync()).Warning);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Commit_ThatHasVanishedWithUnreadRecords_ReportsThem()
    {
        await AckAsync(await ConsumeAsync());
        await _stub.ProduceAsync("orders", ("k", "c"), ("k", "d"));
        _stub["orders"].Partitions[0].Start = 3;
        _stub.Commits.Clear();

        Assert.Equal(new("0:2", "0:3", "deleted"), Assert.Single((await ConsumeAsync()).Missed));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Deletion_BeforeTheFirstCommitOrRecord_IsReportedToGroupsTailsAndPages()
    {
        await ConsumeAsync(max: 1, visibilityMs: 1);
        var cursor = (await gateways.Admin.TailRecordsAsync(_system.Name, "orders", new("earliest")).FirstAsync()).Cursor;
        _stub["orders"].Partitions[0].Start = 1;

        // The readers of the first gateway have prefetched the deleted record.
        var other = gateways.At(gateways.Strict, gateways.Plain.Token!);
        var batch = await other.ConsumeRecordsAsync(_system.Name, "orders", new("g", Max: 1, WaitMs: 60_000));
        var tail = await other.TailRecordsAsync(_system.Name, "orders", new(cursor, Until: TailOptions.End)).ToListAsync();
        var page = await other.SearchSystemMessagesAsync(_system.Name, "orders", cursor);

        var gap = new MissedRecords("0:0", "0:1", "deleted");
        Assert.Equal([gap, gap], batch.Missed.Concat(tail.SelectMany(message => message.Missed)));
        Assert.Contains("0 to 0 have been deleted", Assert.Single(page.Skipped!).Why);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Deletion_InAPartitionThatTheGroupHasOnlySeenEmpty_IsReported()
    {
        _stub.Create("quiet", partitions: 1);
        Assert.Empty((await gateways.Admin.ConsumeRecordsAsync(_system.Name, "quiet", new("g"))).Records);
        _stub["quiet"].Partitions[0].Start = 1;
        await _stub.ProduceAsync("quiet", ("k", "a"), ("k", "b"));

        var other = gateways.At(gateways.Strict, gateways.Plain.Token!);
        var batch = await other.ConsumeRecordsAsync(_system.Name, "quiet", new("g", WaitMs: 60_000));

        Assert.Equal(new("0:0", "0:1", "deleted"), Assert.Single(batch.Missed));
    }

    [Fact]
    public async Task ShareGroup_ReceivesNoRecords()
    {
        _stub.Groups["g"] = new(1) { IsShare = true };

        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, ConsumeAsync());
    }

    [Fact]
    public async Task GroupPage_BeforeThePollOfItsGroup_HasAGap()
    {
        _stub.Groups["g"] = new(0);
        _stub.Commits[Commit] = 1;

        var group = await _system.Watch.Attached.Get<Backends.Adapters.ITopicCatalog>().DescribeGroupAsync("g", polled: []);

        Assert.Equal(SystemFacets.Lag, Assert.Single(group!.Gaps).Request);
    }

    private async Task AgeRenewalAsync()
    {
        var layout = await _system.Watch.Attached.Get<Backends.Adapters.IRecordLog>().DescribeAsync("orders");
        var leases = new PartitionLeases(gateways.Plain.Cluster, new EarlierClock(), _system.Name, "orders", "g");
        await leases.EndRenewalAsync("", layout!.LogId, []);
    }

    private Task<ConsumedRecords> ConsumeAsync(int max = 10, long waitMs = 60_000, long visibilityMs = 600_000) =>
        gateways.Admin.ConsumeRecordsAsync(_system.Name, "orders", new("g", max, waitMs, visibilityMs));

    private Task<AckRecordsResponse> AckAsync(ConsumedRecords batch) =>
        gateways.Admin.AckRecordsAsync(_system.Name, "orders", batch.Receipt!);

    private sealed class EarlierClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - GroupCommits.RenewalInterval;
    }
}
