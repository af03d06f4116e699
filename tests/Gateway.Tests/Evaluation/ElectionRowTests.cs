using System.Net.Http.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>The elections of applications in the list of leaders and on the overview.</summary>
public sealed class ElectionRowTests
{
    private const long LongMs = 600_000;

    [Fact]
    public async Task Election_HasARow_WithItsLeaderCandidatesAndLastChange()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.CampaignAsync("_system/internal", new("gateway", TtlMs: LongMs));
        foreach (var number in Enumerable.Range(1, 14))
        {
            await client.CampaignAsync("log", new($"w{number}", TtlMs: LongMs));
        }

        await client.ResignAsync("log", new("w1"));

        await Eventually.HoldsAsync(async () =>
            await RowsAsync(client) is [_, { Leader: "w2", State: SystemStates.Ok }]);
        var rows = await RowsAsync(client);
        Assert.Equal(["quorate/log", "quorate/elections/log"], rows.Select(row => row.Id));
        var election = rows[1].Election!;
        Assert.Equal(Enumerable.Range(3, 10).Select(number => $"w{number}"), election.Waiting);
        Assert.Equal((12, TermEnds.Resigned, "w1"),
            (election.WaitingCount, election.TermEnd, rows[1].LastChange!.Former));
        Assert.Equal((await client.GetElectionAsync("log")).Leader!.Since, rows[1].LastChange!.At);
        Assert.Equal(["w1", "w2"], rows[1].Timeline!.Select(period => period.Leader));

