using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Gateway.Tests.Access;
using Quorate.Node.Access;
using static Quorate.Gateway.Tests.Archive.HistoryTests;

namespace Quorate.Gateway.Tests.Health;

/// <summary>A gateway whose mirror is in the middle of the log publishes nothing from it.</summary>
[Trait("Category", "Slow")]
public sealed class ReplayTests : IAsyncLifetime, IDisposable
{
    private const string Ready = """quorate_queue_messages{queue="orders",state="ready"}""";

    private readonly Receiver _receiver = new();
    private readonly FakeSlowLinks _links = new();
    private readonly HttpClient _http = new();
    private ClusterFixture _nodes = null!;

    private QuorateClient Writer => new(_http);

    public async Task InitializeAsync()
    {
        _nodes = await ClusterFixture.StartAsync();
        _http.BaseAddress = _nodes.Address;
        await _nodes.Service<AlertRound>().StopAsync(default);
    }

    public Task DisposeAsync() => _nodes.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _receiver.Dispose();
    }

    [Fact]
    public async Task Replay_IsNotSampledPublishedOrAlerted_ButAStoppedNodeIs()
    {
        // Halfway the queue has 2 ready messages and a dead letter. At the end it has 7 and none.
        await Writer.PutQueueAsync("orders", new QueueConfiguration(MaxDeliveries: 1));
        await EnqueueAsync(3);
        await Writer.NackAsync("orders", new NackRequest([(await Writer.DequeueAsync("orders", new DequeueRequest())).Messages.Single().Receipt]));
        var halfway = _nodes.Cluster.AppliedIndex.Value;
        await Writer.PurgeQueueAsync("orders", new PurgeRequest(MessageStates.Dead));
        await EnqueueAsync(5);
        await Writer.AcquireLockAsync("last", new("me", TtlMs: 600_000));
        var end = _nodes.Cluster.AppliedIndex;
        await Eventually.HoldsAsync(() => _nodes.Leader.Host!.Status.LastIndex >= end);
        _links.StopAfter(halfway);
        await using var gateway = await ClusterFixture.JoinAsync(
            _nodes, services => services.AddSingleton(_links.To(_nodes)),
            $"--Alerts:Channels=hook webhook {_receiver.Address}hook", "--Archive:IntervalMs=200");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        using var limit = new CancellationTokenSource(3 * Eventually.Deadline);
        var firstMessage = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateway.Address })
            .Subscribe([Topics.Locks], null, limit.Token).FirstAsync(limit.Token).AsTask();

        // The alert's delay of 5 seconds also gives each sampler several turns.
        _nodes.Followers.First().Stop();
        await Eventually.HoldsAsync(() => Sent().Contains(ProblemKinds.NodeAway));
        await Eventually.HoldsAsync(async () =>
            (await client.GetClusterAsync()).Loading is { } loading && loading.Applied == halfway && loading.Target >= end.Value);

        var metrics = await http.GetStringAsync(Routes.Metrics);
        Assert.Matches(@"quorate_state_loading(\{.*\})? 1", metrics);
        Assert.Contains("quorate_node_up{", metrics);
        Assert.DoesNotContain("quorate_queue_messages{", metrics);
        Assert.DoesNotContain(ProblemKinds.DeadLetters, metrics);
        Assert.True((await client.GetProblemsAsync()).IsLoading);
        Assert.Empty((await client.ListSystemRowsAsync<SystemQueue>(SystemView.Own)).Items);
        Assert.Null((await client.GetOverviewAsync()).Queues.Depth);
        Assert.False(firstMessage.IsCompleted);
        gateway.UseProductionTimeout();

        // During an election the error reports the missing quorum instead.
        await Eventually.HoldsAsync(async () =>
            (await gateway.Api.GetAsync(Routes.Key("k"))).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum).Text.Contains("loading the state"));
        gateway.UseLongTimeout();

        _links.Resume(gateway.Cluster);

        Assert.Contains("\"last\"", (await firstMessage).Payload.GetRawText());
        var series = await AwaitAsync(gateway, $"{Routes.Series}?query={Uri.EscapeDataString(Ready)}", "\"max\":7");
        Assert.DoesNotMatch("\"min\":[0-6]", series.Text);
        Assert.DoesNotContain(ProblemKinds.DeadLetters, Sent());
        Assert.False((await client.GetProblemsAsync()).IsLoading);
        await Eventually.HoldsAsync(async () => (await client.GetClusterAsync()).Loading is null);
    }

    [Fact]
    public async Task Mirror_CountsNoCommandsFromBeforeItsStart()
    {
        await Writer.PutQueueAsync("orders", new QueueConfiguration());
        var before = _nodes.Cluster.AppliedIndex;
        await Eventually.HoldsAsync(() => _nodes.Leader.Host?.Status.LastIndex >= before);
        await using var client = new ClusterClient(_links.To(_nodes), new ClusterClientOptions());
        await Eventually.HoldsAsync(() => !client.IsReplaying);

        // The first gateway's background work can add commands at any time.
        Assert.InRange(client.Commands, 0, client.AppliedIndex - before);
    }

    private async Task EnqueueAsync(int count) =>
        await Writer.EnqueueAsync("orders", [.. Enumerable.Repeat(new NewQueueMessage(JsonElement.Parse("1")), count)]);

    private List<string> Sent() => _receiver.Bodies("/hook").ConvertAll(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!.Rule);
}
