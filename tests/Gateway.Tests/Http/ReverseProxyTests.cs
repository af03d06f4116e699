using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Client;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Http;

namespace Quorate.Gateway.Tests.Http;

public sealed class ReverseProxyTests
{
    [Theory]
    [InlineData("10.0.0.1", "upstream", "console.example.org:8443", "console.example.org:8443")]
    [InlineData("::ffff:10.0.0.1", "10.0.0.2:5080", "console.example.org:8443, upstream", "console.example.org:8443")]
    [InlineData("10.0.0.1", "quorate.default.svc", "console.example.org", "console.example.org:8443")]
    [InlineData("10.0.0.1", "console.example.org", "", "console.example.org:8443")]
    [InlineData("10.0.0.1", "localhost:5080", "unlisted.example.org", "localhost:5080")]
    [InlineData("10.0.0.1", "localhost:5080", "console.example.org/path", "localhost:5080")]
    [InlineData("10.0.0.1", "rebound.example.org", "localhost", "rebound.example.org")]
    [InlineData("10.0.0.9", "localhost:5080", "console.example.org:8443", "localhost:5080")]
    public async Task ForwardedHost_IsUsed_IfTheProxyIsTrustedAndTheHostAllowed(string peer, string host, string forwarded, string expected) =>
        Assert.Equal(expected, (await PassAsync(peer, "/", ("Host", host), (ReverseProxy.HostHeader, forwarded))).Request.Host.Value);

    [Theory]
    [InlineData("10.0.0.1", "https", true)]
    [InlineData("10.0.0.1", "wss", true)]
    [InlineData("10.0.0.1", "ws", false)]
    [InlineData("10.0.0.9", "wss", false)]
    public async Task ForwardedScheme_OfATrustedProxy_TellsWhetherTheCallerUsedTls(string peer, string scheme, bool isHttps) =>
        Assert.Equal(isHttps, (await PassAsync(peer, "/", (ReverseProxy.SchemeHeader, scheme))).Request.IsHttps);

    [Theory]
    [InlineData("10.0.0.1", "/tools/q/", "/locks", "/tools/q", "/locks")]
    [InlineData("10.0.0.1", "/tools/q", "/tools/q/locks", "/tools/q", "/locks")]
    [InlineData("10.0.0.1", "/", "/locks", "", "/locks")]
    [InlineData("10.0.0.9", "/tools/q", "/locks", "", "/locks")]
    [InlineData("10.0.0.9", "", "/fixed", "/fixed", "/")]
    [InlineData("10.0.0.9", "", "/fixed-not/locks", "", "/fixed-not/locks")]
    public async Task SubPath_ComesFromATrustedProxyOrFromTheSetting(string peer, string prefix, string path, string pathBase, string rest)
    {
        var request = (await PassAsync(peer, path, (ReverseProxy.PrefixHeader, prefix))).Request;

        Assert.Equal((pathBase, rest), (request.PathBase.ToString(), request.Path.ToString()));
    }

    [Theory]
    [InlineData("quorate")]
    [InlineData("//example.org")]
    [InlineData("/a/../b")]
    [InlineData("/a\"b")]
    [InlineData("/a,/b")]
    [InlineData("/a\n")]
    [InlineData("/api")]
    [InlineData("/healthz/x")]
    public void SubPath_ThatIsMalformedOrShadowsTheApi_IsRejected(string text) => Assert.False(SettingRules.IsPathBase(text));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Gateway_UnderASubPath_ServesLiteralNamesRedirectsStreamsAndItsDescription()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Gateway:BehindProxy=true", "--Gateway:PathBase=/q");
        foreach (var key in (string[])["a/b", "a%2Fb"])
        {
            (await cluster.Api.PutAsync("/q" + Routes.Key(key), """{"value":1}""")).Ok();
            Assert.Equal(key, (await cluster.Api.GetAsync(Routes.Key(key))).Ok()["key"].GetString());
        }

        using var browser = new ApiClient(cluster.Address, isDescribed: false);
        Assert.Equal("/q/sign-in?to=%2Flocks", (await browser.GetAsync("/q/locks")).Headers.Location?.OriginalString);
        Assert.Equal("/q", (await browser.GetAsync("/q" + Routes.OpenApi))["servers"][0].GetProperty("url").GetString());
        (await browser.SendAsync(HttpMethod.Get, Routes.Live, null, (ReverseProxy.PrefixHeader, "//example.org")))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, ReverseProxy.PrefixHeader);
        await browser.GetAsync($"/q{Routes.SignIn}/wrong");
        await Eventually.HoldsAsync(async () => (await cluster.Api.GetAsync($"{Routes.Audit}?operationId=signIn"))["items"].GetArrayLength() > 0);

        // The first gateway is down, and has another sub-path than the second.
        using var http = QuorateConnection.Parse($"http://127.0.0.1:{FreePort.Next()}/other,{cluster.Address}q/").CreateHttpClient();
        Assert.Equal("a/b", (await new QuorateClient(http, cluster.Token).GetKeyAsync("a/b")).Key);
        http.DefaultRequestHeaders.Authorization = new("Bearer", cluster.Token);
        using var watch = await http.GetAsync(Routes.WatchKeys, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("/q" + Routes.WatchKeys, watch.RequestMessage!.RequestUri!.AbsolutePath);
        Assert.Equal(["no"], watch.Headers.GetValues("X-Accel-Buffering"));
    }

    private static async Task<HttpContext> PassAsync(string peer, string path, params (string Name, string Value)[] headers)
    {
        var settings = new ConfigurationBuilder().AddCommandLine(
        [
            "--Gateway:BehindProxy=true", "--Gateway:Proxies=10.0.0.1", "--Gateway:PathBase=/fixed/",
            "--Gateway:AllowedOrigins=https://console.example.org:8443",
        ]).Build();
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(peer) }, Request = { Path = path } };
        Array.ForEach(headers, header => context.Request.Headers[header.Name] = header.Value);
        await new ReverseProxy(_ => Task.CompletedTask, settings, NullLogger<ReverseProxy>.Instance).InvokeAsync(context);
        return context;
    }
}
