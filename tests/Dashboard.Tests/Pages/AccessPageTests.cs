using Quorate.Dashboard.Components.Pages.Access;

namespace Quorate.Dashboard.Tests.Pages;

public class AccessPageTests : ConsoleContext
{
    private const string List = "/api/v1/access/accounts?limit=100";

    private static readonly DateTimeOffset At = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly AccountView Deployment = new(
        "deployment", ["orders"], [new(AccessAreas.Keys, AccessLevels.Write, "orders/")], At, [new("t1", "deployment", "old machine", At, At.AddDays(1))], [], HasPassword: false, InvitedUntil: null);

    private static readonly AccountView Ada = new("ada", ["admin"], [new(AccessAreas.Everything, AccessLevels.Manage)], At, [], [new("p1", "phone", At)], HasPassword: false, InvitedUntil: null);

    public AccessPageTests()
    {
        Gateway.Answer("GET", List, new Page<AccountView>([Ada, Deployment], null));
        Gateway.Answer("GET", "/api/v1/access/accounts/deployment", Deployment);
    }

    [Fact]
    public void Accounts_OfPeopleAndServices_AreToldApart()
    {
        var page = Open<AccessPage>("/access");

        Eventually(page, () => Assert.Contains("Person", Line(First(page, "[data-key=ada]")).TextContent));
        Assert.Contains("Service", Line(First(page, "[data-key=deployment]")).TextContent);
    }

    [Fact]
    public void Accounts_UnderThePointer_KeepTheirPlaces_AndOfferTheNewOnes()
    {
        var page = Open<AccessPage>("/access");
        Eventually(page, () => Assert.Equal(2, All(page, "account-row").Count));
        Act(page, "account-row", row => row.Closest(".rows")!.PointerMove());

        Gateway.Answer("GET", List, new Page<AccountView>([Ada with { Name = "abe" }, Ada, Deployment], null));
        Time.Now += TimeSpan.FromSeconds(3);

        Assert.Equal("1 new", Find(page, "table-new").TextContent.Trim());
        Assert.Equal(2, All(page, "account-row").Count);

        Act(page, "account-row", row => row.Closest(".rows")!.PointerLeave());

        Eventually(page, () => Assert.Equal(3, All(page, "account-row").Count));
        Assert.Empty(All(page, "table-new"));
    }

    [Fact]
    public void Account_Opened_ShowsWhatItMayDoAndWhatNot()
    {
        var page = Open<AccessPage>("/access?account=deployment");

        Eventually(page, () => Assert.Equal(["orders/…", "orders/…", "no"], Cells("keys")));
        Assert.Equal(["no", "no", "no"], Cells("queues"));

        IEnumerable<string> Cells(string area) => First(page, $"[data-testid=rights-row][data-key~={area}]").Children.Skip(1).Select(cell => cell.TextContent);
    }

    [Fact]
    public void Token_ThatIsIssued_IsShownOnceAndCanBeRevoked()
    {
        Gateway.Answer("POST", "/api/v1/access/accounts/deployment/tokens", new IssueTokenResponse("t2", "qrt_t2_secret", null));
        Gateway.Answer("DELETE", "/api/v1/access/tokens/t1", new DeletedResponse("t1", true));
        var page = Open<AccessPage>("/access?account=deployment");
        Eventually(page, () => Assert.Contains("old machine", Find(page, "account-token").TextContent));

        Press(page, "token-issue");
        Type(page, "token-purpose", "new machine");
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Equal("qrt_t2_secret", Find(page, "token-value").TextContent));

        Press(page, "token-revoke");
        Assert.Contains("old machine", Find(page, "confirm-consequences").TextContent);
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == "DELETE /api/v1/access/tokens/t1"));
    }

    [Fact]
    public void NewAccount_HasNoRolePreselected()
    {
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([new("viewer", [], BuiltIn: true)], null));
        var page = Open<AccessPage>("/access");

        Press(page, "account-add");

        Assert.False(Find(page, "account-role").HasAttribute("checked"));
    }

    [Fact]
    public void LimitedToken_NeedsAPrefix_AndNeverChangesAnExistingAccount()
    {
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([], null));
        var page = Open<AccessPage>("/access");
        Press(page, "scoped-token");
        Type(page, "scoped-name", "deployment");
        Choose(page, "scoped-area", AccessAreas.Locks);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));

        Type(page, "scoped-prefix", "orders/");
        Find(page, "scoped-summary");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("already exists", ErrorAt(page, "scoped-name")));
        Assert.Empty(All(page, "confirm-error"));
        Assert.All(Gateway.Requests, request => Assert.StartsWith("GET", request.Asked));
    }

    [Fact]
    public void NewRole_GrantsNothing_UntilAnAreaIsChosen()
    {
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([], null));
        var page = Open<RolesPage>("/roles");
        Press(page, "role-add");
        Type(page, "role-name", "orders");
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));

        Choose(page, "grant-area", AccessAreas.Locks);

        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Assert.DoesNotContain("\"keys\"", Find(page, "confirm-dialog").TextContent);
    }

    [Fact]
    public void NewRole_WithTheNameOfARole_DoesNotReplaceIt()
    {
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([new("orders", Deployment.Grants, BuiltIn: false)], null));
        var page = Open<RolesPage>("/roles");
        Press(page, "role-add");
        Type(page, "role-name", "orders");
        Choose(page, "grant-area", AccessAreas.Locks);

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("already exists", ErrorAt(page, "role-name")));
    }

    [Fact]
    public void Role_ThatIsEdited_IsPreviewedAndSaved()
    {
        var role = new RoleView("orders", Deployment.Grants, BuiltIn: false);
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([role], null));
        Gateway.Answer("PUT", Routes.Role("orders"), role);
        var page = Open<RolesPage>("/roles");

        Press(page, "role-edit");
        Type(page, "grant-prefix", "shop/");
        Eventually(page, () => Assert.Contains("shop/…", Find(page, "rights").TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Body == """{"grants":[{"area":"keys","level":"write","prefix":"shop/"}]}"""));
    }

    [Fact]
    public void Account_MadeDeveloperOfAPrefix_KeepsItsOtherRoles()
    {
        Gateway.Answer("GET", Routes.Roles, new Page<RoleView>([], null));
        Gateway.Answer("PUT", Routes.Account("deployment"), Deployment);
        var page = Open<AccessPage>("/access?account=deployment");

        Press(page, "account-roles");
        Type(page, "account-prefix", "sh");
        Type(page, "account-prefix", "shop/");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Body == """{"roles":["orders","developer:shop/"]}"""));
    }

    [Fact]
    public void Person_ThatIsInvited_GetsALinkOfThisConsole()
    {
        Gateway.Answer("POST", "/api/v1/access/accounts/deployment/invitations", new InviteResponse("/sign-in/invitation/code", At));
        var page = Open<AccessPage>("/access?account=deployment");
        Eventually(page, () => Find(page, "account-invite"));

        Press(page, "account-invite");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.EndsWith("//localhost/sign-in/invitation/code", Find(page, "token-value").TextContent));
    }
}
