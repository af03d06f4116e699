namespace Quorate.EndToEnd;

[Trait("Category", "Extended")]
public sealed class LinkSampleTests
{
    [TerminalFact]
    public async Task Sample_carriesMessagesAndCredit_throughAChangeOfMembersAndAnOutage()
    {
        var output = await Terminal.RunAsync(
            $"TRADE_PORT={FreePort.Next()} PORT_PORT={FreePort.Next()} '{Paths.Repository}samples/Consortium/link.sh'", gateway: null);

        Assert.Matches("Received: first second .*Received: third .* shop +75 .* harbor +25 ", output);

        // Backlog, pending, returned, received and escrow.
        Assert.Matches(@" idle +0\.0s +0 +0 +1 +1 +25 .* idle +unknown +0 +0 +0 +5 +-25 ", output);
    }
}
