using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

[Trait("Category", "Slow")]
public sealed class ShutdownSnapshotTests
{
    [Fact]
    public async Task Restart_AfterALongLog_LoadsASnapshot_AndLeavesNoGapInTheAuditLog()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        var body = $$"""{"value":"{{new string('x', 600_000)}}"}""";
        (await cluster.Api.PutAsync(Routes.Key("a"), body)).Ok();
        var revision = (await cluster.Api.PutAsync(Routes.Key("b"), body)).Ok()["revision"].GetInt64();
        await Eventually.HoldsAsync(() => Statuses(cluster).All(status => status.AppliedIndex.Value >= revision));

        await cluster.RestartAsync();

        Assert.All(Statuses(cluster), status => Assert.True(status.SnapshotIndex >= new LogIndex(revision)));
        Assert.Equal(600_000, (await cluster.Api.GetAsync(Routes.Key("b"))).Ok()["value"].GetString()!.Length);
        (await cluster.Api.PutAsync(Routes.Key("c"), """{"value":1}""")).Ok();
        await Eventually.HoldsAsync(async () => await CountAsync("resource=kv/c") == 1);
        Assert.Equal((1, 0), (await CountAsync("resource=kv/b"), await CountAsync("result=missing")));

        async Task<int> CountAsync(string query) => (await cluster.Api.GetAsync($"{Routes.Audit}?{query}")).Ok()["items"].GetArrayLength();
    }

    private static IEnumerable<Node.Hosting.NodeStatus> Statuses(ClusterFixture cluster) =>
        cluster.Service<EmbeddedCluster>().Nodes.Select(node => node.Host!.Status);
}
