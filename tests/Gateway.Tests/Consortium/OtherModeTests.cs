using System.Net;
using Quorate.Gateway.Tests.Processes;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Byzantine mode as seen from a Raft cluster, and the settings that separate the two.</summary>
[Collection(ClusterCollection.Name)]
public sealed class OtherModeTests(ClusterFixture cluster)
{
    private const string P2P = "--Deployment:Mode=P2P";

    [Fact]
    public async Task Raft_RejectsTheRoutesAndTheReceiptHeader()
    {
        Assert.All(
            [
                await cluster.Api.GetAsync(Routes.Consortium), await cluster.Api.GetAsync(Routes.Motions), await cluster.Api.GetAsync(Routes.Policies),
                await cluster.Api.GetAsync(Routes.Receipt("1")), await cluster.Api.PostAsync(Routes.Motions, """{"remove":"n1"}"""),
                await cluster.Api.GetAsync(Routes.ClusterLinks), await cluster.Api.PostAsync($"{Routes.ClusterLink("a")}/statements"),
                await cluster.Api.PostAsync(Routes.NodeFault("n1", FaultActions.Misbehave)),
                await cluster.Api.GetAsync(Routes.Stake), await cluster.Api.PostAsync(Routes.StakeBond, """{"amount":1}"""),
                await cluster.Api.PostAsync(Routes.StakeEvidence, """{"proof":"AA=="}"""),
            ],
            answer => answer.Problem(HttpStatusCode.Conflict, ErrorCodes.NeedsConsortium));

        (await PutAsync("true")).Problem(HttpStatusCode.Conflict, ErrorCodes.NeedsConsortium, Headers.Receipt);
        (await PutAsync("yes")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.Receipt);
        Assert.True((await PutAsync("false")).Ok()["created"].GetBoolean());

        Task<Answer> PutAsync(string receipt) => cluster.Api.PutAsync(Routes.Key("no-receipt"), """{"value":1}""", (Headers.Receipt, receipt));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Raft_LoadsNothingOfByzantineMode()
    {
        await using var gateway = await AllInOneProcess.StartAsync();
        using var api = new ApiClient(gateway.Address, waitsForQuorum: true);
        (await api.PutAsync(Routes.Key("a"), """{"value":1}""")).Ok();
        foreach (var path in (string[])[Routes.Cluster, Routes.Problems, Routes.Consortium, Routes.Motions, Routes.AnchorProof(1, 1, 1), Routes.ClusterLinks])
        {
            await api.GetAsync(path);
        }

        var files = gateway.MappedFiles;

        Assert.Contains("Quorate.Core.dll", files);
        Assert.All(["Quorate.Byzantine", "Quorate.Tendermint", "Quorate.Peers", "NSec", "libsodium", "Nethereum"], name => Assert.DoesNotContain(name, files));
    }

    [Theory]
    [InlineData("Deployment:BootstrapNodes requires Deployment:Mode=P2P", "--Deployment:BootstrapNodes=127.0.0.1:1")]
    [InlineData("Deployment:BootstrapNodes requires Consensus:Genesis", P2P, "--Deployment:BootstrapNodes=127.0.0.1:1")]
    [InlineData("Deployment:DiscoveryInterval must be a duration", P2P, "--Deployment:DiscoveryInterval=0")]
    [InlineData("Cluster:HeartbeatMs is a Raft setting", P2P, "--Cluster:HeartbeatMs=20")]
    [InlineData("Cluster:QuotaBytes cannot be combined", P2P, "--Cluster:QuotaBytes=64MiB")]
    [InlineData("Regions:Embedded cannot be combined", P2P, "--Regions:Embedded=eu,us")]
    [InlineData("Replication:Followers cannot be combined", P2P, "--Replication:Followers=a")]
    [InlineData("Cluster:Embedded:Nodes cannot be combined", "--Consensus:Genesis=g.json", "--Cluster:Embedded:Nodes=4")]
    [InlineData("FaultInjection:Enabled requires embedded nodes", "--Consensus:Genesis=g.json", "--FaultInjection:Enabled=true")]
    [InlineData("Consensus:Genesis missing.json cannot be used", "--Consensus:Genesis=missing.json")]
    public async Task Settings_ThatContradictEachOther_StopTheStart(string message, params string[] settings) =>
        Assert.Contains(message, (await Assert.ThrowsAsync<StartupException>(() => ClusterFixture.StartAsync(settings))).Message);

    [LinuxTheory(Needs.Tls13)]
    [InlineData("founders", "holds a Raft cluster", P2P)]
    [InlineData("genesis.json", "holds a cluster in Byzantine mode", "--Deployment:Mode=Cluster")]
    [InlineData("member.key", "Set Consensus:Genesis", P2P)]
    public async Task DataDirectory_OfAnotherMode_StopsTheStart(string file, string message, string mode)
    {
        var directory = Directory.CreateTempSubdirectory("quorate-mode-").FullName;
        await File.WriteAllTextAsync(Path.Combine(directory, file), "");

        var error = await Assert.ThrowsAsync<StartupException>(() => ClusterFixture.StartAsync(mode, $"--Cluster:DataDirectory={directory}"));

        Directory.Delete(directory, recursive: true);
        Assert.Contains(message, error.Message);
    }
}
