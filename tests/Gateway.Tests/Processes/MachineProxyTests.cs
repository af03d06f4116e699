using System.Net;
using System.Net.Sockets;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>What a gateway asks of itself carries tokens, and stays on its machine.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
public sealed class MachineProxyTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-process-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Follower_OfAGatewayOnAMachineWithAProxy_AsksWithoutIt()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        await using var gateway = await GatewayServer.StartAsync(_directory, Routes.Ready, new Uri($"http://{proxy.LocalEndpoint}"), ["--Replication:Followers", "reader"]);

        await Eventually.HoldsAsync(async () => proxy.Pending() || (await gateway.Api.GetAsync(Routes.SyncStatus))["followers"].GetArrayLength() > 0);

        Assert.False(proxy.Pending());
    }
}
