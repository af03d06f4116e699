using System.Text.Json;
using Quorate.Dashboard.Components.Pages.Kafka;
using Quorate.Dashboard.Model.Records;
using Quorate.Dashboard.Tests.Fakes;
using static Quorate.Dashboard.Tests.Fakes.KafkaExamples;

namespace Quorate.Dashboard.Tests.Pages;

public class RecordBrowserTests : ConsoleContext
{
    private const string Earliest = "position=earliest&until=end";
    private const string Produce = $"POST {Root}/records/orders";

    [Fact]
    public void Tail_Paused_CountsNewRecordsAndShowsThemOnResume()
    {
        Gateway.Tail("newest=50", Message("0:1", Stored("0:0", "a", "first")));
        var page = Show("");
        Expect(page, "live", "0:0");

        Press(page, "records-pause");
        Gateway.Tail("position=0%3A1", Message("0:2", Stored("0:1", "b", "second")));

        Eventually(page, () => Assert.Equal("1 new", Find(page, "records-new").TextContent));
        Expect(page, "paused", "0:0");
        Press(page, "records-pause");
        Expect(page, "live", "0:1", "0:0");
    }

    [Fact]
    public void Records_ThatLookAlike_StayDistinct()
    {
        Gateway.Tail(Earliest, Last(
            Stored("0:0", new byte[] { 0xff }, null), Stored("0:1", new byte[] { 0xfe }, "null"),
            Stored("0:2", "0xFE", ""), Stored("0:3", null, "<b>x</b>")));

        var page = Show("&start=earliest");

        Expect(page, "complete", "0:0", "0:1", "0:2", "0:3");
        Assert.Equal(["binary0xFF", "binary0xFE", "0xFE"], All(page, "record-key").Select(key => string.Concat(key.TextContent.Split())));
        Assert.Equal("0:0", Line(Assert.Single(All(page, "record-tombstone"))).QuerySelector(".row")!.TextContent);
        Assert.Equal(["null", "<b>x</b>"], All(page, "record-value").Select(value => value.TextContent.Trim()));
    }

    [Fact]
    public void Records_WithASchema_ShowJsonOrTheBytesAndTheReason()
    {
        var bytes = new byte[] { 0, 0, 0, 0, 7, 0x41 };
        Gateway.Tail(Earliest, Last(
            Stored("0:0", "a", bytes) with { DecodedValue = new(JsonElement.Parse("""{"id":7}"""), null, SchemaTypes.Avro, "7", "Order") },
            Stored("0:1", "b", bytes) with { DecodedValue = new(null, "The registry is unreachable.", null, "7", null) }));
        var page = Show("&start=earliest");

        Expect(page, "complete", "0:0", "0:1");
        Assert.Equal("""{"id":7}""", Find(page, "record-value").TextContent.Trim());
        Navigate(All(page, "record")[1].GetAttribute("href")!);

        Assert.Contains("The registry is unreachable.", Find(page, "record-decode-error").TextContent);
        Assert.Contains("00 00 00 00 07 41", Find(page, "record-panel-value").TextContent);
    }

    [Fact]
    public void Search_Cancelled_KeepsItsProgressAndContinuesAtItsPosition()
    {
        Gateway.Tail("field=id%3D7&until=end", Message("0:40") with { Progress = new(40, 260, "0:300", false, 2, "0:3: unknown schema") });
        var page = Show("&field=id%3D7");
        Eventually(page, () => Assert.Equal("0 found, 40 of at most 300 scanned.", Find(page, "records-progress").TextContent));

        Press(page, "records-cancel");
        Expect(page, "cancelled");
        Gateway.Tail("position=0%3A40&field=id%3D7&until=0%3A300", Last(Stored("0:299", "k", """{"id":7}""")));
        Press(page, "records-more");

        Expect(page, "partial", "0:299");
        Assert.Contains("searched: 2. The last was 0:3", Find(page, "records-undecoded").TextContent);
    }

