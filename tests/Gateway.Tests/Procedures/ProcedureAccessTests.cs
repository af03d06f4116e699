using System.Net;
using static Quorate.Gateway.Tests.Procedures.ProcedureApi;

namespace Quorate.Gateway.Tests.Procedures;

[Collection(GuardedFixture.Name)]
public sealed class ProcedureAccessTests(GuardedFixture gateways)
{
    private static readonly AccessGrant Stock = new(AccessAreas.Keys, AccessLevels.Write, "stock/");

    private ApiClient Admin => gateways.Plain.Api;

    [Fact]
    public async Task BuiltInRoles_StoreWithManage_AndCallWithWrite()
    {
        using ApiClient operating = await AsAsync("operator"), developing = await AsAsync("developer"), viewing = await AsAsync("viewer");

        (await operating.StoreAsync("roles", "return 1")).Ok();
        Denied(await developing.StoreAsync("roles", "return 2"));
        Denied(await developing.DeleteAsync(Routes.Procedure("roles")));
        Denied(await developing.PostAsync(Routes.Procedure("roles") + "/dry-run", """{"source":"function run() {}"}"""));
        (await developing.CallAsync("roles")).Ok();
        Denied(await viewing.CallAsync("roles"));
        (await viewing.GetAsync(Routes.Procedure("roles"))).Ok();
    }

    [Fact]
    public async Task CustomRole_WithDataAndAccess_CanStillAssignABuiltInRole()
    {
        using var api = await WithAsync(
            "onboarding",
            new AccessGrant(AccessAreas.Data, AccessLevels.Read),
            new AccessGrant(AccessAreas.Cluster, AccessLevels.Read),
            new AccessGrant(AccessAreas.Access, AccessLevels.Manage));

        var created = await api.PutAsync(Routes.Account("onboarded"), """{"roles":["viewer"]}""");

        Assert.True(created.Status is HttpStatusCode.OK or HttpStatusCode.Created, created.Text);
    }

    [Fact]
    public async Task CustomRole_OfAnotherArea_GainsNothing()
    {
        (await Admin.StoreAsync("not-keys", "return 1")).Ok();
        using var api = await WithAsync("all-keys", new AccessGrant(AccessAreas.Keys, AccessLevels.Manage));

        Assert.All([await api.CallAsync("not-keys"), await api.StoreAsync("not-keys", ""), await api.GetAsync(Routes.Procedure("not-keys"))], Denied);
    }

    [Theory]
    [InlineData("tx.get('secret')")]
    [InlineData("try { tx.put('secret', 1) } catch { }")]
    [InlineData("tx.delete('secret')")]
    [InlineData("tx.counter('secret')")]
    [InlineData("tx.setCounter('secret', 1)")]
    [InlineData("tx.enqueue('secret', 1)")]
    [InlineData("tx.transfer({ id: 'secret', from: 'a', to: 'b', amount: 1 })")]
    [InlineData("tx.voidTransfer({ id: 'secret', from: 'a' })")]
    [InlineData("tx.fence('secret', 1)")]
    public async Task Call_WithoutGrants_HasTheCallersRights(string body)
    {
        (await Admin.StoreAsync("callers", body)).Ok();
        using var api = await WithAsync("calls-only", new AccessGrant(AccessAreas.Procedures, AccessLevels.Write));

        Denied(await api.CallAsync("callers"));
    }

    [Fact]
    public async Task Call_WithGrants_HasExactlyThose_AndItsDryRunRevealsNothing()
    {
        (await Admin.StoreAsync("granted", Increment, Stock)).Ok();
        using var api = await WithAsync("calls-granted", new AccessGrant(AccessAreas.Procedures, AccessLevels.Write, "granted"));

        Assert.Equal("1", (await api.CallAsync("granted", new { key = "stock/a" })).Result());
        Denied(await api.GetAsync(Routes.Key("stock/a")));
        Denied(await api.PostAsync(Routes.Procedure("granted") + "/dry-run", """{"args":{"key":"stock/a"}}"""));
        Assert.All(
            [await Admin.CallAsync("granted", new { key = "b" }), await api.PostAsync(Routes.Procedure("granted") + "/dry-run", """{"args":{"key":"b"}}""")],
            answer => Assert.StartsWith(
                "The grants of procedure 'granted' (keys:write:stock/) do not allow it to read 'b' in keys.",
                answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden)["detail"].GetString()));
    }

    [Fact]
    public async Task Put_WithGrants_RequiresTheAuthorToHoldThem()
    {
        using var api = await WithAsync("author", new AccessGrant(AccessAreas.Procedures, AccessLevels.Manage), Stock);

        (await api.StoreAsync("authored", "", Stock with { Prefix = "stock/lamps/" })).Ok();
        Denied(await api.StoreAsync("authored", "", Stock with { Prefix = "" }));
        Denied(await api.StoreAsync("authored", "", Stock with { Area = AccessAreas.Counters }));
        (await Admin.StoreAsync("authored", "", Stock with { Area = "*" })).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "grants[0].area");
    }

    [Fact]
    public async Task Audit_RecordsProcedureVersionAndCaller_OfWritesReadsAndFailures()
    {
        (await Admin.StoreAsync("audited", "")).Ok();
        (await Admin.StoreAsync("audited", "if (args === 1) tx.put('stock/audited', 1); if (args === 2) throw 1;", Stock)).Ok();
        using var api = await WithAsync("audited-caller", new AccessGrant(AccessAreas.Procedures, AccessLevels.Write));
        await Task.WhenAll(api.CallAsync("audited", 0), api.CallAsync("audited", 1), api.CallAsync("audited", 2));

        IReadOnlyList<AuditEntry> entries = [];
        await Eventually.HoldsAsync(async () => (entries = (await gateways.Admin.ListAuditAsync("audited-caller")).Items).Count >= 3);

        Assert.All(entries, entry => Assert.Equal(("callProcedure", "procedures/audited/versions/2"), (entry.OperationId, entry.Resource)));
        Assert.Equal(["procedure_called", "procedure_called", ErrorCodes.ProcedureFailed], entries.Select(entry => entry.Result).Order());
        Assert.Single(entries, entry => entry.Parts is ["kv/stock%2Faudited"]);
    }

    private static void Denied(Answer answer) => answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);

    private async Task<ApiClient> AsAsync(string role) => new(gateways.Plain.Address, token: await gateways.TokenAsync($"procedure-{role}", role));

    private async Task<ApiClient> WithAsync(string name, params AccessGrant[] grants)
    {
        await gateways.Admin.PutRoleAsync(name, grants);
        return new(gateways.Plain.Address, token: await gateways.TokenAsync(name, name));
    }
}
