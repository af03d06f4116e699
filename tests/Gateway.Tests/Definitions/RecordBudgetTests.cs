using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Definitions;

public sealed class RecordBudgetTests
{
    private const string Channel = """{"kind":"webhook","severity":"critical","address":"http://127.0.0.1:9/"}""";

    private static readonly string Filler = new('x', 60_000);

    [Fact]
    public void EveryStoreButThoseOfAlerting_LeavesAQuarterFree() => Assert.Equal(
        [
            "alert/", "backup", "channel/", "downloaded-backup/", "gateway/", "resolved", "silence/",
            "system-payloads/", "system/",
        ],
        RecordBudget.All.Where(limit => limit.Leaves < GatewayRecordTable.MaxBytes / 4)
            .Select(limit => limit.Prefix).Order(StringComparer.Ordinal));

    [Fact]
    public async Task HoweverFullTheOtherStoresAre_AlertsSilencesSystemsAndChannelsAreStored()
    {
        await using var gateway = await StartAsync();
        var cluster = gateway.Cluster;

        // An alert about this machine would use the reserve while the test measures it.
        await Incidents.IncidentTests.StopIncidentWritersAsync(gateway);
        foreach (var limit in RecordBudget.All.Where(each => each.Leaves == RecordBudget.Reserve).Reverse())
        {
            await FillAsync(cluster, limit);
        }

        var bytes = cluster.Peek(state => state.GatewayRecords.Bytes);
        Assert.InRange(GatewayRecordTable.MaxBytes - bytes, RecordBudget.Reserve - 4096, RecordBudget.Reserve * 1.1);

        // A flood of alerts takes the rest, but not the room of the other three.
        Assert.InRange(await FillAsync(cluster, RecordBudget.Alerts), 12, 14);
        var silence = $$"""{"rule":"{{ProblemKinds.NodeAway}}","forMs":60000}""";
        (await gateway.Api.PostAsync(Routes.Silences, silence)).Ok();
        (await gateway.Api.PutAsync(Routes.AlertChannel("ops"), Channel)).Ok();
        Assert.True(
            await new SharedRecords<string>(RecordBudget.Systems).TryPutAsync(cluster, "s", "AAAA", 0, default));
        (await gateway.Api.PutAsync(Routes.AlertRule(ProblemKinds.NodeAway), """{"enabled":false}""")).Ok();
        Assert.Null(await new SharedRecords<string>(RecordBudget.Rules).TryPutAsync(cluster, "x", Filler, 0, default));
    }

    [Fact]
    public async Task Store_EvictsItsOldestRecords_AndParsesEachRevisionOnce()
    {
        await using var gateway = await StartAsync();
        var cluster = gateway.Cluster;
        var previews = new SharedRecords<string>(RecordBudget.JobPreviews);
        for (var i = 0; i < 10; i++)
        {
            Assert.True(await previews.TryPutAsync(cluster, $"{i}", Filler, 0, default));
        }

        var kept = previews.Read(cluster);
        Assert.Equal(["4", "5", "6", "7", "8", "9"], kept.Keys);

        Assert.True(await previews.TryPutAsync(cluster, "9", "changed", kept["9"].Revision, default));
        Assert.Same(kept["8"], previews.Find(cluster, "8"));
        Assert.Equal("changed", previews.Read(cluster)["9"].Value);
    }

    private static Task<ClusterFixture> StartAsync() => ClusterFixture.StartAsync("--nodes=1");

    /// <returns>The number of records that were accepted.</returns>
    private static async Task<int> FillAsync(ClusterClient cluster, RecordLimit limit)
    {
        // An evictable store never refuses, so the attempts are limited to twice its size.
        var records = new SharedRecords<string>(limit);
        var attempts = 2 * limit.MaxBytes / Filler.Length;
        var count = 0;
        while (count < attempts && await records.TryPutAsync(cluster, $"filler-{count}", Filler, -1, default) == true)
        {
            count++;
        }

        return count;
    }
}