    [Fact]
    public void Search_WithMoreMatchesThanAPage_ShowsTheFirstAndIsNotComplete()
    {
        Gateway.Tail(Earliest, Last([.. Enumerable.Range(0, 120).Select(offset => Stored($"0:{offset}", null, "v"))]));
        var page = Show("&start=earliest");

        Expect(page, "more", [.. Enumerable.Range(0, 100).Select(offset => $"0:{offset}")]);
        Press(page, "records-more");
        Expect(page, "complete", [.. Enumerable.Range(0, 120).Select(offset => $"0:{offset}")]);
    }

    [Theory]
    [InlineData("2026-03-01 14:00")]
    [InlineData("2026-03-01 14:00:00.000 +00:00")]
    public void Form_WithATime_SeeksToIt(string time)
    {
        Gateway.Tail("from=2026-03-01T14%3A00%3A00.0000000%2B00%3A00&key=k&until=end", Last(Stored("0:5", "k", "v")));
        var page = Show("");

        Type(page, "records-start", time);
        Type(page, "records-key", "k");
        Submit(page, "records-form");

        Expect(page, "complete", "0:5");
        Assert.Contains("start=2026-03-01T14%3A00%3A00", Address);
    }

    [Fact]
    public void Search_WithoutTheTailCapability_ReadsPagesAndDoesNotResendATruncatedRecord()
    {
        var entry = new SystemEntry("0:9", null, "k", JsonSerializer.SerializeToElement("beginning"), "text", 20_000);
        Gateway.Answer("GET", $"{Root}/messages/orders?position=0&key=k&encoding=text&limit=100", new SystemEntries("topic", [], 5, "0:5", 10));
        Gateway.Answer("GET", $"{Root}/messages/orders?position=0%3A5&key=k&encoding=text&limit=100", new SystemEntries("topic", [entry], 5, null, 10));

        var page = Show("&key=k", SystemCapabilities.Produce);
        Expect(page, "complete", "0:9");
        Follow(page, "record");

        Assert.NotNull(Find(page, "record-truncated"));
        Assert.Contains("Disabled in the settings of events", Find(page, "record-resend").GetAttribute("title"));
        Assert.True(Find(page, "record-resend").HasAttribute("disabled"));
    }

    [Fact]
    public void Search_WhileAPartitionIsOffline_ReadsTheOthersAndNamesIt()
    {
        Gateway.Refuse("GET", $"{Root}/records/orders/tail?newest=50&encoding=text", FakeGateway.Problem(503, ErrorCodes.SystemUnavailable));
        Gateway.Answer("GET", $"{Root}/messages/orders?encoding=text&limit=50",
            new SystemEntries("topic", [new("0:9", null, null, JsonSerializer.SerializeToElement("v"), "text", 1)], 1, null, null)
            {
                Skipped = [new("orders:1", "The partition has no leader.")],
            });

        var page = Show("");

        Expect(page, "partial", "0:9");
        Assert.Contains("orders:1", Find(page, "skipped").TextContent);
    }

    [Fact]
    public void Search_ThatStopsAtAnOpenTransaction_IsPartial()
    {
        var last = Last();
        Gateway.Tail(Earliest,
            last with { Progress = last.Progress with { Unreached = "An open transaction hides the records from 0:1." } });

        var page = Show("&start=earliest");

        Expect(page, "partial");
        Assert.Contains("open transaction", Find(page, "records-warning").TextContent);
    }

    [Fact]
    public void Export_ThatOmitsRecords_Fails()
    {
        var last = Last(Stored("0:0", "a", "first"));
        Gateway.Tail(Earliest, last with { Progress = last.Progress with { Unreached = "An open transaction." } });
        JSInterop.SetupModule("./_content/Quorate.Dashboard/dashboard.js").Setup<string>("receive", _ => true)
            .SetResult("file");
        var page = Show("&start=earliest");
        Expect(page, "partial", "0:0");

        Press(page, "records-export");

        Eventually(page, () => Assert.Contains("Nothing was saved", Find(page, "records-export-error").TextContent));
    }

