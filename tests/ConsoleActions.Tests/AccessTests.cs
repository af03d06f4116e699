using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Gateway.Tests.Access;

namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class AccessTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task NewService_ShowsItsToken_WithItsName()
    {
        await CreateInConsoleAsync("service");

        See("token-issued", $"The token for {Name}");
        Assert.Equal(Name, (await IdentityOfShownTokenAsync()).Account);
    }

    [Fact]
    public async Task NewPerson_ShowsTheInvitation_WithTheName()
    {
        await CreateInConsoleAsync("person");

        See("token-issued", $"The invitation link for {Name}");
        await RegisterAsync(See("token-value", Routes.Invitations));
        Assert.Single((await Api.GetAccountAsync(Name)).Passkeys);
    }

    [Fact]
    public async Task LimitedToken_IsShown_AndHasOnlyItsGrant()
    {
        await OpenAsync("/access");
        Click("scoped-token");
        Choose("scoped-area", AccessAreas.Keys);
        Confirm(("scoped-name", Name), ("scoped-prefix", "orders/"));

        See("token-issued", Name);
        SeeRow("account-row", Name);
        Assert.Equal([new(AccessAreas.Keys, AccessLevels.Read, "orders/")], (await IdentityOfShownTokenAsync()).Grants);
    }

    [Fact]
    public async Task Account_GetsRolesAndCredentials_AndIsDeleted()
    {
        await Api.PutAccountAsync(Name, ["viewer"]);
        await OpenAsync($"/access?account={Name}");

        Click("account-roles");
        Check("account-role", "operator");
        Confirm();
        See("account-row", "operator", Name);
        Assert.Equal(["operator", "viewer"], (await Api.GetAccountAsync(Name)).Roles.Order(StringComparer.Ordinal));

        Act("token-issue", ("token-purpose", "deploys"));
        See("token-issued", $"The token for {Name}");
        See("account-token", "deploys");
        Assert.Equal(Name, (await IdentityOfShownTokenAsync()).Account);

        Act("token-revoke");
        SeeNo("account-token");
        Assert.Empty((await Api.GetAccountAsync(Name)).Tokens);

        Act("account-invite");
        See("token-issued", $"The invitation link for {Name}");
        Assert.NotNull((await Api.GetAccountAsync(Name)).InvitedUntil);

        Act("invitation-revoke");
        SeeNo("account-invitation");
        SeeNo("token-issued");
        Assert.Null((await Api.GetAccountAsync(Name)).InvitedUntil);

        Act("account-delete");
        SeeNo("account-panel");
        SeeNo("account-row", Name);
        await AssertGoneAsync(Api.GetAccountAsync(Name));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task PasskeyAndPassword_AreDeleted(bool byOwner)
    {
        var token = await CreateAccountAsync(Name, AccessRoles.Admin);
        await RegisterAsync((await Api.InviteAsync(Name)).Path);
        await (byOwner ? OpenAsync("/account", token) : OpenAsync($"/access?account={Name}"));

        Act("passkey-delete");
        SeeNo("account-passkey");
        Act("password-delete");
        SeeNo("password-delete");

        Assert.True(await Api.GetAccountAsync(Name) is { Passkeys.Count: 0, HasPassword: false });
    }

    [Fact]
    public async Task BreakGlass_GivesTheRightsAtOnce_AndEnds()
    {
        var token = await CreateAccountAsync(Name, "viewer", AccessRoles.BreakGlass);
        await OpenAsync("/account", token);

        Act("glass-break");
        See("glass-broken");
        See("nav-access");
        Assert.NotNull((await Gateway.Connect(token).GetIdentityAsync()).BreakGlassUntil);

        Act("glass-end");
        SeeNo("glass-broken");
        Assert.Null((await Gateway.Connect(token).GetIdentityAsync()).BreakGlassUntil);
    }

    [Fact]
    public async Task Role_IsCreated_Edited_AndDeleted()
    {
        await OpenAsync("/roles");
        Click("role-add");
        Choose("grant-area", AccessAreas.Keys);
        Confirm(("role-name", Name), ("grant-prefix", "orders/"));
        See("role-row", "orders/", Name);

        ActOn(Name, "role-edit", ("grant-prefix", "billing/"));
        See("role-row", "billing/", Name);
        Assert.Equal("billing/", (await Api.ListRolesAsync()).Items.Single(role => role.Name == Name).Grants[0].Prefix);

        ActOn(Name, "role-delete");
        SeeNo("role-row", Name);
        Assert.DoesNotContain((await Api.ListRolesAsync()).Items, role => role.Name == Name);
    }

    [Fact]
    public async Task Requests_AreRejected_AndApproved()
    {
        // Where approvals are on, each change of access needs one too. A second gateway therefore has that setting.
        await using var strict = await ClusterFixture.JoinAsync(
            Gateway.Server, "--Auth:Mode=Tokens", "--Approvals:Operations=deleteRun");
        using var http = new HttpClient { BaseAddress = strict.Address };
        var requester = new QuorateClient(http, await CreateAccountAsync(Name, AccessRoles.Admin));
        await Assert.ThrowsAsync<QuorateException>(() => requester.DeleteRunAsync("billing", "first"));
        await OpenAsync("/approvals");

        Act("approval-reject");
        SeeNo("approval-row");
        Assert.Empty((await Api.ListApprovalsAsync()).Items);

        await Assert.ThrowsAsync<QuorateException>(() => requester.DeleteRunAsync("billing", "second"));
        Act("approval-approve");
        SeeNo("approval-approve");
        Assert.Equal([AccessRoles.Admin], Assert.Single((await Api.ListApprovalsAsync()).Items).Agreed);
    }

    private async Task CreateInConsoleAsync(string kind)
    {
        await OpenAsync("/access");
        Click("account-add");
        Choose("account-kind", kind);
        Check("account-role", "viewer");
        Confirm(("account-name", Name));
        See("account-row", "viewer", Name);
    }

    private Task<IdentityView> IdentityOfShownTokenAsync() => Gateway.Connect(See("token-value")).GetIdentityAsync();

    /// <summary>Accepts an invitation with a passkey, and then sets a password.</summary>
    private async Task RegisterAsync(string invitation)
    {
        // WebAuthn does not accept an IP address as a site.
        var site = $"http://localhost:{Gateway.Server.Address.Port}";
        using var phone = new Authenticator(site);
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false });
        browser.DefaultRequestHeaders.Add("Origin", site);
        var fields = new Dictionary<string, string> { ["code"] = invitation.Split('/')[^1], ["label"] = "phone" };
        using var asked = await PostAsync(Routes.Credentials + Routes.PasskeyOptions, fields);
        var challenge = await asked.Content.ReadFromJsonAsync<JsonElement>();
        fields["credential"] = phone.Create(challenge.GetProperty("options"));
        fields["state"] = challenge.GetProperty("state").ToString();
        using var registered = await PostAsync(Routes.Credentials, fields);
        using var chosen = await PostAsync(Routes.Credentials, new() { ["password"] = "a long test password" });

        Task<HttpResponseMessage> PostAsync(string route, Dictionary<string, string> form) =>
            browser.PostAsync(site + route, new FormUrlEncodedContent(form));
    }
}
