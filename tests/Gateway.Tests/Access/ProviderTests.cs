using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Somebody for whom a provider vouches, and who has no account here.</summary>
[Trait("Category", "Slow")]
public sealed class ProviderTests : IAsyncLifetime
{
    private readonly OpenIdProvider _provider = new(FreePort.Next());
    private readonly CapturedLog _log = new();
    private ClusterFixture _cluster = null!;

    public async Task InitializeAsync() => _cluster = await StartAsync();

    private Task<ClusterFixture> StartAsync(params string[] settings) => ClusterFixture.StartAsync(
    _log.AddTo,
    [
        "--Auth:Mode=Tokens",
        $"--Auth:Oidc:Authority={_provider.Address}", $"--Auth:Oidc:ClientId={OpenIdProvider.Client}", $"--Auth:Oidc:ClientSecret={OpenIdProvider.Secret}",
        $"--Auth:Jwt:Authority={_provider.Address}", "--Auth:Jwt:Audience=api",
        "--Auth:Groups:shop=developer, viewer", "--Auth:Groups:urn:ops=operator",
        .. settings,
    ]);

    public async Task DisposeAsync()
    {
        await _provider.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Person_OfAProvider_HasTheRolesOfHisGroups()
    {
        await _provider.StartAsync();
        using var browser = new HttpClient { BaseAddress = _cluster.Address };
        Assert.Contains("sign-in-provider", await browser.GetStringAsync(Routes.SignIn), StringComparison.Ordinal);

        using var page = await browser.GetAsync(Routes.SignInProvider + "?to=/locks");

        Assert.Equal((HttpStatusCode.OK, "/locks"), (page.StatusCode, page.RequestMessage!.RequestUri!.AbsolutePath));
        var identity = await browser.GetFromJsonAsync<IdentityView>(Routes.Identity, ContractJson.Options);
        Assert.Equal("ada", identity!.Account);
        Assert.Equal(["developer", "viewer"], identity.Roles);
        Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync(Routes.Accounts)).StatusCode);
        await Eventually.HoldsAsync(async () => (await _cluster.Api.GetAsync($"{Routes.Audit}?result=forbidden")).Text.Contains("\"oidc:1\"", StringComparison.Ordinal));

        _provider.Claims["groups"] = new[] { "others" };
        using var second = new HttpClient { BaseAddress = _cluster.Address };
        Assert.Equal("/sign-in?wrong=roles", (await second.GetAsync(Routes.SignInProvider)).RequestMessage!.RequestUri!.PathAndQuery);
        Assert.Equal(HttpStatusCode.Unauthorized, (await second.GetAsync(Routes.Identity)).StatusCode);
        using var refusal = await second.GetAsync(Routes.SignInProvider + "?to=/locks");
        Assert.Equal("/sign-in?wrong=roles&to=%2Flocks", refusal.RequestMessage!.RequestUri!.PathAndQuery);
    }

    /// <summary>The browser is known by the proxy: its cookie is for https alone, and so is the address to which the provider sends it.</summary>
    [Fact]
    public async Task Callback_BehindAProxy_LeavesASecureCookieAndCountsFailures()
    {
        await _provider.StartAsync();
        await using var cluster = await StartAsync("--Gateway:BehindProxy=true", "--Auth:FailuresPerMinute=1");
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false, UseCookies = false }) { BaseAddress = cluster.Address };
        using var asked = await browser.GetAsync(Routes.SignInProvider);
        using var sent = await browser.GetAsync(asked.Headers.Location);
        Assert.Equal(Uri.UriSchemeHttps, sent.Headers.Location!.Scheme);
        using var back = new HttpRequestMessage(HttpMethod.Get, sent.Headers.Location.PathAndQuery);
        back.Headers.Add("Cookie", asked.Headers.GetValues("Set-Cookie").Select(cookie => cookie.Split(';')[0]));

        using var entered = await browser.SendAsync(back);

        Assert.Contains("; secure", Assert.Single(entered.Headers.GetValues("Set-Cookie"), cookie => cookie.StartsWith("quorate=", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Equal("/sign-in?wrong=provider", (await browser.GetAsync(Providers.Callback)).Headers.Location?.OriginalString);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await browser.GetAsync(Providers.Callback)).StatusCode);
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync($"{Routes.Audit}?operationId=signIn&result=unauthorized"))["items"].GetArrayLength() > 0);
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync($"{Routes.Audit}?result={ErrorCodes.Overloaded}"))["items"].GetArrayLength() > 0);
    }

    [Fact]
    public async Task Program_WithAJwt_IsLetInOnlyWithATokenOfTheIssuerForUs()
    {
        await _provider.StartAsync();
        var claims = new Dictionary<string, object> { ["sub"] = "deployment", ["groups"] = "urn:ops" };
        using var own = RSA.Create(2048);

        var identity = await (await AskAsync(_provider.Sign("api", claims))).Content.ReadFromJsonAsync<IdentityView>(ContractJson.Options);

        Assert.Equal("deployment", identity!.Account);
        Assert.Equal(["operator"], identity.Roles);
        Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync(_provider.Sign("others", claims))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync(_provider.Sign("api", claims, DateTime.UtcNow.AddMinutes(-10)))).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync(_provider.Sign("api", claims, key: new RsaSecurityKey(own) { KeyId = "1" }))).StatusCode);
        Assert.Matches("(?s)audience is 'others'.*JWT expired at.*verifies the JWT's signature", _log.Text);
        Assert.DoesNotContain("eyJ", _log.Text);
    }

    [Theory]
    [InlineData("1")]
    [InlineData(null)]
    public async Task NewKey_WithoutANewId_WorksAtTheFirstRequest(string? keyId)
    {
        await _provider.StartAsync();
        var claims = new Dictionary<string, object> { ["sub"] = "deployment", ["groups"] = "urn:ops" };
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(_provider.Sign("api", claims))).StatusCode);

        _provider.RotateKey(keyId);

        Assert.Equal(HttpStatusCode.OK, (await AskAsync(_provider.Sign("api", claims))).StatusCode);
    }

    [Fact]
    public async Task Callback_WithAStateOfAnotherKey_LogsThatCause()
    {
        using var browser = new HttpClient { BaseAddress = _cluster.Address };

        using var page = await browser.GetAsync($"{Providers.Callback}?code=1&state=AAAA");

        Assert.Contains("no key that decrypts the state parameter", _log.Text);
    }

    [Fact]
    public async Task Provider_ThatIsAway_StopsItsOwnCallersAlone()
    {
        using var browser = new HttpClient { BaseAddress = _cluster.Address };
        var token = _provider.Sign("api", new Dictionary<string, object> { ["sub"] = "deployment" });

        Assert.Equal("/sign-in?wrong=provider", (await browser.GetAsync(Routes.SignInProvider)).RequestMessage!.RequestUri!.PathAndQuery);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await AskAsync(token)).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync("not.a.jwt")).StatusCode);
        await browser.GetAsync(_cluster.Service<ISignInLinks>().MakeLink());
        await Eventually.HoldsAsync(() => _cluster.Service<OwnToken>().Value is not null);
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(_cluster.Service<OwnToken>().Value!)).StatusCode);

        await _provider.StartAsync();
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(token)).StatusCode);
        Assert.Equal("/", (await browser.GetAsync(Routes.SignInProvider)).RequestMessage!.RequestUri!.PathAndQuery);
    }

    private async Task<HttpResponseMessage> AskAsync(string token)
    {
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return await http.GetAsync(Routes.Identity);
    }
}
