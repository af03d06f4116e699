using System.Net;
using System.Text.Json;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

/// <summary>A full cluster says so, and goes on with everything that does not let it grow.</summary>
[Trait("Category", "Slow")]
public sealed class QuotaTests
{
    private const int Quota = 3_000_000;

    [Fact]
    public async Task Put_IntoAFullCluster_IsRefusedUntilSomethingIsDeleted()
    {
        await using var cluster = await ClusterFixture.StartAsync($"--Cluster:QuotaBytes={Quota}");
        var body = $$"""{"value":"{{new string('x', 300_000)}}"}""";
        await Eventually.HoldsAsync(async () => (await StateAsync(cluster)).QuotaBytes == Quota);

        Answer answer;
        var written = 0;
        while ((answer = await cluster.Api.PutAsync(Routes.Key($"k{written}"), body)).Status == HttpStatusCode.OK)
        {
            written++;
        }

        answer.Problem(HttpStatusCode.InsufficientStorage, ErrorCodes.QuotaExceeded);
        Assert.InRange(written, 8, 10);
        await Eventually.HoldsAsync(async () => (await StateAsync(cluster)).Level == RoomLevels.Full);
        (await cluster.Api.PutAsync(Routes.Key("k0"), body)).Ok();
        (await cluster.Api.PostAsync($"{Routes.Locks}/l/acquire", """{"owner":"me"}""")).Ok();

        (await cluster.Api.DeleteAsync(Routes.Key("k1"))).Ok();

        (await cluster.Api.PutAsync(Routes.Key("new"), body)).Ok();
        var metrics = (await cluster.Api.GetAsync(Routes.Metrics)).Text;
        Assert.Contains($$"""quorate_quota_bytes{} {{Quota}}""", metrics, StringComparison.Ordinal);
        Assert.Contains("quorate_state_bytes{} 2", metrics, StringComparison.Ordinal);
    }

    private static async Task<StateRoom> StateAsync(ClusterFixture cluster) =>
        (await cluster.Api.GetAsync(Routes.Cluster)).Ok()["state"].Deserialize<StateRoom>(ContractJson.Options)!;
}
