using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Streaming;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A page and a tail find the same records, as they are stored and as they are shown.</summary>
public sealed class SearchFilterTests
{
    [Theory]
    [InlineData("""{"name": "M\u00fcller"}""", "MÜLLER", true)]
    [InlineData("""{"name": "M\u00fcller"}""", """M\u00fcller""", true)]
    [InlineData("""{"name": "M\u00fcller"}""", "\"name\":\"Müller\"", true)]
    [InlineData("""{"name":"Müller"}""", "\"name\": \"Müller\"", true)]
    [InlineData("""{"a" :  1}""", "\"a\" :  1", true)]
    [InlineData("""["\u4e2d\u6587 \ud83d\ude00"]""", "中文 😀", true)]
    [InlineData("""{"url":"a\/b\u002B1"}""", "a/b+1", true)]
    [InlineData("""{"body":"{\"name\":\"M\\u00fcller\"}"}""", "Müller", true)]
    [InlineData("""{"a":1,"a":"M\u00fcller", "cut""", "Müller", true)]
    [InlineData("\"M\\u00fcller\"", "Müller", true)]
    [InlineData("\0binary value", "AGJpbmFyeSB2", true)]
    [InlineData("\0binary value", "AGJ", false)]
    [InlineData("""{"phone":"+1"}""", "002B", false)]
    [InlineData("""{"name": "M\u00fcller"}""", "Muller", false)]
    public void Text_IsFoundInValuesKeysAndHeaders(string stored, string text, bool isFound)
    {
        var bytes = Encoding.UTF8.GetBytes(stored);
        RawRecord[] records = [new(0, null, bytes, []), new(0, bytes, [], []), new(0, null, null, [new("h", bytes)])];

        Assert.All(records, record => AssertFound(isFound, record, new(Text: text)));
    }

    [Theory]
    [InlineData("""{"name": "M\u00fcller"}""", "name=Müller", true)]
    [InlineData("""{"a": {"name": "M\u00fcller"}}""", """a={"name":"Müller"}""", true)]
    [InlineData("""{"a":1,"a":1,"id":7}""", "id=7", true)]
    [InlineData("""{"body":"{\"id\":7}"}""", "body.id=7", true)]
    [InlineData("""{"id":"\ud83d"}""", "id=7", false)]
    [InlineData("{broken", "id", false)]
    public void Field_IsFoundInAnyJson(string stored, string field, bool isFound) =>
        AssertFound(isFound, new(0, null, Encoding.UTF8.GetBytes(stored), []), new(Field: field));

    private static void AssertFound(bool isFound, RawRecord record, TailOptions options)
    {
        var page = new Inspection(Inspection.Messages, "t", null, null, options.Text, 1) { Options = options };
        page.Add("0:0", record.Value, record: record);

        Assert.Equal(isFound, page.Result("topic").Items.Count == 1);
        Assert.Equal(isFound, new TailSearch(options).Select(record, RecordFormat.ViewOf(record)) is not null);
    }
}
