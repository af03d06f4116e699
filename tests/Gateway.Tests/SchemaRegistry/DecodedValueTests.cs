using Google.Protobuf;
using Google.Protobuf.Reflection;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>A decoded value is right, or the record has the reason why it stays bytes.</summary>
public sealed class DecodedValueTests : RegistryTestBase
{
    private const string Decimal = """{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}""";
    private const string Proto3 = """syntax = "proto3"; """;
    private const string Edition = """edition = "2023"; """;
    private const string Implicit = "option features.field_presence = IMPLICIT;";
    private const string Entries =
        Proto3 + "message M { repeated TagsEntry tags = 1; message TagsEntry { string key = 1; int32 value = 2; } }";

    private const string OrderText =
        Proto3 + "message Order { map<string,string> tags = 1; message Paid { string card = 1; } message Refunded { string reason = 1; } }";

    [Theory]
    [InlineData(Decimal, "04E2", "\"12.50\"")]
    [InlineData(Decimal, "05", "\"0.05\"")]
    [InlineData("""{"type":"int","logicalType":"timestamp-millis"}""", "06", "3")]
    [InlineData("""{"type":"long","logicalType":"date"}""", "06", "3")]
    [InlineData("""{"type":"int","logicalType":"time-micros"}""", "06", "3")]
    [InlineData("""{"type":"bytes","logicalType":"decimal","precision":1,"scale":2}""", "05", "\"BQ==\"")]
    public async Task Avro_HasTheValueThatTheSpecificationRequires(string schema, string data, string json)
    {
        Registry.Add(1, schema);

        Assert.Equal(json, await ShownAsync(Id + data));
    }

    [Fact]
    public async Task TopLevelDecimal_ThatHasTwoReadings_NamesBoth()
    {
        Registry.Add(1, Decimal);

        Assert.EndsWith("5.17 if the producer omitted its length, and 0.05 if it wrote it.", await ShownAsync(Id + "0205"));
    }

    [Theory]
    [InlineData(Edition + Implicit + "message M { int32 a = 1; int32 b = 2 [features.field_presence = EXPLICIT]; }", "", """{"a":0}""")]
    [InlineData(Edition + "message M { int32 a = 1; int32 b = 2 [deprecated = true, features.field_presence = IMPLICIT]; }", "", """{"b":0}""")]
    [InlineData(Edition + "message M { int32 a = 1; } option features = { field_presence: IMPLICIT };", "", """{"a":0}""")]
    [InlineData(Entries, "0A050A01611001", """{"tags":{"a":1}}""")]
    [InlineData(Entries, "0A050A016110010A050A01611002", """{"tags":[{"key":"a","value":1},{"key":"a","value":2}]}""")]
    [InlineData(Proto3 + "package a\n.b; message M { M\n.L l = 1; map<string, a. b.M /**/ .L> m = 2; message L {} }", "0A00", """{"l":{},"m":{}}""")]
    [InlineData(Proto3 + "message M { confluent.type.Variant v = 1; }", "0A030A0101", """{"v":{"metadata":"AQ==","value":""}}""")]
    [InlineData(Proto3 + "message M { google.protobuf.SourceContext c = 1; }", "0A030A0161", """{"c":{"file_name":"a"}}""")]
    [InlineData(Proto3 + "message M { google.type.Month m = 1; }", "0802", """{"m":"FEBRUARY"}""")]
    [InlineData(Proto3 + "message M { a.Missing a = 1; repeated a.Missing b = 2; }", "", """{"b":[]}""")]
    [InlineData(Proto3 + "message M { int32 a = 1; }", "08010802", """{"a":2}""")]
    public async Task Protobuf_HasTheValueThatTheSpecificationRequires(string schema, string data, string json)
    {
        Registry.Add(1, schema, "PROTOBUF");

        Assert.Equal(json, await ShownAsync(Id + "00" + data));
    }

    [Theory]
    [InlineData("/schemas/ids/1")]
    [InlineData("/schemas/ids/1?subject=t-value&format=serialized")]
    public async Task MessageIndexes_CountMapEntries_IfTheRegistryHasTheDescriptor(string path)
    {
        var file = FileDescriptorProto.Parser.ParseJson("""
            {"syntax":"proto3","messageType":[{"name":"Order",
              "field":[{"name":"tags","number":1,"label":"LABEL_REPEATED","typeName":".Order.TagsEntry"}],"nestedType":[
              {"name":"TagsEntry","options":{"mapEntry":true},"field":[
                {"name":"key","number":1,"type":"TYPE_STRING"},{"name":"value","number":2,"type":"TYPE_STRING"}]},
              {"name":"Paid","field":[{"name":"card","number":1,"type":"TYPE_STRING"}]},
              {"name":"Refunded","field":[{"name":"reason","number":1,"type":"TYPE_STRING"}]}]}]}
            """);
        Registry.Add(1, OrderText, "PROTOBUF");
        Respond(path, new { schemaType = "PROTOBUF", schema = file.ToByteString().ToBase64() });

        Assert.Equal("""{"card":"a"}""", await ShownAsync(Id + "040002" + "0A0161"));
        Assert.Contains("entry type of a map", await ShownAsync(Id + "040000" + "0A0161"));
    }

