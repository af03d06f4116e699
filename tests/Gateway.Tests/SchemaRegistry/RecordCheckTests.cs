using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Client;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Every way of writing, on any <see cref="TestKafka"/>. Single quotes stand for double quotes.</summary>
[Collection(GuardedFixture.Name)]
[Trait("Category", "Slow")]
public sealed class RecordCheckTests(GuardedFixture gateways) : IAsyncLifetime
{
    private const string Pattern = "{'required':['id'],'properties':{'id':{'type':'string','pattern':'^o-[0-9]+$'}}}";
    private const string Fields = "{'type':'record','name':'R','fields':";

    private readonly TestKafka _kafka = TestKafka.Start();
    private readonly StubSchemaRegistry _registry = new();
    private Fronted _system = null!;
    private string _topic = "";

    public async Task InitializeAsync()
    {
        _topic = await _kafka.CreateAsync();
        _system = await Fronted.AddAsync(
            gateways, $"kafka://{_kafka.Hosts}?allow=produce,publish,replay,delete-topic&registry={_registry.Url}");
    }

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
        _registry.Dispose();
    }

    [Theory]
    [InlineData("JSON", Pattern, "{'id':'o-1'}", "{'id':'secret'}", "violates")]
    [InlineData("AVRO", Fields + "[{'name':'t','type':{'type':'int','logicalType':'time-millis'}}]}",
        "{'t':86399999}", "{'t':86400000}", "outside its range in the field 't'")]
    [InlineData("PROTOBUF", "syntax='proto3'; message M { google.protobuf.Timestamp t = 1; }",
        "{'t':{'nanos':1}}", "{'t':{'nanos':-1}}", "outside its range")]
    [InlineData("AVRO", Fields + "[{'name':'ssn','type':['null','string'],'confluent:tags':['PII']}]}",
        "{'ssn':null}", "{'ssn':'secret'}", "'ssn', which its schema says to encrypt")]
    [InlineData(
        "JSON", "{'properties':{'ssn':{'confluent:tags':['PII']}}}", "{'a':'b'}", "{'ssn':'secret'}", "encrypt")]
    [InlineData("PROTOBUF",
        "message M { optional string a = 1; optional string ssn = 2 [(confluent.field_meta).tags = 'PII']; }",
        "{'a':'b'}", "{'ssn':'secret'}", "encrypt")]
    public async Task Fault_RejectsABatch_OrWarnsInARawWrite_AndIsFoundInAReplay(
        string type, string schema, string valid, string invalid, string finding)
    {
        Register(schema, type);
        var source = await _kafka.CreateAsync();
        var record = Encoded(invalid) with { Schema = new(Id: 5) };

        Assert.Contains(finding, await RejectedAsync(Encoded(valid), record));
        Assert.Equal("0:0", (await ProduceAsync(strict: true, Encoded(valid))).Results[0].Position);
        var raw = await gateways.Admin.ProduceBatchAsync(_system.Name, source, new([record]) { Strict = false });
        Assert.Contains(finding, raw.Warning);

        var listed = Assert.Single(await FindingsAsync(SystemActions.Replay, source, new(To: _topic)));
        Assert.Contains(finding, listed);
        Assert.DoesNotContain("secret", listed);
    }

    [Fact]
    public async Task PlainData_IsFoundInEveryWayOfWriting()
    {
        Register("'long'");
        _registry.Register($"{_topic}-key", 1, 6, "\"string\"");
        var source = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(source, 3);
        var filtered =
            new SystemActionRequest(To: _topic) { Filter = new Dictionary<string, string> { ["key"] = "k1" } };

        Assert.StartsWith(
            "'value' has no schema id", (await FindingsAsync(SystemActions.Publish, _topic, new(Value: "8")))[0]);
        Assert.StartsWith(
            "The key at 0:1 has no schema id", (await FindingsAsync(SystemActions.Replay, source, filtered))[0]);

        // The raw write of the filtered replay has copied one of the three records.
        Assert.EndsWith("to 1 more.", (await FindingsAsync(SystemActions.Replay, source, new(To: _topic)))[1]);
        Assert.StartsWith("'records[0].key' has no", await RejectedAsync(Encoded("1") with { Key = Json("'k'") }));
        await ProduceAsync(strict: true, new NewRecord(Json("null")));
    }

    [Fact]
    public async Task TopicWithoutSubjects_IsJudgedByItsNewestRecords()
    {
        _registry.Register("R", 1, 5, (Fields + "[{'name':'id','type':'int'}]}").Replace('\'', '"'));
        _registry.Register("other", 1, 6, "\"string\"");
        var plain = new NewRecord(Json("{'id':1}"));
        var encoded = plain with { Schema = new(Id: 5), Key = Json("'k'"), KeySchema = new(Id: 6) };
        var source = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(source, 1);

        Assert.Null((await ProduceAsync(strict: true, encoded, encoded, plain)).Warning);

        const string Finding = "has no schema id, but the topic's newest records have one";
        Assert.StartsWith($"'records[0].value' {Finding}", await RejectedAsync(plain));
        Assert.StartsWith($"'records[0].key' {Finding}", await RejectedAsync(encoded with { KeySchema = null }));
        Assert.Contains("newest records are R", await RejectedAsync(Bytes("000000000600")));
        Assert.Contains("has no schema 9", await RejectedAsync(Bytes("000000000900")));
        Assert.Null((await ProduceAsync(strict: true, encoded, new(Json("null")))).Warning);
        Assert.Contains(Finding, (await FindingsAsync(SystemActions.Publish, _topic, new(Value: "8")))[0]);
        Assert.Contains(Finding, (await FindingsAsync(SystemActions.Replay, source, new(To: _topic)))[0]);
    }

    [Fact]
    public async Task TopicWithoutSubjects_AcceptsARareType_AndHasSchemasInKeysOfEightBytes()
    {
        _registry.Register("R", 1, 5, (Fields + "[{'name':'id','type':'long'}]}").Replace('\'', '"'));
        _registry.Register("other", 1, 6, "\"string\"");
        var usual = Encoded("{'id':1}") with { Schema = new(Id: 5), Key = Json("{'id':9000}"), KeySchema = new(Id: 5) };
        var rare = usual with { Value = Json("'refund'"), Schema = new(Id: 6) };
        await ProduceAsync(strict: false, usual, usual, rare);

        Assert.Null((await ProduceAsync(strict: true, rare)).Warning);
        Assert.StartsWith("'records[0].key' has no schema id", await RejectedAsync(usual with { KeySchema = null }));
    }

    [Fact]
    public async Task AbandonedSubject_DoesNotRejectTheSchemaOfTheNewestRecords()
    {
        Register("'long'");
        _registry.Register("R", 1, 6, "\"string\"");
        var record = Encoded("'a'") with { Schema = new(Id: 6) };
        await ProduceAsync(strict: false, record, record);

        Assert.Null((await ProduceAsync(strict: true, record)).Warning);
    }

    [Fact]
    public async Task EncodedData_IsFoundInATopicOfPlainRecords()
    {
        _registry.Register("R", 1, 5, "\"int\"");
        await _kafka.ProduceAsync(_topic, 2);

        const string Finding = "'records[0].value' has a schema id, but the topic's newest records have none";
        Assert.StartsWith(Finding, await RejectedAsync(Encoded("1") with { Schema = new(Id: 5) }));
        Assert.StartsWith(Finding, await RejectedAsync(Bytes("000000000502")));
        Assert.Null((await ProduceAsync(strict: true, Bytes("000000000902"))).Warning);
    }

    [Fact]
    public async Task NewestRecords_WhoseSchemaTheRegistryFailsToReturn_AreNotTakenForPlain()
    {
        _registry.Responses["/schemas/ids/5"] = "<html>";
        await ProduceAsync(strict: false, Bytes("000000000502"), Bytes("000000000502"));

        Assert.Contains("did not return schema 5", (await ProduceAsync(strict: true, Bytes("01"))).Warning);
    }

    [Fact]
    public async Task NewestRecords_WhoseSchemaIsHiddenFromTheRegistrysUser_AreNotTakenForPlain()
    {
        await ProduceAsync(strict: false, Bytes("000000000502"), Bytes("000000000502"));

        Assert.Contains("newest records seem to have one", await RejectedAsync(Bytes("01")));
        Assert.Null((await ProduceAsync(strict: true, Bytes("0000000000000001"))).Warning);
    }

    [Fact]
    public async Task SubjectsOfTheNewestRecords_AreListed_AndNameTheirProtobufMessage()
    {
        const string File = "syntax=\"proto3\"; message Created {} message Paid { int32 amount = 1; }";
        _registry.Register("Paid", 1, 5, File, "PROTOBUF");
        _registry.Register("Secret", 1, 6, "\"string\"");
        var paid = Encoded("{'amount':2}") with { Schema = new(Subject: "Paid", Message: "Paid") };

        // The default is the file's first message, as in 0.7.0.
        Assert.Contains("is encoded as Created", await RejectedAsync(Encoded("{}") with { Schema = new("Paid") }));
        Assert.Null((await ProduceAsync(strict: true, paid)).Warning);

        var listed = await gateways.Admin.ListTopicSubjectsAsync(_system.Name, _topic);
        Assert.Equal("Paid", Assert.Single(listed.Subjects).Name);
        Assert.Equal("Paid", (await gateways.Admin.GetTopicSubjectAsync(_system.Name, _topic, "Paid")).NewestMessage);
        var hidden = await Assert.ThrowsAsync<QuorateException>(
            () => gateways.Admin.GetTopicSubjectAsync(_system.Name, _topic, "Secret"));
        Assert.Equal(ErrorCodes.NotFound, hidden.Code);
    }

    [Fact]
    public async Task SubjectWithTheNameOfAFormat_IsNotListedForAnUnnamedType()
    {
        _registry.Register("numbers", 1, 5, "\"long\"");
        _registry.Register(SchemaTypes.Avro, 1, 6, "\"string\"");
        await ProduceAsync(strict: false, Bytes("000000000502"));

        Assert.Empty((await gateways.Admin.ListTopicSubjectsAsync(_system.Name, _topic)).Subjects);
    }

    [Fact]
    public async Task KeyAndValue_WithOneSchema_AreCheckedSeparately()
    {
        Register("'long'");
        _registry.Register($"{_topic}-key", 1, 6, "\"long\"");
        var ofKeys = new SchemaChoice($"{_topic}-key");

        var finding = await RejectedAsync(Encoded("1") with { Schema = ofKeys, Key = Json("1"), KeySchema = ofKeys });

        Assert.StartsWith("'records[0].value' has a schema that was not found", finding);
    }

    [Fact]
    public async Task SubjectOfTheKeysRecord_DoesNotApplyToValues()
    {
        _registry.Register($"{_topic}-R", 1, 5, (Fields + "[]}").Replace('\'', '"'));
        var record = Bytes("01") with { Key = Json("{}"), KeySchema = new(Id: 5) };
        await ProduceAsync(strict: false, record);

        Assert.Null((await ProduceAsync(strict: true, record)).Warning);
    }

    [Fact]
    public async Task BinaryValues_ThatResembleSchemaIds_CauseNoFinding()
    {
        _registry.Register("other", 1, 5, "\"int\"");
        await ProduceAsync(strict: true, Bytes("000000000502"), Bytes("0000000005FFFF"), Bytes("000000000902"));

        Assert.Null((await ProduceAsync(strict: true, Bytes("01"), Bytes("000000000700"))).Warning);
    }

    [Fact]
    public async Task DeniedSubject_ThatDoesNotExist_IsIgnored()
    {
        Register("'long'");
        _registry.KarapaceReadableSubject = $"{_topic}-value";

        Assert.Single((await gateways.Admin.ListTopicSubjectsAsync(_system.Name, _topic)).Subjects);
        Assert.Empty((await gateways.Admin.ListTopicSubjectsAsync(_system.Name, "other")).Subjects);
        Assert.Null((await ProduceAsync(strict: true, Encoded("1"))).Warning);
    }

    [Fact]
    public async Task Schema_MustBeAVersionOfTheTopic_AndABatchAddsNoRequests()
    {
        Register("'long'");
        _registry.Register($"{_topic}-value", 2, 6, "\"int\"");
        _registry.Register("other-value", 1, 7, "\"string\"");

        await ProduceAsync(strict: true, [.. Enumerable.Repeat(Bytes("000000000502"), 500)]);

        Assert.InRange(_registry.Requests.Count, 1, 10);
        Assert.Contains("not found among the versions", await RejectedAsync(Bytes("000000000700")));
        Assert.Contains("cannot be decoded", await RejectedAsync(Bytes("00000000050202")));
    }

    [Fact]
    public async Task ProtobufMessage_IsComparedWithTheNewestRecords()
    {
        Register("syntax='proto3'; message Address {} message Customer {}", "PROTOBUF");
        Assert.Contains("the first of several", await RejectedAsync(Encoded("{}")));

        await ProduceAsync(strict: true, Encoded("{}") with { Schema = new(Message: "Customer") });

        await _system.UntilAsync(async () => (await SubjectAsync()).NewestMessage == "Customer");
        Assert.Contains("newest records are Customer", await RejectedAsync(Bytes("000000000500")));
    }

    [Fact]
    public async Task OneStrayProtobufMessage_DoesNotApproveTheNext()
    {
        Register("syntax='proto3'; message Address {} message Customer {}", "PROTOBUF");
        var customer = Encoded("{}") with { Schema = new(Message: "Customer") };
        var address = Bytes("000000000500");

        await ProduceAsync(strict: false, customer, customer, address);

        Assert.Contains("newest records are Customer, apart from single records", await RejectedAsync(address));
        Assert.Equal("Customer", (await SubjectAsync()).NewestMessage);
    }

    [Fact]
    public async Task RepeatedMessageOfAnotherFile_IsNotCalledASingleRecord()
    {
        Register("syntax='proto3'; message Address {} message Customer {}", "PROTOBUF");
        _registry.Register("other", 1, 6, "message Invoice {}", "PROTOBUF");
        var customer = Encoded("{}") with { Schema = new(Message: "Customer") };
        var invoice = Bytes("000000000600");
        await ProduceAsync(strict: false, customer, customer, invoice, invoice);

        var finding = await RejectedAsync(Bytes("000000000500"));

        Assert.Contains("newest records are Invoice, Customer", finding);
        Assert.DoesNotContain("single records", finding);
    }

    [Fact]
    public async Task JsonSchema_FollowsItsReferences_AndHasNoInvalidExample()
    {
        _registry.Register("common", 1, 6, Pattern.Replace('\'', '"'), "JSON");
        Register("{'$ref':'common.json'}", "JSON");
        Extend("references", "[{'name':'common.json','subject':'common','version':1}]");

        Assert.Null((await SubjectAsync()).Example);
        Assert.StartsWith("'records[0].value.id' violates", await RejectedAsync(Encoded("{'id':''}")));
    }

    [Fact]
    public async Task RegistryThatIsDown_Warns_AndFailsAStrictRequest()
    {
        _registry.IsDown = true;

        Assert.StartsWith("Nothing was checked", (await ProduceAsync(strict: false, Bytes("01"))).Warning);
        var error = await Assert.ThrowsAsync<QuorateException>(() => ProduceAsync(strict: true, Bytes("01")));
        _registry.IsDown = false;

        Assert.Equal(ErrorCodes.SystemUnavailable, error.Code);
        Assert.Equal("0:1", (await ProduceAsync(strict: true, Bytes("01"))).Results[0].Position);
    }

    [Fact]
    public async Task Topic_ThatWasJustDeleted_IsNotFound()
    {
        await _kafka.ProduceAsync(_topic, 1);
        var invalid = Bytes("01") with { Partition = 9 };

        // The rejected request leaves the topic's layout in the cache.
        await _system.ActAsync(SystemActions.DeleteTopic, _topic, between: () => RejectedAsync(invalid));

        var error = await Assert.ThrowsAsync<QuorateException>(() => ProduceAsync(strict: false, Bytes("01")));
        Assert.Equal(ErrorCodes.NotFound, error.Code);
    }

    private static JsonElement Json(string text) => JsonElement.Parse(text.Replace('\'', '"'));

    private static NewRecord Encoded(string value) => new(Json(value)) { Schema = new() };

    private static NewRecord Bytes(string hex) =>
        new(JsonSerializer.SerializeToElement(Convert.FromHexString(hex)), Encoding: RecordEncodings.Base64);

    private void Register(string schema, string? type = null)
    {
        _registry.Register($"{_topic}-value", 1, 5, schema.Replace('\'', '"'), type);
        Extend("ruleSet", "{'domainRules':[{'type':'ENCRYPT','tags':['PII']}]}");
    }

    private void Extend(string member, string json)
    {
        var response = JsonNode.Parse(_registry.Responses["/schemas/ids/5"])!;
        response[member] = JsonSerializer.SerializeToNode(Json(json));
        _registry.Responses["/schemas/ids/5"] = response.ToJsonString();
    }

    private Task<SubjectVersion> SubjectAsync() =>
        gateways.Admin.GetTopicSubjectAsync(_system.Name, _topic, $"{_topic}-value");

    /// <param name="strict">True is the default, so the request then omits the member.</param>
    private Task<ProduceResponse> ProduceAsync(bool strict, params NewRecord[] records) =>
        gateways.Admin.ProduceBatchAsync(_system.Name, _topic, new(records) { Strict = strict ? null : false });

    private async Task<string> RejectedAsync(params NewRecord[] records)
    {
        var error = await Assert.ThrowsAsync<QuorateException>(() => ProduceAsync(strict: true, records));
        Assert.Equal(ErrorCodes.InvalidArgument, error.Code);
        return error.Message;
    }

    /// <summary>Applies one preview twice. Only the raw write is accepted.</summary>
    private async Task<IReadOnlyList<string>> FindingsAsync(string action, string target, SystemActionRequest request)
    {
        var raw = request with { Strict = false };
        var preview = await gateways.Admin.PreviewSystemActionAsync(_system.Name, action, target, raw);
        var error = await Assert.ThrowsAsync<QuorateException>(() => ApplyAsync(strict: null));
        Assert.Equal(ErrorCodes.InvalidArgument, error.Code);
        Assert.Equal(preview.Consequences, (await ApplyAsync(strict: false)).Consequences);
        if (action != SystemActions.Replay)
        {
            return preview.Consequences!;
        }

        Assert.StartsWith("The replay copies", preview.Consequences![0]);
        return [.. preview.Consequences.Skip(1)];

        Task<SystemPreview> ApplyAsync(bool? strict) => gateways.Admin.ActOnSystemAsync(
            _system.Name, action, target, request with { Preview = preview.Id, Strict = strict }, "a test");
    }
}
