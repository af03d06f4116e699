using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>The followers of the Raft cluster in the list of lag, and the words for a node that runs.</summary>
public sealed class FollowerRowTests
{
    [Fact]
    public async Task StoppedFollower_HasItsLag_InTheListTheOverviewTheHubAndThePast_ButInNoReleasedSeries()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await Eventually.HoldsAsync(async () => await client.GetClusterAsync() is { HealthyVoters: 3 });
        var stopped = gateway.Followers.First().Id.Value;

        await client.ActOnNodeAsync(stopped, "stop");
        for (var i = 0; i < 20; i++)
        {
            await client.CampaignAsync($"e{i}", new("w", TtlMs: 600_000));
        }

        await Eventually.HoldsAsync(async () => (await client.ListSystemRowsAsync<SystemLag>()).Items.Any(IsBehind));
        Assert.Equal(2, (await client.ListSystemRowsAsync<SystemLag>()).Items.Count);
        await Eventually.HoldsAsync(async () =>
        {
            var overview = await client.GetOverviewAsync();
            var path = $"{Routes.SystemRows(SystemFacets.Lag)}?at={overview.At.UtcDateTime:O}";
            using var response = await http.GetAsync(path);
            if (!response.IsSuccessStatusCode || overview.Lag.Rows.All(row => row.Name != stopped))
            {
                return false;
            }

            var past = await response.Content.ReadFromJsonAsync<Page<SystemLag>>(ContractJson.Options);
            return past!.Items.Any(IsBehind);
        });

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateway.Address });
        await foreach (var message in feed.Subscribe(["systems:lag"]).WithCancellation(limit.Token))
        {
            if (message.Payload.Deserialize<RowsPayload<SystemLag>>(ContractJson.Options)!.Items.Any(IsBehind))
            {
                break;
            }
        }

        // Rules select series, so a rule that was written for consumers or read replicas must find no node.
        var series = (await http.GetStringAsync("/metrics")).Split('\n')
            .Where(line => line.Contains("lag", StringComparison.Ordinal) && line.Contains($"\"{stopped}\""))
            .Select(line => line.Split('{')[0]);
        Assert.Equal(["quorate_node_lag_entries", "quorate_node_lag_seconds"], series.Order(StringComparer.Ordinal));

        bool IsBehind(SystemLag row) =>
            row is { State: SystemStates.Down, Behind: >= 20, BehindSeconds: > 0 } && row.Name == stopped;
    }

    [Fact]
    public async Task IsolatedLeader_IsPartitioned_AlsoAfterTheQuorumIsLost()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await Eventually.HoldsAsync(async () => await client.GetClusterAsync() is { HealthyVoters: 3 });
        var isolated = gateway.Leader.Id.Value;
        var stopped = gateway.Followers.First().Id.Value;

        await client.ActOnNodeAsync(isolated, "isolate");
        await client.ActOnNodeAsync(stopped, "stop");

        await Eventually.HoldsAsync(async () => (await client.GetOverviewAsync()).Problems.Any(group =>
            group.Message.Contains($"{stopped} is down") && group.NodeFaults?.ContainsKey(isolated) == true));
        var overview = await client.GetOverviewAsync();
        Assert.Equal(1, overview.Topology.Down);
        Assert.Equal(NodeConditions.Partitioned, overview.Problems[0].NodeFaults![isolated]);
        var members = (await client.ListSystemRowsAsync<SystemMember>()).Items;
        var row = members.Single(member => member.Name == isolated);
        Assert.Equal(SystemStates.Partitioned, row.State);
        Assert.All(row.Links!.Values, link => Assert.Equal(LinkStates.Down, link));
    }
}
