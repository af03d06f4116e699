using Quorate.Client;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Tests.Archive;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A list that once held three items, and a primary whose timeline began with the first poll.</summary>
[Collection(nameof(Databases))]
[Trait("Category", "Slow")]
public sealed class TrendRestartTests(Databases databases)
{
    [RedisFact]
    public async Task SparklineAndLeaderTimeline_SurviveARestart()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await ClusterFixture.StartAsync(SettingsOf(redis));
        var began = await FillAndConsumeAsync(redis, cluster);

        await cluster.RestartAsync();

        await AssertRemembersAsync(cluster, began);
    }

    [PostgresFact]
    public async Task GatewayWithAnEmptyDirectory_TakesThemFromTheSharedArchive()
    {
        await using var redis = await RedisServer.StartAsync();
        string[] settings = [.. SettingsOf(redis), $"--ConnectionStrings:Archive={await databases.CreateAsync()}"];
        await using var first = await ClusterFixture.StartAsync(settings);
        var began = await FillAndConsumeAsync(redis, first);
        await Eventually.HoldsAsync(() => first.Service<TrendStore>().HasReadArchive);
        await first.RestartAsync();
        var range = new RecordRange(RecordKinds.Trends, first.Service<Quorate.Server.Platform.Hosting.Region>().Id, null, null);
        await Eventually.HoldsAsync(async () => await first.Service<ArchiveStore>().ScanAsync(range, null, default).AnyAsync());

        await using var second = await ClusterFixture.JoinAsync(first, settings[1..]);

        await AssertRemembersAsync(second, began);
    }

    private static string[] SettingsOf(RedisServer redis) =>
        ["--Cluster:Embedded:Nodes=1", $"--Systems:shop=redis://{redis.Address}?queues=mail"];

    private static async Task<DateTimeOffset> FillAndConsumeAsync(RedisServer redis, ClusterFixture gateway)
    {
        await redis.SayAsync("RPUSH mail a b c");
        await Eventually.HoldsAsync(async () => await RowAsync<SystemQueue>(gateway) is { Depth: 3 });
        await redis.SayAsync("LPOP mail 2");
        await Eventually.HoldsAsync(async () => await RowAsync<SystemQueue>(gateway) is { Depth: 1 });
        return (await RowAsync<SystemLeader>(gateway))!.Timeline![0].From;
    }

    private static Task AssertRemembersAsync(ClusterFixture gateway, DateTimeOffset began) => Eventually.HoldsAsync(async () =>
        (await RowAsync<SystemQueue>(gateway))?.Trend?.History?.Values.Max() == 3
        && (await RowAsync<SystemLeader>(gateway))?.Timeline?[0].From == began);

    private static async Task<TRow?> RowAsync<TRow>(ClusterFixture gateway)
        where TRow : SystemRow
    {
        gateway.Service<Backends.Systems.SystemSet>().Find("shop")!.Refresh();
        using var http = new HttpClient { BaseAddress = gateway.Address };
        return (await new QuorateClient(http).ListSystemRowsAsync<TRow>("shop")).Items.FirstOrDefault();
    }
}
