using System.Net;
using System.Net.Http.Json;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Sign-in through the npm package <c>oidc-provider</c>, at a gateway under a sub-path.</summary>
[Trait("Category", "Slow")]
public sealed partial class RealProviderTests
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Access", "oidc-provider");

    [NodeFact]
    public async Task Provider_SignsUsersIn_AndItsFailuresLeadToTheSignInPage()
    {
        await InstallAsync();
        var port = FreePort.Next();
        await using var cluster = await ClusterFixture.StartAsync(
            "--Auth:Mode=Tokens", "--Gateway:PathBase=/q", $"--Auth:Oidc:Authority=http://127.0.0.1:{port}", "--Auth:Oidc:ClientId=quorate",
            "--Auth:Oidc:ClientSecret=secret", "--Auth:Oidc:GroupsClaim=realm_access.roles", "--Auth:Oidc:SubjectClaim=oid", "--Auth:Groups:shop=viewer");
        var gateway = new Uri(cluster.Address, "/q");
        await using var provider = new LocalServer("node", port, [Path.Combine(Folder, "provider.js"), $"{port}", $"{gateway}{Providers.Callback}"]);
        await provider.StartAgainAsync();

        using HttpClient nested = new(), ungrouped = new(), unidentified = new();
        Assert.Equal("/q/locks", await SignInAsync(nested, "nested"));
        var identity = (await nested.GetFromJsonAsync<IdentityView>(Routes.At(gateway, Routes.Identity), ContractJson.Options))!;
        Assert.Equal(("person-1", "viewer"), (identity.Account, Assert.Single(identity.Roles)));
        Assert.Equal("/q/sign-in?wrong=roles&to=%2Flocks", await SignInAsync(ungrouped, "ungrouped"));
        Assert.Equal("/q/sign-in?wrong=provider&to=%2Flocks", await SignInAsync(unidentified, "unidentified"));

        // The provider rejects the pushed request: at the root, the redirect URI is not the registered one.
        Assert.Equal("/sign-in?wrong=provider", PageOf(await unidentified.GetAsync(new Uri(cluster.Address, Routes.SignInProvider))));
        provider.Kill();
        Assert.Equal("/q/sign-in?wrong=provider", PageOf(await unidentified.GetAsync(Routes.At(gateway, Routes.SignInProvider))));

        async Task<string> SignInAsync(HttpClient browser, string login)
        {
            var page = await browser.GetAsync(Routes.At(gateway, Routes.SignInProvider + "?to=/locks"));
            foreach (var prompt in (string[])["login", "consent"])
            {
                page = await browser.PostAsync(page.RequestMessage!.RequestUri, new FormUrlEncodedContent([new("prompt", prompt), new("login", login)]));
            }

            return PageOf(page);
        }
    }

    private static async Task InstallAsync()
    {
        if (!Directory.Exists(Path.Combine(Folder, "node_modules")))
        {
            await Npm.RunAsync(Folder, "install", "--no-package-lock", "--no-audit", "--no-fund", "--ignore-scripts", "--silent");
        }
    }

    private static string PageOf(HttpResponseMessage response)
    {
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return response.RequestMessage!.RequestUri!.PathAndQuery;
    }
}
