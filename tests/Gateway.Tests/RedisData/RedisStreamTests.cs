using System.Net;
using Quorate.Gateway.Backends.Streaming;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.RedisData;

[Collection(GuardedFixture.Servers)]
public sealed class RedisStreamTests(GuardedFixture gateways) : RedisDataTestBase(gateways)
{
    private const long Long = 600_000;

    [RedisFact]
    public async Task Records_KeepTheirParts_AndARetryWritesOnce()
    {
        var redis = await StartAsync();
        const string Body = """
            {"records":[{"key":"k","value":{"id":7},"headers":{"h":"1"}},{"key":"k","value":null},{"value":"AP8=","encoding":"base64"},{"value":""}]}
            """;
        var first = (await Api.PostAsync(Routes.OfSystem(Name, "records", "s"), Body, (Headers.IdempotencyKey, Name))).Ok();
        Assert.Equal(first.Text, (await Api.PostAsync(Routes.OfSystem(Name, "records", "s"), Body, (Headers.IdempotencyKey, Name))).Text);
        Assert.EndsWith("key\nk\nvalue\n{\"id\":7}\nh\n1", await redis.SayAsync("XRANGE s - + COUNT 1"), StringComparison.Ordinal);
        await redis.SayAsync("XADD s * id 8 tag a tag b", "SET text 1");

        var records = (await Client.ConsumeRecordsAsync(Name, "s", new("g"))).Records;

        Assert.Equal(["""{"id":7}""", null, "AP8=", "", """{"id":"8"}"""], records.Select(record => record.Value?.ToString()));
        Assert.Equal(first["results"][0].GetProperty("position").GetString(), records[0].Position);
        Assert.Equal(("k", "1", 0, 2), ($"{records[0].Key}", records[0].Headers["h"], records[1].Headers.Count, records[4].RawHeaders!.Count));
        (await Api.PostAsync(Routes.OfSystem(Name, "records", "text"), Body)).Problem(HttpStatusCode.Conflict, ErrorCodes.ActionRefused);
        await redis.SayAsync("CONFIG SET maxmemory 1");
        var rejected = Assert.Single((await Client.ProduceRecordsAsync(Name, "s", [new(Json("x"))])).Results);
        Assert.True(!rejected.MayBeWritten && rejected.Error?.Contains("OOM") == true, rejected.Error);
    }

    [RedisFact]
    public Task Consume_OnRedis_DeliversAtLeastOnceAndInOrder() => ConsumeAsync(RedisServer.Program);

    [ValkeyFact]
    public Task Consume_OnValkey_DeliversAtLeastOnceAndInOrder() => ConsumeAsync(RedisServer.Valkey);

    [RedisFact]
    public async Task Consume_TakesNothingFromAGroupWithOtherMembers_AndEndsABatchAtOneMebibyte()
    {
        var redis = await StartAsync();
        for (var i = 0; i < 3; i++)
        {
            await ProduceAsync("s", new string('x', 600_000));
        }

        await redis.SayAsync("XGROUP CREATE s app 0", "XGROUP CREATECONSUMER s app worker");

        await RefusedAsync(ErrorCodes.ActionRefused, Client.ConsumeRecordsAsync(Name, "s", new("app")));
        Assert.Contains("last-delivered-id\n0-0", await redis.SayAsync("XINFO GROUPS s"));
        Assert.Equal(2, (await Client.ConsumeRecordsAsync(Name, "s", new("own"))).Records.Count);
    }

    [RedisFact]
    public async Task Tail_StartsAnywhere_FiltersAndResumes()
    {
        var redis = await StartAsync();
        var live = Own(Client.TailRecordsAsync(Name, "s", cancellation: Deadline).GetAsyncEnumerator());
        await live.MoveNextAsync();
        await redis.SayAsync("XADD s 1700000000000-0 value a");
        var position = (await NextAsync(live, message => message.Records.Count > 0)).Position;
        await redis.SayAsync("XADD s 1700000000000-1 value b", "XADD s 1700000005000-0 id 7");

        Assert.Equal("1700000000000-1", position);
        Assert.Equal("""b {"id":"7"}""", await SearchAsync(new(position)));
        Assert.Equal("""b {"id":"7"}""", await SearchAsync(new(Newest: 2)));
        Assert.Equal("""{"id":"7"}""", await SearchAsync(new(From: DateTimeOffset.FromUnixTimeSeconds(1_700_000_001))));
        Assert.Equal("""{"id":"7"}""", await SearchAsync(new(Field: "id=7")));
        Assert.Equal("a b", await SearchAsync(new(Until: "1700000005000-0")));
        Assert.Equal("", await SearchAsync(new("1800000000000")));
        Assert.Equal("", await redis.SayAsync("XINFO GROUPS s"));
        (await Api.GetAsync(Routes.OfSystem(Name, "records", "s", "tail") + "?position=0:1"))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "position");
        await redis.SayAsync("XADD custom 9000000000000000000-0 value a");
        await RefusedAsync(ErrorCodes.ActionRefused, Client.TailRecordsAsync(Name, "custom").FirstAsync().AsTask());