    [Fact]
    public void Resend_KeepsTheBytesThatWereNotEdited()
    {
        Gateway.Tail("position=1%3A4&partition=1&until=end", Last(Stored("1:4", new byte[] { 0xff }, """{"id": x}""") with
        {
            Headers = new Dictionary<string, string> { ["source"] = "shop" },
            RawHeaders = [new("trace", "AAE="), new("flag")],
        }));
        Gateway.Answer("POST", $"{Root}/records/orders", new ProduceResponse([new("1:300")], 0));
        var page = Show("&record=1:4");

        Press(page, "record-resend");
        Type(page, "produce-value", """{"id": 7}""");
        Submit(page, "confirm-dialog");

        Assert.Equal("1:300", Find(page, "produce-result").GetAttribute("data-key"));
        var sent = JsonSerializer.Deserialize<ProduceRequest>(Gateway.Requests.Single(each => each.Asked == Produce).Body!, ContractJson.Options)!.Records[0];
        Assert.Equal(("/w==", "base64", """{"id": 7}""", 1), (sent.Key?.GetString(), sent.KeyEncoding, sent.Value.GetString(), sent.Partition));
        Assert.Equal("shop", sent.Headers!["source"]);
        Assert.Equal([new("trace", "AAE="), new("flag")], sent.RawHeaders!);
    }

    [Fact]
    public void Produce_ThatTheBrokerRejects_ShowsTheErrorAndRetriesWithTheSameKey()
    {
        Gateway.Answer("POST", $"{Root}/records/orders", new ProduceResponse([new(null, "Timed out", MayBeWritten: true)], 1));
        var page = Show("");

        Press(page, "records-produce");
        Choose(page, "produce-value-encoding", "none");
        Submit(page, "confirm-dialog");
        Assert.Contains("may have been written", Find(page, "confirm-error").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(2, Gateway.Requests.Count(each => each.Asked == Produce)));
        var attempt = Assert.Single(Gateway.Requests.Where(each => each.Asked == Produce).DistinctBy(each => each.Headers[Headers.IdempotencyKey]));
        Assert.Contains("\"value\":null", attempt.Body);
        Assert.Empty(All(page, "produce-result"));
    }

    [Theory]
    [InlineData("&partition=first", "whole number")]
    [InlineData("&partition=0&start=1:5", "another partition")]
    public void Partition_ThatCannotApply_IsRejectedInsteadOfIgnored(string query, string error)
    {
        var page = Show(query);

        Assert.Contains(error, Find(page, "records-error").TextContent);
        Assert.DoesNotContain(Gateway.Requests, each => each.Asked.Contains("/tail"));
    }

    [Fact]
    public void Window_OfABusyTail_KeepsOnlyTheNewestRecords()
    {
        var (small, large) = (new RecordWindow(), new RecordWindow());

        small.Follow(Enumerable.Range(0, 600).Select(offset => new RecordItem(Stored($"0:{offset}", null, "v"))));
        large.Follow(Enumerable.Range(0, 10).Select(offset => new RecordItem(Stored($"0:{offset}", null, new string('v', 1 << 20)))));

        Assert.Equal((600L, "0:100"), (small.Total, small.Records.First().Position));
        Assert.Equal("0:3", large.Records.First().Position);
    }

    private static void Expect(IRenderedComponent<TopicPage> page, string state, params string[] positions) => Eventually(page, () =>
    {
        Assert.Equal(state, Find(page, "records-state").GetAttribute("data-state"));
        Assert.Equal(positions, All(page, "record").Select(row => row.TextContent));
    });

    private IRenderedComponent<TopicPage> Show(string query, params string[] allow)
    {
        Gateway.Attach(Kafka(allow is [] ? [SystemCapabilities.Tail, SystemCapabilities.Produce] : allow), Topic());
        return Open<TopicPage>("/queues/topic?system=events&topic=orders" + query);
    }
}
