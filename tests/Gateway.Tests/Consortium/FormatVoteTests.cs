using System.Net;
using Quorate.Byzantine;
using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Logs.Links;
using Quorate.Server.Cluster.Nodes;
using Quorate.Tendermint.Founding;

namespace Quorate.Gateway.Tests.Consortium;

[Trait("Category", "Slow")]
public sealed class FormatVoteTests : IDisposable
{
    private const string Raise = """{"format":12}""";

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-format-").FullName;

    [LinuxFact(Needs.Tls13)]
    public async Task ClusterOfFormat11_ReachesFormat12_OnceItsMembersSupportIt()
    {
        var (file, address) = (PathOf("genesis.json"), $"127.0.0.1:{FreePort.Next()}");
        var founders = ((string[])["alpha", "beta"]).Select(name => new GenesisMember(name, name, MemberDirectory.Initialize(PathOf(name))));
        var genesis = new Genesis("test", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), founders, [new MemberPolicy("keys", "k", [], 2)], format: 11);
        await File.WriteAllTextAsync(file, genesis.ToJson());
        var earlier = StartBeta(format: 11);
        await using var alpha = await ClusterFixture.StartAsync(
            $"--Consensus:Genesis={file}", $"--Cluster:DataDirectory={PathOf("alpha")}", $"--Deployment:Listen={address}");
        long pending;
        await using (earlier)
        {
            pending = (await PutAsync())["motion"].GetInt64();
            await Eventually.HoldsAsync(async () => (await alpha.Api.PostAsync(Routes.Motions, Raise))
                .Problem(HttpStatusCode.Conflict, ErrorCodes.UnsafeChange, "force").Text.Contains("beta does not support format 12"));
            await Eventually.HoldsAsync(
                () => UpgradeObstacles.Of(alpha.Cluster, null) is ["Member beta runs an earlier version.", _]);
        }

        await using var beta = StartBeta(format: 12);
        await Eventually.HoldsAsync(async () => (await alpha.Api.PostAsync(Routes.Motions, Raise)).Status == HttpStatusCode.OK);
        var raised = (await RaiseOnceAsync())["id"].GetInt64();
        await ApproveAsync(raised);

        Assert.Equal(raised, (await RaiseOnceAsync()).Ok()["id"].GetInt64());
        await ApproveAsync(pending);
        await alpha.RestartAsync();
        Assert.True((await PutAsync()).Ok()["created"].GetBoolean());

        ByzantineMember StartBeta(int format) => ByzantineMember.Start(genesis, new MemberOptions(PathOf("beta"))
        {
            BootstrapNodes = [address],
            DiscoveryInterval = TimeSpan.FromMilliseconds(200),
            Link = new LogLinkOptions("beta") { Format = format, Timeout = Eventually.Deadline },
        });

        Task<Answer> PutAsync() => alpha.Api.PutAsync(Routes.Key("k"), """{"value":1}""", (Headers.IdempotencyKey, "once"));

        Task<Answer> RaiseOnceAsync() => alpha.Api.PostAsync(Routes.Motions, Raise, (Headers.IdempotencyKey, "raise"));

        Task ApproveAsync(long id) => beta.Cluster.ExecuteAsync(new MotionVote(id, true), new(), default);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task GenesisWithoutFormat_FoundsNoCluster_ButAdmitsALaterMember()
    {
        var key = MemberDirectory.Initialize(PathOf("alpha"));
        var genesis = Genesis.Parse(
            $$"""{"name":"t","createdAtMs":1,"members":[{"name":"a","organization":"A","key":"{{key}}"}]}""");

        var refused = Assert.Throws<MemberStartException>(() => Start("alpha"));

        Assert.StartsWith("'format' of the genesis is 7", refused.Message);
        await using var later = Start("later");
        Assert.NotEqual(key, later.Key);

        ByzantineMember Start(string name) =>
            ByzantineMember.Start(genesis, new(PathOf(name)) { Listen = "127.0.0.1:0" });
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private string PathOf(string name) => Path.Combine(_directory, name);
}
