using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Quorate.Client;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Live;

/// <summary>Watches and replays beyond what one snapshot holds, and beyond what the cluster retains.</summary>
public sealed class CompleteWatchTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>, IDisposable
{
    private const int Keys = 1200;

    private readonly HttpClient _http = new() { BaseAddress = cluster.Address };
    private readonly CancellationTokenSource _limit = new(Eventually.Deadline);
    private readonly string _name = $"n{Guid.NewGuid():N}";

    private QuorateClient Client => new(_http);

    private string Route => $"{Routes.WatchKeys}?prefix={_name}";

    public void Dispose()
    {
        _http.Dispose();
        _limit.Dispose();
    }

    [Fact]
    public async Task Snapshot_OfTheClientAndOfTheFeed_HasAllKeys()
    {
        await PutKeysAsync();
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => cluster.Address });

        foreach (var watch in new[] { Client.WatchAsync(Route), feed.Subscribe([Topics.KvWatch + _name]) })
        {
            var snapshot = PayloadOf(await watch.FirstAsync(_limit.Token));

            Assert.Equal(Enumerable.Range(0, Keys).Select(KeyAt), snapshot.Items.Select(item => item.Key));
            Assert.Equal(Keys, snapshot.Total);
        }
    }

    [Fact]
    public async Task Key_ThatChangesWhileTheSnapshotIsListed_NeverGoesBackInTime()
    {
        await PutKeysAsync();
        await using var stream = await _http.GetStreamAsync(Route, _limit.Token);
        var snapshots = new KeySnapshots();
        List<string> seen = [];

        await foreach (var item in SseParser.Create(stream).EnumerateAsync(_limit.Token))
        {
            var message = JsonSerializer.Deserialize<LiveMessage>(item.Data, ContractJson.Options)!;
            var payload = PayloadOf(await snapshots.CompleteAsync(message, ListAfterWritesAsync));
            var keys = payload.Items.TakeLast(1).Concat(payload.Changes.Select(change => change.Item!));
            seen.AddRange(keys.Select(key => $"{key.Key[_name.Length..]}={key.Value}"));
            if (seen.Count >= 2)
            {
                break;
            }
        }

        Assert.Equal(["1199=2", "1200=3"], seen);

        async Task<Page<KeyView>> ListAfterWritesAsync(string prefix, string? cursor)
        {
            if (cursor is null)
            {
                await ExecuteAsync([Put(Keys - 1, 1)]);
                await ExecuteAsync([Put(Keys - 1, 2)]);
                await ExecuteAsync([Put(Keys, 3)]);
            }

            return await Client.ListKeysAsync(prefix, Answers.PageSize, cursor);
        }
    }

    [Fact]
    public async Task Replay_BeyondTheRetainedEvents_Fails_ButNotForAReaderThatFollowsThePosition()
    {
        await ExecuteAsync([Event(_name), Event(_name)]);
        var page = await Client.ListEventsAsync(_name, limit: 1);
        var first = page.Items[0].Id!.Value;
        var position = (await Client.ReplayEventsAsync(page.Position, _name)).Position;
        for (var published = 0; published < EventTable.KeptEvents; published += 1000)
        {
            await ExecuteAsync(Enumerable.Repeat(Event("other"), 1000));
            position = (await Client.ReplayEventsAsync(position, _name)).Position;
        }

        var last = first + 1 + EventTable.KeptEvents;
        Assert.Equal($"{last}@{(await Client.GetEventStatisticsAsync()).Cluster}", position);
        Assert.Equal(first + 2, (await Client.ListEventsAsync(after: first + 1)).Items[0].Id);
        Assert.Equal(first + 2, (await Client.ListEventsAsync()).Items[0].Id);
        string[] starts =
            ["after=0", $"after={first}", $"after={page.Position}", $"after={last + 1}", $"cursor={page.NextCursor}"];
        foreach (var start in starts)
        {
            (await cluster.Api.GetAsync($"{Routes.Events}?{start}"))
                .Problem(HttpStatusCode.Gone, ErrorCodes.PositionExpired, start.Split('=')[0]);
        }

        await using var late = await Subscription<BusEventView>.OpenAsync(
            cancel => Client.WatchAsync($"{Routes.WatchEvents}?after={first}", cancel), item => item, _limit.Token);
        var missed = await Assert.ThrowsAsync<QuorateException>(async () => await late.FirstAsync(_limit.Token));
        Assert.Equal(ErrorCodes.PositionExpired, missed.Code);
    }

    [Fact]
    public async Task Watch_FromThePositionOfAPage_ContinuesAfterADisconnect()
    {
        var position = (await Client.ReplayEventsAsync(null)).Position;
        await ExecuteAsync([Event(_name)]);
        using var http = new HttpClient(new OneMessageEach()) { BaseAddress = cluster.Address };
        var route = $"{Routes.WatchEvents}?pattern={_name}.%23&after={position}";
        await using var watch = new QuorateClient(http).WatchAsync(route, _limit.Token).GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync());
        var first = watch.Current;

        await ExecuteAsync([Event(_name)]);

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal([LiveKinds.Delta, LiveKinds.Delta], [first.Kind, watch.Current.Kind]);
        Assert.Equal(1, watch.Current.Payload.GetProperty("events").GetArrayLength());
    }

    private static KvWatchPayload PayloadOf(LiveMessage message) =>
        message.Payload.Deserialize<KvWatchPayload>(ContractJson.Options)!;

    private static EventPublish Event(string topic) => new(topic, "1"u8.ToArray());

    private string KeyAt(int number) => $"{_name}{number:0000}";

    private KvPut Put(int number, int value) =>
        new(KeyAt(number), null, null, JsonSerializer.SerializeToUtf8Bytes(value));

    private async Task PutKeysAsync()
    {
        foreach (var numbers in Enumerable.Range(0, Keys).Chunk(1000))
        {
            await ExecuteAsync(numbers.Select(number => Put(number, 0)));
        }
    }

    private Task<CommandResult> ExecuteAsync(IEnumerable<Command> commands) =>
        cluster.Cluster.ExecuteAsync(new Batch([.. commands]), WriteOptions.None, _limit.Token);

    /// <summary>Ends each stream of server-sent events after its first message.</summary>
    private sealed class OneMessageEach() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            using var response = await base.SendAsync(request, cancellationToken);
            var content = response.EnsureSuccessStatusCode().Content;
            using var lines = new StreamReader(await content.ReadAsStreamAsync(cancellationToken));
            string? line;
            do
            {
                line = await lines.ReadLineAsync(cancellationToken);
            }
            while (line?.StartsWith("data:", StringComparison.Ordinal) == false);

            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent($"{line}\n") };
        }
    }
}
