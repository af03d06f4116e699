using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Options;
using Quorate.Client;
using Quorate.Gateway.Tests.Access;
using Quorate.Server.Platform.Api;
using Quorate.Server.Platform.Http;

namespace Quorate.Gateway.Tests.Live;

/// <summary>Shared messages as signed-in subscribers receive them.</summary>
[Collection(nameof(PermissionCluster))]
public sealed class PushTests(PermissionCluster cluster) : IDisposable
{
    private readonly string _name = $"push{Guid.NewGuid():N}";
    private readonly CancellationTokenSource _limit = new(Eventually.Deadline);

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task Subscribers_OfOtherPrefixesAndRegions_ReceiveOnlyTheirOwnLocks()
    {
        var (a, b) = (await cluster.TokenAsync(await RoleAsync("a")), await cluster.TokenAsync(await RoleAsync("b")));
        await using var first = await SubscribeAsync(a);
        await using var second = await SubscribeAsync(a);
        await using var other = await SubscribeAsync(b);
        await using var abroad = await SubscribeAsync(a, "us");

        await AcquireAsync("b1");
        await AcquireAsync("a1");
        await AcquireAsync("a2", "us");

        Assert.Equal(("a1", "a1", "b1", "a2"), (await NextAsync(first), await NextAsync(second), await NextAsync(other), await NextAsync(abroad)));
    }

    [Fact]
    public async Task Subscriber_WhosePermissionsChange_LeavesTheSharedView()
    {
        var role = await RoleAsync("a");
        await using var kept = await SubscribeAsync(await cluster.TokenAsync(await RoleAsync("a")));
        await using var moved = await SubscribeAsync(await cluster.TokenAsync(role));
        await AcquireAsync("a1");
        Assert.Equal(("a1", "a1"), (await NextAsync(kept), await NextAsync(moved)));

        await RoleAsync("b", role);
        await AcquireAsync("a2");
        Assert.Equal("a2", await NextAsync(kept));
        await AcquireAsync("b1");

        Assert.Equal("b1", await NextAsync(moved));
    }

    [Fact]
    public void HubMessage_WithACopiedPayload_HasTheBytesOfTheDefaultProtocol()
    {
        var value = JsonElement.Parse("""{ "text": "<锁> \"é\" + \u001e\n 😀", "numbers": [1.50, 1e3] }""");
        var payload = new { Value = value, At = DateTimeOffset.UnixEpoch, Name = "<锁> \"é\" + \u001e\n 😀" };
        var plain = new JsonHubProtocolOptions();
        ContractJson.ConfigureUnescaped(plain.PayloadSerializerOptions);
        var own = cluster.Gateway.Service<IOptions<JsonHubProtocolOptions>>();

        Assert.Equal(Text(Options.Create(plain), ApiJson.Options), Text(own, ApiJson.Options));

        string Text(IOptions<JsonHubProtocolOptions> hub, JsonSerializerOptions json) => Encoding.UTF8.GetString(new JsonHubProtocol(hub).GetMessageBytes(
            new StreamItemMessage("1", new LiveMessage("t", 1, LiveKinds.Delta, default, JsonSerializer.SerializeToElement(payload, json)))).Span);
    }

    [Fact]
    public void TailBatch_IsSerializedOnce_ToTheBytesOfAPlainList()
    {
        var record = JsonSerializer.Deserialize<SystemRecord>("""{"partition":1,"offset":7,"value":{"text":"<锁>"}}""", ApiJson.Options)!;
        var shared = new SharedRecords([record, record]);

        Assert.Same(shared.ToJson(StreamJson.Events), shared.ToJson(StreamJson.Events));
        Assert.Equal(
            JsonSerializer.Serialize(new TailMessage([record, record], "1:8", [], null), ApiJson.Options),
            JsonSerializer.Serialize(new TailMessage(shared, "1:8", [], null), StreamJson.Events));
    }

