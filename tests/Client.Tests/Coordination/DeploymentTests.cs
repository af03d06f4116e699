namespace Quorate.Client.Tests.Coordination;

public sealed class DeploymentTests
{
    [Theory]
    [InlineData("Supported values: SingleNode, Cluster, P2P.", "Deployment:Mode=1")]
    [InlineData("Consensus:Algorithm is 'PoW', which this version does not support", "Deployment:Mode=P2P", "Consensus:Algorithm=PoW")]
    [InlineData("Supported values: None, Raft, Log, Byzantine, PoS.", "Consensus:Algorithm=PoW")]
    [InlineData("PoS cannot be combined with Deployment:Mode=Cluster", "Deployment:Mode=Cluster", "Consensus:Algorithm=PoS")]
    [InlineData("Deployment:Mode=P2P cannot be combined with Consensus:Algorithm=Raft", "Deployment:Mode=P2P", "Consensus:Algorithm=Raft")]
    [InlineData("Byzantine cannot be combined with Deployment:Mode=Cluster", "Deployment:Mode=Cluster", "Consensus:Algorithm=Byzantine")]
    [InlineData("Consensus:Genesis cannot be combined with Cluster:Members", "Consensus:Genesis=g.json", "Cluster:Members=n1=127.0.0.1:1")]
    [InlineData("Cluster with Raft or Log", "Deployment:Mode=Cluster", "Consensus:Algorithm=None")]
    [InlineData("requires Cluster:Log", "Consensus:Algorithm=Log")]
    [InlineData("remove Cluster:Members", "Deployment:Mode=SingleNode", "Cluster:Members=n1=127.0.0.1:1")]
    public async Task Settings_OfNoMode_StopApplicationAndGateway(string says, params string[] settings)
    {
        Assert.Contains(says, Assert.Throws<InvalidOperationException>(() => Application.Start(settings)).Message);
        Assert.Contains(says, (await Assert.ThrowsAnyAsync<Exception>(() => ClusterFixture.StartAsync(settings))).Message);
    }
}
