using Confluent.Kafka.Admin;
using Quorate.Gateway.Tests.Systems;
using static Quorate.Contracts.SystemActions;

namespace Quorate.ConsoleActions.Tests;

/// <summary>The gateway is real, and its broker is a stub that speaks Kafka's protocol.</summary>
[Trait("Category", "Slow")]
public sealed class KafkaTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>, IDisposable
{
    private readonly StubKafka _kafka = new();

    public override async Task InitializeAsync()
    {
        string[] actions =
        [
            CreateTopic, AddPartitions, SetRetention, ResetOffsets, DeleteOffsets, DeleteGroup, Replay,
            ConfigureTopic, DeleteRecords, DeleteTopic,
        ];
        _kafka.Defaults["retention.ms"] = "604800000";
        _kafka.Defaults["retention.bytes"] = "-1";
        _kafka.Grant(
            DocumentedPermissions.Systems, ["Monitor depth and lag", "View messages and their timestamps", .. actions]);
        foreach (var topic in new[] { "orders", "returns" })
        {
            var log = _kafka.Create(topic).Partitions[0];
            log.Replicas = [1];
            log.InSync = [1];
            _kafka.Commits[("billing", topic, 0)] = 0;
        }

        _kafka.Groups["billing"] = new(0);
        await _kafka.ProduceAsync("orders", ("a", "1"), ("b", "2"));
        await AttachAsync($"kafka://{_kafka.Address}", [.. actions, SystemCapabilities.Produce]);
    }

    public void Dispose() => _kafka.Dispose();

    [Fact]
    public async Task Records_AreShownAndSearched_AsTheChosenTypes()
    {
        await _kafka.ProduceAsync("returns", ("\0\0\0\0\0\0\0*", "\0\0\0\u0007"), ("\0\0\0\0\0\0\0+", "\0\0\0\u0008"), ("a", "1"));
        await OpenAsync($"/queues/topic?system={Name}&topic=returns");
        See("record-key", "0x000000000000002A");

        Choose("records-key-type", RecordTypes.JavaLong);
        SeeExactly("record-key", "42");
        Choose("records-value-type", RecordTypes.JavaInteger);
        SeeExactly("record-value", "7");
        Type("records-value", "8");
        Click("records-search");

        See("records", "The type integer has 4 bytes, but the data has 1.");
        SeeNo("record", "0:0");
        Click("record", "0:1");
        SeeExactly("record-panel-key", "43");
        Click("record-same-key");
        SeeAddress("key=43");
        SeeRow("record", "0:1");
    }

    [Fact]
    public async Task Topic_IsCreated_AndChanged()
    {
        await OpenAsync($"/systems/{Name}");

        Act("act-create-topic", ("act-name", "refunds"), ("act-partitions", "1"), ("act-replicas", "1"));
        SeeRow("topic-partition", "0");

        Act("act-add-partitions", ("act-partitions", "2"));
        SeeRow("topic-partition", "1");
        Assert.Equal(2, _kafka["refunds"].Partitions.Length);

        Act("act-set-retention", ("act-retention-time", "9d"));
        See("topic-retention", "9 d");
        Assert.Equal("777600000", _kafka["refunds"].Settings["retention.ms"]);
    }

    [Fact]
    public async Task Group_IsMoved_LosesATopic_AndIsDeleted()
    {
        await OpenAsync($"/replication/group?system={Name}&group=billing");
        See("group-lag", "2");

        Act("act-reset-offsets", ("act-field", "latest"));
        SeeExactly("group-lag", "0");
        Assert.Equal(2, _kafka.Commits[("billing", "orders", 0)]);

        Act("act-delete-offsets");
        SeeResult("billing");
        Assert.Equal("returns", Assert.Single(_kafka.Commits.Keys).Topic);

        Act("act-delete-group");
        SeeNo("group-figures");
        Assert.Empty(_kafka.Groups);

        await OpenAsync($"/queues/topic?system={Name}&topic=returns&view=groups");
        Act("act-restore-group", ("act-name", "billing"));
        Assert.Equal(0, _kafka.Commits[("billing", "returns", 0)]);
    }

    [Fact]
    public async Task Topic_IsConfigured_Emptied_AndDeleted()
    {
        _kafka["orders"].Settings["retention.ms"] = "-1";
        _kafka.ListedAcls.Add(("ord", "User:shop", AclOperation.Read, AclPermissionType.Allow));
        await OpenAsync($"/queues/topic?system={Name}&topic=orders&view=acls");
        See("topic-acl", "User:shop");

        await OpenAsync($"/queues/topic?system={Name}&topic=orders&view=settings");
        Act("act-configure-topic", ("act-settings", "max.message.bytes=5000"));
        SeeRow("topic-setting", "max.message.bytes");
        Act("act-configure-topic", ("act-defaults", "retention.ms"));
        See("topic-retention", "7 d");
        Assert.Equal(["max.message.bytes"], _kafka["orders"].Settings.Keys);

        Act("act-delete-records", ("act-field", "latest"));
        SeeExactly("topic-depth", "0");
        Assert.Equal(2, _kafka["orders"].Partitions[0].Start);

        Act("act-delete-topic");
        SeeAddress($"/queues?system={Name}");
        Assert.Throws<KeyNotFoundException>(() => _kafka["orders"]);
    }

    [Fact]
    public async Task Record_IsProduced()
    {
        await OpenAsync($"/queues/topic?system={Name}&topic=orders");

        Act("records-produce", ("produce-value", "3"));

        See("produce-result", "0:2");
        Assert.Equal(3, _kafka["orders"].Partitions[0].End);
    }
}
