using System.Net;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Gateway.Tests.Compatibility;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

public sealed class BoundedCostTests(BoundedCostTests.Cluster fixture) : IClassFixture<BoundedCostTests.Cluster>
{
    private static readonly string Large = $"\"{new string('x', 1_000_000)}\"";

    private readonly ApiClient _api = fixture.Gateway.Api;

    public sealed class Cluster() : ConfiguredCluster("--nodes=1");

    [Theory]
    [InlineData("12", Routes.Transactions, "then")]
    [InlineData("12", Routes.Batch, "operations")]
    [InlineData("11", Routes.Transactions, "then")]
    public async Task Reads_BeyondTheLimit_AreRefusedAndNothingIsApplied(string format, string path, string member)
    {
        // Only an upgraded cluster can have an earlier format.
        await using var held = format == "11" ? await FirstReleaseGateway.StartAsync("--Cluster:Format=11") : null;
        await Eventually.HoldsAsync(() => held is null || held.Cluster.Peek(state => state.Formats.Version) == 11);
        var api = held?.Api ?? _api;
        (await api.PutAsync(Routes.Key("large"), $$"""{"value":{{Large}}}""")).Ok();
        var reads = Repeat("""{"op":"get","key":"large"}""", 999);
        var body = $$"""{"{{member}}":[{"op":"put","key":"marker","value":1},{{reads}}]}""";

        var refusal = await api.PostAsync(path, body, (Headers.IdempotencyKey, member));

        Assert.Contains("32 MiB",
            refusal.Problem(HttpStatusCode.Conflict, ErrorCodes.LimitReached)["detail"].GetString());
        Assert.Equal(HttpStatusCode.NotFound, (await api.GetAsync(Routes.Key("marker"))).Status);
    }

    [Theory]
    [InlineData(Routes.Transactions, "then")]
    [InlineData(Routes.Batch, "operations")]
    public async Task Result_ThatIsSentInParts_IsComplete(string path, string member)
    {
        (await _api.PutAsync(Routes.Key("large"), $$"""{"value":{{Large}}}""")).Ok();
        var reads = Repeat("""{"op":"get","key":"large"}""", 3);

        var results = (await _api.PostAsync(path, $$"""{"{{member}}":[{{reads}}]}""")).Ok()["results"];

        Assert.Equal([Large, Large, Large],
            results.EnumerateArray().Select(result => result.GetProperty("value").GetRawText()));
    }

    [Fact]
    public async Task Page_OfLargeItems_EndsAtItsSizeAndContinues()
    {
        for (var i = 0; i < 10; i++)
        {
            (await _api.PostAsync($"{Routes.Events}/paged", $$"""{"payload":{{Large}}}""")).Ok();
        }

        var first = (await _api.GetAsync($"{Routes.Events}?pattern=paged")).Ok();
        var cursor = Uri.EscapeDataString(first["nextCursor"].GetString()!);
        var second = (await _api.GetAsync($"{Routes.Events}?pattern=paged&cursor={cursor}")).Ok();

        Assert.Equal(9, first["items"].GetArrayLength());
        Assert.Equal(1, second["items"].GetArrayLength());
    }

    [Fact]
    public async Task Snapshot_OfLargeKeys_EndsAtItsSizeAndHasTheTotal()
    {
        var value = new string('x', 60_000);
        foreach (var keys in Enumerable.Range(0, 150).Chunk(15))
        {
            var puts = keys.Select(i => $$"""{"op":"put","key":"watched/{{i}}","value":"{{value}}"}""");
            (await _api.PostAsync(Routes.Batch, $$"""{"operations":[{{string.Join(',', puts)}}]}""")).Ok();
        }

        var snapshot = await SubscribeAsync("kv:watched/");

        Assert.Equal(140, snapshot.Payload.GetProperty("items").GetArrayLength());
        Assert.Equal(150, snapshot.Payload.GetProperty("total").GetInt32());
    }

