namespace Quorate.EndToEnd;

/// <summary>People sign in with passkeys, which a virtual authenticator of the browser keeps.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Slow")]
public sealed class SignInTests(Chromium browser)
{
    [BrowserFact]
    public async Task Tab_dropsItsData_whenItsRoleOrItsTokenIsRevoked()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        var admin = gateway.Client;
        await gateway.PutAsync("salary", 1);
        await admin.PutAccountAsync("ada", ["viewer"]);
        var issued = await admin.IssueTokenAsync("ada");
        await using var tab = await browser.OpenBlankAsync(gateway.Address);
        await tab.Page.GotoAsync("/kv");
        await tab.TestId("sign-in-token").FillAsync(issued.Token);
        await tab.TestId("sign-in").ClickAsync();
        await tab.ExpectLiveAsync();
        await Expect(tab.Page.Locator("main")).ToContainTextAsync("salary");

        await tab.Page.RunAndWaitForResponseAsync(() => admin.PutAccountAsync("ada", ["developer:orders/"]), "**/kv");
        await Expect(tab.Page.Locator("main")).Not.ToContainTextAsync("salary");
        await tab.ExpectLiveAsync();

        await admin.RevokeTokenAsync(issued.Id);
        await tab.ExpectUrlAsync($"{Routes.SignIn}?to=%2Fkv");
    }

    [BrowserFact]
    public async Task SecondAttempt_afterAWrongToken_leadsToTheRequestedPage()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        await using var tab = await browser.OpenBlankAsync(gateway.Address);
        await tab.Page.GotoAsync("/locks?filter=%E9%94%81");

        await tab.TestId("sign-in-token").FillAsync("wrong");
        await tab.TestId("sign-in-token").PressAsync("Enter");
        await tab.ExpectUrlAsync("wrong=token");
        await tab.TestId("sign-in-token").FillAsync(gateway.Token!);
        await tab.TestId("sign-in-token").PressAsync("Enter");

        await tab.ExpectLiveAsync();
        await tab.ExpectUrlAsync("/locks?filter=%E9%94%81");
    }

    [BrowserFact]
    public async Task SignOut_sendsEveryTabOfTheSession_toTheSignInPage()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Auth:FailuresPerMinute", "2");
        await using var first = await browser.OpenAsync(gateway, "/");
        await using var otherSession = await browser.OpenAsync(gateway, "/kv");
        var second = new Tab(first.Page.Context, await first.Page.Context.NewPageAsync());
        await second.GoAsync("/locks");

        await first.TestId("sign-out").ClickAsync();

        await second.ExpectUrlAsync($"{Routes.SignIn}?to=%2Flocks");
        await gateway.PutAsync("salary", 1);
        await Expect(otherSession.Page.Locator("main")).ToContainTextAsync("salary");
    }

    [BrowserFact]
    public async Task Invited_createsAPasskey_signsInWithIt_andDeletesIt()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        var admin = gateway.Client;
        await admin.PutAccountAsync("ada", ["operator"]);
        var invitation = await admin.InviteAsync("ada");

        // Browsers have no passkeys for IP addresses.
        var console = new UriBuilder(gateway.Address) { Host = "localhost" }.Uri;
        await using var tab = await browser.OpenBlankAsync(console);
        var authenticator = await tab.Page.Context.NewCDPSessionAsync(tab.Page);
        await authenticator.SendAsync("WebAuthn.enable");
        await authenticator.SendAsync("WebAuthn.addVirtualAuthenticator", new Dictionary<string, object>
        {
            ["options"] = new { protocol = "ctap2", transport = "internal", hasResidentKey = true, hasUserVerification = true, isUserVerified = true, automaticPresenceSimulation = true },
        });

        await tab.Page.GotoAsync(invitation.Path);
        await tab.TestId("passkey-label").FillAsync("phone");
        await tab.TestId("passkey-add").ClickAsync();
        await tab.ExpectUrlAsync(Routes.OwnAccount);
        await Expect(tab.TestId("account-passkey")).ToContainTextAsync("phone");
        Assert.Equal("phone", Assert.Single((await admin.GetAccountAsync("ada")).Passkeys).Label);

        await tab.ExpectLiveAsync();
        await tab.TestId("sign-out").ClickAsync();
        await tab.TestId("sign-in-passkey").ClickAsync();
        await tab.ExpectLiveAsync();
        await Expect(tab.TestId("account")).ToHaveTextAsync("ada");

        // The circuit that the passkey opened ends with it, and it opens no other.
        await tab.GoAsync(Routes.OwnAccount);
        await tab.TestId("passkey-delete").ClickAsync();
        await tab.FillInDialogAsync("confirm-input", "phone");
        await tab.TestId("confirm-submit").ClickAsync();
        await Deadlines.EventuallyAsync(async () => (await admin.GetAccountAsync("ada")).Passkeys.Count == 0, "the passkey is deleted");
        await tab.ExpectUrlAsync(Routes.SignIn);
        await tab.TestId("sign-in-passkey").ClickAsync();
        await Expect(tab.TestId("sign-in-wrong")).ToBeVisibleAsync();
    }
}
