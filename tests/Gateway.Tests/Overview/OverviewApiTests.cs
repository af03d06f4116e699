using System.Net;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Overview;

[Trait("Category", "Slow")]
public sealed class OverviewApiTests
{
    [Fact]
    public async Task Overview_FollowsTheCluster_AndShowsThePastAfterARestart()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        using var limit = new CancellationTokenSource(Eventually.Deadline);
        await Eventually.HoldsAsync(async () => await client.GetOverviewAsync() is { IsEmpty: true, Severity: RowSeverities.Healthy, Topology.Up: 1 });

        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => cluster.Address });
        await using (var messages = feed.Subscribe([Topics.Overview], null, limit.Token).GetAsyncEnumerator(limit.Token))
        {
            await messages.MoveNextAsync();
            await client.AcquireLockAsync("checkout", new AcquireLockRequest("worker", TtlMs: 600_000));
            while (!messages.Current.Payload.GetRawText().Contains("checkout", StringComparison.Ordinal))
            {
                await messages.MoveNextAsync();
            }
        }

        var then = DateTimeOffset.UtcNow;
        await Eventually.HoldsAsync(async () =>
        {
            then = (await client.GetOverviewAsync()).At;
            using var past = await http.GetAsync($"{Routes.Overview}?at={then.UtcDateTime:O}");
            return (await past.Content.ReadAsStringAsync()).Contains("checkout", StringComparison.Ordinal);
        });
        await client.ForceReleaseLockAsync("checkout");
        await cluster.RestartAsync();

        using var restarted = new HttpClient { BaseAddress = cluster.Address };
        client = new QuorateClient(restarted);
        Assert.Equal("checkout", Assert.Single((await client.GetOverviewAsync(at: then)).Locks.Rows).Name);
        await Eventually.HoldsAsync(async () => await client.GetOverviewAsync() is { Locks.Held: 0, Sources: [{ Terms: [var before, .., var now] }] }
            && before.To <= then.AddMinutes(1) && before.From < then && now.From > then);
        using var api = new ApiClient(cluster.Address, isDescribed: false);
        (await api.GetAsync($"{Routes.Overview}?system=none")).Problem(HttpStatusCode.NotFound, ErrorCodes.SystemNotFound);
        (await api.GetAsync($"{Routes.Overview}?at=2020-01-01T00:00:00Z")).Problem(HttpStatusCode.NotFound, ErrorCodes.NotArchived);
        (await api.GetAsync($"{Routes.Overview}?at=yesterday")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "at");
    }

    [Fact]
    public async Task Demo_WithoutOtherSettings_FillsEveryPanel_AndItsReplicasAuthenticate()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Demo:Enabled=true", "--Auth:Mode=Tokens", "--Regions:NodesPerRegion=1");
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http, cluster.Token);

        await Eventually.HoldsAsync(async () => await client.GetOverviewAsync(SystemView.Own) is
            { Topology.Up: 2, Leaders: { Led: > 2, Elections.Total: > 0 }, Locks.Held: > 0, Queues.Depth: > 0, Conflicts.Open: > 0, Lag: { Readers: 5, WorstSeconds: > 0 } });
        await Eventually.HoldsAsync(() => cluster.Cluster.Peek(state => state.Workflows.Count(Core.StateMachine.Workflows.RunStatus.Completed)) > 0);
        Assert.Equal(0, cluster.Service<Quorate.Server.Replication.ReadReplicas.EmbeddedFollowers>().Failures);
    }
}
