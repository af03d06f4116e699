using System.Text.Json;
using Quorate.Gateway.Tests.CliCommands;
using Quorate.Gateway.Tests.Systems;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>The rows, counts and panels of systems whose objects were abandoned 20 days ago.</summary>
[Collection(GuardedFixture.Name)]
[Trait("Category", "Slow")]
public sealed class DormantRowTests(GuardedFixture gateways)
{
    private static readonly long LongAgo = DateTimeOffset.UtcNow.AddDays(-20).ToUnixTimeMilliseconds();

    [RedisFact]
    public async Task Queues_AreFilteredAndCounted_WithinTheCallersPermissions()
    {
        await using var redis = await StartRedisAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?dormant=1d");
        await system.UntilAsync(async () =>
            (await gateways.Admin.GetFacetSummaryAsync(SystemFacets.Queues, system.Name)).Dormant?.Problems == 3);
        await system.RowAsync<SystemQueue>("feed", _ => true);

        Assert.Equal(["bull:mine", "bull:other"], await NamesAsync(system, dormant: true));
        Assert.Equal(["bull:used", "feed"], await NamesAsync(system, dormant: false));
        await system.RowAsync<SystemQueue>("bull:used", row => row.Dormant is { IsActive: true });
        var counts = (await gateways.Admin.GetFacetSummaryAsync(SystemFacets.Queues, system.Name)).Dormant!;
        Assert.Equal((2, 2, 3), (counts.Rows, counts.Kinds[ProblemKinds.JobsFailed], counts.Problems));
        var doctor = await gateways.Plain.QuorateAsync("doctor");
        Assert.Matches(@"dormant +info +\d+ problems are dormant", doctor.Output);

        await system.AsTeamAsync("bull:mine");
        Assert.Equal(1, (await system.Actor.GetFacetSummaryAsync(SystemFacets.Queues, system.Name)).Dormant!.Problems);
    }

    [RedisFact]
    public async Task SystemWithoutTheOption_CountsWhatWouldBeDormant_OnlyForReadersOfAllOfIt()
    {
        await using var redis = await StartRedisAsync();
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");

        await system.UntilAsync(async () =>
            (await gateways.Admin.GetOverviewAsync(system.Name)).Sources is [{ WouldBeDormant: >= 3 }]);

        Assert.Empty(await NamesAsync(system, dormant: true));
        await system.AsTeamAsync("bull:mine");
        Assert.Equal(0, Assert.Single((await system.Actor.GetOverviewAsync(system.Name)).Sources).WouldBeDormant);
        Assert.Equal(0, Assert.Single((await system.Actor.ListSystemsAsync()).Items).WouldBeDormant);
    }

    [RedisFact]
    public async Task Doctor_ListsANewProblem_BesideMoreOldOnesThanItsLimit()
    {
        await using var redis = await StartRedisAsync();
        await redis.SayAsync([.. Enumerable.Range(0, 70).SelectMany(index => FailedJob($"bull:old{index}", LongAgo))]);
        await redis.SayAsync("HSET bull:new:meta version bullmq:6.0.0", "SET bull:new:id 2");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}");
        await system.UntilAsync(async () =>
            (await gateways.Admin.GetOverviewAsync(system.Name)).Sources is [{ WouldBeDormant: >= 73 }]);

