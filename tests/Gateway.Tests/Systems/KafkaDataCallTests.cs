using System.Text.Json;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Data calls that the broker rejects or never acknowledges. The first test runs against any <see cref="TestKafka"/>.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaDataCallTests(GuardedFixture gateways)
{
    [Fact]
    public async Task OversizedRecord_FailsAlone_AndTheOthersKeepTheirOrder_EvenIfTheyExceedTheLimitTogether()
    {
        await using var kafka = TestKafka.Start();
        var topic = await kafka.CreateAsync(settings: new() { ["max.message.bytes"] = "1000" });
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}?allow=produce");
        NewRecord[] records = [.. Enumerable.Range(0, 9).Select(i => new NewRecord(JsonSerializer.SerializeToElement(new string('x', i == 2 ? 2000 : 400))))];
        var written = 0;

        // If the library happens to send the last records in a batch of their own, the earlier ones must fail instead of following them.
        await Eventually.HoldsAsync(async () =>
        {
            var results = (await gateways.Admin.ProduceRecordsAsync(system.Name, topic, records)).Results;
            Assert.All(results.Where(result => result.Error is null), result => Assert.Equal($"0:{written++}", result.Position));
            Assert.True(results[2] is { Position: null, MayBeWritten: false } && results[2].Error!.Contains("too large"), $"{results[2]}");
            return results.Count(result => result.Error is not null) == 1 && !results[2].Error!.Contains("another record");
        });

        await system.RowAsync<SystemQueue>(topic, row => row.Depth == written);
    }

    [Fact]
    public async Task Write_ThatTheBrokerFindsInvalid_NamesAMissingKey()
    {
        using var kafka = new StubKafka();
        kafka.Create("prices").Accepts = 0;
        kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", SystemActions.Publish);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?allow=produce");
        var record = new NewRecord(JsonSerializer.SerializeToElement("v"));

        Assert.EndsWith("The record has no key, which a compacted topic requires.", await ErrorOfAsync(record));
        Assert.DoesNotContain("key", await ErrorOfAsync(record with { Key = JsonSerializer.SerializeToElement("k") }));

        async Task<string> ErrorOfAsync(NewRecord sent) =>
            (await gateways.Admin.ProduceRecordsAsync(system.Name, "prices", [sent])).Results.Single().Error!;
    }

    [Fact]
    public async Task Write_WithoutThePermission_NamesIt_AndSucceedsOnceItIsGranted()
    {
        using var kafka = new StubKafka();
        kafka.Create("orders");
        kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag");
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?allow=produce");

        Assert.True(await WriteAsync() is { MayBeWritten: false, Error: { } error } && error.Contains("needs Write on the topic"));
        kafka.Grant(DocumentedPermissions.Systems, SystemActions.Publish);

        Assert.Equal(new("0:0"), await WriteAsync());

        async Task<ProduceResult> WriteAsync() =>
            (await gateways.Admin.ProduceRecordsAsync(system.Name, "orders", [new(JsonSerializer.SerializeToElement("v"))])).Results.Single();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Write_ToBrokersThatAreDown_IsAbandonedAtShutdown()
    {
        using var mock = MockKafka.Stoppable("orders");
        using var stop = new CancellationTokenSource();
        var budget = new Budget(gateways.Time.Systems, stop.Token);
        var (address, backend) = SystemWatch.Parse($"kafka://{mock.Hosts}", gateways.Plain.Service<IEnumerable<IBackend>>());
        using var system = backend.Open(address, budget);
        await gateways.Plain.Service<KafkaSupervisor>().ConnectAsync();
        mock.SetUp(false);

        var write = system.Get<IRecordLog>().ProduceAsync("orders", [new(0, null, [1], [])]);
        await stop.CancelAsync();

        Assert.Contains("is stopping", (await Assert.ThrowsAsync<SystemFailure>(() => write)).Gap.Why);
    }

    [Theory]
    [InlineData(ErrorCode.GroupLoadInProgress)]
    [InlineData(ErrorCode.GroupCoordinatorNotAvailable)]
    [InlineData(ErrorCode.NotCoordinatorForGroup)]
    public async Task Offsets_OfACoordinatorThatIsLoadingOrHasMoved_AreRequestedAgain(ErrorCode error)
    {
        const short OffsetFetch = 9;
        using var mock = new MockKafka("orders");
        using var system = Open($"kafka://{mock.Hosts}");

        // On a slow machine, the first request can use up the time for retries.
        await Eventually.HoldsAsync(async () =>
        {
            mock.Fail(OffsetFetch, error);
            var failure = await Record.ExceptionAsync(() => system.Get<IGroupOffsets>().CommittedAsync("g", "orders", [0]));
            Assert.DoesNotContain("exited", failure?.Message ?? "");
            return failure is null;
        });
    }

    [Fact]
    public async Task Commit_AfterTheCoordinatorHasMoved_GoesToTheNewOne()
    {
        using var mock = new MockKafka("orders");
        using var system = Open($"kafka://{mock.Hosts}");
        var groups = system.Get<IGroupOffsets>();

        foreach (var broker in (int[])[1, 2, 3])
        {
            mock.SetCoordinator("g", broker);
            await Eventually.HoldsAsync(
                async () => await Record.ExceptionAsync(() => groups.CommitAsync("g", "orders", new(new() { [0] = broker }, []))) is null);
            Assert.Equal(broker, (await groups.CommittedAsync("g", "orders", [0])).Offsets[0]);
        }
    }

    [Fact]
    public async Task Topic_ThatIsCreatedAgain_HasAnotherId_AndIsWrittenAtItsNewLeader()
    {
        using var mock = new MockKafka("orders");
        using var system = Open($"kafka://{mock.Hosts}");
        var log = system.Get<IRecordLog>();
        var ids = new List<string?>();

        foreach (var leaders in (int[][])[[2, 3, 1], [2]])
        {
            mock.Delete("orders");
            mock.Create("orders");
            Array.ForEach(leaders, broker => mock.Elect("orders", 0, broker));
            ids.Add((await log.DescribeAsync("orders"))!.LogId);
            Assert.Equal([new("0:0")], await log.ProduceAsync("orders", [new(0, null, [1], [])]));
        }

        Assert.Equal(2, ids.OfType<string>().Distinct().Count());
    }

    [Fact]
    public async Task Records_AfterPartitionsWereAdded_UseThem()
    {
        await using var kafka = TestKafka.Start();
        var topic = await kafka.CreateAsync();
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}?allow=produce");
        using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = kafka.Hosts }).Build();
        var value = JsonSerializer.SerializeToElement("v");
        await gateways.Admin.ProduceRecordsAsync(system.Name, topic, [new(value)]);

        await admin.CreatePartitionsAsync([new() { Topic = topic, IncreaseTo = 8 }]);
        await system.RowAsync<SystemQueue>(topic, row => row.Partitions == 8);
        NewRecord[] keyed =
            [.. Enumerable.Range(0, 8).Select(i => new NewRecord(value, JsonSerializer.SerializeToElement($"k{i}")))];
        var results = (await gateways.Admin.ProduceRecordsAsync(system.Name, topic, [new(value, Partition: 7), .. keyed]))
            .Results;

        Assert.Equal(new("7:0"), results[0]);
        Assert.Contains(results.Skip(1), result => result.Position![0] != '0');
    }

    [Fact]
    public async Task HeaderName_WithAZeroByte_IsReadWhole()
    {
        using var mock = new MockKafka("orders");
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{mock.Hosts}?allow=produce,tail");
        RawRecordHeader[] headers = [new("a\0é", "AA=="), new("a", "AQ=="), new("\0")];
        await gateways.Admin.ProduceRecordsAsync(
            system.Name, "orders", [new(JsonSerializer.SerializeToElement("v"), RawHeaders: headers)]);

        var tailed = await gateways.Admin.TailRecordsAsync(system.Name, "orders", new("earliest"))
            .SelectMany(each => each.Records).FirstAsync();
        var page = await gateways.Admin.SearchSystemMessagesAsync(system.Name, "orders", "0");

        Assert.Equal(headers, tailed.RawHeaders);
        Assert.Equal(headers, Assert.Single(page.Items).RawHeaders);
    }

    [Fact]
    public async Task Headers_ForAnOldBroker_AreRejectedInsteadOfDropped()
    {
        using var mock = new MockKafka("orders");
        using var system = Open($"kafka://{mock.Hosts}?version=0.9.0.1");

        var results = await system.Get<IRecordLog>().ProduceAsync("orders", [new(0, null, [1], [new("name", [2])])]);

        Assert.True(Assert.Single(results) is { Position: null, MayBeWritten: false });
        Assert.Contains("cannot store headers", results[0].Error);
    }

    [Fact]
    public async Task Fetches_AtMorePositionsThanATopicHasReaders_EachStartAtTheirOwn()
    {
        using var mock = new MockKafka("orders");
        using var system = Open($"kafka://{mock.Hosts}");
        var log = system.Get<IRecordLog>();
        await log.ProduceAsync("orders", [.. Enumerable.Range(0, 6).Select(number => new RawRecord(0, null, [(byte)number], []))]);

        // In descending order, no fetch continues an earlier one.
        for (var offset = 5; offset >= 0; offset--)
        {
            var request = new FetchRequest("orders", new() { [0] = offset }, MaxRecords: 1, MaxBytes: 1000, WaitMs: 0);
            List<RawRecord> records = [];
            await Eventually.HoldsAsync(async () =>
            {
                records = (await log.FetchAsync(request)).Records;
                return records.Count > 0;
            });

            Assert.Equal(offset, Assert.Single(records).Value![0]);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Fetch_FromAPartitionWithoutALeader_WarnsInsteadOfLookingEmpty()
    {
        using var mock = new MockKafka("orders");
        mock.Elect("orders", 0, -1);
        using var system = Open($"kafka://{mock.Hosts}", new Budget(gateways.Time.Systems, default));
        var request = new FetchRequest("orders", new() { [0] = 0 }, MaxRecords: 1, MaxBytes: 1000, WaitMs: 0);

        var batch = await system.Get<IRecordLog>().FetchAsync(request);

        Assert.Equal("These partitions returned no records in time: 0.", batch.Warning);
        Assert.Equal(request.From, batch.Next);
    }

    [Fact]
    public async Task NewClients_WhileTheNamedBrokerIsDown_UseTheDiscoveredOnes()
    {
        using var mock = MockKafka.Stoppable("orders");
        mock.Elect("orders", 0, 2);
        mock.SetCoordinator("g", 2);
        using var system = Open($"kafka://{mock.Hosts.Split(',')[0]}");
        var log = system.Get<IRecordLog>();
        await log.DescribeAsync("orders");
        mock.SetUp(false, broker: 1);

        await Eventually.HoldsAsync(async () => await log.ProduceAsync("orders", [new(0, null, [1], [])]) is [{ Error: null }]);
        await Eventually.HoldsAsync(
            async () => (await log.FetchAsync(new("orders", new() { [0] = 0 }, 1, 1000, 0))).Records.Count > 0);
        await Eventually.HoldsAsync(
            async () => await Record.ExceptionAsync(() => system.Get<IGroupOffsets>().CommittedAsync("g", "orders", [0])) is null);
    }

    [Fact]
    public void Records_CrossThePipeUnchanged()
    {
        List<RawRecord> records =
        [
            new(-1, null, null, []),
            new(7, [], [0, 255], [new("é", null), new("é", []), new("", [1])], long.MaxValue, DateTimeOffset.FromUnixTimeMilliseconds(1234)),
        ];

        Assert.Equal(JsonSerializer.Serialize(records), JsonSerializer.Serialize(PipeJson.Read<RawRecord[]>(PipeJson.Write(records))));
    }

    private AttachedSystem Open(string connection, Budget? budget = null)
    {
        var (address, backend) = SystemWatch.Parse(connection, gateways.Plain.Service<IEnumerable<IBackend>>());
        return backend.Open(address, budget ?? GatewayTime.CreateBudget());
    }
}
