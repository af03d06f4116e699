using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.OpenApi;

public sealed class SchemaCheckTests
{
    private const string Record = """{"type":"object","required":["a"],"properties":{"a":{"type":"integer"}}}""";
    private const string NullableRecord = $$"""{"oneOf":[{{Record}},{"type":"object","nullable":true,"enum":[null]}]}""";

    [Theory]
    [InlineData($$"""{"allOf":[{{Record}}],"nullable":true}""", """{"a":1}""", "null")]
    [InlineData($$"""{"type":"object","allOf":[{{Record}}],"nullable":true}""", """{"a":1}""", "null")]
    [InlineData(NullableRecord, "null", "{}")]
    [InlineData(NullableRecord, """{"a":1}""", """{"a":1,"b":2}""")]
    [InlineData("""{"type":"string","nullable":true,"enum":["a"]}""", "\"a\"", "null")]
    [InlineData("""{"type":"string","nullable":true,"x-extensible-enum":["a"]}""", "null", "\"b\"")]
    [InlineData("""{"not":{"enum":[null]}}""", "\"\"", "null")]
    [InlineData("""{"oneOf":[{"type":"number"},{"type":"integer"}]}""", "1.5", "1")]
    [InlineData("""{"anyOf":[{"type":"number"},{"type":"integer"}]}""", "1", "true")]
    public void Errors_FollowOpenApi30(string schema, string valid, string invalid)
    {
        var check = new SchemaCheck(ApiDescription.Committed);

        Assert.Empty(check.Errors(JsonElement.Parse(schema), JsonElement.Parse(valid)));
        Assert.NotEmpty(check.Errors(JsonElement.Parse(schema), JsonElement.Parse(invalid)));
    }
}
