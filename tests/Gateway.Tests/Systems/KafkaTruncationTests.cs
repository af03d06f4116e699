using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Positions after an election, on a stub. <see cref="KafkaFaults.Variations"/> has an unclean election on real brokers.
/// </summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaTruncationTests(GuardedFixture gateways)
{
    private const string Topic = "orders";

    [Theory]
    [InlineData(10)]
    [InlineData(9)]
    [InlineData(3)]
    [InlineData(0)]
    [Trait("Category", "Slow")]
    public async Task Positions_AfterTenRecords_ContinueAtTheFirstRecordOfTheNewLeader_AndReportAGap(int kept)
    {
        using var stub = new StubKafka();
        stub.Grant(
            DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", "consume");
        var log = stub.Create(Topic).Partitions[0];
        await stub.ProduceAsync(Topic, Records("old", 11));
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=consume,tail");
        var first = gateways.Admin;
        var second = gateways.At(gateways.Strict, gateways.Plain.Token!);
        for (var read = 0; read < 10;)
        {
            var old = await first.ConsumeRecordsAsync(system.Name, Topic, new("g", 10 - read, WaitMs: 60_000));
            await second.AckRecordsAsync(system.Name, Topic, old.Receipt!);
            read += old.Records.Count;
        }

        var cursor = (await first.TailRecordsAsync(system.Name, Topic, new("earliest", Until: "0:10")).LastAsync()).Cursor!;
        var firstPage = await first.SearchSystemMessagesAsync(system.Name, Topic, "0", limit: 10);

        // An edit ends the readers, which have prefetched records of the old leader.
        log.Elect(kept);
        await stub.ProduceAsync(Topic, Records("new", 12));
        await first.PutSystemAsync(system.Name, $"kafka://{stub.Address}?allow=tail,consume");
        await gateways.Strict.Cluster.ReadAsync(state => state.AppliedIndex, default);
        var batch = await second.ConsumeRecordsAsync(system.Name, Topic, new("g", Max: 1, WaitMs: 60_000));
        var page = await second.SearchSystemMessagesAsync(system.Name, Topic, firstPage.Cursor, limit: 1);

        MissedRecords[] gap = kept == 10 ? [] : [new("0:10", $"0:{kept}", "truncated")];
        Assert.Equal(gap, batch.Missed);
        Assert.Equal(("new0", "new0"), (batch.Records[0].Value?.GetString(), page.Items[0].Value.GetString()));
        Assert.Equal(gap.Length, page.Skipped?.Count ?? 0);
        await AssertResumesAsync(first, system, cursor, gap);
        var search = await first.TailRecordsAsync(system.Name, Topic, new(cursor, Until: TailOptions.End)).ToListAsync();
        Assert.Equal((12, null), (search.Sum(message => message.Records.Count), search[^1].Progress.Unreached));

        // This tail resumes within the batches of a shared reader.
        await using var live = second.TailRecordsAsync(system.Name, Topic, new("latest")).GetAsyncEnumerator();
        await live.MoveNextAsync();
        var end = $"0:{kept + 12}";
        await AssertResumesAsync(second, system, cursor.Replace("0:10@", $"{end}@"), [new(end, $"0:{kept}", "truncated")], stub);
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("earliest previous")]
    [Trait("Category", "Slow")]
    public async Task Positions_OfAResetAnUndoOrTheEnd_HaveAnEpoch(string resets)
    {
        using var stub = new StubKafka();
        stub.Grant(
            DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps", "consume");
        var log = stub.Create(Topic).Partitions[0];
        await stub.ProduceAsync(Topic, Records("old", 4));
        await stub.MarkAsync(Topic, 1);
        stub.Commits[("g", Topic, 0)] = 5;
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=consume,tail,reset-offsets");
        foreach (var to in resets.Split(' '))
        {
            await system.ActAsync(SystemActions.ResetOffsets, "g", new(Topic, to));
        }

        var cursor = (await gateways.Admin.TailRecordsAsync(system.Name, Topic).FirstAsync()).Cursor!;
        log.Elect(2);
        await stub.ProduceAsync(Topic, Records("new", 6));

        MissedRecords[] gap = [new("0:5", "0:2", "truncated")];
        Assert.Equal(gap, (await gateways.Admin.ConsumeRecordsAsync(system.Name, Topic, new("g", WaitMs: 60_000))).Missed);
        await AssertResumesAsync(gateways.At(gateways.Strict, gateways.Plain.Token!), system, cursor, gap);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ReplayAndPreview_FromBeforeAnUncleanElection_SkipNoNewRecord()
    {
        using var stub = new StubKafka();
        stub.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "consume", SystemActions.Replay);
        var log = stub.Create(Topic).Partitions[0];
        stub.Create("copy");
        await stub.ProduceAsync(Topic, Records("old", 4));
        stub.Commits[("g", Topic, 0)] = 1;
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=replay,reset-offsets");
        await system.ActAsync(SystemActions.Replay, Topic, new(To: "copy"));

        await GuardedFixture.RefusedAsync(
            ErrorCodes.ActionRefused, system.ActAsync(SystemActions.ResetOffsets, "g", new(Topic, "latest"), ElectAsync));

        var replay = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.Replay, Topic, new(To: "copy"));
        Assert.Equal("0:2–7", Assert.Single(replay.Changes).Subject);
        Assert.Contains("truncated at 2", Assert.Single(replay.Skipped!).Why);

        Task ElectAsync()
        {
            log.Elect(2);
            return stub.ProduceAsync(Topic, Records("new", 6));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ResetPreview_ThatCannotReadTheEpochs_SaysSo()
    {
        using var stub = new StubKafka();
        stub.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "consume");
        var topic = stub.Create(Topic);
        await stub.ProduceAsync(Topic, Records("old", 4));
        stub.Commits[("g", Topic, 0)] = 1;
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=reset-offsets");
        Assert.DoesNotContain("leader epochs", await ConsequencesAsync());

        topic.DeniesRead = true;

        Assert.Contains("leader epochs of partition 0 could not be read", await ConsequencesAsync());

        async Task<string> ConsequencesAsync()
        {
            var preview = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.ResetOffsets, "g", new(Topic, "latest"));
            return string.Join(' ', preview.Consequences ?? []);
        }
    }

    [Fact]
    public async Task Commit_AtABrokerThatRejectsAnEarlierEpoch_Succeeds()
    {
        using var mock = new MockKafka(Topic);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{mock.Hosts}?allow=consume");
        mock.Elect(Topic, 0, 2);
        mock.Elect(Topic, 0, 3);
        var groups = system.Watch.Attached.Get<Backends.Adapters.IGroupOffsets>();

        await groups.CommitAsync("g", Topic, new(new() { [0] = 7 }, new() { [0] = 0 }));

        Assert.Equal(7, (await groups.CommittedAsync("g", Topic, [0])).Offsets[0]);
    }

    private static IEnumerable<(string?, string)> Records(string prefix, int count) =>
        Enumerable.Range(0, count).Select(number => ((string?)null, prefix + number));

    /// <param name="writes">Receives one more record once the tail has started.</param>
    private static async Task AssertResumesAsync(
        QuorateClient gateway, Fronted system, string cursor, MissedRecords[] gap, StubKafka? writes = null)
    {
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        await using var tail = gateway.TailRecordsAsync(system.Name, Topic, new(cursor), deadline.Token).GetAsyncEnumerator();
        await tail.MoveNextAsync();
        await (writes?.ProduceAsync(Topic, Records("more", 1)) ?? Task.CompletedTask);
        List<MissedRecords> missed = [];
        while (tail.Current.Records.Count == 0 && await tail.MoveNextAsync())
        {
            missed.AddRange(tail.Current.Missed);
        }

        Assert.Equal(gap, missed);
        Assert.Equal("new0", tail.Current.Records[0].Value?.GetString());
    }
}
