using System.Net;
using Quorate.Client;
using Quorate.Gateway.Tests.Procedures;

namespace Quorate.Gateway.Tests.CliCommands;

[Trait("Category", "Slow")]
public sealed class MemberCommandTests(FourMembers members) : IClassFixture<FourMembers>, IDisposable
{
    private readonly Shell _shell = new(members.Gateway);

    public void Dispose() => _shell.Dispose();

    [LinuxFact(Needs.Tls13)]
    public async Task PolicySet_KeepsWhatIsNotNamed()
    {
        await members.SetPolicyAsync(AccessAreas.Keys, "kept/", required: 2, "m1", "m2", "m3");

        Assert.Matches("""\["m1","m2","m3"\].*"required":3""", await ChangeOfAsync("policy set keys kept/ --required 3"));
        Assert.Matches("""\[\].*"required":2""", await ChangeOfAsync("policy set keys kept/ --all-members"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task LinkOpen_KeepsWhatIsNotNamed()
    {
        (await members.Api.PutAsync(Routes.Queue("inbox"), "{}")).Ok();
        var open = $"link open kept --genesis '{await PeerGenesisAsync()}'";
        await PassAsync($"{open} --target inbox --timeout 5s --trust 1h");

        var outcome = await PassAsync($"{open} --credit-limit 9");

        Assert.Contains("Settings kept: --target inbox, --timeout 5000ms, --trust 3600000ms.", outcome.Errors);
        Assert.Contains(
            """ "targetQueue":"inbox","timeoutMs":5000,"trustMs":3600000,"creditLimit":9, """.Trim(),
            (await members.Api.GetAsync($"{Routes.ClusterLinks}/kept")).Ok().Text);
    }

    [LinuxFact(Needs.Shell)]
    public async Task Import_AgainstAPolicy_WritesNothing()
    {
        await members.SetPolicyAsync(AccessAreas.Keys, "theirs/", required: 1, "m2");

        (await _shell.RunAsync("quorate kv import", """{"ours":1,"theirs/a":1}""")).Failed(77, "written: 1. The first is 'theirs/a' (member_denied)");

        Assert.Equal(HttpStatusCode.NotFound, (await members.Api.GetAsync(Routes.Key("ours"))).Status);
    }

    [LinuxFact(Needs.Shell)]
    public async Task DryRunOfAnImport_WithoutThePermissionToWrite_ShowsTheDifferences()
    {
        await members.SetPolicyAsync(AccessAreas.Keys, "compared/", required: 1, "m2");

        var outcome = await _shell.RunAsync("quorate kv import --dry-run", """{"compared/a":1}""");

        Assert.Matches(@"(?s)^Dry run: 1 to create.*compared/a\s+create", outcome.Succeeded());
        Assert.Contains("cannot import: 1. The first is 'compared/a' (member_denied)", outcome.Errors);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Link_WithItsDefaults_TakesCreditIntoEscrowOnce()
    {
        await PassAsync($"link open plain --genesis '{await PeerGenesisAsync()}'");
        await OutputOfAsync("ledger put plain-shop");
        await members.PassAsync(await members.Api.PutAsync(Routes.LedgerAccount("plain-bank"), """{"issuer":true}"""));
        await members.PassAsync(await members.Api.PostAsync(Routes.LedgerTransfers, """{"id":"plain","from":"plain-bank","to":"plain-shop","amount":9}"""));

        var id = (await OutputOfAsync("link transfer plain plain-shop harbor 4")).Trim();
        (await members.Gateway.QuorateAsync($"link transfer plain plain-shop harbor 4 --id {id}")).Failed(0, "already sent");

        Assert.Matches(@"\nplain +peer +\S+ +\S+ +0 +1 +0 +0 +4 ", await OutputOfAsync("link list"));
        Assert.Matches(@"\nplain-shop +5 +5 ", await OutputOfAsync("ledger show plain-shop"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Policy_IsListedAfterItsMotion_UntilAnotherDeletesIt()
    {
        var motion = (await OutputOfAsync("policy set locks voted/")).Trim();
        Assert.Matches($@"\n{motion} +m1 +m1 +2 ", await OutputOfAsync("motion list"));

        await OutputOfAsync($"motion approve {motion} --as m2\nmotion reject {motion}");
        Assert.Matches(@"rejected +m1\n", await OutputOfAsync($"motion show {motion}"));

        await OutputOfAsync($"motion approve {motion} --as m3");
        Assert.DoesNotContain("voted/", await OutputOfAsync("policy list"));
        await OutputOfAsync($"motion approve {motion}");
        Assert.Matches(@"\nlocks +voted/ +all members +1\b", await OutputOfAsync("policy list"));

        await PassAsync("policy delete locks voted/");
        Assert.DoesNotContain("voted/", await OutputOfAsync("policy list"));
    }

    [LinuxFact(Needs.Shell)]
    public async Task Receipt_ThatIsFetchedLater_ProvesTheWrite()
    {
        var genesis = Path.Combine(_shell.Home, "genesis.json");
        var revision = (await OutputOfAsync("kv put proven 17")).Trim();

        await File.WriteAllTextAsync(genesis, await OutputOfAsync("genesis fetch"));
        var verified = await _shell.RunAsync("quorate verify --genesis genesis.json", await OutputOfAsync($"receipt {revision}"));

        Assert.Matches("""(?s)^The receipt is valid.*"key":"proven".*"value":17""", verified.Succeeded());
        Assert.Matches(@"member +\S+ m4, weight 1", await OutputOfAsync($"genesis show '{genesis}'"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Receipt_OfAMotion_ShowsTheProposedChangeAndTheReason()
    {
        using var http = new HttpClient { BaseAddress = members.Gateway.Address };
        var id = "";
        var client = new QuorateClient(http, members.Gateway.Token).WithReceipts(each => id = each);
        await client.ProposeMotionAsync(new(SetPolicy: new(AccessAreas.Keys, ["m1"], "receipted/", 1)), "an audit");
        var receipt = Path.Combine(_shell.Home, "receipt.json");
        var genesis = Path.Combine(_shell.Home, "genesis.json");
        await File.WriteAllTextAsync(receipt, await OutputOfAsync($"receipt {id}"));
        await File.WriteAllTextAsync(genesis, await OutputOfAsync("genesis fetch"));

        var report = await OutputOfAsync($"verify '{receipt}' --genesis '{genesis}'");

        Assert.Matches(@"\n  member +m1\n", report);
        Assert.Matches(@"\n  reason +an audit\n", report);
        Assert.Matches(@"\n  proposed +.*receipted/", report);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task ReceiptFile_IsNeverReplaced_AndIsRemovedIfTheWriteFails()
    {
        var file = Path.Combine(_shell.Home, "receipt.json");
        (await members.Gateway.QuorateAsync($"kv put unproven 1 --if-revision 1 --receipt '{file}'")).Failed(65);
        Assert.False(File.Exists(file));

        await File.WriteAllTextAsync(file, "earlier");
        (await members.Gateway.QuorateAsync($"kv put unproven 1 --receipt '{file}'")).Failed(65, "already exists");

        Assert.Equal("earlier", await File.ReadAllTextAsync(file));
        Assert.Equal(HttpStatusCode.NotFound, (await members.Api.GetAsync(Routes.Key("unproven"))).Status);
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("--anchor-url http://127.0.0.1:1 --anchor-account 0x12", "40 hexadecimal digits")]
    [InlineData("--anchor-url nowhere --anchor-account 0x12", "--anchor-url or QUORATE_ANCHOR_URL")]
    public async Task Verify_WithAnInvalidAnchorOption_NamesIt(string options, string cause) =>
        (await members.Gateway.QuorateAsync($"verify receipt.json --genesis genesis.json {options}")).Failed(64, cause);

    private async Task<string> OutputOfAsync(string lines) => (await members.Gateway.QuorateAsync(lines)).Succeeded();

    /// <summary>Three members propose the same change.</summary>
    private async Task<Shell.Outcome> PassAsync(string command)
    {
        var outcome = await members.Gateway.QuorateAsync($"{command}\n{command} --as m2\n{command} --as m3");
        outcome.Failed(0, "has passed");
        return outcome;
    }

    private async Task<string> PeerGenesisAsync()
    {
        var file = Path.Combine(_shell.Home, "peer.json");
        var key = await OutputOfAsync($"consortium init '{Path.Combine(_shell.Home, "a")}'");
        await OutputOfAsync($"genesis create '{file}' --name peer --member a:A:{key.Trim()}");
        return file;
    }

    private async Task<string> ChangeOfAsync(string command) =>
        (await members.Api.GetAsync($"{Routes.Motions}/{(await members.Gateway.QuorateAsync(command)).Succeeded().Trim()}"))
            .Ok()["change"].GetRawText();
}
