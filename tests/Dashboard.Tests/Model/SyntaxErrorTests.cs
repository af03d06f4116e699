using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class SyntaxErrorTests
{
    [Theory]
    [InlineData("{\"a\": x}", "1:7")]
    [InlineData("{\n\"水ø\": x}", "2:7")]
    [InlineData("[1]", null)]
    public void Json_Position_CountsCharacters(string text, string? position) => Assert.Equal(position, new JsonText(text).Error);

    [Theory]
    [InlineData("function run() {\n  return 1 +;\n}", "2:13")]
    [InlineData("function run() { return 1; }", null)]
    public void Script_Position_IsThatOfTheFirstError(string source, string? position) => Assert.Equal(position, ScriptSyntax.ErrorIn(source)?.At);

    [Fact]
    public void Script_NestedTooDeeply_IsLeftToTheGateway() => Assert.Null(ScriptSyntax.ErrorIn(new string('[', 50_000) + new string(']', 50_000)));
}
