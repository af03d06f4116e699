using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;
using Quorate.Gateway.Tests.Streaming;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Producing through a gateway, with a stub of the Schema Registry.</summary>
[Collection(RecordGateways.Name)]
[Trait("Category", "Slow")]
public sealed class ProduceWithSchemaTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    private const string Name = "encoding";
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""";

    [NodeFact]
    public Task EveryShownRecord_IsProducedAgainWithTheSameMeaning() => WithRegistryAsync(async registry =>
    {
        var samples = (await EncodedRecords.RegisterAsync(registry)).Records;
        await First.ProduceBatchAsync(Name, Topic, new([.. samples.Select(AsBytes)]) { Strict = false });
        var shown = await ReadAsync(0, samples.Count);

        var body = JsonSerializer.Serialize(
            new { records = shown.Select(AsShown), strict = false }, ContractJson.Options);
        var response = await Api.PostAsync(Routes.OfSystem(Name, "records", Topic), body);

        Assert.Equal(HttpStatusCode.OK, response.Status);
        var copies = await ReadAsync(samples.Count, samples.Count);
        foreach (var (sample, original, copy) in samples.Zip(shown, copies))
        {
            Assert.True(JsonElement.DeepEquals(sample.Json, copy.DecodedValue!.Json!.Value), sample.Name);
            Assert.Equal(original.DecodedValue!.MessageName, copy.DecodedValue.MessageName);
            Assert.True(sample.Type == SchemaTypes.Protobuf || $"{original.Value}" == $"{copy.Value}", sample.Name);
        }
    });

    [LinuxFact(Needs.Shell)]
    public Task CommandLine_EncodesKeysAndValues_AndNamesAnInvalidField() => WithRegistryAsync(async registry =>
    {
        registry.Register($"{Topic}-key", 1, 4, "\"string\"");
        registry.Register($"{Topic}-value", 1, 5, Order);
        registry.Register("other", 1, 6, "{}", "JSON");
        using var shell = new Shell(Gateways.First);
        var produce = $"quorate system produce {Name} {Topic} --partition 0";

        var outcome = await shell.RunAsync($$"""
            {{produce}} '{"id":1}' --schema --key '"k"' --key-schema-id 4
            {{produce}} '[2]' --subject other --schema-version 1 --raw
            """);

        Assert.Equal("0:0\n0:1\n", outcome.Succeeded());
        Assert.Contains("not found among the versions", outcome.Errors);
        var records = await ReadAsync(0, 2);
        Assert.Equal("k", records[0].DecodedKey!.Json!.Value.GetString());
        Assert.Equal(["5", "6"], records.Select(record => record.DecodedValue!.SchemaId));
        (await shell.RunAsync($$"""{{produce}} '{"id":1.5}' --schema""")).Failed(64, "value.id' must be an integer");
        (await shell.RunAsync($"{produce} word --schema")).Failed(64, "must be JSON");
        (await shell.RunAsync($"{produce} 1 --schema-id five")).Failed(64, "--schema-id must be a number or a GUID");
        (await shell.RunAsync($"{produce} 1 --schema-id {Guid.Empty}")).Failed(64, $"{Guid.Empty}");
    });

    [LinuxFact(Needs.Shell)]
    public Task CommandLine_StopsAtAnInvalidRecord_UnlessTheWriteIsRaw() => WithRegistryAsync(async registry =>
    {
        registry.Register($"{Topic}-value", 1, 5, """{"maximum":5}""", "JSON");
        using var shell = new Shell(Gateways.First);
        var produce = $"quorate system produce {Name} {Topic} --partition 0 --schema";

        (await shell.RunAsync($"seq 5 6 | {produce} --strict")).Failed(64, "'records[1].value' violates");
        var outcome = await shell.RunAsync($"seq 2 | {produce} --strict; seq 5 6 | {produce} --raw");

        Assert.Equal("0:0\n0:1\n0:2\n0:3\n", outcome.Succeeded());
        Assert.Contains("'records[1].value' violates", outcome.Errors);
        (await shell.RunAsync($"seq 6 7 | {produce}")).Failed(64, "records written: 0");
        var publish = $"quorate system act {Name} publish {Topic} --value 6 --partition 0 --yes --reason r";
        (await shell.RunAsync(publish)).Failed(64, "has no schema id");
        Assert.Equal(4, End(0));
        (await shell.RunAsync($"{publish} --raw")).Succeeded();
        Assert.Equal(5, End(0));
    });

    [Fact]
    public Task KeyAndValue_UseTheTopicsSubjects_AndARetryKeepsItsVersion() => WithRegistryAsync(async registry =>
    {
        registry.Register($"{Topic}-key", 1, 4, "\"string\"");
        registry.Register($"{Topic}-value", 1, 5, Order);
        var record = new NewRecord(Json("""{"id":1}"""), Json("\"k\""), Partition: 0) { Schema = new(), KeySchema = new() };
        NewRecord[] records = [record, record with { Value = Json("null") }];

        var first = await First.ProduceRecordsAsync(Name, Topic, records, idempotencyKey: Topic);
        registry.Register($"{Topic}-value", 2, 6, Order);
        var again = await First.ProduceRecordsAsync(Name, Topic, records, idempotencyKey: Topic);
        await First.ProduceRecordsAsync(Name, Topic, [record, record with { Schema = new($"{Topic}-value", 1) }]);

        Assert.Equal(first.Results, again.Results);
        Assert.Null(first.Warning);
        var stored = await ReadAsync(0, 4);
        Assert.Equal(["000000000502", null, "000000000602", "000000000502"], stored.Select(each => Hex(each.Value)));
        Assert.Equal("0000000004026B", Hex(stored[1].Key));
    });

    [Theory]
    [InlineData("""{"value":{"id":"x"},"schema":{}}""", "records[1].value.id")]
    [InlineData("""{"value":1,"key":{"di":1},"keySchema":{"id":5}}""", "records[1].key.di")]
    [InlineData("""{"value":{},"schema":{"version":9}}""", "records[1].schema")]
    [InlineData("""{"value":{},"schema":{"id":99}}""", "records[1].schema")]
    [InlineData("""{"value":{},"schema":{"id":"five"}}""", "records[1].schema.id")]
    [InlineData("""{"value":{},"schema":{"version":true}}""", "records[1].schema.version")]
    [InlineData("""{"value":{},"schema":{"id":5,"version":1}}""", "records[1].schema")]
    [InlineData("""{"value":{},"schema":{"subject":".."}}""", "records[1].schema.subject")]
    [InlineData("""{"value":{},"schema":{"message":"M"}}""", "records[1].schema.message")]
    [InlineData("""{"value":"AA==","encoding":"base64","schema":{}}""", "records[1].encoding")]
    [InlineData("""{"value":null,"schema":{"id":7}}""", "records[1].value")]
    [InlineData("""{"value":{"id":1},"schema":{},"headers":{"__value_schema_id":"other"}}""", "records[1].schema")]
    public Task InvalidRecord_NamesItsField_AndNothingIsSent(string record, string field) =>
        WithRegistryAsync(async registry =>
    {
        registry.Register($"{Topic}-value", 1, 5, Order);
        registry.Add(7, """["null","int"]""");

        var body = $$$"""{"records":[{"value":{"id":1},"partition":0,"schema":{}},{{{record}}}]}""";
        var response = await Api.PostAsync(Routes.OfSystem(Name, "records", Topic), body);

        response.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        Assert.Equal(0, End(0));
    });

    [Fact]
    public Task RegistryThatIsDownOrAbsent_SendsNothing() => WithRegistryAsync(async registry =>
    {
        const string Body = """{"records":[{"value":1,"partition":0,"schema":{}}]}""";
        registry.IsDown = true;

        (await Api.PostAsync(Routes.OfSystem(Name, "records", Topic), Body)).Problem(
            HttpStatusCode.FailedDependency, ErrorCodes.SystemUnavailable);
        (await Api.PostAsync(Route, Body)).Problem(
            HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "records[0].schema");

        Assert.Equal(0, End(0));
        Assert.False((await First.ListTopicSubjectsAsync(Events, Topic)).HasRegistry);
    });

    [Fact]
    public Task Topic_ListsOnlyItsOwnSubjects_WithAnExample() => WithRegistryAsync(async registry =>
    {
        registry.Register($"{Topic}-value", 1, 5, Order);
        registry.Register($"{Topic}-value", 3, 6, Order);
        registry.Register($"{Topic}-shop.Paid", 1, 7, "syntax = 'proto3'; message A {} message B { int32 n = 1; }", "PROTOBUF");
        registry.Register($"{Topic}-secret-value", 1, 8, Order);

        var subjects = (await First.ListTopicSubjectsAsync(Name, Topic)).Subjects;
        var latest = await First.GetTopicSubjectAsync(Name, Topic, $"{Topic}-value");
        var paid = await First.GetTopicSubjectAsync(Name, Topic, $"{Topic}-shop.Paid", 1, "B");

        Assert.Equal([$"{Topic}-value", $"{Topic}-shop.Paid"], subjects.Select(subject => subject.Name));
        Assert.Equal([1, 3], subjects[0].Versions);
        Assert.Equal((3, 6, Order, """{"id":0}"""), (latest.Version, latest.Id, latest.Schema, latest.Example));
        Assert.Equal(["A", "B"], paid.Messages);
        Assert.Equal("""{"n":0}""", paid.Example);
        var other = await Assert.ThrowsAsync<QuorateException>(
            () => First.GetTopicSubjectAsync(Name, Topic, $"{Topic}-secret-value"));
        Assert.Equal(ErrorCodes.NotFound, other.Code);
    });

    private static JsonElement Json(string text) => JsonElement.Parse(text);

    private static string? Hex(JsonElement? bytes) =>
        bytes is { } given ? Convert.ToHexString(given.GetBytesFromBase64()) : null;

    private static NewRecord AsBytes(EncodedRecords.Sample sample) => new(
        JsonSerializer.SerializeToElement(sample.Value),
        Encoding: RecordEncodings.Base64,
        RawHeaders: sample.Header is null ? null : [new("__value_schema_id", Convert.ToBase64String(sample.Header))],
        Partition: 0);

    /// <summary>Sends back each member as the record shows it, without a conversion.</summary>
    private static object AsShown(SystemRecord record) => new
    {
        value = record.DecodedValue!.ExactJson ?? record.DecodedValue.Json,
        schema = new { id = record.DecodedValue.SchemaId, message = record.DecodedValue.MessageName },
        record.Key,
        record.KeyEncoding,
        record.Headers,
        record.RawHeaders,
        record.Partition,
        record.Position,
        record.At,
    };

    private async Task<List<SystemRecord>> ReadAsync(int offset, int count)
    {
        var options = new TailOptions(
            $"0:{offset}", Partition: 0, Until: TailOptions.End, Encoding: RecordEncodings.Base64);
        List<SystemRecord> records = [];

        // On a loaded machine, a read can end before the schemas arrive.
        await Eventually.HoldsAsync(async () =>
        {
            records = await First.TailRecordsAsync(Name, Topic, options, Deadline).SelectMany(
                message => message.Records).ToListAsync();
            return records.Count == count && records.TrueForAll(record => record.DecodedValue?.Error is null);
        });
        return records;
    }

    private async Task WithRegistryAsync(Func<StubSchemaRegistry, Task> test)
    {
        using var registry = new StubSchemaRegistry();
        await First.PutSystemAsync(
            Name, $"kafka://{Gateways.Kafka.Hosts}?allow=produce,publish,tail&registry={registry.Url}");
        try
        {
            await test(registry);
            Assert.Equal(0, registry.Writes);
        }
        finally
        {
            await First.DeleteSystemAsync(Name);
        }
    }
}
