using System.Net;
using System.Net.Sockets;

namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class LoadingTests(Chromium browser)
{
    [BrowserFact]
    public async Task Gateway_thatStartsWithoutAQuorum_saysThatItIsLoading_andAcceptsASilence()
    {
        using var directory = new TempDirectory();
        using var silentNode = new TcpListener(IPAddress.Loopback, 0);
        silentNode.Start();
        var secret = Path.Combine(directory.Path, "secret");
        await File.WriteAllTextAsync(secret, Guid.NewGuid().ToString());
        await using var gateway = GatewayProcess.Start(
            directory.Path, "--urls", "http://127.0.0.1:0", "--data", Path.Combine(directory.Path, "data"), "--Auth:Mode", "None",
            "--Cluster:Members", $"n1={silentNode.LocalEndpoint}", "--Cluster:SecretFile", secret);
        var address = new Uri(await gateway.ConsoleAddressAsync(), "/");
        using var http = new HttpClient { BaseAddress = address };
        await new Client.QuorateClient(http).SilenceAsync(new(ProblemKinds.NodeAway, 3_600_000));

        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenBlankAsync(address, look);
            await tab.GoAsync("/alerts?view=silences");
            await Expect(tab.TestId("loading-banner")).ToBeVisibleAsync();
            await Expect(tab.TestId("silence-unreplicated")).ToBeAttachedAsync();
            Assert.Empty(await Axe.ViolationsAsync(tab));
            await tab.ShootAsync($"loading-{look.Name}");
        }
    }
}
