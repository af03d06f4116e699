namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class LedgerCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [Fact]
    public async Task Credits_AreIssuedReservedPostedAndListed_Exactly()
    {
        await Client.PutLedgerAccountAsync("cli-bank", issuer: true);
        var file = Path.Combine(Shell.Home, "transfers");
        await File.WriteAllTextAsync(file, "cli-fund\tcli-bank\tcli-team\t9007199254740993\n");

        var output = await OutputOfAsync($"""
            ledger put cli-team --low-balance 0
            ledger link '{file}'
            ledger transfer cli-team cli-bank 10 --id cli-hold --pending --ttl 5m --memo build
            ledger post cli-hold 2
            ledger meter put cli-metered/ cli-team cli-bank --area keys
            ledger statement cli-team -o json
            """);

        Assert.Matches("""(?s)cli-team\s+0.*cli-fund.*\ncli-hold\nposted\n.*cli-metered/.*keys.*"change":-2,"balance":9007199254740991""", output);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Link_AppliesAllTransfersOrNone()
    {
        await OutputOfAsync("ledger put linked/bank --issuer\nledger put linked/team");
        const string Fund = "linked-1\tlinked/bank\tlinked/team\t5\n";

        (await Shell.RunAsync("quorate ledger link", Fund + "linked-2\tlinked/team\tlinked/bank\t6\n")).Failed(65);
        Assert.Equal(0, (await Client.GetLedgerAccountAsync("linked/team")).Balance);

        (await Shell.RunAsync("quorate ledger link", Fund + "linked-2\tlinked/team\tlinked/bank\t4\n")).Succeeded();
        Assert.Equal(1, (await Client.GetLedgerAccountAsync("linked/team")).Balance);
    }

    [Fact]
    public async Task Reservations_AreShownPostedAndVoided()
    {
        await OutputOfAsync("ledger put held/bank --issuer\nledger put held/team");
        var funding = (await OutputOfAsync("ledger transfer held/bank held/team 100")).Trim();
        await OutputOfAsync("""
            ledger transfer held/team held/bank 30 --id held/posted --pending
            ledger transfer held/team held/bank 20 --id held/voided --pending
            """);

        Assert.Matches(@"held/team +100 +50 +50 +0 +ok", await OutputOfAsync("ledger show held/team"));
        Assert.Matches(@"(?s)held/posted +held/team +held/bank +30 +pending.*held/voided", await OutputOfAsync("ledger pending held/team"));
        Assert.Equal("posted\nvoided\n", await OutputOfAsync("ledger post held/posted\nledger void held/voided"));

        Assert.Equal("posted\nvoided\n", await OutputOfAsync($"ledger status {funding}\nledger status held/voided"));
        Assert.Matches(@"held/team +70 +70 +0 +0 +ok", await OutputOfAsync("ledger list"));
        Assert.Matches($@"(?s)held/posted +posted +held/bank +-30 +70 .*{funding} +posted +held/bank +100 +100 ", await OutputOfAsync("ledger statement held/team"));
        Assert.Matches(@"Z +30\b", await OutputOfAsync("ledger spend held/team"));
        (await RunAsync("ledger post held/voided")).Failed(65);
        (await RunAsync("ledger transfer held/team held/bank 20 --id held/voided --pending")).Failed(1, "nothing is reserved");
    }

    [Fact]
    public async Task Meter_ChargesUntilItIsDeleted_AndOnlyAnEmptyAccountIsDeleted()
    {
        await OutputOfAsync("""
            ledger put metered/bank --issuer
            ledger put metered/first
            ledger put metered/team
            ledger transfer metered/bank metered/team 1000
            ledger meter put metered/ metered/first metered/bank --price 2
            ledger meter put metered/ metered/team
            kv put metered/a 1
            """);
        var charged = 1000 - (await Client.GetLedgerAccountAsync("metered/team")).Balance;

        Assert.True(charged > 0);
        Assert.Matches($@"metered/ +metered/team +metered/bank +2 +\S+ +{charged / 2} +{charged}\b", await OutputOfAsync("ledger meter list"));
        Assert.Equal(
            "Deleted.\nIt did not exist.\n", await OutputOfAsync("ledger meter delete metered/\nledger meter delete metered/"));
        await OutputOfAsync("kv put metered/b 1");
        Assert.Equal(1000 - charged, (await Client.GetLedgerAccountAsync("metered/team")).Balance);

        (await RunAsync("ledger delete metered/team")).Failed(65);
        Assert.Equal("Deleted.\n", await OutputOfAsync("ledger delete metered/first"));
        (await RunAsync("ledger show metered/first")).Failed(66);
    }
}
