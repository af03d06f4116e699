using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

public sealed partial class RealProviderTests
{
    [NodeFact]
    public async Task TwoGateways_FollowSignOuts_Mappings_AndNewKeys()
    {
        await InstallAsync();
        var port = FreePort.Next();
        var issuer = $"http://127.0.0.1:{port}";
        var log = new CapturedLog();
        string[] settings =
        [
            "--Auth:Mode=Tokens", $"--Auth:Oidc:Authority={issuer}", "--Auth:Oidc:ClientId=quorate",
            "--Auth:Oidc:ClientSecret=secret", "--Auth:Oidc:GroupsClaim=realm_access.roles",
            $"--Auth:Jwt:Authority={issuer}", "--Auth:Jwt:Audience=api", "--Auth:Groups:support=veiwer",
            .. Enumerable.Range(900, 100).Select(team => $"--Auth:Groups:team-{team}=developer:team-{team}/"),
        ];
        await using var first = await ClusterFixture.StartAsync(log.AddTo, [.. settings, "--Auth:Groups:shop=admin"]);
        await using var second = await ClusterFixture.JoinAsync(first, [.. settings, "--Auth:Groups:shop=viewer"]);
        var callback = new Uri(first.Address, Providers.Callback);
        string[] arguments = [Path.Combine(Folder, "provider.js"), $"{port}", $"{callback}"];
        await using var provider = new LocalServer("node", port, arguments);
        await provider.StartAgainAsync();
        using var http = new HttpClient { BaseAddress = new(issuer) };

        using var browser = new TestBrowser();
        await SignInAsync(browser, "nested");
        Assert.Equal(["admin"], await browser.RolesAsync(first));
        Assert.Equal(["viewer"], await browser.RolesAsync(second));
        Assert.Contains("Auth:Oidc:NameClaim", log.Text);

        using var copy = browser.Copy();
        await browser.PostAsync(second, Routes.SignOut);
        await Revocation.WaitAsync(() => copy.StatusAsync(first));
        await AssertAsksForAnAccountAsync(browser);

        using var refused = new TestBrowser();
        Assert.StartsWith("/sign-in?wrong=roles&to=", await SignInAsync(refused, "misspelled"));
        Assert.Matches("(?s)'veiwer'.*/shop, support", log.Text);
        await AssertAsksForAnAccountAsync(refused);

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(await IssueAsync()));
        await http.PostAsync("/rotate", null);
        var rotated = await IssueAsync();
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(rotated));
        using var many = new TestBrowser();
        Assert.Equal(Routes.Identity, await SignInAsync(many, "many"));
        Assert.Equal(100, (await many.RolesAsync(second)).Count);
        Assert.InRange(many.LargestHeaderBytes, 1000, 3800);

        var fetches = await http.GetFromJsonAsync<int>("/key-fetches");
        var invented = await Task.WhenAll(Enumerable.Range(0, 20).Select(key => StatusAsync(WithKey(rotated, key))));
        Assert.All(invented, status => Assert.Equal(HttpStatusCode.Unauthorized, status));
        Assert.InRange(await http.GetFromJsonAsync<int>("/key-fetches") - fetches, 1, 10);

        provider.Kill();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(WithKey(rotated, 0)));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(rotated));

        Task<HttpResponseMessage> BeginAsync(TestBrowser user) =>
            user.SendAsync(new(first.Address, $"{Routes.SignInProvider}?to={Routes.Identity}"));

        async Task AssertAsksForAnAccountAsync(TestBrowser user) =>
            Assert.Contains("name=\"login\"", await (await BeginAsync(user)).Content.ReadAsStringAsync());

        async Task<string> SignInAsync(TestBrowser user, string login)
        {
            var page = await BeginAsync(user);
            page = await user.SendAsync(page.RequestMessage!.RequestUri!, [new("prompt", "login"), new("login", login)]);
            return PageOf(await user.SendAsync(page.RequestMessage!.RequestUri!, [new("prompt", "consent")]));
        }

        async Task<string> IssueAsync()
        {
            const string Form = "grant_type=client_credentials&client_id=quorate&client_secret=secret&resource=urn:api";
            var issued = await http.PostAsync("/token", new StringContent(Form, null, "application/x-www-form-urlencoded"));
            return (await issued.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("access_token").GetString()!;
        }

        async Task<HttpStatusCode> StatusAsync(string token)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(second.Address, Routes.Identity));
            request.Headers.Authorization = new("Bearer", token);
            return (await http.SendAsync(request)).StatusCode;
        }
    }

    private static string WithKey(string token, int key)
    {
        var header = Encoding.UTF8.GetBytes($$"""{"alg":"RS256","kid":"{{key}}"}""");
        return Base64Url.EncodeToString(header) + token[token.IndexOf('.')..];
    }
}
