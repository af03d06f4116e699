using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Access;

[Collection(Name)]
public sealed class EmergencyTests(GuardedFixture gateways)
{
    [Fact]
    public async Task BreakGlass_MakesAnAdministratorWithoutApprovals_LoudlyAndUntilHeEndsIt()
    {
        var dora = await gateways.SomebodyAsync("dora", AccessRoles.BreakGlass);
        await RefusedAsync(ErrorCodes.Forbidden, dora.ListAccountsAsync());
        await RefusedAsync(ErrorCodes.InvalidArgument, dora.BreakGlassAsync(" "));
        await RefusedAsync(ErrorCodes.Forbidden, gateways.Admin.BreakGlassAsync("no role"));

        var broken = await dora.BreakGlassAsync("shop is down");

        Assert.Equal(broken.Until, (await dora.GetIdentityAsync()).BreakGlassUntil);
        await dora.PutRoleAsync("made alone", []);
        foreach (var path in (string[])[Routes.Problems, Routes.Timeline + "?severity=critical", Routes.Audit + "?operationId=breakGlass"])
        {
            await Eventually.HoldsAsync(async () => (await gateways.Plain.Api.GetAsync(path)).Ok().Text.Contains("shop is down", StringComparison.Ordinal));
        }

        Assert.True((await dora.EndBreakGlassAsync()).Existed);
        await RefusedAsync(ErrorCodes.Forbidden, dora.ListAccountsAsync());
    }

    [Fact]
    public async Task Emergency_EndsAfterHalfAnHourOrWithTheRole()
    {
        var token = await gateways.TokenAsync("emil", AccessRoles.BreakGlass);
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        var emil = gateways.At(gateways.Plain, token);
        await emil.BreakGlassAsync("drill");
        using var directory = new AccessDirectory(gateways.Plain.Cluster, clock);

        clock.Now += TimeSpan.FromMinutes(29);
        Assert.NotEmpty(directory.Find(token)!.Rights.View.Grants);
        clock.Now += TimeSpan.FromMinutes(2);
        Assert.Empty(directory.Find(token)!.Rights.View.Grants);

        await gateways.Admin.PutAccountAsync("emil", []);
        await RefusedAsync(ErrorCodes.Forbidden, emil.ListAccountsAsync());
    }

    [Fact]
    public async Task Role_IsGivenByAdministratorsAlone()
    {
        await gateways.Admin.PutRoleAsync("porter", [new(AccessAreas.Access, AccessLevels.Manage)]);
        await gateways.Admin.PutAccountAsync("on call", [AccessRoles.BreakGlass]);
        var porter = gateways.At(gateways.Plain, await gateways.TokenAsync("porter", "porter"));

        await RefusedAsync(ErrorCodes.Forbidden, porter.PutAccountAsync("friend", [AccessRoles.BreakGlass]));
        await RefusedAsync(ErrorCodes.Forbidden, porter.IssueTokenAsync("on call"));
    }
}
