using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Access;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>
/// Today's members continue the chains that a release wrote. Each header commits to the results of the previous block, so a rule that changes within a
/// released log format makes a member diverge here. tests/Node.Tests/Golden/writer/consortium.py shows what the data contains.
/// </summary>
public sealed class ReleasedConsortiumTests
{
    private const string Api = "/api/v1";

    public static IEnumerable<object[]> Chains =>
        from name in (string[])["byzantine", "stake"]
        from release in ReleasedData.ReleasesWith(name)
        select new object[] { release, name };

    [LinuxTheory(Needs.Tls13)]
    [MemberData(nameof(Chains))]
    public async Task Members_FromASnapshotOrTheGenesis_HaveTheReleasedState_AndContinueInTheNewestFormat(string release, string name)
    {
        await using var data = new ReleasedData(release, name);
        var directory = data.Unpack(name);

        // m2 executes every block again. The others start from the release's snapshot.
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(directory, "m1", "snapshots"), "*.snapshot"));
        Directory.Delete(Path.Combine(directory, "m2", "snapshots"), recursive: true);
        var gateway = await data.StartAsync(directory, "--Deployment:Mode=P2P", $"--Consensus:Algorithm={data.Facts.GetProperty("algorithm")}");
        await gateway.AwaitQuorumAsync();
        var api = gateway.Api(data.Token("admin"));
        await Eventually.HoldsAsync(async () =>
        {
            var view = await api.GetAsync(Routes.Consortium);
            if (view.Status != HttpStatusCode.OK)
            {
                return false;
            }

            Assert.Equal("[]", view["divergences"].GetRawText());
            return view["hasQuorum"].GetBoolean() && view["members"].EnumerateArray().All(member => member.GetProperty("isHealthy").GetBoolean());
        });

        data.AssertSame($"{name}-responses.json", await data.ReplayAsync($"{name}-responses.json", api));

        // Leaving format 7 ends the motions that are still pending.
        foreach (var motion in ((string[])["log", "snapshot"]).SelectMany(each => data.Facts.GetProperty(each).GetProperty("pendingMotions").EnumerateArray()))
        {
            await PassAsync(api, motion, "m3");
        }

        var cluster = gateway.Services.GetRequiredService<ClusterClient>();
        if (cluster.IsBelowFloor && name == "byzantine" && release.StartsWith("0.8", StringComparison.Ordinal))
        {
            await AssertRefusesWritesAsync(gateway, api);
        }

        var raise = (await api.PostAsync(Routes.Motions, $$"""{"format":{{FormatTable.Newest}}}"""))["id"];
        await Eventually.HoldsAsync(
            () => UpgradeObstacles.Of(cluster, null) is [var missing] && missing.Contains(": m2, m3"));
        await PassAsync(api, raise, "m2", "m3");

        await ContinueAsync(api, data.Facts, "log");
        await ContinueAsync(api, data.Facts, "snapshot");
        var report = (await api.GetAsync($"{Api}/cluster/consistency")).Ok();
        Assert.True(report["consistent"].GetBoolean(), report.Text);
    }

    [Theory]
    [MemberData(nameof(Chains))]
    public async Task SavedReceipt_IsValid(string release, string name)
    {
        await using var data = new ReleasedData(release, name);
        var directory = data.Unpack(name);
        var file = Path.Combine(directory, "receipt.json");
        await File.WriteAllTextAsync(file, data.Facts.GetProperty("log").GetProperty("receipt").GetRawText());
        var genesis = Path.Combine(directory, "genesis.json");

        var verified = await CliCommands.InProcess.OfflineAsync($"verify '{file}' --genesis '{genesis}'");

        Assert.Contains("log.proven", verified.Succeeded());
    }

    private static async Task AssertRefusesWritesAsync(CompatibilityGateway gateway, ApiClient api)
    {
        var deadlines = gateway.Services.GetRequiredService<Deadlines>();
        deadlines.MinimumMs = 0;
        var refused = await api.PutAsync(Routes.Key("early"), """{"value":1}""");
        deadlines.MinimumMs = TestTiming.MinDeadlineMs;

        refused.Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ClusterUpgrading);
        Assert.Equal(HttpStatusCode.NotFound, (await api.GetAsync(Routes.Key("early"))).Status);
    }

    /// <summary>Finishes the work that the release left open.</summary>
    private static async Task ContinueAsync(ApiClient api, JsonElement allFacts, string place)
    {
        var facts = allFacts.GetProperty(place);
        var receipt = facts.GetProperty("receipt");
        var issued = (await api.GetAsync($"{Routes.Consortium}/receipts/{receipt.GetProperty("id")}")).Ok();
        Assert.Equal(receipt.GetProperty("proof").GetString(), issued["proof"].GetString());

        var balance = await BalanceAsync();
        (await api.PostAsync($"{Api}/ledger/transfers/{place}.pending/post", "{}")).Ok();
        var repeated = await api.PostAsync(
            $"{Api}/ledger/transfers", $$"""{"id":"{{place}}.first","from":"{{place}}.tenant","to":"{{place}}.revenue","amount":10}""");
        Assert.True(repeated.Ok()["replayed"].GetBoolean());
        Assert.Equal(balance - 10, await BalanceAsync());
        Assert.Equal(2, (await api.GetAsync($"{Api}/kv/{place}.agreed.pending")).Ok()["value"].GetInt32());
        Assert.Equal(4, (await api.PostAsync($"{Api}/procedures/{place}.count/call", "{}")).Ok()["result"].GetInt32());

        (await api.PostAsync($"{Api}/task-queues/{place}.orders/complete", $$"""{"fencingToken":{{facts.GetProperty("runningTask")}}}""")).Ok();
        (await api.PostAsync($"{Api}/workflows/{place}.waits/runs/waiting/signals/paid", "{}")).Ok();
        var task = (await api.PostAsync($"{Api}/task-queues/{place}.waits/take", """{"worker":"new"}""")).Ok()["task"];
        Assert.Equal("ship", task.GetProperty("step").GetString());

        async Task<long> BalanceAsync() => (await api.GetAsync($"{Api}/ledger/accounts/{place}.tenant")).Ok()["balance"].GetInt64();
    }

    private static async Task PassAsync(ApiClient api, JsonElement motion, params string[] members)
    {
        foreach (var member in members)
        {
            (await api.PostAsync($"{Routes.Motions}/{motion}/vote", $$"""{"member":"{{member}}"}""")).Ok();
        }

        Assert.Equal("passed", (await api.GetAsync($"{Routes.Motions}/{motion}")).Ok()["status"].GetString());
    }
}
