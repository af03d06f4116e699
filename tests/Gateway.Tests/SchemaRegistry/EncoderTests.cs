using System.Text.Json;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>What the encoders accept and reject. Apostrophes stand for quotation marks.</summary>
public sealed class EncoderTests
{
    private const string Decimal = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private const string Millis = "{'type':'long','logicalType':'timestamp-millis'}";

    [Theory]
    [InlineData("'long'", "9223372036854775807", "FEFFFFFFFFFFFFFFFF01")]
    [InlineData("'int'", "1.0e1", "14")]
    [InlineData("'float'", "0.1", "CDCCCC3D")]
    [InlineData("'float'", "0.10000000149011612", "CDCCCC3D")]
    [InlineData("'double'", "-0", "0000000000000080")]
    [InlineData("['null','string']", "{'string':'a'}", "020261")]
    [InlineData("['long','string']", "'5'", "020235")]
    [InlineData("['int','long']", "4294967296", "028080808020")]
    [InlineData($"['null',{Decimal}]", "-1.50", "0204FF6A")]
    [InlineData(Millis, "'1970-01-01T01:00:00.001+01:00'", "02")]
    [InlineData(Millis, "1", "02")]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "'00:00:00.002'", "04")]
    [InlineData(
        "{'type':'fixed','name':'D','size':12,'logicalType':'duration'}", "'P1M2DT0.003S'", "010000000200000003000000")]
    public void Avro_EncodesAValue(string type, string json, string hex) => Assert.Equal(hex, Avro(type, json));

    [Theory]
    [InlineData("'int'", "2147483648", ".f must be an integer from -2147483648 to 2147483647")]
    [InlineData("'long'", "1.5", ".f must be an integer")]
    [InlineData("'long'", "1e999", ".f must be an integer")]
    [InlineData("'float'", "16777217", ".f would be rounded to 16777216 as a float")]
    [InlineData("'float'", "1e-60", ".f would be rounded to 0")]
    [InlineData("'double'", "9007199254740993", ".f would be rounded")]
    [InlineData("'string'", "5", ".f must be a string")]
    [InlineData("'bytes'", "'some text'", ".f must be bytes in base64")]
    [InlineData("{'type':'fixed','name':'F','size':2}", "'AA=='", ".f must be exactly 2 bytes")]
    [InlineData("{'type':'enum','name':'E','symbols':['A'],'default':'A'}", "'a'", ".f must be one of A")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "'7'", ".f must be a UUID")]
    [InlineData(Decimal, "'1.234'", ".f must be a decimal with at most 2 digits after")]
    [InlineData(Decimal, "100", ".f must be a decimal with at most 2 digits before")]
    [InlineData(Millis, "'2026-05-01T12:30:00.0001Z'", ".f has more fractional digits")]
    [InlineData(Millis, "'2026-05-01T12:30:00'", ".f must be a time with a zone")]
    [InlineData("{'type':'int','logicalType':'date'}", "'2026-02-30'", ".f must be a date")]
    [InlineData("['int','long']", "5", ".f fits several branches of its union: int, long")]
    [InlineData("['int',{'type':'map','values':'int'}]", "{'int':5}", ".f fits several branches")]
    [InlineData("['int','string']", "true", ".f fits no branch")]
    [InlineData("{'type':'array','items':['null','R']}", "[null,{'g':1}]", ".f[1].g is not a field of R")]
    [InlineData("{'type':'map','values':'R'}", "{'k':{}}", ".f.k.f is required")]
    public void Avro_NamesAnInvalidField(string type, string json, string error) =>
        Assert.StartsWith(error, Avro(type, json));

    [Theory]
    [InlineData("int32 b = 2; int32 a = 1; string c = 3;", "{'b':-1,'c':'','a':1}", "080110FFFFFFFFFFFFFFFFFF01")]
    [InlineData("optional int32 a = 1; M m = 2;", "{'a':0,'m':null}", "0800")]
    [InlineData(
        "repeated int32 a_b = 1; repeated int32 c = 2 [packed = false];", "{'aB':[1,2],'c':[3]}", "0A0201021003")]
    [InlineData("map<bool, E> a = 1; enum E { option allow_alias = true; X = 0; Y = 0; }", "{'a':{'true':'Y'}}",
        "0A0408011000")]
    [InlineData("confluent.type.Decimal a = 1;", "{'a':'1.50'}", "0A080A02009610031802")]
    [InlineData("google.protobuf.FieldMask a = 1;", "{'a':'xY,x_y'}", "0A0A0A03785F790A03785F79")]
    [InlineData("google.protobuf.FieldMask a = 1;", "{'a':'x,y'}", "0A060A01780A0179")]
    public void Protobuf_EncodesAsGeneratedCodeDoes(string fields, string json, string hex) =>
        Assert.Equal(hex, Proto(fields, json));

    [Theory]
    [InlineData("uint64 a = 1;", "{'a':-1}", ".a must be an integer from 0 to 18446744073709551615")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "{'a':1,'b':2}", ".b excludes 'a'")]
    [InlineData("int32 a_b = 1;", "{'a_b':1,'aB':1}", ".aB is given twice")]
    [InlineData("map<int32, M> a = 1;", "{'a':{'1':{},'01':{}}}", ".a.01 is given twice")]
    [InlineData("repeated M a = 1;", "{'a':[{'b':1}]}", ".a[0].b is not a field of M")]
    [InlineData("repeated string a = 1;", "{'a':[null]}", ".a[0] must be a string")]
    [InlineData("required int32 a = 1;", "{}", ".a is required")]
    [InlineData("E a = 1; enum E { X = 0; }", "{'a':'x'}", ".a must be one of X")]
    [InlineData("other.Missing a = 1;", "{'a':{}}", ".a has the type other.Missing")]
    [InlineData("google.protobuf.Struct a = 1;", "{'a':{'n':9007199254740993}}", ".a.n would be rounded")]
    [InlineData("google.protobuf.Duration a = 1;", "{'a':'0.0000000001s'}", ".a must be a duration")]
    [InlineData("int32 a = 1;", "{'@unknown':'CAE='}", ".@unknown must be the encoding of fields")]
    [InlineData("M a = 1 [features.message_encoding = DELIMITED];", "{}", " cannot be encoded")]
    public void Protobuf_NamesAnInvalidField(string fields, string json, string error) =>
        Assert.StartsWith(error, Proto(fields, json));

    [Fact]
    public void Encoding_IsBounded()
    {
        // Each level can be either of two records, so trying all branches would take 2^30 steps.
        const string Either = "['null','R',{'type':'record','name':'S','fields':[{'name':'f','type':['null','R','S']}]}]";
        var nested = string.Concat(Enumerable.Repeat("{'f':", 30)) + "5" + new string('}', 30);

        Assert.Contains("exceeds the limit", Avro(Either, nested));
        Assert.Contains("levels deep", Encode(new AvroSchema([new("", RecordOf("'R','default':{}"))], new()), "{}"));
        Assert.Contains("exceeds the limit", Avro("{'type':'array','items':{'type':'fixed','name':'F','size':1000,'logicalType':'decimal'}}", $"[{string.Join(',', new int[999])}]"));
    }

    [Fact]
    public void JsonSchema_HasAnExampleWithItsRequiredValues()
    {
        const string Schema = """
            { "required": ["id"], "$defs": { "n": { "type": "integer", "minimum": 1 } },
              "properties": { "id": { "$ref": "#/$defs/n" }, "kind": { "enum": ["a"] }, "tags": { "type": "array" } } }
            """;
        using var json = new BoundedJson(1000);

        new JsonRecordSchema(Schema).WriteExample(null, json);

        Assert.Equal("""{"id":1,"kind":"a","tags":[]}""", json.ToElement().GetRawText());
    }

    [Theory]
    [InlineData("{'@map':{'@string':'x'}}")]
    [InlineData("{'@map':{'string':'x'}}")]
    public void Map_WhoseKeyNamesABranch_IsShownExactly(string json)
    {
        const string Union = "['null','string',{'type':'map','values':'string'}]";
        var write = new AvroSchema([new("", RecordOf(Union))], new()).Select(new(default)).Write;
        using var plain = new BoundedJson(BoundedJson.MaxCost);
        using var exact = new BoundedJson(BoundedJson.MaxCost) { IsExact = true };

        write(Convert.FromHexString(Avro(Union, json)), plain);
        write(Convert.FromHexString(Avro(Union, json)), exact);

        Assert.True(plain.NeedsExact);
        Assert.Equal(json.Replace('\'', '"'), exact.ToElement().GetProperty("f").GetRawText());
    }

    private static string RecordOf(string type) =>
        $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type}}}]}}".Replace('\'', '"');

    private static string Avro(string type, string json) =>
        Encode(new AvroSchema([new("", RecordOf(type))], new()), $"{{'f':{json}}}");

    private static string Proto(string fields, string json) =>
        Encode(new ProtoSchema([new("", $"syntax = 'proto3'; message M {{ {fields} }}")], new()), json);

    /// <returns>The bytes in hexadecimal, or else the field and its error.</returns>
    private static string Encode(IRecordSchema schema, string json)
    {
        var walk = new ValueWalk(RegistryDecoder.BudgetFor(json.Length));
        try
        {
            return Convert.ToHexString(schema.Encode(JsonElement.Parse(json.Replace('\'', '"')), null, walk).Data);
        }
        catch (InvalidDataException error)
        {
            return $"{walk.Path} {error.Message}";
        }
    }
}
