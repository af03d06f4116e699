using System.Text.RegularExpressions;
using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine.Formats;
using Quorate.Gateway.Tests.Consortium;
using Quorate.Peers.Keys;
using Quorate.Server.Platform.Api;
using Quorate.Server.Platform.Hosting;
using Quorate.Tendermint.Founding;
using IConsortium = Quorate.Server.Platform.Api.IConsortium;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Commands that change the members, their stake or the log format. Each test needs a cluster of its own.</summary>
[Trait("Category", "Slow")]
public sealed class ConsortiumCommandTests
{
    [LinuxFact(Needs.Tls13)]
    public async Task SoleMember_ChangesTheFormatTheQuotaAndTheMembers()
    {
        using var data = new TempDirectory();
        var member = new GenesisMember("solo", "Solo Ltd", MemberDirectory.Initialize(data.Path), 10);
        var genesis = new Genesis("test", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), [member], format: FormatTable.Newest - 1);
        await File.WriteAllTextAsync(data.Sub("cluster.json"), genesis.ToJson());
        await using var gateway = await ClusterFixture.StartAsync(
            $"--Consensus:Genesis={data.Sub("cluster.json")}", "--Deployment:Listen=127.0.0.1:0",
            $"--Cluster:DataDirectory={data.Path}");

        // The member publishes its status at intervals, so the status can still be from before the first block.
        await Eventually.HoldsAsync(() => gateway.Service<IConsortium>().View.HasQuorum);
        Assert.Equal(genesis.Hash, Genesis.Parse((await gateway.QuorateAsync("genesis fetch")).Succeeded()).Hash);
        var key = (await gateway.QuorateAsync($"consortium init '{data.Sub("second")}'")).Succeeded().Trim();

        (await gateway.QuorateAsync($"""
            consortium format {FormatTable.Newest}
            consortium quota 33554432
            consortium admit second {key} --organization First
            consortium update second --organization Renamed
            """)).Succeeded();

        Assert.Equal(FormatTable.Newest, gateway.Cluster.Peek(state => state.Formats.Version));
        Assert.Equal(33554432, gateway.Cluster.Peek(state => state.Quota.Bytes));

        // A change of members takes effect in a later block.
        await Eventually.HoldsAsync(async () => Regex.IsMatch(await MembersAsync(), $@"\nsecond +Renamed +1 +unreachable .*{key}"));
        (await gateway.QuorateAsync("consortium remove second")).Succeeded();
        await Eventually.HoldsAsync(async () => !(await MembersAsync()).Contains(key, StringComparison.Ordinal));

        async Task<string> MembersAsync() => (await gateway.QuorateAsync("consortium")).Succeeded();
    }

    [LinuxFact(Needs.Shell)]
    public async Task Stake_IsBondedUnbondedAndSlashed()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Consensus:Algorithm=PoS");
        using var shell = new Shell(gateway);

        Assert.Equal(
            "m1: stake 1400, weight 1400, unbonding 0\nm1: stake 1350, weight 1350, unbonding 50\n",
            (await gateway.QuorateAsync("stake bond 100\nstake unbond 50")).Succeeded());
        Assert.Equal("m4 was slashed, and lost 1000.\n", (await shell.RunAsync("quorate stake evidence", await ProofAgainstAsync(gateway, "m4"))).Succeeded());

        Assert.Matches(@"(?s)^Bonded: 3650\..*m4 was slashed.*\nm1 +1350 +\d+ +50 ", (await gateway.QuorateAsync("stake")).Succeeded());
    }

    private static async Task<string> ProofAgainstAsync(ClusterFixture gateway, string member)
    {
        var cluster = Genesis.Parse((await gateway.Api.GetAsync(Routes.Genesis)).Text).Hash;
        var height = (await gateway.Api.GetAsync(Routes.Consortium))["height"].GetInt64();
        using var key = PeerKey.Load(Path.Combine(gateway.Service<ClusterOptions>().DataDirectory, member, "member.key"));
        return StakeTests.ProofOf(key, cluster, height) + "\n";
    }
}
