using Quorate.Gateway.Kafka;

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
        await using var system = await AddAsync();
        (string Action, string Target, SystemActionRequest Request)[] actions =
        [
            (SystemActions.CreateTopic, "refunds", new()), (SystemActions.AddPartitions, "orders", new() { Partitions = 2 }),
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

    [Fact]
    public void Rate_CoversTheLastMinute_AndIsUnknownAfterAResetOrANewPartition()
    {
        var rates = new OffsetRates();

        Assert.Equal<double?>(
            [null, 10, 15, 10, null, 1, null, null],
            [Add(0, 0), Add(30, 300), Add(60, 900), Add(90, 900), Add(95, 10), Add(100, 15), Add(105, 15, 500), Add(110)]);

        double? Add(int second, params long[] offsets)
        {
            rates.Add("orders", offsets, DateTimeOffset.UnixEpoch.AddSeconds(second));
            return rates.Of("orders");
        }
    }

    private Task<Fronted> AddAsync()
    {
        _kafka.Grant(DocumentedPermissions.Systems, Monitor);
        return Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?{KafkaAdministrationTests.Allow}");
    }
}
