namespace Quorate.Gateway.Tests.Compatibility;

public sealed class StoredFactsTests
{
    private const string Recorded = """{"items":[{"key":"a","revision":7,"session":null}]}""";

    [Theory]
    [InlineData("""{"items":[{"key":"a","revision":7,"session":null,"added":1}]}""", true)]
    [InlineData("""{"items":[{"name":"a","revision":7}]}""", true)]
    [InlineData("""{"items":[{"key":{"name":"a"},"version":{"revision":7}}]}""", true)]
    [InlineData("""{"keys":[{"key":"a","revision":7}]}""", true)]
    [InlineData("""{"items":[{"key":"a","revision":8,"previous":7}]}""", false)]
    [InlineData("""{"items":[{"key":"a","revision":7,"session":3}]}""", false)]
    [InlineData("""{"items":[{"key":"a"}]}""", false)]
    [InlineData("""{"items":[]}""", false)]
    [InlineData("""{"items":[{"key":"a","revision":7},{"key":"deleted","revision":2}]}""", false)]
    public void Response_MayChangeItsShape_ButNoValue(string today, bool isKept) =>
        Assert.Equal(isKept, StoredFacts.Lost(Recorded, today).Count == 0);
}
