using System.Net;
using System.Text.Json;
using Confluent.Kafka;
using Quorate.Gateway.Tests.CliCommands;

namespace Quorate.Gateway.Tests.Streaming;

[Collection(RecordGateways.Name)]
public sealed class ProduceTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    [Fact]
    public async Task EveryForm_IsStoredAsItsBytes_AndSurvivesAResend()
    {
        var produced = await Api.PostAsync(Route, """
            {"records":[
              {"partition":1,"key":"k","value":"7","headers":{"a":"é"}},
              {"partition":1,"value":{"id":1234567890123456789}},
              {"partition":1,"key":"AMg=","keyEncoding":"base64","value":"/w==","encoding":"base64","rawHeaders":[{"name":"b","base64":"AA=="},{"name":"b"}]},
              {"partition":1,"key":"k","value":null},
              {"partition":1,"value":""}]}
            """);
        Assert.Equal("1:0 1:1 1:2 1:3 1:4", string.Join(' ', produced.Ok()["results"].EnumerateArray().Select(result => result.GetProperty("position"))));

        var records = await TailAsync(new("earliest"), 5);
        Assert.Equal(["text", "json", "base64", null, "text"], records.Select(record => record.Encoding));
        (await Api.PostAsync(Route, JsonSerializer.Serialize(new { records }, ContractJson.Options))).Ok();

        using var library = Library();
        library.Assign(new TopicPartitionOffset(Topic, 1, 0));
        string[] stored = ["6B 37 a=C3A9", $"- {Hex("""{"id":1234567890123456789}"""u8.ToArray())} ", "00C8 FF b=00,b=-", "6B - ", "-  "];
        Assert.Equal(stored.Concat(stored), Enumerable.Range(0, 10).Select(_ => library.Consume(Deadline).Message).Select(each =>
            $"{Hex(each.Key)} {Hex(each.Value)} {string.Join(',', each.Headers.Select(header => $"{header.Key}={Hex(header.GetValueBytes())}"))}").ToList());

        static string Hex(byte[]? bytes) => bytes is null ? "-" : Convert.ToHexString(bytes);
    }

    [Theory]
    [InlineData("""{"key":"k"}""", "records[1].value")]
    [InlineData("""{"value":"*","encoding":"base64"}""", "records[1].value")]
    [InlineData("""{"value":7,"encoding":"text"}""", "records[1].value")]
    [InlineData("""{"value":"v","encoding":"hex"}""", "records[1].encoding")]
    [InlineData("""{"value":"v","partition":2}""", "records[1].partition")]
    public async Task InvalidRecord_IsNamed_AndNothingIsWritten(string record, string field)
    {
        var answer = await Api.PostAsync(Route, $$"""{"records":[{"value":"v","partition":0},{{record}}]}""");

        answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        Assert.Equal(0, End(0));
    }

    [Fact]
    public async Task TooManyRecords_AndAMissingTopic_AreRejected()
    {
        await GuardedFixture.RefusedAsync(ErrorCodes.PayloadTooLarge, ProduceAsync(0, [.. Enumerable.Repeat("v", 1001)]));
        await GuardedFixture.RefusedAsync(ErrorCodes.NotFound, First.ProduceRecordsAsync(Events, "no topic", Texts(0, "v")));
    }

    [Fact]
    public async Task ConcurrentRetries_OnTwoGateways_WriteOnce()
    {
        var retries = await Task.WhenAll(new[] { First, Second, First }.Select(client => client.ProduceRecordsAsync(Events, Topic, Texts(0, "a", "b"), Topic)));

        Assert.All(retries, retry => Assert.Equal([new("0:0"), new("0:1")], retry.Results));
        await GuardedFixture.RefusedAsync(ErrorCodes.IdempotencyKeyReused, Second.ProduceRecordsAsync(Events, Topic, Texts(0, "c"), Topic));
        Assert.Equal(2, End(0));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task RetriedPublishAction_WritesOnce()
    {
        var preview = await First.PreviewSystemActionAsync(Events, SystemActions.Publish, Topic, new(Value: "v"));
        for (var i = 0; i < 2; i++)
        {
            var route = Routes.OfSystem(Events, "actions", SystemActions.Publish, Topic);
            (await Api.PostAsync(route, $$"""{"value":"v","preview":"{{preview.Id}}"}""", ("X-Reason", "a test"), ("Idempotency-Key", Topic))).Ok();
        }

        Assert.Equal(1, End(0) + End(1));
    }

    [Fact]
    public async Task EachOperation_NeedsAllow_AndAGrantForTheTopic()
    {
        await First.PutRoleAsync("one-topic", [new(AccessAreas.Systems, AccessLevels.Write, $"{Events}/{Topic[..^4]}")]);
        await First.PutRoleAsync("same-prefix", [new(AccessAreas.Data, AccessLevels.Write, $"{Events}/")]);
        await First.PutAccountAsync("limited", ["one-topic", "same-prefix"]);
        var limited = Gateways.At(Gateways.First, (await First.IssueTokenAsync("limited")).Token);

        Assert.Equal(0, (await limited.ProduceRecordsAsync(Events, Topic, Texts(0, "v"))).Failed);
        await Eventually.HoldsAsync(async () =>
            (await First.ListAuditAsync()).Items.Any(entry => entry is { OperationId: "produceRecords", Account: "limited", Result: "done" }));
        var denied = new[] { (First, "closed", Topic, ErrorCodes.ActionNotAllowed), (limited, Events, "other", ErrorCodes.Forbidden) };
        foreach (var (client, system, topic, code) in denied)
        {
            await GuardedFixture.RefusedAsync(code, client.ProduceRecordsAsync(system, topic, Texts(0, "v")));
            await GuardedFixture.RefusedAsync(code, client.ConsumeRecordsAsync(system, topic, new("g")));
            await GuardedFixture.RefusedAsync(code, client.AckRecordsAsync(system, topic, "0~0:0~0:1~g"));
            await GuardedFixture.RefusedAsync(code, client.TailRecordsAsync(system, topic).FirstAsync().AsTask());
        }
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task CommandLine_ListsProducesConsumesAndTails()
    {
        using var shell = new Shell(Gateways.First);

        var outcome = await shell.RunAsync($"""
            printf 'é\r\n007\n' | quorate system produce events {Topic} --partition 0 --key k --header a=b
            quorate system produce events {Topic} --partition 0 --key k --tombstone
            quorate system consume events {Topic} --group {Topic} --count 2
            quorate system tail events {Topic} --position 0:2 --count 1
            quorate system list
            """);

        Assert.StartsWith("0:0\n0:1\n0:2\n0:0\tk\té\n0:1\tk\t007\n0:2\tk\t(tombstone)\nNAME", outcome.Succeeded());
        Assert.Contains("publish,produce,consume,tail", outcome.Output);
        Assert.Equal(2, Committed(0));
    }

    [LinuxFact(Needs.Shell)]
    public async Task CommandLine_AtAnInvalidRecord_StopsAndCountsWhatItWrote()
    {
        using var shell = new Shell(Gateways.First);
        var produce = $"system produce events {Topic} --partition 0";
        (await Gateways.First.QuorateAsync($"{produce} --tombstone")).Failed(64, "takes a --key");
        (await Gateways.First.QuorateAsync($"{produce} v --header bare")).Failed(64, "must be name=value");

        (await shell.RunAsync($"quorate {produce} --base64", "/w==\n*\nYg==\n")).Failed(64, "records written: 1.");

        Assert.Equal(1, End(0));
    }

    [Fact]
    public async Task CommandLine_ReportsSkippedRecords_AndMarksBinaryValues()
    {
        var outcome = await Gateways.First.QuorateAsync($"""
            system produce events {Topic} /w== --base64 --partition 0
            system tail events {Topic} --position 0:50 --count 1
            """);

        Assert.Equal("0:0\n0:0\t-\tbase64:/w==\n", outcome.Succeeded());
        Assert.Contains("Skipped from 0:50 to 0:0 (truncated).", outcome.Errors);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task CommandLine_WritesEachLineOfBase64_UntilAnInvalidOne()
    {
        using var shell = new Shell(Gateways.First);
        var produce = $"quorate system produce events {Topic} --partition 0 --base64";

        var outcome = await shell.RunAsync(produce, $"{new string('A', 76)}\r\nYQ==\r\n?\r\nYg==\r\n");

        outcome.Failed(64, "base64", "records written: 2");
    }
}