    [Fact]
    public async Task BoundedLock_ListsTheFirstWaitersAndHolders_WithTheirTotals()
    {
        var token = await cluster.TokenAsync(await RoleAsync(""));
        using var http = new HttpClient { BaseAddress = cluster.Gateway.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", cluster.Gateway.Token);
        var client = new QuorateClient(http, cluster.Gateway.Token);
        var options = new LiveFeedOptions { GatewayUrl = () => cluster.Gateway.Address, AccessToken = () => token, MaxWaiters = 2, MaxHolders = 1 };
        await using var feed = new LiveFeed(options).Subscribe([Topics.Locks]).GetAsyncEnumerator(_limit.Token);
        await feed.MoveNextAsync();
        using var leave = new CancellationTokenSource();
        var requests = new List<Task>();
        for (var i = 0; i < 7; i++)
        {
            requests.Add(client.AcquireLockAsync(_name, new($"o{i}", LockModes.Semaphore, TtlMs: 600_000, WaitMs: 600_000, Permits: 2), leave.Token));
            await requests[0];
            await Eventually.HoldsAsync(async () => await client.GetLockAsync(_name) is var view && view.Holders.Count + view.Waiters.Count == requests.Count);
        }

        while (Locks(feed.Current).SingleOrDefault() is not { WaiterCount: 5 })
        {
            await feed.MoveNextAsync();
        }

        using var events = new StreamReader(await http.GetStreamAsync(new Uri($"{Routes.WatchLocks}?maxWaiters=2&maxHolders=1", UriKind.Relative)));
        string? line;
        do
        {
            line = await events.ReadLineAsync(_limit.Token);
        }
        while (!line!.StartsWith("data: ", StringComparison.Ordinal));

        var streamed = Locks(JsonSerializer.Deserialize<LiveMessage>(line[6..], ContractJson.Options)!).Single(view => view.Name == _name);
        LockView[] views = [Locks(feed.Current)[0], streamed, await client.GetBoundedLockAsync(_name, 2, 1)];
        Assert.All(views, view =>
        {
            Assert.Equal(["o0", "o2", "o3"], view.Holders.Select(holder => holder.Owner).Concat(view.Waiters.Select(waiter => waiter.Owner)));
            Assert.Equal<(int?, int?, int?)>((2, 5, 0), (view.HolderCount, view.WaiterCount, view.Available));
        });
        Assert.DoesNotContain("Count", (await cluster.Gateway.Api.GetAsync(Routes.Lock(_name))).Ok().Text, StringComparison.Ordinal);
        await leave.CancelAsync();
        await Task.WhenAll(requests).ContinueWith(_ => { }, TaskScheduler.Default);
    }

    [Fact]
    public async Task BoundedElection_ListsTheFirstCandidates_WithTheirTotal()
    {
        using var http = new HttpClient { BaseAddress = cluster.Gateway.Address };
        var client = new QuorateClient(http, cluster.Gateway.Token);
        for (var i = 0; i < 4; i++)
        {
            await client.CampaignAsync(_name, new($"c{i}", TtlMs: 600_000));
        }

        var read = await client.GetBoundedElectionAsync(_name, 1);
        var options = new LiveFeedOptions { GatewayUrl = () => cluster.Gateway.Address, AccessToken = () => cluster.Gateway.Token, MaxWaiters = 1 };
        var snapshot = await new LiveFeed(options).Subscribe([Topics.Elections], null, _limit.Token).FirstAsync();

        ElectionView[] views = [read, snapshot.Payload.Deserialize<ElectionsPayload>(ContractJson.Options)!.Items.Single(view => view.Name == _name)];
        Assert.All(views, view => Assert.Equal<(string, int?)>(("c1", 3), (Assert.Single(view.Waiting).Candidate, view.WaitingCount)));
    }

    [Theory]
    [InlineData("maxWaiters", "-1")]
    [InlineData("maxHolders", "all")]
    public async Task Limit_ThatIsNotANumber_IsRejectedByName(string field, string value)
    {
        (await cluster.Gateway.Api.GetAsync($"{Routes.WatchLocks}?{field}={value}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(cluster.Gateway.Address, $"{Routes.Hub}?{field}={value}"),
                http => http.AccessTokenProvider = () => Task.FromResult(cluster.Gateway.Token))
            .Build();
        await hub.StartAsync();

        var error = await Assert.ThrowsAsync<HubException>(() => hub.StreamAsyncCore<JsonElement>("Subscribe", [new[] { Topics.Locks }]).FirstAsync().AsTask());

        Assert.Contains(field, error.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => new LiveFeedOptions { GatewayUrl = () => cluster.Gateway.Address, MaxWaiters = -1 });
    }

    private static IReadOnlyList<LockView> Locks(LiveMessage message) => message.Payload.Deserialize<LocksPayload>(ContractJson.Options)!.Items;

    private async Task<string> RoleAsync(string part, string? role = null)
    {
        role ??= Guid.NewGuid().ToString();
        (await cluster.Gateway.Api.PutAsync(Routes.Role(role), $$"""{"grants":[{"area":"locks","level":"read","prefix":"{{_name}}{{part}}"}]}""")).Ok();
        return role;
    }

    private async Task AcquireAsync(string part, string region = "eu") =>
        (await cluster.Gateway.Api.PostAsync($"{Routes.Lock(_name + part)}/acquire?region={region}", """{"owner":"o","ttlMs":600000}""")).Ok();

    /// <summary>The feed reconnects and resumes when the gateway closes its connection.</summary>
    private async Task<IAsyncEnumerator<LiveMessage>> SubscribeAsync(string token, string region = "eu")
    {
        var messages = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => cluster.Gateway.Address, AccessToken = () => token, Region = () => region })
            .Subscribe([Topics.Locks]).GetAsyncEnumerator(_limit.Token);
        await messages.MoveNextAsync();
        return messages;
    }

    /// <summary>The locks of the next message that has any.</summary>
    private async Task<string> NextAsync(IAsyncEnumerator<LiveMessage> messages)
    {
        do
        {
            await messages.MoveNextAsync();
        }
        while (Locks(messages.Current).Count == 0);

        return string.Join(',', Locks(messages.Current).Select(view => view.Name[_name.Length..]));
    }
}