        await Eventually.HoldsAsync(async () =>
            await client.GetOverviewAsync() is { Leaders: { Partitions: 2, Led: 2 } });
        var overview = await client.GetOverviewAsync();
        Assert.Equal([rows[0].Leader, "w2"], overview.Leaders.Rows.Select(row => row.Leader));
        Assert.Equal(rows[0].Leader, overview.Sources[0].Terms[^1].Leader);
    }

    [Fact]
    public async Task VacantElection_NeedsAttention_OnlyWithItsAlert()
    {
        await using var gateway = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);
        await client.UpdateAlertRuleAsync(ProblemKinds.ElectionVacant, new(ForMs: 0));
        await client.CampaignAsync("done", new("w1", TtlMs: LongMs));
        await client.ResignAsync("done", new("w1"));
        await client.CampaignAsync("log", new("w1", TtlMs: 100));

        await Eventually.HoldsAsync(async () =>
            (await client.GetOverviewAsync()).Leaders.Elections == new ElectionCounts(2, 2, 1));

        var rows = await RowsAsync(client);
        Assert.Equal([SystemStates.Ok, SystemStates.Leaderless, SystemStates.Leaderless],
            rows.Select(row => row.State));
        Assert.Equal([RowSeverities.Healthy, RowSeverities.Healthy, RowSeverities.Warning],
            rows.Select(row => row.Severity));
        Assert.Equal([ProblemKinds.ElectionVacant], rows[2].Problems);
        Assert.Equal(TermEnds.Expired, rows[2].Election!.TermEnd);
        var overview = await client.GetOverviewAsync();
        Assert.Equal((3, 1, RowSeverities.Warning),
            (overview.Leaders.Partitions, overview.Leaders.Led, overview.Leaders.Severity));
        Assert.Equal(SystemStates.Ok, overview.Sources[0].Terms[^1].State);
        var problems = (await client.GetProblemsAsync()).Items.Where(problem => problem.Facet == SystemFacets.Leaders);
        Assert.Equal(ProblemKinds.ElectionVacant, Assert.Single(problems).Kind);
    }

    [Fact]
    public async Task Elections_AreListedAndCounted_WithinTheCallersPermissions_AlsoInThePast()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Archive:IntervalMs=100");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var admin = new QuorateClient(http, gateway.Token);
        await admin.CampaignAsync("team/a", new("w1", TtlMs: LongMs));
        await admin.CampaignAsync("secret", new("w2", TtlMs: LongMs));
        AccessGrant cluster = new(AccessAreas.Cluster, AccessLevels.Read);
        AccessGrant systems = new(AccessAreas.Systems, AccessLevels.Read);
        AccessGrant team = new(AccessAreas.Elections, AccessLevels.Read, "team/");
        var then = DateTimeOffset.UtcNow;
        await Eventually.HoldsAsync(async () =>
        {
            then = (await admin.GetOverviewAsync()).At;
            using var response = await GetAsync(gateway.Token, Routes.Overview);
            return (await response.Content.ReadAsStringAsync()).Contains("secret", StringComparison.Ordinal);
        });

        await AssertSeesAsync(gateway.Token, "log", "secret", "team/a");
        await AssertSeesAsync(await TokenAsync("none", cluster, systems), "log");
        await AssertSeesAsync(await TokenAsync("part", cluster, systems, team), "log", "team/a");
        var onlyElections = new QuorateClient(http, await TokenAsync("only", team));
        Assert.Equal("team/a", Assert.Single(await RowsAsync(onlyElections)).Name);
        Assert.Equal(1, (await onlyElections.GetFacetSummaryAsync(SystemFacets.Leaders)).Total);

        async Task AssertSeesAsync(string? token, params string[] names)
        {
            var client = new QuorateClient(http, token);
            Assert.Equal(names, (await RowsAsync(client)).Select(row => row.Name));
            Assert.Equal(names.Length, (await client.GetFacetSummaryAsync(SystemFacets.Leaders)).Total);
            Assert.Equal(names.Length, (await client.ListSystemsAsync()).Items[0].Rows[SystemFacets.Leaders]);
            foreach (var at in (DateTimeOffset?[])[null, then])
            {
                var leaders = (await client.GetOverviewAsync(at: at)).Leaders;
                Assert.Equal(names, leaders.Rows.Select(row => row.Name).Order(StringComparer.Ordinal));
                Assert.Equal((names.Length, names.Length - 1), (leaders.Partitions, leaders.Elections?.Total ?? 0));
            }

            using var response = await GetAsync(token, Routes.SystemRows(SystemFacets.Leaders));
            var archived = await response.Content.ReadFromJsonAsync<Page<SystemLeader>>(ContractJson.Options);
            Assert.Equal(names, archived!.Items.Select(row => row.Name));
        }

        async Task<HttpResponseMessage> GetAsync(string? token, string path)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{path}?at={then.UtcDateTime:O}");
            request.Headers.Authorization = new("Bearer", token);
            return await http.SendAsync(request);
        }

        async Task<string> TokenAsync(string name, params AccessGrant[] grants)
        {
            await admin.PutRoleAsync(name, grants);
            await admin.PutAccountAsync(name, [name]);
            return (await admin.IssueTokenAsync(name)).Token;
        }
    }

    [Fact]
    public async Task Election_IsListedInItsRegion_AndIsUnknownWithoutAQuorum()
    {
        await using var gateway =
            await ClusterFixture.StartAsync("--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=1");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var all = new QuorateClient(http).In("all");
        await all.In("eu").CampaignAsync("scheduler", new("w1", TtlMs: LongMs));
        await all.In("us").CampaignAsync("scheduler", new("w2", TtlMs: LongMs));
        await Eventually.HoldsAsync(async () =>
            (await all.GetOverviewAsync()).Leaders is { Led: 4, Elections.Total: 2 });

        await all.In("us").ActOnNodeAsync((await all.In("us").GetClusterAsync()).Leader!, "stop");

        await Eventually.HoldsAsync(async () => await RowsAsync(all) is
        [
            _, _,
            { Region: "eu", Leader: "w1", State: SystemStates.Ok },
            { Region: "us", Leader: "w2", State: SystemStates.Unknown, LastState: SystemStates.Ok },
        ]);
    }

    [Theory]
    [InlineData("orders/scheduler", true)]
    [InlineData("billing/scheduler", false)]
    public void SavedView_SelectsElectionsByPrefix(string name, bool isSelected)
    {
        var view = new Operations.Views.ViewScope(new("team", [], [], ["orders/"]));
        var row =
            SystemLeader.Of(name, "election", "w1", [], 0) with { System = SystemView.Own, Election = new([], 0) };

        Assert.Equal(isSelected, view.Matches(row));
    }

    private static async Task<IReadOnlyList<SystemLeader>> RowsAsync(QuorateClient client) =>
        (await client.ListSystemRowsAsync<SystemLeader>()).Items;
}
