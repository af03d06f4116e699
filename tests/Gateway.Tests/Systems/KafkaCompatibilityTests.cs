using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Client;
using Quorate.Engines.Logs;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Api.Problems;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The real client library against <see cref="StubKafka"/>, with exactly the ACLs of the manual.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaCompatibilityTests(GuardedFixture gateways) : IDisposable
{
    private const string Monitor = "Monitor depth and lag";
    private const string View = "View messages and their timestamps";

    private static readonly SystemActionRequest ToOrders = new(To: "orders");

    private readonly StubKafka _kafka = new();

    public void Dispose() => _kafka.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_WithOrWithoutThePermissionOnTheReaderGroup_AreRead()
    {
        _kafka.Create("orders");
        await _kafka.ProduceAsync("orders", ("k", "1"));
        await using var system = await AddAsync(_kafka, Monitor, View);
        Assert.Empty(system.Watch.View.Gaps);

        _kafka.Revoke("quorate-reader", AclOperation.Describe);
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal("k", (await system.LookAsync("messages", "orders")).Items.Single().Key);
        }

        _kafka.Grant(DocumentedPermissions.Systems, Monitor);
        Assert.True(await gateways.Admin.TestSystemAsync($"kafka://{_kafka.Address}")
            is { Freshness: SystemFreshness.Partial, Gaps: [{ Request: "Fetch", IsDenied: true }] });
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Group_OfTheNewProtocol_ShowsItsMembers_AndIsResetOnlyWhileEmpty()
    {
        _kafka.Create("orders");
        await _kafka.ProduceAsync("orders", (null, "1"), (null, "2"));
        (_kafka.Groups["classic"], _kafka.Groups["new"]) = (new(1), new(2, IsNewProtocol: true));
        _kafka.Commits[("classic", "orders", 0)] = _kafka.Commits[("new", "orders", 0)] = 1;
        await using var system = await AddAsync(_kafka, Monitor, View);

        Assert.Equal([("classic", 1, 1), ("new", 2, 1)], (await system.RowsAsync<SystemLag>()).Select(row => (row.Name, row.Members, row.Behind)));
        Assert.Contains("members (2)", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.ResetOffsets, "new", new("orders", "latest")));
        _kafka.Groups["new"] = new(0, IsNewProtocol: true);
        Assert.Contains(
            "Read on the group", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.ResetOffsets, "new", new("orders", "latest")));
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, SystemActions.ResetOffsets);
        await system.ActAsync(SystemActions.ResetOffsets, "new", new("orders", "latest"));
        Assert.Equal(2, _kafka.Commits[("new", "orders", 0)]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Group_WhoseMembersCannotBeRead_HasAnUnknownCount_AndIsNotStopped()
    {
        _kafka.Create("orders");
        await _kafka.ProduceAsync("orders", (null, "1"));
        (_kafka.Groups["new"], _kafka.Commits[("new", "orders", 0)]) = (new(1, IsNewProtocol: true), 0);
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, View);
        _kafka.HangsOnNewGroups = true;
        await using var watch = gateways.Plain.Service<Backends.Systems.SystemSet>().Create("hanging", $"kafka://{_kafka.Address}", isKept: false);

        await watch.ReadAsync();

        Assert.True(Assert.Single(watch.Picture.Rows[SystemFacets.Lag]) is SystemLag { Members: null, State: not SystemStates.Stopped });
        Assert.Contains(watch.View.Gaps, gap => gap.Request == "ConsumerGroupDescribe");
    }

    [Fact]
    public async Task Preview_CountsTheMembersThatAGroupHasNow()
    {
        _kafka.Create("orders");
        _kafka.Groups["new"] = new(2, IsNewProtocol: true);
        _kafka.Commits[("new", "orders", 0)] = 0;
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, View, SystemActions.DeleteTopic);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=delete-topic");
        await system.RowAsync<SystemLag>("new", row => row.Members == 2);

        _kafka.Groups["new"] = new(1, IsNewProtocol: true);
        var preview = await gateways.Admin.PreviewSystemActionAsync(
            system.Name, SystemActions.DeleteTopic, "orders", new());

        Assert.Contains("Active members: 1.", string.Concat(preview.Consequences!));
    }

    [Fact]
    public async Task Groups_MoreThanOnePollReads_ArePartialUntilAllWereRead()
    {
        _kafka.Create("orders");
        Enumerable.Range(0, 501).ToList().ForEach(number => _kafka.Groups[$"g{number}"] = new(0));
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, View);
        await using var watch = gateways.Plain.Service<Backends.Systems.SystemSet>().Create("many", $"kafka://{_kafka.Address}", isKept: false);

        await watch.ReadAsync();
        Assert.Contains("500 of 501", Assert.Single(watch.View.Gaps).Why);
        await watch.ReadAsync();
        Assert.Equal(SystemFreshness.Live, watch.View.Freshness);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Lag_BehindAnOpenTransaction_CountsToTheEndOfTheLog_AndNamesTheTransaction()
    {
        var log = _kafka.Create("orders").Partitions[0];
        await _kafka.ProduceAsync("orders", Enumerable.Repeat<(string?, string)>((null, "1"), 53));
        (log.OpenAt, _kafka.Groups["billing"], _kafka.Commits[("billing", "orders", 0)]) = (2, new(1), 2);
        await using var system = await AddAsync(_kafka, Monitor, View);

        Assert.True(await system.RowsAsync<SystemLag>() is [{ Behind: 51, Parts: [{ OpenTransactionAt: 2 }] }]);
        Assert.Equal(53, (await system.RowsAsync<SystemQueue>()).Single().Depth);
        Assert.Equal(["0:0", "0:1"], (await system.LookAsync("messages", "orders")).Items.Select(entry => entry.Position));
        log.OpenAt = null;
        await system.RowsAsync<SystemLag>(rows => rows is [{ Behind: 51, Parts: [{ OpenTransactionAt: null, NextAt: not null }] }]);
    }

    /// <summary>The expected partitions follow from the murmur2 values that Kafka's own tests list for these keys.</summary>
    [Theory]
    [InlineData("21", -973932308)]
    [InlineData("foobar", -790332482)]
    [InlineData("a-little-bit-long-string", -985981536)]
    [Trait("Category", "Slow")]
    public async Task ReplayAndPublish_PartitionAsTheJavaClientDoes(string key, int murmur2)
    {
        var (orders, _) = (_kafka.Create("orders", partitions: 17), _kafka.Create("dead"));
        await _kafka.ProduceAsync("dead", (key, "1"));
        await using var system = await AddAsync(_kafka, Monitor, SystemActions.Replay);

        await system.ActAsync(SystemActions.Replay, "dead", ToOrders);
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, SystemActions.Publish);
        await system.ActAsync(SystemActions.Publish, "orders", new(Key: key, Value: "2"));

        Assert.Equal(2, orders.Partitions[(murmur2 & int.MaxValue) % 17].End);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replay_OfOnePartition_IsRejected()
    {
        var (orders, _, _) = (_kafka.Create("orders"), _kafka.Create("single"), _kafka.Create("several", partitions: 2));
        await _kafka.ProduceAsync("single", ("a", "1"));
        await using var system = await AddAsync(_kafka, Monitor, SystemActions.Replay);
        var request = ToOrders with { Partition = 0 };

        Assert.StartsWith("'partition'", await system.PreviewFailsAsync(ErrorCodes.InvalidArgument, SystemActions.Replay, "several", request));
        Assert.StartsWith("'partition'", await system.PreviewFailsAsync(ErrorCodes.InvalidArgument, SystemActions.Replay, "single", request));
        await system.ActAsync(SystemActions.Replay, "single", ToOrders);

        Assert.Equal(1, orders.Partitions[0].End);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replay_OfALargeMessage_FollowsTheLimitOfTheTargetToTheByte()
    {
        var (orders, dead) = (_kafka.Create("orders"), _kafka.Create("dead"));
        dead.Settings = new() { ["max.message.bytes"] = "5000000" };
        await _kafka.ProduceAsync("dead", ("a", "1"), ("b", new string('x', 2_000_000)));
        var size = dead.Partitions[0].Batches[1].Bytes.Length;
        orders.Settings = new() { ["max.message.bytes"] = $"{size - 1}" };
        await using var system = await AddAsync(_kafka, Monitor, SystemActions.Replay);

        Assert.Contains($"0:1 needs {size} bytes", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "dead", ToOrders));
        orders.Settings = new() { ["max.message.bytes"] = $"{size}" };
        await system.ActAsync(SystemActions.Replay, "dead", ToOrders);

        Assert.Equal(2, orders.Partitions[0].End);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replay_AfterAFailedMessageAFailedCommitOrExpiredOffsets_CopiesNothingTwice()
    {
        var (orders, _) = (_kafka.Create("orders"), _kafka.Create("dead"));
        await _kafka.ProduceAsync("dead", ("a", "1"), ("b", "2"), ("c", "3"), ("d", "4"));
        await using var system = await AddAsync(_kafka, Monitor, View, SystemActions.Replay);

        orders.Accepts = 2;
        await RefusedAsync(ErrorCodes.SystemUnavailable, system.ActAsync(SystemActions.Replay, "dead", ToOrders));
        (orders.Accepts, _kafka.CommitError) = (int.MaxValue, ErrorCode.OffsetMetadataTooLarge);
        await RefusedAsync(ErrorCodes.SystemUnavailable, system.ActAsync(SystemActions.Replay, "dead", ToOrders with { Count = 1 }));
        _kafka.CommitError = ErrorCode.NoError;
        await system.ActAsync(SystemActions.Replay, "dead", ToOrders);
        _kafka.Commits.Clear();

        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "dead", ToOrders);
        Assert.Equal(["a", "b", "c", "d"], (await system.LookAsync("messages", "orders")).Items.Select(entry => entry.Key));

        // Neither a reset by an operator nor a new topic of the same name is overruled by the stored progress.
        _kafka.Commits[("quorate-replay", "dead", 0)] = 3;
        Assert.Equal("0:3–3", (await system.ActAsync(SystemActions.Replay, "dead", ToOrders)).Single().Subject);
        _kafka.Commits.Clear();
        _kafka.Create("dead");
        await _kafka.ProduceAsync("dead", Enumerable.Repeat<(string?, string)>(("e", "5"), 5));
        Assert.Equal("0:0–4", (await system.ActAsync(SystemActions.Replay, "dead", ToOrders)).Single().Subject);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replay_WithoutAQuorum_CopiesNothing()
    {
        var orders = _kafka.Create("orders");
        _kafka.Create("dead");
        await _kafka.ProduceAsync("dead", ("a", "1"));
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, SystemActions.Replay);
        await using var cluster = await ClusterFixture.StartAsync($"--Systems:k=kafka://{_kafka.Address}?allow=replay");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        var preview = await client.PreviewSystemActionAsync("k", SystemActions.Replay, "dead", ToOrders);
        cluster.UseProductionTimeout();
        cluster.Followers.Take(1).Append(cluster.Leader).ToList().ForEach(node => node.Stop());

        var request = ToOrders with { Preview = preview.Id };
        await RefusedAsync(
            ErrorCodes.NoQuorum, client.ActOnSystemAsync("k", SystemActions.Replay, "dead", request, "a test"));

        Assert.Equal(0, orders.Partitions[0].End);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("a")]
    [Trait("Category", "Slow")]
    public async Task Replay_ThatTwoGatewaysHavePlanned_CopiesOnce(string? key)
    {
        var orders = _kafka.Create("orders");
        _kafka.Create("dead");
        await _kafka.ProduceAsync("dead", ("a", "1"), ("a", "2"));
        await using var system = await AddAsync(_kafka, Monitor, View, SystemActions.Replay);
        await Fronted.ReadByAsync(gateways, gateways.Strict, system.Name);
        var request = ToOrders;
        if (key is not null)
        {
            request = request with { Filter = new Dictionary<string, string> { ["key"] = key } };
        }

        Plan[] plans = [await PlanAsync(gateways.Plain), await PlanAsync(gateways.Strict)];
        var errors = await Task.WhenAll(plans.Select(plan => Record.ExceptionAsync(plan.Apply)));

        Assert.IsType<RefusedRequestException>(Assert.Single(errors, error => error is not null));
        await Assert.ThrowsAsync<RefusedRequestException>(plans[Array.FindIndex(errors, e => e is not null)].Apply);
        Assert.Equal(2, orders.Partitions[0].End);

        // The progress does not apply to a new topic of the same name.
        _kafka.Commits.Clear();
        _kafka.Create("dead");
        await _kafka.ProduceAsync("dead", ("a", "3"), ("a", "4"));
        await system.ActAsync(SystemActions.Replay, "dead", request);
        Assert.Equal(4, orders.Partitions[0].End);

        Task<Plan> PlanAsync(ClusterFixture gateway)
        {
            var systems = gateway.Service<SystemSet>();
            return systems.Require(system.Name).Attached.Get<ISystemActions>().PlanAsync(
                ActionInfo.Of(SystemActions.Replay), "dead", request, systems.CheckpointsOf(system.Name), null!);
        }
    }

    [Fact]
    public async Task Previews_OfActionsThatWouldFail_FailThemselves_AlsoBeforeKafka4()
    {
        using var kafka = new StubKafka { IsClassic = true };
        var (orders, _) = (kafka.Create("orders"), kafka.Create("dead"));
        await kafka.ProduceAsync("dead", (null, "1"));
        await using var system = await AddAsync(kafka, Monitor, View);

        Assert.Contains("Write on the topic", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Publish, "orders", new(Value: "1")));
        kafka.Grant(DocumentedPermissions.Systems, Monitor, View, SystemActions.Publish);
        Assert.Contains("is denied", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, SystemActions.Replay, "dead", ToOrders));
        kafka.Grant(DocumentedPermissions.Systems, Monitor, SystemActions.Replay);
        orders.Partitions[0].InSync = [1, 1];
        foreach (var (setting, value, expected) in new[] { ("cleanup.policy", "compact", "no key"), ("min.insync.replicas", "4", "in-sync") })
        {
            orders.Settings = new() { [setting] = value };
            Assert.Contains(expected, await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Replay, "dead", ToOrders));
        }

        orders.Settings = [];
        await system.ActAsync(SystemActions.Replay, "dead", ToOrders);
        Assert.Equal(1, orders.Partitions[0].End);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public async Task Log_WithOrWithoutThePermissionOnTheReaderGroup_IsCreatedWrittenReadAndTrimmed(bool mayDescribeReader)
    {
        _kafka.Grant(DocumentedPermissions.LogBackends, "Run", "Create the topics");
        using var engine = new KafkaEngine(ConnectionString.Parse($"kafka://{_kafka.Address}"));
        Assert.Empty(await engine.PrepareAsync(default));
        _kafka.Grant(DocumentedPermissions.LogBackends, "Run");
        _kafka.Revoke(mayDescribeReader ? "" : "quorate-reader", AclOperation.Describe);
        Assert.Empty(await engine.PrepareAsync(default));

        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        await using var reader = engine.Commands.ReadAsync(0, deadline.Token).GetAsyncEnumerator();
        for (var position = 0; position < 20; position++)
        {
            await engine.Commands.AppendAsync([1], default);
            Assert.True(await reader.MoveNextAsync());
            Assert.Equal(position, reader.Current.Single().Position);
        }

        await engine.Commands.TrimAsync(10, default);
        Assert.Equal(10, _kafka["quorate"].Partitions[0].Start);
    }

    [Theory]
    [InlineData("unclean.leader.election.enable", "false", null)]
    [InlineData("unclean.leader.election.enable", "true", "unclean.leader.election.enable=true")]
    [InlineData("retention.bytes", "-1", null)]
    [InlineData("retention.ms", "604800000", "cannot be created")]
    public async Task Log_WhenAPolicyForbidsASetting_VerifiesTheBrokersDefault(string setting, string byDefault, string? problem)
    {
        _kafka.Grant(DocumentedPermissions.LogBackends, "Run", "Create the topics");
        (_kafka.Forbidden, _kafka.Defaults[setting]) = ([setting], byDefault);
        using var engine = new KafkaEngine(ConnectionString.Parse($"kafka://{_kafka.Address}"));

        var problems = await engine.PrepareAsync(default);

        Assert.Equal(problem is null ? 0 : 2, problems.Count);
        Assert.All(problems, each => Assert.Contains(problem!, each));
    }

    private Task<Fronted> AddAsync(StubKafka kafka, params string[] purposes)
    {
        kafka.Grant(DocumentedPermissions.Systems, purposes);
        return Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?allow=reset-offsets,replay,publish");
    }
}
