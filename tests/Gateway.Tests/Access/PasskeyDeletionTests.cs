using System.Net;
using System.Net.Http.Json;
using System.Text.Json;

namespace Quorate.Gateway.Tests.Access;

[Collection(GuardedFixture.Name)]
public sealed class PasskeyDeletionTests(GuardedFixture gateways)
{
    private const string Account = "lost-phone";

    [Fact]
    public async Task Passkey_ThatIsDeleted_EndsTheSessionThatItOpened()
    {
        // WebAuthn does not accept an IP address as a site.
        var site = new UriBuilder(gateways.Plain.Address) { Host = "localhost" }.Uri.GetLeftPart(UriPartial.Authority);
        using var phone = new Authenticator(site);
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(site) };
        browser.DefaultRequestHeaders.Add("Origin", site);
        await gateways.Admin.PutAccountAsync(Account, ["viewer"]);
        await RegisterAsync(browser, phone, (await gateways.Admin.InviteAsync(Account)).Path.Split('/')[^1]);
        var passkey = Assert.Single((await gateways.Admin.GetAccountAsync(Account)).Passkeys);
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync(Routes.Identity)).StatusCode);

        await gateways.Admin.DeletePasskeyAsync(passkey.Id);

        Assert.Empty((await gateways.Admin.GetAccountAsync(Account)).Passkeys);
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync(Routes.Identity)).StatusCode);
    }

    private static async Task RegisterAsync(HttpClient browser, Authenticator device, string invitation)
    {
        var fields = new Dictionary<string, string> { ["code"] = invitation, ["label"] = "phone" };
        using var asked = await browser.PostAsync(Routes.Credentials + Routes.PasskeyOptions, new FormUrlEncodedContent(fields));
        var challenge = await asked.Content.ReadFromJsonAsync<JsonElement>();
        fields["credential"] = device.Create(challenge.GetProperty("options"));
        fields["state"] = challenge.GetProperty("state").ToString();
        using var registered = await browser.PostAsync(Routes.Credentials, new FormUrlEncodedContent(fields));
        Assert.Equal(Routes.OwnAccount, registered.Headers.Location?.OriginalString);
    }
}
