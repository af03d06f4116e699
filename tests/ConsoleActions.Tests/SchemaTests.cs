using Confluent.Kafka.Admin;
using Quorate.Client;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.ConsoleActions.Tests;

/// <summary>The gateway is real. Its broker and its Schema Registry are stubs.</summary>
[Trait("Category", "Slow")]
public sealed class SchemaTests(OneNode gateway) : SystemTest(gateway), IClassFixture<OneNode>, IDisposable
{
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""";

    private readonly StubKafka _kafka = new();
    private readonly StubSchemaRegistry _registry = new();

    private string TopicPage => $"/queues/topic?system={Name}&topic=orders";

    public override async Task InitializeAsync()
    {
        _kafka.Defaults["retention.ms"] = "604800000";
        _kafka.Defaults["retention.bytes"] = "-1";
        _kafka.Grant(
            DocumentedPermissions.Systems,
            ["Monitor depth and lag", "View messages and their timestamps", SystemActions.Replay]);
        var log = _kafka.Create("orders").Partitions[0];
        log.Replicas = [1];
        log.InSync = [1];
        _registry.Register("orders-value", 1, 5, Order);
        _registry.Register("orders-value", 2, 6, Order.Replace("Order", "Purchase"));
        await AttachAsync($"kafka://{_kafka.Address}", $"produce,publish,tail&registry={_registry.Url}");
    }

    public void Dispose()
    {
        _kafka.Dispose();
        _registry.Dispose();
    }

    [Fact]
    public async Task Example_IsProducedWithTheLatestVersion_AndAnInvalidValueNamesItsField()
    {
        await OpenAsync(TopicPage);

        Act("records-produce");
        See("produce-result", "0:0");
        Click("records-produce");
        Choose("produce-value-schema-version", "1");
        SeeNo("produce-schema-warning");
        Submit(("produce-value", """{"id":"seven"}"""));
        See("confirm-error", "value.id' must be an integer");
        Confirm(("produce-value", """{"id":7}"""));

        See("produce-result", "0:1");
        Assert.Equal(["AAAAAAYA", "AAAAAAUO"], await StoredAsync());
    }

    [Fact]
    public async Task PlainJson_IsSentOnlyWithSendAnyway()
    {
        await OpenAsync(TopicPage);

        Click("records-produce");
        Choose("produce-value-schema", "none");
        Type("produce-value", "{}");
        See("produce-schema-warning", "orders-value");
        Submit();
        See("produce-finding", "'value' has no schema id");
        Check("produce-send-anyway");
        Confirm();

        See("produce-result", "0:0");
        Assert.Equal(["e30="], await StoredAsync());
    }

    [Fact]
    public async Task TestMessage_ListsItsFinding_AndIsSentAnyway()
    {
        await OpenAsync(TopicPage);

        Click("act-publish");
        Type("act-field", "{}");
        See("act-consequence", "orders-value");
        Check("act-send-anyway");
        Confirm();

        Assert.Equal(["e30="], await StoredAsync());
    }

    [Fact]
    public async Task ProtobufExample_IsTheMessageOfTheNewestRecord()
    {
        _registry.Register("orders-value", 3, 7, "message Address {} message Customer {}", "PROTOBUF");
        await _kafka.ProduceAsync("orders", [(null, "\0\0\0\0\u0007\u0002\u0002")]);
        await OpenAsync(TopicPage);

        Act("records-produce");

        See("produce-result", "0:1");
        Assert.Single((await StoredAsync()).Distinct());
    }

    [Fact]
    public async Task TopicWithoutSubjects_OffersTheSubjectOfItsNewestRecords()
    {
        _kafka.Create("events");
        _registry.Register("Order", 1, 5, Order);
        await _kafka.ProduceAsync("events", [(null, "\0\0\0\0\u0005\u0002")]);
        await OpenAsync($"/queues/topic?system={Name}&topic=events");

        Click("records-produce");
        See("produce-value-schema-version");
        Confirm(("produce-value", """{"id":7}"""));

        See("produce-result", "0:1");
        Assert.Equal(["AAAAAAUC", "AAAAAAUO"], await StoredAsync("events"));
    }

    [Fact]
    public async Task TopicWhoseRecordsCannotBeRead_SaysThatItsSubjectsAreUnknown_AndStillAcceptsARecord()
    {
        const string Cause = "newest records could not be read";
        _kafka.Create("events");
        _registry.Register("Order", 1, 5, Order);
        await _kafka.ProduceAsync("events", [(null, "\0\0\0\0\u0005\u0002")]);
        _kafka.Revoke("topic", AclOperation.Read);

        var hidden = await Assert.ThrowsAsync<QuorateException>(
            () => Api.GetTopicSubjectAsync(Name, "events", "Order"));
        Assert.Contains(Cause, hidden.Message);

        await OpenAsync($"/queues/topic?system={Name}&topic=events&view=schemas");
        See("topic-schemas-warning", Cause);
        SeeNo("empty-state");

        await OpenAsync($"/queues/topic?system={Name}&topic=events");
        Click("records-produce");
        See("produce-schema-warning", Cause);
        Confirm(("produce-value", "{}"));
        See("produce-result", "0:1");
        See("produce-warning", Cause);
    }

    [Fact]
    public async Task ResentRecord_IsEditedAsJson_AndKeepsItsSchema()
    {
        await Api.ProduceRecordsAsync(Name, "orders", [new(Json("""{"id":1}""")) { Schema = new(Version: 1) }]);
        await OpenAsync(TopicPage);

        Click("record", "0:0");
        Act("record-resend", ("produce-value", """{"id":2}"""));

        See("produce-result", "0:1");
        Assert.Equal(["AAAAAAUC", "AAAAAAUE"], await StoredAsync());
    }

    [Fact]
    public async Task Page_ShowsEachVersion()
    {
        await OpenAsync($"{TopicPage}&view=schemas");
        See("topic-schema", "Purchase");

        Click("topic-subject-version", "1");

        See("topic-schema", "Order");
    }

    private async Task<List<string?>> StoredAsync(string topic = "orders")
    {
        var all = new TailOptions("earliest") { Until = "end", Encoding = RecordEncodings.Base64 };
        var records = Api.TailRecordsAsync(Name, topic, all).SelectMany(message => message.Records);
        return await records.Select(record => record.Value?.GetString()).ToListAsync();
    }
}
