using System.Text.Json;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Gateway.Tests.SchemaRegistry;

/// <summary>Validation against a JSON Schema, and its bounds. Single quotes stand for double quotes.</summary>
public sealed class JsonSchemaTests
{
    private const string Draft4 = "'$schema':'http://json-schema.org/draft-04/schema#'";
    private const string Draft7 = "'$schema':'http://json-schema.org/draft-07/schema#'";
    private const string Backtracking = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!";

    [Theory]
    [InlineData(
        "{'properties':{'id':{'pattern':'^o-[0-9]+$'}}}", "{'id':'o-1'}", "{'id':''}", "#/properties/id/pattern")]
    [InlineData("{'required':['a'],'if':{'required':['b']}}", "{'a':1}", "{}", "#/required")]
    [InlineData("{'maxLength':1,'not':{'type':'null'}}", "'\U0001F600'", "'e\u0301'", "#/maxLength")]
    [InlineData("{'oneOf':[{'type':'null'},{'type':'string'}]}", "'a'", "1", "#/oneOf")]
    [InlineData("{'patternProperties':{'^x':{}},'additionalProperties':false}", "{'x':1}", "{'y':1}", "#/additional")]
    [InlineData(
        "{'properties':{'default':{'const':{'default':1}}}}", "{'default':{'default':1}}", "{'default':{}}", "const")]
    [InlineData("{" + Draft4 + ",'minimum':1,'exclusiveMinimum':true}", "2", "1", "exclusiveMinimum")]
    [InlineData(
        "{" + Draft7 + ",'$ref':'#/definitions/a','maximum':0,'definitions':{'a':{'maximum':5}}}", "5", "6", "max")]
    [InlineData("{" + Draft7 + ",'items':[{'$id':'#/items/0','type':'integer'}]}", "[1.0,'a']", "['a']", "type")]
    [InlineData("{" + Draft7 + ",'dependencies':{'a':['b']}}", "{'a':1,'b':1}", "{'a':1}", "dependencies")]
    [InlineData("{'$ref':'#/definitions/a','maximum':0,'definitions':{'a':{'maximum':5}}}", "5", "6", "max")]
    [InlineData("{'required':['a'],'unevaluatedProperties':false}", "{'a':1}", "{}", "required")]
    [InlineData("{'$schema':'https://json-schema.org/draft/2020-12/schema','$ref':'common.json','maximum':0}",
        "0", "1", "maximum")]
    [InlineData("{'prefixItems':[{'type':'string','format':'email'}]}", "['a']", "[1]", "type")]
    [InlineData("{'type':'array','items':{'$ref':'#'}}", "[[[]]]", "[[1]]", "type")]
    [InlineData("{'$ref':'#/components/a','components':{'a':{'type':'null'}}}", "null", "1", "type")]
    [InlineData("{'$ref':'common.json#/$defs/id'}", "1", "'a'", "type")]
    [InlineData("{'$id':'http://shop.invalid/v1/a.json','items':{'$ref':'common.json'}}", "[1]", "['a']", "type")]
    [InlineData("{'$id':'urn:shop:order','$ref':'#/$defs/a','$defs':{'a':{'type':'null'}}}", "null", "1", "type")]
    [InlineData("{'$id':'order.json','type':'number','multipleOf':0.01}", "19.99", "1.001", "multipleOf")]
    [InlineData("{'type':'object','properties':{'v':{'type':'array','items':{'$ref':'#'}}},'$id':'o.json'}",
        "{'v':[{'v':[]}]}", "{'v':[[]]}", "type")]
    [InlineData("{'items':{'$ref':'#/definitions/a'},'definitions':{'a':{'type':'null'}},'$id':'urn:shop:o'}",
        "[null]", "[1]", "type")]
    [InlineData("{'$id':'o.json','properties':{'v':{'$ref':'#/definitions/a'}},'definitions':{'a':{'type':'null'}}}",
        "{'v':null}", "{'v':1}", "type")]
    public void Value_IsValid_OrNamesItsRule(string schema, string valid, string invalid, string rule)
    {
        Assert.Null(Validate(schema, valid));
        Assert.Matches($"^violates.*{rule}", Validate(schema, invalid)?.Rule);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("{'$ref':'#'}", "1")]
    [InlineData("{'allOf':[{'$ref':'#'},{'$ref':'#'}]}", "1")]
    [InlineData("{'$recursiveAnchor':true,'not':{'$recursiveRef':'#'}}", "1")]
    [InlineData("{'$ref':'#/x','x':{'not':{'$ref':'#/x'}}}", "1")]
    [InlineData("{'$ref':'#/const','const':{'not':{'$ref':'#/const'}}}", "1")]
    [InlineData("{'pattern':'^(a|aa)+$'}", "'" + Backtracking + "'")]
    [InlineData("{'additionalProperties':false,'patternProperties':{'^(a|aa)+$':{}}}", "{'" + Backtracking + "':1}")]
    public void EndlessWork_IsReportedAsUnchecked(string schema, string value) =>
        Assert.StartsWith("was not checked", Validate(schema, value)?.Rule);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(2000, "NEXT")]
    [InlineData(60, "{'allOf':[NEXT,NEXT]}")]
    public void ChainOfReferences_IsBounded(int length, string link)
    {
        var links = Enumerable.Range(0, length)
            .Select(i => $"'d{i}':" + link.Replace("NEXT", $"{{'$ref':'#/$defs/d{i + 1}'}}"));
        var schema = $"{{'$ref':'#/$defs/d0','$defs':{{{string.Join(',', links)},'d{length}':true}}}}";

        Assert.StartsWith("was not checked", Validate(schema, "1")?.Rule);
    }

    [Fact]
    public void ReferenceToAUrl_IsNotFetched()
    {
        using var server = new StubSchemaRegistry();

        Assert.StartsWith("was not checked", Validate($"{{'$ref':'{server.Url}/a.json'}}", "1")?.Rule);
        Assert.Empty(server.Requests);
    }

    private static RecordFault? Validate(string schema, string value)
    {
        var common = new SchemaSource(
            "common.json", """{"$id":"http://other.invalid/c","$defs":{"id":{"type":"integer"}},"$ref":"#/$defs/id"}""");
        return new JsonRecordSchema(schema.Replace('\'', '"'), common)
            .Validate(JsonElement.Parse(value.Replace('\'', '"')), Eventually.Deadline);
    }
}