        async Task<string> SearchAsync(TailOptions options)
        {
            var messages = await Client.TailRecordsAsync(Name, "s", options with { Until = options.Until ?? TailOptions.End }, Deadline).ToListAsync();
            Assert.Empty(messages.SelectMany(message => message.Missed));
            return string.Join(' ', messages.SelectMany(message => message.Records).Select(record => record.Value));
        }
    }

    /// <summary>The shared reader fetches only while a viewer waits, so the test decides what each fetch sees.</summary>
    [RedisFact]
    public async Task Tail_ReportsOnlyEntriesThatWereTrimmedUnread_AndANewViewerCostsOthersNothing()
    {
        var redis = await StartAsync();
        await redis.SayAsync("XADD s 1-0 value a");
        var access = Gateways.Plain.Service<TopicAccess>();
        var first = Own(access.Tail(Name, "s", new(), Rights.All, Deadline).GetAsyncEnumerator());
        await first.MoveNextAsync();

        await redis.SayAsync("XADD s MAXLEN 1 2-0 value b");
        Assert.True(await NextAsync(first, _ => true) is { Records: [{ Position: "2-0" }], Missed: [] });
        await redis.SayAsync("XADD s 3-0 value lost", "XADD s MAXLEN 1 4-0 value d");
        Assert.Equal(new("2-1", "4-0", "deleted"), Assert.Single((await NextAsync(first, _ => true)).Missed));

        await redis.SayAsync("XADD s 5000-0 value e", "XADD s 6000-0 value f");
        var second = Own(access.Tail(Name, "s", new("6000-0"), Rights.All, Deadline).GetAsyncEnumerator());
        await NextAsync(second, message => message.Records is [{ Position: "6000-0" }]);
        Assert.True(await NextAsync(first, _ => true) is { Records.Count: 2, Missed: [] });
        await redis.SayAsync("DEL s");
        Assert.Equal("truncated", Assert.Single((await NextAsync(first, _ => true)).Missed).Cause);
    }

    [RedisFact]
    public async Task Ack_AfterTheGroupWasMoved_IsStale_AndTheRedeliveredBatchCanBeAcknowledged()
    {
        var redis = await StartAsync();
        await ProduceAsync("s", "a", "b", "c");
        var batch = await Client.ConsumeRecordsAsync(Name, "s", new("g", Max: 1, VisibilityMs: 1));
        await redis.SayAsync("XGROUP SETID s g $");

        await RefusedAsync(ErrorCodes.StaleReceipt, Client.AckRecordsAsync(Name, "s", batch.Receipt!));
        var again = await Client.ConsumeRecordsAsync(Name, "s", new("g", WaitMs: 60_000, VisibilityMs: Long));

        Assert.Equal("a", ValuesOf(again));
        Assert.Equal(
            await Client.AckRecordsAsync(Name, "s", again.Receipt!), await Client.AckRecordsAsync(Name, "s", again.Receipt!));
    }

    [RedisFact]
    public async Task Tail_ResumedOnAStreamThatWasCreatedAgain_ReportsIt()
    {
        var redis = await StartAsync();
        await ProduceAsync("s", "a", "b");
        var position = (await Client.TailRecordsAsync(Name, "s").FirstAsync()).Position;
        await redis.SayAsync(
            "XADD s * value unread", "DEL s", "XADD s 4000000000000-0 value c", "XADD s * value d", "XADD s * value e");

        var messages = await Client.TailRecordsAsync(Name, "s", new(position, Until: TailOptions.End), Deadline).ToListAsync();

        Assert.Equal("truncated", Assert.Single(messages.SelectMany(message => message.Missed)).Cause);
    }

    [RedisFact]
    public async Task Consume_ReportsTrimmedAndRepeatedEntries_AndNoEmptyRange()
    {
        var redis = await StartAsync();
        await redis.SayAsync("XADD s 1-0 value old", "XTRIM s MAXLEN 0", "XGROUP CREATE s start 0");
        Assert.Empty((await Client.ConsumeRecordsAsync(Name, "s", new("g"))).Missed);
        await redis.SayAsync("XADD s 2-0 value lost", "XADD s 3-1 value a", "XADD s 4-0 value b", "XTRIM s MAXLEN 2");

        Assert.Single((await Client.ConsumeRecordsAsync(Name, "s", new("g", VisibilityMs: 1))).Missed);

        // A request waits only briefly for its bookmark to be committed.
        var leases = new PartitionLeases(Gateways.Plain.Cluster, TimeProvider.System, Name, "s", "g");
        await Eventually.HoldsAsync(() => leases.ReadStream() is { MissedBefore: not null });
        Assert.Equal(("a b", "1-1 3-1", null), await TakeAsync("g"));
        await Eventually.HoldsAsync(() => leases.ReadStream() is { Acknowledged: not null });
        Assert.Equal(("a b", "0-1 3-1", null), await TakeAsync("start"));
        Assert.Equal(("a b", "", null), await TakeAsync("new"));

        await redis.SayAsync("XGROUP SETID s g 3-0", "XGROUP CREATE s unsure 2-5");
        var again = await TakeAsync("g");
        Assert.Equal(("a b", ""), (again.Values, again.Missed));
        Assert.EndsWith("It had reached 4-1.", again.Warning);
        Assert.Contains("may have been empty", (await TakeAsync("unsure")).Warning);

        async Task<(string Values, string Missed, string? Warning)> TakeAsync(string group)
        {
            var batch = await Client.ConsumeRecordsAsync(Name, "s", new(group, WaitMs: 60_000));
            await Client.AckRecordsAsync(Name, "s", batch.Receipt!);
            return (ValuesOf(batch), string.Concat(batch.Missed.Select(range => $"{range.From} {range.To}")), batch.Warning);
        }
    }

    [RedisFact]
    public async Task Page_ThatContinuesAtATrimmedEntry_ReportsIt()
    {
        var redis = await StartAsync();
        await redis.SayAsync("XADD s 1-0 value a", "XADD s 2-0 value b", "XADD s 3-0 value c");
        Assert.Equal(3, (await Client.SearchSystemMessagesAsync(Name, "s", "earliest")).Scanned);
        Assert.Null((await Client.SearchSystemMessagesAsync(Name, "s", "2-0")).Skipped);

        await redis.SayAsync("XTRIM s MAXLEN 1");

        Assert.Contains("begins after 2-0", Assert.Single((await Client.SearchSystemMessagesAsync(Name, "s", "2-0")).Skipped!).Why);
    }

    private static string ValuesOf(ConsumedRecords batch) => string.Join(' ', batch.Records.Select(record => record.Value));

    private async Task ConsumeAsync(string program)
    {
        var redis = await StartAsync(program);
        var second = await SecondGatewayAsync();
        Assert.Contains("does not exist", (await Client.ConsumeRecordsAsync(Name, "s", new("g"))).Warning);
        var waiting = Client.ConsumeRecordsAsync(Name, "s", new("g", Max: 2, WaitMs: 60_000, VisibilityMs: 1));
        await ProduceAsync("s", "a", "b", "c", "d", "e", "f");
        var expired = await waiting;
        Assert.Equal("a b", ValuesOf(expired));

        var again = await second.ConsumeRecordsAsync(Name, "s", new("g", Max: 1, WaitMs: 60_000, VisibilityMs: Long));
        Assert.Equal(("a", ""), (ValuesOf(again), ValuesOf(await Client.ConsumeRecordsAsync(Name, "s", new("g")))));
        await RefusedAsync(ErrorCodes.StaleReceipt, Client.AckRecordsAsync(Name, "s", expired.Receipt!));
        Assert.Equal(await Client.AckRecordsAsync(Name, "s", again.Receipt!), await second.AckRecordsAsync(Name, "s", again.Receipt!));
        Assert.Equal(("b", 0), await TakeAsync());

        await redis.SayAsync("XTRIM s MAXLEN 3");
        Assert.Equal(("d", 1), await TakeAsync());
        await redis.SayAsync("XTRIM s MAXLEN 2");
        Assert.Equal(("e", 0), await TakeAsync());
        await Client.ConsumeRecordsAsync(Name, "s", new("g", VisibilityMs: 1));
        await redis.SayAsync("XTRIM s MAXLEN 0");
        Assert.Equal("deleted", Assert.Single((await Client.ConsumeRecordsAsync(Name, "s", new("g", WaitMs: 60_000))).Missed).Cause);
        Assert.Contains("consumers\n1\npending\n0\n", await redis.SayAsync("XINFO GROUPS s"));

        async Task<(string Values, int Missed)> TakeAsync()
        {
            var batch = await Client.ConsumeRecordsAsync(Name, "s", new("g", Max: 1, VisibilityMs: Long));
            await second.AckRecordsAsync(Name, "s", batch.Receipt!);
            return (ValuesOf(batch), batch.Missed.Count);
        }
    }
}
