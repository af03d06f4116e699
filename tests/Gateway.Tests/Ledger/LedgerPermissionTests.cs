using System.Net;
using Quorate.Gateway.Tests.Access;

namespace Quorate.Gateway.Tests.Ledger;

[Collection(nameof(PermissionCluster))]
public sealed class LedgerPermissionTests(PermissionCluster cluster) : IAsyncLifetime
{
    private readonly string _own = $"{Guid.NewGuid():N}/own";
    private readonly string _bank = $"{Guid.NewGuid():N}/bank";

    private ApiClient Admin => cluster.Gateway.Api;

    public async Task InitializeAsync()
    {
        (await Admin.PutAsync(Routes.LedgerAccount(_bank), """{"issuer":true}""")).Ok();
        (await Admin.PutAsync(Routes.LedgerAccount(_own), "{}")).Ok();
        (await Admin.PostAsync(Routes.LedgerTransfers, Transfer("fund", _bank, _own))).Ok();
    }

    public Task DisposeAsync() => Admin.PutAsync(Routes.LedgerAccount(_own), """{"lowBalance":0}""");

    [Fact]
    public async Task Writer_DebitsOnlyItsOwnAccounts_OnEveryRoute()
    {
        using var tenant = await cluster.WithAsync(AccessAreas.Ledger, AccessLevels.Write, _own);
        var (mint, held) = (Transfer("mint", _bank, _own), Routes.LedgerTransfer(_own + "held"));
        (await Admin.PostAsync(Routes.LedgerTransfers, $$"""{"pending":true,{{Transfer("held", _bank, _own)[1..]}}""")).Ok();

        Assert.All(
            [
                await tenant.PostAsync(Routes.LedgerTransfers, mint),
                await tenant.PostAsync(Routes.LinkedTransfers, $$"""{"transfers":[{{Transfer("pay", _own, _bank)}},{{mint}}]}"""),
                await tenant.PostAsync(Routes.Transactions, $$"""{"then":[],"else":[{"op":"transfer",{{mint[1..]}}]}"""),
                await tenant.PostAsync(Routes.Batch, $$"""{"operations":[{"op":"transfer",{{mint[1..]}}]}"""),
                await tenant.PostAsync(Routes.Transactions, $$"""{"compare":[{"account":"{{_bank}}","balance":0}],"then":[]}"""),
                await tenant.PostAsync(held + "/post"),
                await tenant.PostAsync(held + "/void"),
                await tenant.GetAsync(Routes.LedgerAccount(_bank) + "/statement"),
                await tenant.PutAsync(Routes.LedgerAccount(_own), """{"issuer":true}"""),
            ],
            answer => answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden));
        (await tenant.PostAsync(Routes.Transactions, $$"""{"then":[{"op":"post","id":"{{_own}}held","from":"{{_own}}"}]}"""))
            .Problem(HttpStatusCode.NotFound, ErrorCodes.TransferNotFound, "then[0]");
        (await tenant.GetAsync(held)).Ok();
        (await tenant.PostAsync(Routes.LedgerTransfers, Transfer("pay", _own, _bank))).Ok();
        Assert.Equal(_own, Assert.Single((await tenant.GetAsync(Routes.LedgerAccounts))["items"].EnumerateArray()).GetProperty("name").GetString());
    }

    [Fact]
    public async Task TransferOfOtherAccounts_IsNotVisible_AndAWriterCannotDemoteAnIssuer()
    {
        using var other = await cluster.WithAsync(AccessAreas.Ledger, AccessLevels.Write, "other/");
        using var developer = await cluster.AsAsync("developer");

        (await other.GetAsync(Routes.LedgerTransfer(_own + "fund"))).Problem(HttpStatusCode.NotFound, ErrorCodes.TransferNotFound);
        (await developer.PutAsync(Routes.LedgerAccount(_bank), "{}")).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
    }

    [Fact]
    public async Task RoleOfAnotherArea_HasNoAccessToTheLedger()
    {
        using var existing = await cluster.WithAsync(AccessAreas.Counters, AccessLevels.Manage, "");

        (await existing.GetAsync(Routes.LedgerAccount(_own))).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
        (await existing.PostAsync(Routes.Batch, $$"""{"operations":[{"op":"transfer",{{Transfer("t", _bank, _own)[1..]}}]}"""))
            .Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
    }

    [Fact]
    public async Task Meter_NeedsTheWholeLedger_AndThePrefixThatItCanBlock()
    {
        using var tenant = await cluster.WithAsync(AccessAreas.Everything, AccessLevels.Manage, _own);
        using var accountant = await cluster.WithAsync(AccessAreas.Ledger, AccessLevels.Manage, "");
        using var operators = await cluster.AsAsync("operator");
        var (route, meter) = (Routes.LedgerMeter(_own), $$"""{"account":"{{_own}}","to":"{{_bank}}"}""");

        (await operators.PutAsync(route, meter)).Ok();

        Assert.All(
            [await tenant.PutAsync(route, meter), await tenant.DeleteAsync(route), await accountant.PutAsync(route, meter)],
            answer => answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden));
        (await accountant.DeleteAsync(route)).Ok();
    }

    [Fact]
    public async Task Transfer_IsInTheAuditTrailOfBothAccounts()
    {
        foreach (var account in (string[])[_own, _bank])
        {
            var trail = $"{Routes.Audit}?resource={Uri.EscapeDataString("ledger/accounts/" + Uri.EscapeDataString(account))}";
            await Eventually.HoldsAsync(async () => (await Admin.GetAsync(trail)).Text.Contains("createTransfer", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task AccountThatRunsOut_IsAProblem_ThatOnlyItsReadersSee()
    {
        using var other = await cluster.AsAsync("developer:other/");
        var rule = Routes.AlertRule(ProblemKinds.LedgerAccountLow);
        (await Admin.PutAsync(rule, """{"severity":"warning","advice":"Add credits.","forMs":0}""")).Ok();

        (await Admin.PostAsync(Routes.LedgerTransfers, Transfer("spend", _own, _bank))).Ok();

        await Eventually.HoldsAsync(() => IsReportedAsync(Admin));
        Assert.False(await IsReportedAsync(other));
        Assert.Equal(0, (await other.GetAsync(Routes.Ledger))["lowAccounts"].GetInt32());
        (await Admin.PostAsync(Routes.LedgerTransfers, Transfer("refill", _bank, _own))).Ok();
        await Eventually.HoldsAsync(async () => !await IsReportedAsync(Admin));
        (await Admin.DeleteAsync(rule)).Ok();

        async Task<bool> IsReportedAsync(ApiClient caller) => (await caller.GetAsync(Routes.Problems)).Ok().Text.Contains(_own, StringComparison.Ordinal);
    }

    private string Transfer(string id, string from, string to) => $$"""{"id":"{{_own}}{{id}}","from":"{{from}}","to":"{{to}}","amount":10}""";
}
