namespace Quorate.Gateway.Tests.CliCommands;

[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class LedgerCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task Credits_AreIssuedReservedPostedAndListed_Exactly()
    {
        (await cluster.Api.PutAsync(Routes.LedgerAccount("cli-bank"), """{"issuer":true}""")).Ok();

        var outcome = await _shell.RunAsync("""
            quorate ledger put cli-team --low-balance 0
            printf 'cli-fund\tcli-bank\tcli-team\t9007199254740993\n' | quorate ledger link
            quorate ledger transfer cli-team cli-bank 10 --id cli-hold --pending --ttl 5m --memo build
            quorate ledger post cli-hold 2
            quorate ledger meter put cli-metered/ cli-team cli-bank --area keys
            quorate ledger statement cli-team -o json
            """);

        Assert.Matches("""(?s)cli-team\s+0.*cli-fund.*\ncli-hold\nposted\n.*cli-metered/.*keys.*"change":-2,"balance":9007199254740991""", outcome.Succeeded());
    }
}