    [Fact]
    public async Task Topic_OfLargeElections_EndsItsSnapshotAtItsSize_AndSendsNoLargerDelta()
    {
        const int elections = 150;
        var before = await SubscribeAsync(Topics.Elections);
        var value = new string('x', 4000);
        await Parallel.ForAsync(0, 16 * elections, new ParallelOptions { MaxDegreeOfParallelism = 32 }, CampaignAsync);
        await using var hub = await ConnectAsync();
        var resumeFrom = new Dictionary<string, long> { [Topics.Elections] = before.Version };

        var messages = await hub.StreamAsyncCore<LiveMessage>("Subscribe", [new[] { Topics.Elections }, resumeFrom])
            .Take(2).ToListAsync();

        Assert.Equal(["missed", "snapshot"], messages.Select(message => message.Kind));
        var snapshot = messages[1].Payload;
        Assert.InRange(snapshot.GetProperty("items").GetRawText().Length, 8 << 20, (8 << 20) + 100_000);
        Assert.InRange(snapshot.GetProperty("total").GetInt32(), elections, elections + 10);

        async ValueTask CampaignAsync(int i, CancellationToken cancel)
        {
            var body = $$"""{"candidate":"c{{i}}","value":"{{value}}","ttlMs":600000}""";
            (await _api.PostAsync(Routes.ElectionOf($"large{i % elections}") + "/campaign", body)).Ok();
        }
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("local")]
    public async Task Event_WithTooManyLargeCopies_IsRefused(string scope)
    {
        var rules = Enumerable.Range(0, 40)
            .Select(i => $$"""{"pattern":"fan","action":"forward","target":"copy{{i}}"}""");
        (await _api.PutAsync(Routes.EventRouting, $$"""{"rules":[{{string.Join(',', rules)}}]}""")).Ok();

        var refusal = await _api.PostAsync($"{Routes.Events}/fan", $$"""{"scope":"{{scope}}","payload":{{Large}}}""");

        refusal.Problem(HttpStatusCode.Conflict, ErrorCodes.LimitReached);
    }

    [Fact]
    public async Task RequestHead_BeyondItsLimits_GetsAProblem()
    {
        var line = await _api.GetAsync($"{Routes.Kv}?prefix={new string('x', 9000)}");
        var headers = await _api.SendAsync(HttpMethod.Get, Routes.Kv, null, ("X-Other", new string('x', 33_000)));

        Assert.Contains("8 KiB", line.Problem(HttpStatusCode.RequestUriTooLong, ErrorCodes.UriTooLong).Text);
        Assert.Contains("32 KiB",
            headers.Problem(HttpStatusCode.RequestHeaderFieldsTooLarge, ErrorCodes.HeadersTooLarge).Text);
    }

    [Theory]
    [InlineData(null, 0, "'topics[0]' must be the name of a topic")]
    [InlineData("kv:", 513, "'prefix' must have at most 512 bytes")]
    [InlineData("events:", 513, "'pattern' must have at most 512 bytes")]
    [InlineData("systems:locks?search=", 9000, "'topics[0]' must have at most 8192 bytes")]
    public async Task Topic_ThatIsInvalid_IsNamed(string? start, int length, string expected)
    {
        var topic = start is null ? null : start + new string('x', length);

        Assert.Contains(expected, (await Assert.ThrowsAsync<HubException>(() => SubscribeAsync(topic))).Message);
    }

    [Fact]
    public async Task HubMessage_BeyondTheLimit_ClosesTheConnectionWithThatLimit()
    {
        await using var hub = await ConnectAsync();
        var closed = new TaskCompletionSource<Exception?>();
        hub.Closed += error => Task.FromResult(closed.TrySetResult(error));

        await hub.SendAsync("GetValue", "system", new string('x', (1 << 20) + (32 << 10)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Contains("at most 1081344 bytes (Gateway:MaxPayloadBytes", (await closed.Task)?.Message);
    }

    [Fact]
    public async Task Silence_BeyondTheStorageOfSilences_NamesThatLimit()
    {
        var reason = (Headers.Reason, new string('x', 500));
        Answer answer;
        do
        {
            var subject = Guid.NewGuid() + new string('<', 400);
            answer = await _api.PostAsync(
                Routes.Silences, $$"""{"rule":"node_away","subject":"{{subject}}","forMs":600000}""", reason);
        }
        while ((int)answer.Status < 300);

        var detail = answer.Problem(HttpStatusCode.Conflict, ErrorCodes.LimitReached)["detail"].GetString();
        Assert.StartsWith("The silences can have at most 512 KiB", detail);
    }

    private static string Repeat(string json, int count) => string.Join(',', Enumerable.Repeat(json, count));

    private async Task<HubConnection> ConnectAsync()
    {
        var hub = new HubConnectionBuilder().WithUrl(new Uri(fixture.Gateway.Address, Routes.Hub)).Build();
        await hub.StartAsync();
        return hub;
    }

    private async Task<LiveMessage> SubscribeAsync(string? topic)
    {
        await using var hub = await ConnectAsync();
        return await hub.StreamAsyncCore<LiveMessage>("Subscribe", [new[] { topic }]).FirstAsync();
    }
}