    /// <summary>The first descriptor is Karapace's. The second is not valid, and null is HTTP 500.</summary>
    [Theory]
    [InlineData("""
        {"syntax":"proto3","messageType":[{"name":"Order",
          "field":[{"name":"tags","number":1,"label":"LABEL_OPTIONAL","typeName":"map<string, string>"}],"nestedType":[
          {"name":"Paid","field":[{"name":"card","number":1,"label":"LABEL_OPTIONAL","type":"TYPE_STRING"}]},
          {"name":"Refunded","field":[{"name":"reason","number":1,"label":"LABEL_OPTIONAL","type":"TYPE_STRING"}]}]}]}
        """)]
    [InlineData("""{"publicDependency":[3]}""")]
    [InlineData(null)]
    public async Task Descriptor_ThatIsMissingOrInconsistent_FallsBackToTheText(string? descriptor)
    {
        Registry.IsKarapace = descriptor is null;
        var references = new[] { new { name = "money.proto", subject = "money", version = 1 } };
        Respond("/schemas/ids/1", new { schemaType = "PROTOBUF", schema = OrderText, references });
        Registry.Register("money", 1, 2, Proto3 + "message Money {}", "PROTOBUF");
        var schema = FileDescriptorProto.Parser.ParseJson(descriptor ?? "{}").ToByteString().ToBase64();
        Respond("/schemas/ids/1?subject=t-value&format=serialized", new { schemaType = "PROTOBUF", schema });

        Assert.Equal("""{"tags":{"a":"","b":""}}""", await ShownAsync(Id + "00" + "0A030A01610A030A0162"));
        Assert.Equal("""{"card":"a"}""", await ShownAsync(Id + "040000" + "0A0161"));
        Assert.Contains("can mean Order.Paid or Order.Refunded", await ShownAsync(Id + "040002" + "0A0161"));
        Assert.Equal("""{"reason":"a"}""", await ShownAsync(Id + "040004" + "0A0161"));
    }

    [Theory]
    [InlineData("a.Missing", "0A0161", "the type a.Missing")]
    [InlineData("google.protobuf.Timestamp", "0A030A0161", "wire type")]
    public async Task Field_ThatCannotBeRead_IsAnError_AndASearchCountsIt(string type, string data, string reason)
    {
        Registry.Add(1, Proto3 + $"message M {{ {type} a = 1; }}", "PROTOBUF");
        var filter = new RecordFilter(new(Field: "a.b=1"));

        var value = await ValueAsync(Decoder(), Id + "00" + data);

        Assert.Contains(reason, value.Error);
        Assert.False(filter.Matches(new RawRecord(0, null, [], []), new DecodedRecord(null, value, 0)));
        Assert.Equal(1, filter.Undecoded);
    }

    [Fact]
    public async Task Descriptor_ThatIsTooDeep_IsAnError()
    {
        var message = new DescriptorProto { Name = "A" };
        for (var depth = 0; depth < 200; depth++)
        {
            message = new() { Name = "A", NestedType = { message } };
        }

        Registry.Add(1, new FileDescriptorProto { MessageType = { message } }.ToByteString().ToBase64(), "PROTOBUF");

        Assert.Contains("cannot be used", await ShownAsync(Id + "00"));
    }

    [Fact]
    public async Task File_ThatOnlyImportsPublicly_HasTheMessagesOfTheImportedFile()
    {
        var references = new[] { new { name = "order.proto", subject = "order", version = 1 } };
        Respond("/schemas/ids/1", new { schemaType = "PROTOBUF", schema = Proto3 + "import public \"order.proto\";", references });
        Respond("/subjects/order/versions/1", new { schema = Proto3 + "message Order { int32 id = 1; }" });

        Assert.Equal("""{"id":7}""", await ShownAsync(Id + "000807"));
    }

    [Fact]
    public async Task ZeroValues_OfSparseMessages_DoNotUseUpTheBudget()
    {
        var fields = string.Concat(Enumerable.Range(1, 20).Select(number => $"int32 measurement_{number} = {number};"));
        Registry.Add(1, Proto3 + $"message M {{ repeated Item items = 1; }} message Item {{ {fields} }}", "PROTOBUF");

        var decoded = await ValueAsync(Decoder(), Id + "00" + string.Concat(Enumerable.Repeat("0A020807", 300)));

        Assert.Null(decoded.Error);
        Assert.Equal(300, decoded.Json!.Value.GetProperty("items").GetArrayLength());
    }

    [Theory]
    [InlineData("price=12.5", true)]
    [InlineData("price=12.500", true)]
    [InlineData("price=125", false)]
    [InlineData("version=1.10", true)]
    [InlineData("version=1.1", false)]
    public async Task Search_ComparesDecimalsAsNumbers_AndStringsAsText(string field, bool isFound)
    {
        Registry.Add(1, $$"""
            {"type":"record","name":"R","fields":[{"name":"price","type":{{Decimal}}},{"name":"version","type":"string"}]}
            """);
        var value = await ValueAsync(Decoder(), Id + "0404E2" + "08312E3130");
        var record = RecordFormat.ViewOf(new RawRecord(0, null, [], [])) with { DecodedValue = value };

        Assert.Equal(isFound, new RecordFilter(new(Field: field)).Matches(new RawRecord(0, null, [], []), record));
    }
}
