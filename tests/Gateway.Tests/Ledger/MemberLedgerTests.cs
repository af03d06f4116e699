using System.Net;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Gateway.Tests.Procedures;

namespace Quorate.Gateway.Tests.Ledger;

/// <summary>The ledger in Byzantine mode. Each test has an issuer, an account of m1 and an account of m2 under a prefix of its own.</summary>
public sealed class MemberLedgerTests(FourMembers members) : IClassFixture<FourMembers>
{
    private readonly string _at = $"{Guid.NewGuid():N}/";

    private ApiClient Api => members.Api;

    private string Bank => _at + "bank";

    private string Ours => _at + "ours";

    private string Theirs => _at + "theirs";

    [LinuxFact(Needs.Tls13)]
    public async Task Credit_IsIssuedOnlyByVote_AndARepeatedRequestOpensNoSecondMotion()
    {
        await FundAsync();

        var opened = await TransferAsync("more", Bank, Ours);
        Assert.Equal(100, await BalanceAsync(Ours));
        await members.PassAsync(opened);

        Assert.True((await TransferAsync("more", Bank, Ours)).Ok()["replayed"].GetBoolean());
        Assert.IsType<LedgerResult.Transferred>(await members.SignAsync("m4", new LedgerTransfer(_at + "more", Bank, Ours, 100, null, null)));
        (await Api.PutAsync(Routes.LedgerAccount(Bank), """{"issuer":true}""")).Ok();
        Assert.Equal(200, await BalanceAsync(Ours));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Issuer_BelongsToNoMember()
    {
        await FundAsync();
        await members.PassAsync(await TransferAsync("held", Bank, Ours, pending: true));
        var debit = ProcedureApi.Json(new { then = new[] { new { op = "transfer", id = _at + "txn", from = Bank, to = Ours, amount = 1 } } });

        Assert.All(
            [
                await Api.PutAsync(Routes.LedgerAccount(Bank), """{"issuer":false}"""),
                await Api.DeleteAsync(Routes.LedgerAccount(Bank)),
                await Api.PutAsync(Routes.LedgerAccount(Ours), """{"issuer":true}"""), await Api.PostAsync(Routes.LedgerTransfer(_at + "held") + "/void"),
                await Api.PostAsync(Routes.LedgerTransfer(_at + "held") + "/post"), await Api.PostAsync(Routes.Api + "/txn", debit),
            ],
            answer => answer.Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired));
        Assert.False((await Api.GetAsync(Routes.LedgerAccount(Bank))).Ok().Json.TryGetProperty("owner", out _));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Member_SpendsOnlyItsOwnAccounts()
    {
        await FundAsync();
        (await TransferAsync("pay", Ours, Theirs)).Ok();

        (await TransferAsync("back", Theirs, Ours)).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        (await TransferAsync("over", Ours, Theirs)).Problem(HttpStatusCode.Conflict, ErrorCodes.InsufficientFunds);

        // A known id needs no rights, and moves nothing.
        var chain = new LedgerLink([new(_at + "pay", Theirs, Ours, 1, null, null), new(_at + "new", Ours, Theirs, 1, null, null)]);
        Assert.IsType<LedgerResult.IdReused>(await members.SignAsync("m1", chain));
        var accounts = (await Api.GetAsync($"{Routes.LedgerAccounts}?prefix={Uri.EscapeDataString(_at)}")).Ok()["items"].EnumerateArray().Skip(1);
        Assert.Equal(["m1 0", "m2 100"], accounts.Select(account => $"{account.GetProperty("owner")} {account.GetProperty("balance")}"));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Meter_NeedsAVote_AndChargesOnlyTheWritesOfItsAccountsOwner()
    {
        await FundAsync();
        var meter = ProcedureApi.Json(new { account = Ours, to = Theirs });
        await members.PassAsync(await Api.PutAsync(Routes.LedgerMeter(_at + "paid/"), meter));
        (await Api.PutAsync(Routes.LedgerMeter(_at + "paid/"), meter)).Ok();

        var foreign = await members.SignAsync("m2", new KvPut(_at + "paid/k", null, null, "1"u8.ToArray()));
        (await Api.PutAsync(Routes.Key(_at + "paid/k"), """{"value":1}""")).Ok();

        Assert.Equal(RejectionKind.NotOwner, Assert.IsType<ConsortiumResult.Rejected>(foreign).Kind);
        Assert.Equal(_at.Length + "paid/k1".Length, await BalanceAsync(Theirs));
        (await Api.DeleteAsync(Routes.LedgerMeter(_at + "paid/"))).Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Meter_OnAnIssuer_CreatesNoCreditWithoutAVote()
    {
        await FundAsync();
        await members.PassAsync(await Api.PutAsync(Routes.LedgerMeter(_at + "mint/"), ProcedureApi.Json(new { account = Bank, to = Ours })));

        (await Api.PutAsync(Routes.Key(_at + "mint/k"), """{"value":1}""")).Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired);

        Assert.Equal(100, await BalanceAsync(Ours));
    }

    [LinuxFact(Needs.Tls13)]
    [Trait("Category", "Slow")]
    public async Task Procedure_SpendsOnlyWhatItIsGranted_AndNeverIssues()
    {
        const string body = "if (args.from) tx.transfer({ id: args.id, from: args.from, to: args.to, amount: 10 }); else tx.put(args.key, 1);";
        await FundAsync();
        (await TransferAsync("pay", Ours, Theirs)).Ok();
        await members.PassAsync(await Api.PutAsync(Routes.LedgerMeter(_at + "paid/"), ProcedureApi.Json(new { account = Theirs, to = Ours })));
        await members.AdmitAsync("writes", body, new AccessGrant(AccessAreas.Keys, AccessLevels.Write, _at));
        await members.AdmitAsync("pays", body, new AccessGrant(AccessAreas.Ledger, AccessLevels.Write, _at));

        (await Api.CallAsync("writes", new { key = _at + "paid/k" })).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        (await Api.CallAsync("pays", new { id = _at + "a", from = Bank, to = Ours })).Problem(HttpStatusCode.Forbidden, ErrorCodes.MemberDenied);
        (await Api.CallAsync("pays", new { id = _at + "b", from = Theirs, to = Ours })).Ok();

        Assert.Equal((10, 90), (await BalanceAsync(Ours), await BalanceAsync(Theirs)));
    }

    private async Task FundAsync()
    {
        await members.PassAsync(await Api.PutAsync(Routes.LedgerAccount(Bank), """{"issuer":true}"""));
        (await Api.PutAsync(Routes.LedgerAccount(Ours), "{}")).Ok();
        Assert.IsType<LedgerResult.AccountWritten>(await members.SignAsync("m2", new LedgerAccountPut(Theirs, null, null)));
        await members.PassAsync(await TransferAsync("funds", Bank, Ours));
    }

    private Task<Answer> TransferAsync(string id, string from, string to, bool pending = false) =>
        Api.PostAsync(Routes.LedgerTransfers, ProcedureApi.Json(new { id = _at + id, from, to, amount = 100, pending }));

    private async Task<int> BalanceAsync(string account) => (await Api.GetAsync(Routes.LedgerAccount(account))).Ok()["balance"].GetInt32();
}
