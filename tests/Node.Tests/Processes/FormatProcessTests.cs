using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Access;

namespace Quorate.Node.Tests.Processes;

[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class FormatProcessTests
{
    [Fact]
    public async Task New_cluster_has_the_newest_format_and_its_node_stops_at_a_later_one()
    {
        using var data = new TempDirectory();
        var address = $"127.0.0.1:{FreePort.Next()}";
        using var node = NodeProcess.Start("--id", "n1", "--listen", address, "--peers", $"n1={address}", "--data", data.Sub("n1"));
        await using var client = ClusterClient.Connect($"n1={address}", new ClusterClientOptions(), new TcpNodeLinkOptions { ClientName = "test" });
        Assert.True(SpinWait.SpinUntil(() => client.Peek(state => state.Formats.Version) == FormatTable.Newest, TimeSpan.FromMinutes(1)));

        await Assert.ThrowsAsync<NoQuorumException>(() => client.ExecuteAsync(new FormatRaise(FormatTable.Newest + 1), WriteOptions.None, CancellationToken.None));

        Assert.NotEqual(0, node.AwaitExit());
        Assert.Contains($"supports only up to {FormatTable.Newest}. Upgrade it.", node.Output + node.Errors);
    }
}
