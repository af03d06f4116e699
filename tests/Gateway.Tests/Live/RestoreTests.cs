using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Extensions;
using Quorate.Node.Commands;

namespace Quorate.Gateway.Tests.Live;

/// <summary>A restore undoes changes that subscribers have seen. Each of them must get <c>missed</c>, then a snapshot.</summary>
[Trait("Category", "Slow")]
public sealed class RestoreTests : IAsyncLifetime
{
    private const string Keys = Topics.KvWatch + "k";
    private const string Orders = Topics.Bus + "orders";

    private static readonly string[] Replicated =
        [Keys, Orders, Topics.Kv, Topics.Locks, Topics.Elections, Topics.Leaders];

    private readonly string _backup = Path.GetTempFileName();
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));
    private ClusterFixture _cluster = null!;

    public async Task InitializeAsync() => _cluster = await ClusterFixture.StartAsync(TestTiming.ProductionElections);

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _limit.Dispose();
        File.Delete(_backup);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Resume_AfterARestore_GetsMissedThenASnapshot_AlsoWhenTheClusterHasWrittenMoreSince(bool atNewGateway)
    {
        await PutAsync("old");
        var kept = await PublishAsync();
        await BackUpAsync();
        await PutAsync("new");
        await PublishAsync();
        var seen = (await ReadAsync(_cluster, null, 1)).ToDictionary(topic => topic.Key, topic => topic.Single().Version);

        await RestoreAsync();
        long[] later = [await PublishAsync(), await PublishAsync()];
        await using var other = atNewGateway ? await ClusterFixture.JoinAsync(_cluster) : null;
        var resumed = await ReadAsync(other ?? _cluster, seen, 2);

        Assert.All(resumed, topic => Assert.Equal([LiveKinds.Missed, LiveKinds.Snapshot], topic.Select(message => message.Kind)));
        Assert.Equal("old", Payload<KvWatchPayload>(resumed[Keys].Last()).Items.Single().Value!.Value.GetString());
        Assert.Equal([kept, .. later], Payload<BusPayload>(resumed[Orders].Last()).Events.Select(item => item.Id!.Value));
        var polled = (await _cluster.Api.GetAsync($"{Routes.Events}?after={kept}")).Ok()["items"];
        Assert.Equal(later, polled.EnumerateArray().Select(item => item.GetProperty("id").GetInt64()));
    }

    [Fact]
    public async Task Resume_AtAClusterThatStartedEmpty_GetsMissedThenASnapshot_IfThePositionNamesItsCluster()
    {
        await using var former = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        (await former.Api.PutAsync(Routes.Key("k-gone"), """{"value":1}""")).Ok();
        (await former.Api.PostAsync(Routes.Collections, """{"name":"c"}""")).Ok(HttpStatusCode.Created);
        var position = (await former.Api.GetAsync(Routes.DocumentChanges("c"))).Ok()["position"].GetString();
        var (id, last) = await FirstEventAsync(former, "");
        var seen = new Dictionary<string, long>();
        foreach (var topic in await ReadAsync(former, null, 1))
        {
            topic.Single().RecordIn(seen);
        }

        (await _cluster.Api.PostAsync(Routes.Collections, """{"name":"c"}""")).Ok(HttpStatusCode.Created);
        while (_cluster.Cluster.Peek(state => state.AppliedIndex.Value) <= last.Version + 1)
        {
            await PutAsync("other");
        }

        await PutAsync("other");
        Assert.Equal($"{last.Version}@{last.Cluster}", id);
        Assert.All(await ReadAsync(_cluster, seen, 2), topic => Assert.Equal([LiveKinds.Missed, LiveKinds.Snapshot], topic.Select(each => each.Kind)));
        Assert.Equal(LiveKinds.Missed, (await FirstEventAsync(_cluster, $"&after={id}")).Message.Kind);
        Assert.Equal(LiveKinds.Missed, (await FirstEventAsync(_cluster, $"&after={last.Version}", last.Cluster)).Message.Kind);
        (await _cluster.Api.GetAsync($"{Routes.DocumentChanges("c")}?since={position}"))
            .Problem(HttpStatusCode.Gone, ErrorCodes.PositionExpired, "since");

        // A version alone, such as the revision of a write, names no cluster.
        var (plainId, delta) = await FirstEventAsync(_cluster, $"&after={last.Version}&eventIds=version");
        Assert.Equal((LiveKinds.Delta, $"{delta.Version}"), (delta.Kind, plainId));
        Assert.Equal(LiveKinds.Delta, (await FirstEventAsync(_cluster, $"&after={last.Version}", delta.Cluster)).Message.Kind);
    }

    [Fact]
    public async Task Replay_AfterARestore_FailsFromAnEarlierPosition_ButNotFromALaterOne()
    {
        await PublishAsync();
        await BackUpAsync();
        var undone = await PublishAsync();
        var earlier = (await ReplayAsync("")).Ok()["position"].GetString();

        await RestoreAsync();
        var later = (await ReplayAsync("")).Ok()["position"].GetString();
        var next = await PublishAsync();

        foreach (var query in new[] { $"after={undone}", $"after={earlier}" })
        {
            (await ReplayAsync(query)).Problem(HttpStatusCode.Gone, ErrorCodes.PositionExpired, "after");
        }

        Assert.Equal(next, (await ReplayAsync($"after={later}")).Ok()["items"][0].GetProperty("id").GetInt64());
    }

    [Fact]
    public async Task Replay_AtAClusterThatStartedEmpty_Fails_AlsoIfItHasMoreEvents()
    {
        await using var former = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        for (var i = 0; i < 2; i++)
        {
            (await former.Api.PostAsync(Routes.EventsOf("orders"), """{"payload":1}""")).Ok();
            await PublishAsync();
        }

        var page = (await former.Api.GetAsync($"{Routes.Events}?limit=1")).Ok();

        var after = $"after={page["position"]}";
        foreach (var query in new[] { after, $"{after}&from=2020-01-01T00:00:00Z", $"cursor={page["nextCursor"]}" })
        {
            (await ReplayAsync(query)).Problem(HttpStatusCode.Gone, ErrorCodes.PositionExpired, query.Split('=')[0]);
        }
    }

    [Fact]
    public async Task OpenWatch_ThroughARefound_GetsMissedThenASnapshotThenDeltas()
    {
        await PutAsync("old");
        var survivor = _cluster.Leader;
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        await using var watch = new QuorateClient(http).WatchAsync($"{Routes.WatchKeys}?prefix=k", _limit.Token).GetAsyncEnumerator();
        Assert.Equal(LiveKinds.Snapshot, await NextAsync());

        StopNodes();
        Assert.Equal(ExitCode.Fine, RefoundCommand.Run(_cluster.DataOf(survivor), TextWriter.Null));
        survivor.Start();

        Assert.Equal(LiveKinds.Missed, await NextAsync());
        Assert.Equal(LiveKinds.Snapshot, await NextAsync());
        Assert.Single(Payload<KvWatchPayload>(watch.Current).Items);
        await PutAsync("new");
        Assert.Equal(LiveKinds.Delta, await NextAsync());

        async Task<string> NextAsync() => await watch.MoveNextAsync() ? watch.Current.Kind : "end";
    }

    [Fact]
    public async Task DistributedSync_AfterARestore_ReturnsToTheRestoredValueAndKeepsFollowing()
    {
        await using var backend = new ClusterSyncBackend(new ClusterSyncOptions { GatewayUrl = _cluster.Address, Timeout = TimeSpan.FromMinutes(1) });
        var service = new SyncService(backend, new SyncOptions { RefreshInterval = TimeSpan.FromHours(1) });
        await service.SetAsync("rate", "old");
        await BackUpAsync();
        await using var rate = await service.SyncAsync<string>("rate");
        await service.SetAsync("rate", "new");
        await Eventually.HoldsAsync(() => rate.Current == "new");

        await RestoreAsync();

        await Eventually.HoldsAsync(() => rate.Current == "old");
        await service.SetAsync("rate", "newer");
        await Eventually.HoldsAsync(() => rate.Current == "newer");
    }

    [Fact]
    public async Task ConfigurationAndHybridCache_AfterARestore_ReturnToTheRestoredValues()
    {
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        var client = new QuorateClient(http);
        var services = new ServiceCollection().AddLogging().AddSingleton(client);
        services.AddQuorateHybridCache(configure: options => options.DefaultEntryOptions = new() { LocalCacheExpiration = TimeSpan.FromHours(1) });
        await using var provider = services.BuildServiceProvider();
        var cache = provider.GetRequiredService<HybridCache>();
        await PutAsync("old");
        await BackUpAsync();
        await PutAsync("new");
        await cache.SetAsync("price", "undone");
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddQuorate(client, "").Build();
        Assert.Equal(("new", "undone"), (configuration["k"], await PriceAsync()));

        await RestoreAsync();

        await Eventually.HoldsAsync(() => configuration["k"] == "old");
        await Eventually.HoldsAsync(async () => await PriceAsync() == "recomputed");

        async Task<string> PriceAsync() => await cache.GetOrCreateAsync("price", _ => ValueTask.FromResult("recomputed"));
    }

    [Fact]
    public async Task RunWait_ForARevisionThatWasUndone_ReturnsTheRestoredRun()
    {
        (await _cluster.Api.PutAsync(Routes.Workflow("w"), """{"steps":[{"name":"a","kind":"signal"},{"name":"b","kind":"signal"}]}""")).Ok();
        (await _cluster.Api.PostAsync(Routes.Workflow("w") + "/runs", """{"id":"r"}""")).Ok();
        await BackUpAsync();
        (await _cluster.Api.PostAsync(Routes.Signal("w", "r", "a"), "{}")).Ok();
        var undone = (await _cluster.Api.GetAsync(Routes.Run("w", "r"))).Ok()["revision"].GetInt64();

        await RestoreAsync();

        var run = (await _cluster.Api.GetAsync($"{Routes.Run("w", "r")}?after={undone}&waitMs=600000")).Ok();
        Assert.InRange(run["revision"].GetInt64(), 1, undone - 1);
    }

    private static T Payload<T>(LiveMessage message) => message.Payload.Deserialize<T>(ContractJson.Options)!;

    /// <summary>The first <paramref name="count"/> messages of each topic.</summary>
    private async Task<ILookup<string, LiveMessage>> ReadAsync(ClusterFixture gateway, Dictionary<string, long>? seen, int count)
    {
        var messages = new List<LiveMessage>();
        await foreach (var message in new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateway.Address }).Subscribe(Replicated, seen, _limit.Token))
        {
            Assert.NotEqual(LiveKinds.Delta, message.Kind);
            messages.Add(message);
            if (messages.Count == count * Replicated.Length)
            {
                break;
            }
        }

        return messages.ToLookup(message => message.Topic);
    }

    private async Task<(string? Id, LiveMessage Message)> FirstEventAsync(
        ClusterFixture gateway, string query, long? cluster = null)
    {
        using var http = new HttpClient { BaseAddress = gateway.Address };
        http.DefaultRequestHeaders.Add(Headers.LastEventCluster, $"{cluster}");
        using var lines = new StreamReader(await http.GetStreamAsync($"{Routes.WatchKeys}?prefix=k{query}", _limit.Token));
        string? id = null;
        while (await lines.ReadLineAsync(_limit.Token) is { } line)
        {
            id = line.StartsWith("id: ", StringComparison.Ordinal) ? line[4..] : id;
            if (line.StartsWith("data: ", StringComparison.Ordinal))
            {
                return (id, JsonSerializer.Deserialize<LiveMessage>(line[6..], ContractJson.Options)!);
            }
        }

        throw new EndOfStreamException();
    }

    private async Task PutAsync(string value) => (await _cluster.Api.PutAsync(Routes.Key("k"), $$"""{"value":"{{value}}"}""")).Ok();

    private async Task<long> PublishAsync() => (await _cluster.Api.PostAsync(Routes.EventsOf("orders"), """{"payload":1}""")).Ok()["id"].GetInt64();

    private Task<Answer> ReplayAsync(string query) => _cluster.Api.GetAsync($"{Routes.Events}?{query}");

    private async Task BackUpAsync()
    {
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        await File.WriteAllBytesAsync(_backup, await http.GetByteArrayAsync(Routes.Backup));
    }

    private async Task RestoreAsync()
    {
        var node = _cluster.Nodes[0];
        StopNodes();
        Directory.Delete(_cluster.DataOf(node), recursive: true);
        Assert.Equal(ExitCode.Fine, RestoreCommand.Run(_backup, _cluster.DataOf(node), TextWriter.Null));
        node.Start();
        await Eventually.HoldsAsync(() => _cluster.Cluster is { HasCaughtUp: true, LastRestore: not null });
    }

    private void StopNodes() => _cluster.Nodes.ToList().ForEach(node => node.Stop());
}
