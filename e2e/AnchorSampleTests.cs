namespace Quorate.EndToEnd;

[Trait("Category", "Extended")]
public sealed class AnchorSampleTests
{
    [OptionalToolFact("anvil")]
    public async Task Sample_anchorsAReceipt_andExposesARollback()
    {
        var output = await Terminal.RunAsync(
            $"CHAIN_PORT={FreePort.Next()} API_PORT={FreePort.Next()} '{Paths.Repository}samples/Consortium/anchor.sh'", gateway: null);

        Assert.Matches(
            """valid and anchored.*"tons":40.* on chain 31337.*has valid signatures.*does not confirm it.*anchor_conflict.*still verifies""", output);
    }
}
