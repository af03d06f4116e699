using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The cases of topic and group administration that need the ACLs or the faults of <see cref="StubKafka"/>.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaDetailTests(GuardedFixture gateways) : IDisposable
{
    private const string Monitor = "Monitor depth and lag";

    private readonly StubKafka _kafka = new();

    public void Dispose() => _kafka.Dispose();

    [Fact]
    public async Task EachAction_IsDeniedInItsPreview_UntilItsDocumentedAclsAreGranted()
    {
        _kafka.Create("orders").Settings = new() { ["cleanup.policy"] = "compact" };
        _kafka.Groups["old"] = new(0, IsNewProtocol: true);
        _kafka.Create("returns");
        await _kafka.ProduceAsync("returns", ("k", "1"));
        await using var system = await AddAsync();
        (string Action, string Target, SystemActionRequest Request)[] actions =
        [
            (SystemActions.CreateTopic, "refunds", new()), (SystemActions.AddPartitions, "orders", new() { Partitions = 2 }),
            (SystemActions.ConfigureTopic, "returns",
                new() { Settings = new Dictionary<string, string> { ["flush.ms"] = "1" } }),
            (SystemActions.DeleteRecords, "returns", new(To: "latest")), (SystemActions.DeleteTopic, "returns", new()),
            (SystemActions.DeleteGroup, "old", new()), (SystemActions.SetRetention, "orders", new() { RetentionMs = 1 }),
        ];

        foreach (var (action, target, request) in actions)
        {
            _kafka.Grant(DocumentedPermissions.Systems, Monitor);
            Assert.Contains("is denied", await system.PreviewFailsAsync(ErrorCodes.SystemUnavailable, action, target, request));
            _kafka.Grant(DocumentedPermissions.Systems, Monitor, action);
            await system.ActAsync(action, target, request);
        }

        Assert.Equal((1, 2, "1"), (_kafka["refunds"].Partitions.Length, _kafka["orders"].Partitions.Length, _kafka["orders"].Settings["retention.ms"]));
        Assert.Empty(_kafka.Groups);
        var compacted = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.SetRetention, "orders", new() { RetentionMs = 0 });
        Assert.Contains("no effect", compacted.Consequences!.Single());
    }

    [Fact]
    public async Task DeadLetters_AreCountedWithoutAFurtherPermission_AndAclsAreListed()
    {
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, "View messages and their timestamps");
        _kafka.Create("orders.DLT");
        await _kafka.ProduceAsync("orders.DLT", ("a", "1"), ("b", "2"));
        _kafka.ListedAcls.Add(("orders.", "User:shop", AclOperation.Read, AclPermissionType.Deny));
        await using var system = await AddAsync();

        await system.RowAsync<SystemQueue>("orders.DLT", row => row.Unreplayed == 2);
        var found = await gateways.Admin.GetSystemTopicAclsAsync(system.Name, "orders.DLT");

        Assert.Empty(system.Watch.View.Gaps);
        Assert.Equal([new("User:shop", "*", "Read", IsAllowed: false, "orders.", IsPrefix: true)], found.Acls);
        await GuardedFixture.RefusedAsync(
            ErrorCodes.NotFound, gateways.Admin.GetSystemTopicAclsAsync(system.Name, "missing"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Checkpoint_ReplacesExpiredOffsets_ButNotInATopicThatWasCreatedAgain()
    {
        _kafka.Grant(
            DocumentedPermissions.Systems, Monitor, "View messages and their timestamps", SystemActions.Replay);
        _kafka.Create("orders");
        _kafka.Create("failed");
        await _kafka.ProduceAsync("failed", ("a", "1"), ("b", "2"), ("c", "3"));
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=replay");
        await system.ActAsync(SystemActions.Replay, "failed", new(To: "orders", Count: 2));
        _kafka.Commits.Clear();
        _kafka.Groups.Clear();
        await _kafka.ProduceAsync("failed", ("d", "4"));

        await system.RowAsync<SystemQueue>("failed", row => row is { Depth: 4, Unreplayed: 2 });
        var metrics = await gateways.Plain.Api.GetAsync(Routes.Metrics);
        Assert.Matches($"quorate_system_unreplayed{{.*{system.Name}.*}} 2", metrics.Text);

        _kafka.Create("failed");
        await _kafka.ProduceAsync("failed", Enumerable.Repeat<(string?, string)>(("e", "5"), 5));
        await system.RowAsync<SystemQueue>("failed", row => row.Unreplayed == 5);
    }

    [Fact]
    public async Task Details_HideSecrets_AndNameWhatCannotBeRead()
    {
        var (orders, secret) = (_kafka.Create("orders", partitions: 3), _kafka.Create("secret"));
        (orders.Partitions[1].InSync, orders.Partitions[2].InSync) = ([1], []);
        secret.Settings = new() { [StubKafka.SensitiveSetting] = "hunter2" };
        (_kafka.Groups["new"], _kafka.Groups["shared"]) = (new(2, IsNewProtocol: true), new(1) { IsShare = true });
        await using var system = await AddAsync();

        var topic = await gateways.Admin.GetSystemTopicAsync(system.Name, "orders");
        _kafka.Grant(DocumentedPermissions.Systems, Monitor, "View topic settings");

        Assert.Equal([SystemStates.Ok, SystemStates.UnderReplicated, SystemStates.Leaderless], topic.Partitions.Select(each => each.State));
        Assert.True(topic is { Settings: null, Partitions: [.., { Leader: null, End: null }], Gaps: [{ Request: "orders:2" }, { IsDenied: true }] });
        Assert.True(await gateways.Admin.GetSystemTopicAsync(system.Name, "secret") is { Settings: [{ Value: null, IsSensitive: true }] });
        Assert.True(await gateways.Admin.GetSystemGroupAsync(system.Name, "new") is { State: "stable", Members: [{ Client: "client", Host: "127.0.0.1" }, _] });
        Assert.True(await gateways.Admin.GetSystemGroupAsync(system.Name, "shared") is { State: "unknown", Members: null, Gaps: [_] });
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteGroup, "shared");
    }

    private Task<Fronted> AddAsync()
    {
        _kafka.Grant(DocumentedPermissions.Systems, Monitor);
        return Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?{KafkaAdministrationTests.Allow}");
    }
}
