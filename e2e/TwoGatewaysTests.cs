using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Quorate.Client;
using static Quorate.EndToEnd.Harness.Deadlines;

namespace Quorate.EndToEnd;

/// <summary>Three nodes, two gateways, PostgreSQL and Redis, each in a process of its own.</summary>
[Trait("Category", "Slow")]
public sealed class TwoGatewaysTests : IDisposable
{
    private static readonly string[] Rules =
    [
        ProblemKinds.NodeAway, ProblemKinds.NoSpareVoter, ProblemKinds.ReaderStuck, ProblemKinds.ReaderBehind,
        ProblemKinds.SystemDegraded, ProblemKinds.GatewayMissing,
    ];

    private readonly IReadOnlyList<int> _ports = FreePort.Next(3);
    private readonly ConcurrentQueue<string> _chat = [];
    private readonly StubPagerDuty _pager = new();
    private readonly TempDirectory _secrets = new();
    private readonly StubHttpServer _room;

    public TwoGatewaysTests() => _room = new((_, body) =>
    {
        _chat.Enqueue($"{JsonNode.Parse(body)!["text"]}");
        return "{}";
    });

    private string Members => string.Join(',', _ports.Select((port, index) => $"n{index}=127.0.0.1:{port}"));

    public void Dispose()
    {
        _secrets.Dispose();
        _room.Dispose();
        _pager.Dispose();
    }

    [PostgresFact("redis-server")]
    [Trait("Category", "Extended")]
    public async Task Gateways_tellOneStory_acrossRestarts_andReportEachOther()
    {
        await using LocalServer n0 = Node(0), n1 = Node(1), n2 = Node(2);
        await using var postgres = new LocalPostgres();
        await using var redis = await RedisServer.StartAsync();
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {redis.Port}");
        await Task.WhenAll(n0.StartAgainAsync(), n1.StartAgainAsync(), n2.StartAgainAsync(), postgres.StartAsync());
        string[] settings =
        [
            Gateway.OwnProcess, "--members", Members, "--Archive:Enabled", "true", "--Archive:IntervalMs", "1000",
            "--Systems:jobs", $"redis://{redis.Address}", "--Alerts:ChannelsFile", FileWith("channels", Channels()),
            "--ConnectionStrings:ArchiveFile", FileWith("archive", postgres.Connection()),
        ];
        await redis.SayAsync("XGROUP CREATE orders billing $ MKSTREAM");
        await using var first = await Gateway.StartAsync(settings);
        await using var second = await Gateway.StartAsync(settings);
        await KeepOnlyTestedRulesAsync(first);
        await AgreeAsync(first, second, $"{replica.Address} ok");

        // A follower dies, a replica dies, and entries arrive that neither the replica nor the group reads.
        var node = await first.LeaderAsync() == "n0" ? n1 : n0;
        node.Kill();
        replica.Kill();
        await redis.SayAsync("XADD orders * n 1", "XADD orders * n 2", "XADD orders * n 3");
        await AgreeAsync(first, second, "3 incidents");
        await EventuallyAsync(() => Paged("trigger") >= 3 && _chat.Count >= 3, "they are notified");
        var story = await AgreeAsync(first, second, "billing stopped", $"{replica.Address} unreachable", "node_away");

        foreach (var gateway in (Gateway[])[first, second])
        {
            await gateway.StopAsync();
            var peer = gateway == first ? second : first;
            await EventuallyAsync(async () => (await GatewaysAsync(peer)).Count == 1, "the gateway has deregistered");
            await gateway.RestartAsync();
            Assert.Equal(story, await AgreeAsync(first, second));
        }

        var outage = (await OpenAsync(second)).Single(incident => incident.Group.Nodes.Count > 0);
        await second.Client.AcknowledgeIncidentAsync(outage.Id);
        await EventuallyAsync(() => Paged("acknowledge") > 0, "the pager has the acknowledgement");
        await node.StartAgainAsync();
        await EventuallyAsync(() => Paged("resolve") > 0 && _chat.Count > 3, "the end is notified");
        await ExpectOnlyRealDepthsAsync(first);

        await ReportAndRemoveAsync(first, frozen: second);
        Assert.Equal(4, Paged("trigger"));
        Assert.Distinct(_pager.Events.Select(each => $"{each["event_action"]} {each["dedup_key"]}"));
        Assert.True(_chat.Count == 6, string.Join("\n\n", _chat));
    }

    private static async Task<IReadOnlyList<GatewayView>> GatewaysAsync(Gateway gateway) =>
        (await gateway.Client.ListGatewaysAsync()).Items;

    private static async Task<List<IncidentView>> OpenAsync(Gateway gateway) =>
        [.. (await gateway.Client.ListIncidentsAsync()).Items.Where(incident => incident.End is null)];

