namespace Quorate.EndToEnd;

[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class FirstStartTests(Chromium browser)
{
    [BrowserFact]
    public async Task FirstStart_withoutSettings_printsALinkThatSignsInToAHealthyCluster()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync(Gateway.OwnProcess);
        await using var tab = await browser.OpenAsync(gateway, gateway.Console.PathAndQuery);

        await tab.ExpectQuorumAsync("3 of 3 voters healthy");
        await Expect(tab.TestId("account")).ToHaveTextAsync("admin");
        await Expect(tab.TestId("no-sign-in")).ToHaveCountAsync(0);
    }
}
