using System.Net;
using System.Text.Json;

namespace Quorate.Gateway.Tests.Streaming;

/// <summary>Tails with an end, and the filters of the messages route.</summary>
[Collection(RecordGateways.Name)]
public sealed class SearchTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    [Fact]
    public async Task Search_ReportsItsProgress_AndEndsWhereTheTopicEndedAtItsStart()
    {
        await ProduceAsync(0, [.. Enumerable.Repeat("hay", 450), "needle"]);
        await ProduceAsync(1, "hay");
        var messages = new List<TailMessage>();

        await foreach (var message in First.TailRecordsAsync(Events, Topic, new(Text: "needle", Until: TailOptions.End), Deadline))
        {
            messages.Add(message);
            await ProduceAsync(1, "a later needle");
        }

        Assert.Equal("needle", ValuesOf(messages.SelectMany(message => message.Records)));
        Assert.Equal(new(0, 452, "0:451,1:1", false, 0, null), messages[0].Progress);
        Assert.Equal(new(452, 0, "0:451,1:1", true, 0, null), messages[^1].Progress);
    }

    [Fact]
    public async Task Tail_StartsAtTheNewest_AndEndsAtAPosition_WithExactBytes()
    {
        await ProduceAsync(0, "a", "b", "{ \"c\": 1 }", "d");

        var messages = First.TailRecordsAsync(Events, Topic, new(Newest: 3, Until: "0:3", Encoding: RecordEncodings.Text), Deadline);

        Assert.Equal(["b", "{ \"c\": 1 }"], await messages.SelectMany(message => message.Records).Select(record => record.Value?.GetString()).ToListAsync());
    }

    [Fact]
    public async Task Messages_AreFilteredByKeyHeaderAndField_AndBinaryKeysStayDistinct()
    {
        (await Api.PostAsync(Route, """
            {"records":[
              {"partition":0,"key":"AAAAAAAAAMg=","keyEncoding":"base64","value":"x"},
              {"partition":0,"key":"AAAAAAAAAMk=","keyEncoding":"base64","value":"x"},
              {"partition":0,"value":{"n":70},"headers":{"h":"a=b"}},
              {"partition":0,"value":{"n":7},"headers":{"h":"a"}}]}
            """)).Ok();

        var binary = Assert.Single((await First.SearchSystemMessagesAsync("closed", Topic, key: "AAAAAAAAAMk=")).Items);
        var byHeader = Assert.Single((await First.SearchSystemMessagesAsync("closed", Topic, header: "h=a=b")).Items);
        var byField = Assert.Single((await First.SearchSystemMessagesAsync("closed", Topic, header: "h", field: "n=7", encoding: "text")).Items);

        Assert.Equal(("0:1", "AAAAAAAAAMk=", "0:2"), (binary.Position, binary.KeyBase64, byHeader.Position));
        Assert.Equal(("0:3", JsonValueKind.String), (byField.Position, byField.Value.ValueKind));
        (await Api.GetAsync(Routes.OfSystem(Events, "messages", Topic) + "?field==7")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "field");
    }

    [Fact]
    public async Task Message_ThatIsSentBack_IsStoredExactly_OrRejectedAsTruncated()
    {
        (await Api.PostAsync(Route, $$$"""
            {"records":[
              {"partition":0,"key":"AAAAAAHIAQ==","keyEncoding":"base64","value":"null",
               "headers":{"a":"text"},"rawHeaders":[{"name":"b","base64":"AP8="}]},
              {"partition":0,"value":"{{{new string('x', 20_000)}}}"},
              {"partition":0,"value":"x","headers":{"trace":"{{{new string('x', 600)}}}"}}]}
            """)).Ok();
        var shown = (await First.SearchSystemMessagesAsync(Events, Topic, "0:0")).Items;

        var sent = (await SendAsync(shown[0])).Ok();

        Assert.Empty(sent.Headers.Warning);
        var copies = (await First.SearchSystemMessagesAsync(Events, Topic, header: "a")).Items;
        var copy = Assert.Single(copies, each => each.Position != shown[0].Position);
        Assert.Equal(("AAAAAAHIAQ==", false, 4), (copy.KeyBase64, copy.IsTombstone, copy.Bytes));
        Assert.Equal([new("b", "AP8=")], copy.RawHeaders!);
        (await SendAsync(shown[1])).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "records[0].value");
        (await SendAsync(shown[2])).Problem(
            HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "records[0].headers.trace");

        Task<Answer> SendAsync(SystemEntry entry) =>
            Api.PostAsync(Route, JsonSerializer.Serialize(new { records = new[] { entry } }, ContractJson.Options));
    }

    [Theory]
    [InlineData("until=soon", "until")]
    [InlineData("until=7:1", "until")]
    [InlineData("until=end&to=2026-05-01", "to")]
    [InlineData("newest=0", "newest")]
    [InlineData("newest=1&position=earliest", "newest")]
    [InlineData("encoding=avro", "encoding")]
    public async Task InvalidOption_IsAnErrorResponse(string query, string field) =>
        (await Api.GetAsync($"{Route}/tail?{query}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
}