        await redis.SayAsync(FailedJob("bull:new", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
        await system.UntilAsync(async () => (await gateways.Admin.GetProblemsAsync()).FurtherItems?
            .Any(problem => problem.Subject == $"{system.Name}/bull:new") == true);
        await system.UntilAsync(async () =>
            await gateways.Admin.GetFacetSummaryAsync(SystemFacets.Queues, system.Name) is { Troubled: > 1 } listed
            && (await gateways.Admin.ListSystemsAsync()).Items.Single(each => each.Name == system.Name)
                .Troubled[SystemFacets.Queues] == listed.Troubled);

        var doctor = await gateways.Plain.QuorateAsync("doctor");
        Assert.Contains("'bull:new'", doctor.Output);
        Assert.Matches(@"omitted +info +\d+ similar problems are not listed", doctor.Output);
    }

    [RedisFact]
    public async Task AbandonedGroup_IsNoWarningAnywhere()
    {
        await using var redis = await StartRedisAsync();
        await redis.SayAsync($"XADD feed {LongAgo}-2 a 1", $"XGROUP CREATE feed legacy {LongAgo}-1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?dormant=1d");

        var group = await system.RowAsync<SystemLag>(
            "legacy", row => row is { State: SystemStates.Dormant, LastState: SystemStates.Behind });

        Assert.Equal(RowSeverities.Healthy, group.Severity);
        Assert.Equal(1, system.Watch.View.Troubled[SystemFacets.Lag]);
        var pushed = JsonSerializer.Deserialize<Page<SystemView>>(
            await PushedAsync(Topics.Systems), ContractJson.Options)!;
        Assert.All(
            [pushed, await gateways.Admin.ListSystemsAsync()],
            page => Assert.Equal(0, page.Items.Single(each => each.Name == system.Name).Troubled.Values.Sum()));
        var active = JsonSerializer.Deserialize<RowsPayload<SystemLag>>(
            await PushedAsync($"{Topics.SystemRows}{SystemFacets.Lag}?dormant=false"), ContractJson.Options)!;
        Assert.DoesNotContain(active.Items, row => row.Id == group.Id);
        await system.UntilAsync(async () => await gateways.Admin.GetOverviewAsync(system.Name) is
            { Severity: RowSeverities.Healthy, Lag: { Readers: 1, WorstSeconds: 0, Rows: [] } });
        await system.RowAsync<SystemQueue>("feed", row => row is { Backlog: 1, ActiveBacklog: 0, OldestUnreadAt: null });
        var queues = (await gateways.Admin.GetOverviewAsync(system.Name)).Queues;
        Assert.Equal((1, 1, 3, 3), (queues.Depth, queues.InactiveDepth, queues.FailedJobs, queues.DormantFailedJobs));
    }

    [Fact]
    public async Task AbandonedKafkaGroup_IsMarkedOnItsPage_AndOnThatOfItsTopic()
    {
        using var kafka = new StubKafka();
        kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps");
        kafka.Create("orders");
        await kafka.ProduceAsync("orders", ("k", "1"), ("k", "2"));
        kafka.Groups["legacy"] = new(0);
        kafka.Commits[("legacy", "orders", 0)] = 1;
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Address}?dormant=1s");
        await gateways.Admin.PutAlertOverrideAsync(
            ProblemKinds.ReaderStuck, AlertOverrideMatches.OneObject, $"{system.Name}/legacy", new(ForMs: 0));

        await system.RowAsync<SystemLag>("legacy", row => row.IsDormant);

        Assert.True(Assert.Single((await gateways.Admin.GetSystemTopicAsync(system.Name, "orders")).Groups).IsDormant);
        Assert.True(Assert.Single((await gateways.Admin.GetSystemGroupAsync(system.Name, "legacy")).Topics).IsDormant);
        Assert.Equal(RowSeverities.Healthy, Assert.Single(await system.RowsAsync<SystemQueue>()).Severity);
    }

    /// <summary>Three queues have an old failed job, and one of them is also running a job.</summary>
    private static async Task<RedisServer> StartRedisAsync()
    {
        var redis = await RedisServer.StartAsync();
        foreach (var queue in new[] { "bull:mine", "bull:other", "bull:used" })
        {
            await redis.SayAsync(FailedJob(queue, LongAgo));
        }

        await redis.SayAsync("LPUSH bull:used:active 2", $"XADD feed {LongAgo}-1 a 1");
        return redis;
    }

    private static string[] FailedJob(string queue, long at) =>
    [
        $"HSET {queue}:meta version bullmq:6.0.0", $"SET {queue}:id 2",
        $"HSET {queue}:1 name send failedReason busy finishedOn {at}", $"ZADD {queue}:failed {at} 1",
    ];

    private async Task<IEnumerable<string>> NamesAsync(Fronted system, bool dormant) =>
        (await gateways.Admin.ListViewRowsAsync<SystemQueue>(null, system.Name, 100, dormant: dormant))
        .Items.Select(row => row.Name);

    private async Task<JsonElement> PushedAsync(string topic) => (await gateways.Plain.Service<LiveFeed>()
        .FollowAsync([topic], new Dictionary<string, long>(), Rights.All).FirstAsync()).Payload;
}
