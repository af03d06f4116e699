namespace Quorate.Client.Tests.Methods;

public sealed class TermTests(MethodGateway shared) : MethodTestBase(shared)
{
    [Fact]
    public async Task Renewal_ExtendsTheTerm_AndKeepsItsToken()
    {
        var elected = await Client.CampaignAsync(Name, new("ada", TtlMs: 600_000));
        var before = (await Client.GetElectionAsync(Name)).Leader!.ExpiresAt;

        // A renewal within the same millisecond changes nothing.
        await Eventually.HoldsAsync(async () =>
        {
            var renewed = await Client.RenewTermAsync(Name, new("ada", elected.FencingToken));
            Assert.Equal(elected.FencingToken, renewed.FencingToken);
            return (await Client.GetElectionAsync(Name)).Leader!.ExpiresAt > before;
        });
    }
}
