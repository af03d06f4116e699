using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Backends.Systems;
using Xunit.Sdk;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>
/// Injects seeded combinations of faults into three regions and a real Redis. For every list, region and system, the rows and the summary must agree with
/// the injected faults and with the reported problems: under every filter, after a restart, and in the archive.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SeededFaultTests
{
    private const string Redis = "shop";
    private const string Own = SystemView.Own;

    private static readonly string[] Regions = ["eu", "us", "ap"];

    [RedisFact]
    public async Task Faults_InSeededCombinations_AreNeverReportedAsHealthy()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var gateway = await ClusterFixture.StartAsync(
            "--Regions:Embedded=eu,us,ap", "--Regions:NodesPerRegion=3",
            $"--Systems:{Redis}=redis://{redis.Address}?payloads=open", "--Archive:IntervalMs=100");
        using HttpClient http = new() { BaseAddress = gateway.Address }, restarted = new();
        var client = new QuorateClient(http);
        var history = new List<(DateTimeOffset At, Faults Faults)>();
        foreach (var region in Regions.Select(client.In))
        {
            await region.AcquireLockAsync("held", new AcquireLockRequest("worker", TtlMs: 900_000));
            await region.PutQueueAsync("jobs", new QueueConfiguration(MaxDeliveries: 1));
        }

        foreach (var region in Regions)
        {
            (await gateway.Api.PutAsync($"{Routes.AlertRule(ProblemKinds.NoQuorum)}?region={region}", """{"forMs":1000}""")).Ok();
        }

        var before = new Faults([0, 0, 0], [false, false, false], IsRedisDown: false);
        await redis.SayAsync("SET lock:a worker", "RPUSH mails 1", "SAVE");
        await VerifyAsync(before, "no faults");
        foreach (var seed in Enumerable.Range(1, 6))
        {
            var faults = Faults.Of(new Random(seed));
            await Task.WhenAll(Regions.Select((region, i) => InjectAsync(client.In(region), faults.Stopped[i], faults.HasDeadLetter[i])));
            if (faults.IsRedisDown && !before.IsRedisDown)
            {
                redis.Kill();
            }
            else if (before.IsRedisDown && !faults.IsRedisDown)
            {
                await redis.StartAgainAsync();
                await redis.SayAsync("SET lock:a worker", "RPUSH mails 1");
            }

            await VerifyAsync(before = faults, $"seed {seed}, {JsonSerializer.Serialize(faults)}");
        }

        // A restart starts every node, and replays a log in which the dead letters came and went.
        if (before.IsRedisDown)
        {
            await redis.StartAgainAsync();
            await redis.SayAsync("SET lock:a worker", "RPUSH mails 1");
        }

        await gateway.RestartAsync();
        restarted.BaseAddress = gateway.Address;
        client = new QuorateClient(restarted);
        await Eventually.HoldsAsync(() => HasLoadedAsync(client, before));
        await VerifyAsync(before with { Stopped = [0, 0, 0], IsRedisDown = false }, "after the restart");

        foreach (var (at, faults) in history)
        {
            await CheckPastAsync(client, faults, at);
        }

        // Detecting a fault takes an election timeout or a poll, so the check is repeated until the gateway has converged.
        async Task VerifyAsync(Faults faults, string name)
        {
            for (var end = DateTime.UtcNow + Eventually.Deadline; ; await Task.Delay(200))
            {
                gateway.Service<SystemSet>().Require(Redis).Refresh();
                var error = await Record.ExceptionAsync(async () =>
                {
                    await CheckAsync(client, faults);
                    var at = (await client.GetOverviewAsync(at: DateTimeOffset.UtcNow)).At;
                    await CheckPastAsync(client, faults, at);
                    history.Add((at, faults));
                });
                if (error is null)
                {
                    return;
                }

                Assert.True(error is XunitException or QuorateException { Code: ErrorCodes.NotArchived } && DateTime.UtcNow < end, $"{name}: {error}");
            }
        }
    }

    private static async Task InjectAsync(QuorateClient region, int stopped, bool hasDeadLetter)
    {
        var nodes = (await region.GetClusterAsync()).Nodes.Select(node => node.Id).ToList();
        await Task.WhenAll(nodes.Select(node => region.ActOnNodeAsync(node, FaultActions.Start)));
        await Eventually.HoldsAsync(async () => (await region.GetClusterAsync()).HealthyVoters == nodes.Count);
        await region.PurgeQueueAsync("jobs", new PurgeRequest(MessageStates.Dead));
        if (hasDeadLetter)
        {
            await region.EnqueueAsync("jobs", [new NewQueueMessage(JsonElement.Parse("1"))]);
            var message = (await region.DequeueAsync("jobs", new DequeueRequest())).Messages.Single();
            await region.NackAsync("jobs", new NackRequest([message.Receipt]));
        }

        await Task.WhenAll(nodes.Take(stopped).Select(node => region.ActOnNodeAsync(node, FaultActions.Stop)));
    }

    /// <summary>Every response during the start must be unknown or true. Nothing is repeated until it holds.</summary>
    private static async Task<bool> HasLoadedAsync(QuorateClient client, Faults faults)
    {
        var queues = (await client.In("all").ListSystemRowsAsync<SystemQueue>(Own)).Items;
        Assert.All(queues, row =>
        {
            var hasDeadLetter = faults.HasDeadLetter[Array.IndexOf(Regions, row.Region)];
            Assert.Equal(hasDeadLetter ? 1 : 0, row.Queue!.Dead);
            Assert.False(hasDeadLetter && row.Severity == RowSeverities.Healthy, $"{row.Region} is healthy");
        });
        return queues.Count(row => row.State != SystemStates.Unknown) == Regions.Length;
    }

    private static async Task CheckPastAsync(QuorateClient client, Faults faults, DateTimeOffset at)
    {
        foreach (var (region, system) in Regions.Prepend("all").SelectMany(SystemsOf, (region, system) => (region, system)))
        {
            CheckOverview(await client.In(region).GetOverviewAsync(system, at), faults, region, system);
        }

        var (past, unknown) = (client.In("all").AsOf(at), Select(faults, "all", null).Unknown);
        var locks = (await past.ListSystemRowsAsync<SystemLock>()).Items;
        Assert.Equal(unknown.Order(), locks.Where(row => row.State == SystemStates.Unknown).Select(row => row.System == Own ? row.Region : row.System).Order());
        Assert.Equal(
            Regions.Where((_, i) => !faults.HasDeadLetter[i] && !faults.LacksQuorum(i)).Order(),
            (await past.ListSystemRowsAsync<SystemQueue>(Own)).Items.Where(row => row.Severity == RowSeverities.Healthy).Select(row => row.Region!).Order());
    }

    private static string?[] SystemsOf(string region) => region is "all" or "eu" ? [null, Own, Redis] : [null];

    /// <summary>The regions whose clusters a filter selects, whether it selects the Redis, and its unknown sources.</summary>
    private static (List<int> Own, bool HasRedis, string[] Unknown) Select(Faults faults, string region, string? system)
    {
        var own = Enumerable.Range(0, Regions.Length).Where(i => system != Redis && (region is "all" || Regions[i] == region)).ToList();
        var hasRedis = system != Own && (region is "all" or "eu");
        return (own, hasRedis, [.. own.Where(faults.LacksQuorum).Select(i => Regions[i]), .. hasRedis && faults.IsRedisDown ? (string[])[Redis] : []]);
    }

    private static void CheckOverview(OverviewView overview, Faults faults, string region, string? system)
    {
        var (own, hasRedis, unknown) = Select(faults, region, system);
        Assert.Equal(unknown.Order(), overview.Locks.Unknown.Select(scope => scope.System == Own ? scope.Region : scope.System).Order());
        Assert.Equal(((own.Count * 3) + (hasRedis ? 1 : 0), own.Sum(i => faults.Stopped[i])), (overview.Topology.Nodes, overview.Topology.Down));
        Assert.False(overview.Severity == RowSeverities.Healthy && (unknown.Length > 0 || own.Exists(i => faults.Stopped[i] > 0 || faults.HasDeadLetter[i])));

        // No filter hides a lost quorum.
        var shown = overview.Problems.Concat(overview.Outside).SelectMany(group => group.Items).Where(problem => problem.Kind == ProblemKinds.NoQuorum);
        Assert.Equal(Regions.Where((_, i) => faults.LacksQuorum(i)).Order(), shown.Select(problem => problem.Region!).Order());
    }

    private static async Task CheckAsync(QuorateClient client, Faults faults)
    {
        foreach (var region in Regions.Prepend("all"))
        {
            var problems = (await Task.WhenAll(Regions.Where(id => region is "all" || id == region).Select(id => client.In(id).GetProblemsAsync())))
                .SelectMany(view => view.Items).ToList();
            foreach (var system in SystemsOf(region))
            {
                await CheckScopeAsync(client.In(region), faults, region, system, system == Redis ? [] : problems);
            }
        }
    }

    private static async Task CheckScopeAsync(QuorateClient client, Faults faults, string region, string? system, List<HealthProblem> problems)
    {
        var (own, hasRedis, unknown) = Select(faults, region, system);

        var members = (await client.ListSystemRowsAsync<SystemMember>(system)).Items;
        Assert.Equal((own.Count * 3) + (hasRedis ? 1 : 0), members.Count);
        Assert.Equal(own.Sum(i => faults.Stopped[i]), members.Count(row => RowSeverities.IsTroubled(row.Severity)));

        var leaders = (await client.ListSystemRowsAsync<SystemLeader>(system)).Items.Where(row => row.System == Own);
        Assert.Equal(
            own.Select(i => (Regions[i],
                faults.Stopped[i] switch { 0 => SystemStates.Ok, 1 => SystemStates.UnderReplicated, _ => SystemStates.Leaderless })).Order(),
            leaders.Select(row => (row.Region!,
                row is { State: SystemStates.Alerting, Problems: [ProblemKinds.LeadersLost] } ? SystemStates.Ok : row.State)).Order());

        var locks = (await client.ListSystemRowsAsync<SystemLock>(system)).Items;
        Assert.Equal(own.Count + (hasRedis ? 1 : 0), locks.Count(row => row.Holders is ["worker"]));
        Assert.Equal(unknown.Order(), locks.Where(row => row.State == SystemStates.Unknown).Select(row => row.System == Own ? row.Region : row.System).Order());

        var queues = (await client.ListSystemRowsAsync<SystemQueue>(system)).Items.Where(row => row.System == Own);
        Assert.Equal(
            own.Select(i => (Regions[i],
                faults.LacksQuorum(i) ? SystemStates.Unknown : faults.HasDeadLetter[i] ? SystemStates.Alerting : SystemStates.Ok)).Order(),
            queues.Select(row => (row.Region!, row.Severity == RowSeverities.Healthy ? SystemStates.Ok : row.State)).Order());

        CheckOverview(await client.GetOverviewAsync(system), faults, region, system);

        foreach (var facet in SystemFacets.All)
        {
            var summary = await client.GetFacetSummaryAsync(facet, system);
            Assert.Equal(unknown.Order(), summary.Unknown.Select(scope => scope.System == Own ? scope.Region : scope.System).Order());
            var hasFault = unknown.Length > 0 || facet switch
            {
                SystemFacets.Members or SystemFacets.Leaders => own.Exists(i => faults.Stopped[i] > 0),
                SystemFacets.Queues => own.Exists(i => faults.HasDeadLetter[i]),
                _ => false,
            };
            Assert.False(summary.Severity == RowSeverities.Healthy && (hasFault || problems.Exists(each => each.Facet == facet)), $"{facet} in {region}");
            if (!hasFault && (facet is SystemFacets.Locks or SystemFacets.Queues or SystemFacets.Conflicts))
            {
                Assert.Equal(RowSeverities.Healthy, summary.Severity);
            }
        }
    }

    /// <param name="Stopped">The number of stopped nodes in each region.</param>
    private sealed record Faults(int[] Stopped, bool[] HasDeadLetter, bool IsRedisDown)
    {
        public static Faults Of(Random random) =>
            new([.. Regions.Select(_ => random.Next(4))], [.. Regions.Select(_ => random.Next(2) == 0)], random.Next(2) == 0);

        public bool LacksQuorum(int region) => Stopped[region] >= 2;
    }
}