    private static async Task<T> GetAsync<T>(Gateway gateway, string path) =>
        (await gateway.Http.GetFromJsonAsync<T>(path, ContractJson.Options))!;

    /// <summary>The other rules depend on the load of this machine.</summary>
    private static async Task KeepOnlyTestedRulesAsync(Gateway gateway)
    {
        foreach (var rule in (await gateway.Client.ListAlertRulesAsync()).Items)
        {
            // The replica's lag in bytes exceeds this limit, so the replica has one incident.
            var expression = rule.Name == ProblemKinds.ReaderStuck ? "reader.behind_while_stuck < 4" : rule.Expression;
            var body = new { enabled = Rules.Contains(rule.Name), forMs = 5000, expression };
            using var response = await gateway.Http.PutAsJsonAsync(Routes.AlertRule(rule.Name), body);
            response.EnsureSuccessStatusCode();
        }
    }

    private static async Task<string> StoryOfAsync(Gateway gateway)
    {
        var problems = await GetAsync<ProblemsView>(gateway, Routes.Problems);
        var groups = await gateway.Client.ListSystemRowsAsync<SystemLag>("jobs");
        var servers = await gateway.Client.ListSystemRowsAsync<SystemMember>("jobs");
        var topology = await gateway.Client.GetClusterAsync();
        var timeline = await GetAsync<JsonNode>(gateway, $"{Routes.Timeline}?kind=alert");
        var open = await OpenAsync(gateway);
        IEnumerable<string> lines =
        [
            .. problems.Items.Select(each => $"{each.Kind} {each.Subject} {each.Since:O} {each.IncidentId}"),
            $"{open.Count} incidents",
            .. open.Select(each => $"{each.Id} {each.Start:O}"),
            .. groups.Items.Where(row => row.Type == "group").Select(row => $"{row.Name} {row.State}"),
            .. servers.Items.Select(row => $"{row.Name} {row.State} {row.Type}"),
            .. (topology.Gateways ?? []).Select(each => $"{each.Id} {each.Version} {each.State}"),
            $"{topology.Nodes.Count} nodes",
            $"{timeline["items"]!.AsArray().Count} alerts in the timeline",
        ];
        return string.Join('\n', lines.Order());
    }

    private static async Task<string> AgreeAsync(Gateway first, Gateway second, params string[] statements)
    {
        var end = DateTime.UtcNow + Condition;
        while (true)
        {
            var stories = await Task.WhenAll(StoryOfAsync(first), StoryOfAsync(second));
            if (stories[0] == stories[1] && statements.Append("3 nodes").All(stories[0].Contains))
            {
                return stories[0];
            }

            Assert.True(DateTime.UtcNow < end, string.Join("\n\n", stories));
            await Task.Delay(250);
        }
    }

    private static async Task ExpectOnlyRealDepthsAsync(Gateway gateway)
    {
        var from = DateTime.UtcNow.AddMinutes(-10);
        var view = await GetAsync<SeriesView>(gateway, $"/api/v1/series?query=quorate_system_depth&from={from:s}Z&width=900");
        var depths = view.Lines.Single().Points.Select(point => point.Mean).ToList();
        Assert.Equal(depths.Order(), depths);
        Assert.All(depths, depth => Assert.Equal(Math.Round(depth), depth));
        Assert.Equal(3, depths[^1]);
    }

    private async Task ReportAndRemoveAsync(Gateway survivor, Gateway frozen)
    {
        var id = await File.ReadAllTextAsync(Path.Combine(frozen.Directory, "data", "gateway-id"));
        var refusal = await Assert.ThrowsAsync<QuorateException>(() => survivor.Client.RemoveGatewayAsync(id));
        Assert.Equal(ErrorCodes.GatewayRunning, refusal.Problem.Code);

        await frozen.HangAsync();
        await EventuallyAsync(() => _chat.Any(text => text.Contains($"{id} is missing")), "the gateway is reported");
        Assert.True((await survivor.Client.RemoveGatewayAsync(id)).Existed);
        await EventuallyAsync(() => _chat.Any(text => text.Contains("removed from the topology")), "its alert ends");
        Assert.Single(await GatewaysAsync(survivor));
    }

    private string FileWith(string name, string content)
    {
        var path = Path.Combine(_secrets.Path, name);
        File.WriteAllText(path, content);
        return path;
    }

    private int Paged(string action) => _pager.Events.Count(each => $"{each["event_action"]}" == action);

    private string Channels() => $"room chat {_room.Url}/chat\npager pagerduty {_pager.Address()}";

    private LocalServer Node(int index) => new("dotnet", _ports[index],
    [
        Paths.NodeAssembly, "--id", $"n{index}", "--listen", $"127.0.0.1:{_ports[index]}", "--peers", Members,
        "--data", "data", "--election-ms", "3000-4000",
    ]);
}
