namespace Quorate.Client.Tests.Coordination;

public sealed class DeploymentTests
{
    [Theory]
    [InlineData("Supported values: SingleNode, Cluster.", "Deployment:Mode=P2P")]
    [InlineData("Supported values: SingleNode, Cluster.", "Deployment:Mode=1")]
    [InlineData("Supported values: None, Raft, Log.", "Consensus:Algorithm=Byzantine")]
    [InlineData("Cluster with Raft or Log", "Deployment:Mode=Cluster", "Consensus:Algorithm=None")]
    [InlineData("requires Cluster:Log", "Consensus:Algorithm=Log")]
    [InlineData("remove Cluster:Members", "Deployment:Mode=SingleNode", "Cluster:Members=n1=127.0.0.1:1")]
    public async Task Settings_OfNoMode_StopApplicationAndGateway(string says, params string[] settings)
    {
        Assert.Contains(says, Assert.Throws<InvalidOperationException>(() => Application.Start(settings)).Message);
        Assert.Contains(says, (await Assert.ThrowsAnyAsync<Exception>(() => ClusterFixture.StartAsync(settings))).Message);
    }
}
