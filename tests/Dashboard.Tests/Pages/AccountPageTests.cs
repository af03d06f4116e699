using Quorate.Dashboard.Components.Pages.Access;

namespace Quorate.Dashboard.Tests.Pages;

public class AccountPageTests : ConsoleContext
{
    private static readonly IdentityView Dora = new("dora", [AccessRoles.BreakGlass], [], "oidc");

    [Fact]
    public void Glass_IsNotBrokenWithoutAReason()
    {
        Gateway.Answer("GET", Routes.Identity, Dora);
        var page = Open<AccountPage>(Routes.OwnAccount);
        Eventually(page, () => Assert.Single(All(page, "glass-break")));

        Press(page, "glass-break");

        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
        Type(page, "confirm-reason", "shop is down");
        TypeName(page);
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
    }

    [Fact]
    public void Page_InAnEmergencyAndCutOff_SaysBoth()
    {
        Gateway.Answer("GET", Routes.Identity, Dora with { BreakGlassUntil = DateTimeOffset.UnixEpoch, PermissionsAsOf = DateTimeOffset.UnixEpoch });

        var page = Open<AccountPage>(Routes.OwnAccount);

        Eventually(page, () => Assert.All(["glass-broken", "glass-end", "account-as-of"], id => Assert.Single(All(page, id))));
    }
}
