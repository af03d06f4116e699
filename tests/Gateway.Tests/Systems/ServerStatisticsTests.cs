using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Servers)]
public sealed class ServerStatisticsTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Servers_ReportTheirLoadAndReplication_AsRowsAndMetrics()
    {
        await using var primary = await RedisServer.StartAsync("maxmemory 64mb");
        await using var replica = await RedisServer.StartAsync($"replicaof 127.0.0.1 {primary.Port}");
        await primary.SayAsync("SET a 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{primary.Address}");

        await system.RowAsync<SystemMember>(primary.Address, row =>
            row.Statistics is { Keys: 1, MaxMemoryBytes: 64 << 20, Clients: > 0, Replicas: 1, OperationsPerSecond: > 0, EvictionsPerSecond: 0 });
        await system.RowAsync<SystemMember>(replica.Address, row => row.Statistics is { MaxMemoryBytes: null, ReplicationLagBytes: >= 0 });
        await system.UntilAsync(async () => (await gateways.Plain.Api.GetAsync("/metrics")).Text.Split('\n')
            .Any(line => line.StartsWith("quorate_system_server_replicas{", StringComparison.Ordinal) && line.Contains(system.Name)));
    }

    /// <summary>The fixture has a second gateway, whose probes would count.</summary>
    [RedisFact]
    public async Task Probes_AreNoCacheMisses_ButTheLookupsOfApplicationsAre()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var gateway = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", $"--Systems:idle=redis://{redis.Address}");
        var watch = gateway.Service<SystemSet>().Require("idle");

        // The first poll probes for a pause and for job libraries. The first rates cover that poll.
        ServerStatistics? first = null;
        await Eventually.HoldsAsync(() =>
        {
            first = Poll();
            return first?.OperationsPerSecond is not null;
        });
        Assert.Contains("cmdstat_pfcount", await redis.SayAsync("INFO commandstats"));
        Assert.Null(first!.HitRatio);

        await Eventually.HoldsAsync(async () =>
        {
            await redis.SayAsync("GET missing");
            return Poll()?.HitRatio == 0;
        });

        ServerStatistics? Poll()
        {
            var load = watch.Picture.Rows[SystemFacets.Members].OfType<SystemMember>().SingleOrDefault()?.Statistics;
            watch.Refresh();
            return load;
        }
    }

    [Theory]
    [InlineData("same", 500, 130, 6.0)]
    [InlineData("same", 500, 20, 4.0)]
    [InlineData("restarted", 3, 20, 4.0)]
    [InlineData("another", 500, 9000, null)]
    public void Rate_SurvivesResetsRestartsAndFailovers(string run, int uptime, int commands, double? expected)
    {
        var load = RedisServerStatistics.Of(Server(run, uptime, commands), Server("same", 495, 100), seconds: 5);

        Assert.Equal((expected, expected is null ? null : 0.5), (load.OperationsPerSecond, load.HitRatio));
    }

    private static RedisNode Server(string run, int uptime, int count) => new("a:1")
    {
        Info = new()
        {
            ["run_id"] = run,
            ["uptime_in_seconds"] = $"{uptime}",
            ["total_commands_processed"] = $"{count}",
            ["keyspace_hits"] = $"{count}",
            ["keyspace_misses"] = $"{count}",
        },
    };
}
