using System.Net;
using System.Net.WebSockets;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

/// <summary>What a page of somebody else can send through an operator's browser, and what it must not get done by it.</summary>
[Collection(ClusterCollection.Name)]
public sealed class BrowserGuardTests(ClusterFixture cluster)
{
    public static TheoryData<string, string> Foreign => new()
    {
        { "Origin", "http://evil.example.org" },
        { "Origin", "http://localhost:3000" },
        { "Origin", "http://127.0.0.1" },
        { "Origin", "null" },
        { "Sec-Fetch-Site", "cross-site" },
        { "Sec-Fetch-Site", "same-site" },
    };

    [Theory]
    [MemberData(nameof(Foreign))]
    public async Task Request_ThatActs_OfAForeignPage_IsRefused(string header, string value)
    {
        (await cluster.Api.PutAsync(Routes.Key("guarded"), """{"value":1}""")).Ok();
        foreach (var (method, path, body) in ((string, string, string?)[])[
            ("DELETE", Routes.Key("guarded"), null),
            ("POST", Routes.NodeFault("n1", "stop"), null),
            ("POST", $"{Routes.Queue("q")}/dequeue", "{}"),
            ("PUT", Routes.Key("guarded"), """{"value":2}"""),
            ("POST", $"{Routes.Hub}/negotiate?negotiateVersion=1", null),
            ("GET", $"{Routes.Hub}?id=1", null),
            ("POST", "/_blazor/negotiate?negotiateVersion=1", null),
            ("GET", "/_blazor?id=1", null),
            ("GET", Routes.Consistency, null),
            ("GET", $"{Routes.SyncLog}?follower=f&after=0", null)])
        {
            (await cluster.Api.SendAsync(new HttpMethod(method), path, body is null ? null : ApiClient.Json(body), (header, value)))
                .Problem(HttpStatusCode.Forbidden, ErrorCodes.ForeignOrigin);
        }

        var read = (await cluster.Api.SendAsync(HttpMethod.Get, Routes.Key("guarded"), null, (header, value))).Ok();
        Assert.Equal(1, read["value"].GetInt32());
        Assert.False(read.Headers.Contains("Access-Control-Allow-Origin"));
    }

    [Theory]
    [InlineData(Routes.Hub)]
    [InlineData("/_blazor")]
    public async Task WebSocket_OfAForeignPage_IsRefused(string path)
    {
        await Assert.ThrowsAsync<WebSocketException>(() => ConnectAsync(path, "http://localhost:3000"));
        await ConnectAsync(path, cluster.Address.GetLeftPart(UriPartial.Authority));
        await ConnectAsync(path, origin: null);
    }

    [Theory]
    [InlineData("same-origin")]
    [InlineData("none")]
    public async Task Request_OfOurOwnPage_IsAnswered(string site)
    {
        var own = cluster.Address.GetLeftPart(UriPartial.Authority);

        (await cluster.Api.PutAsync(Routes.Key("own"), """{"value":1}""", ("Origin", own), ("Sec-Fetch-Site", site))).Ok();
    }

    [Theory]
    [InlineData("evil.example.org")]
    [InlineData("evil.example.org:5080")]
    [InlineData("localhost.example.org")]
    [InlineData("10.1.2.3.example.org")]
    [InlineData("0.0.0.0")]
    public async Task Host_OfSomebodyElse_IsRefused(string host)
    {
        foreach (var path in (string[])[Routes.Kv, Routes.Hub, Routes.Metrics, "/swagger/index.html"])
        {
            (await cluster.Api.SendAsync(HttpMethod.Get, path, null, ("Host", host))).Problem(HttpStatusCode.BadRequest, ErrorCodes.ForeignHost);
        }
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("LOCALHOST:9999")]
    [InlineData("gateway.localhost:5080")]
    [InlineData("127.0.0.1:80")]
    [InlineData("[::1]:5080")]
    public async Task Host_OfThisMachine_IsAnswered(string host) => (await cluster.Api.SendAsync(HttpMethod.Get, Routes.Kv, null, ("Host", host))).Ok();

    [Theory]
    [InlineData("10.1.2.3:8443")]
    [InlineData("[fd00::7]:8443")]
    public async Task Host_ThatIsAPodsAddress_IsAnswered(string host)
    {
        foreach (var path in (string[])[Routes.Metrics, Routes.Live])
        {
            (await cluster.Api.SendAsync(HttpMethod.Get, path, null, ("Host", host))).Ok();
        }
    }

    private async Task ConnectAsync(string path, string? origin)
    {
        using var socket = new ClientWebSocket();
        if (origin is not null)
        {
            socket.Options.SetRequestHeader("Origin", origin);
        }

        await socket.ConnectAsync(new UriBuilder(cluster.Address) { Scheme = "ws", Path = path }.Uri, CancellationToken.None);
    }
}
