using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Api;

public sealed class RedirectedWriteTests
{
    [Fact]
    public async Task Post_ThatAProxyRedirectsAsAGet_Throws()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var fakeProxy = builder.Build();
        fakeProxy.Run(context =>
        {
            (context.Response.StatusCode, context.Response.Headers.Location) = (context.Request.Path == "/moved" ? 200 : 301, "/moved");
            return context.Response.WriteAsync("{}");
        });
        await fakeProxy.StartAsync();
        using var http = new HttpClient { BaseAddress = new(fakeProxy.Urls.Single()) };

        var error = await Assert.ThrowsAsync<QuorateException>(() => new QuorateClient(http).CreateCollectionAsync("orders"));

        Assert.Equal(QuorateException.Redirected, error.Code);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Request_RedirectedToAnotherOrigin_NamesTheNewAddress()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var fakeProxy = builder.Build();
        var (status, target) = (0, cluster.Address);
        fakeProxy.Run(context =>
        {
            (context.Response.StatusCode, context.Response.Headers.Location) = (status, new Uri(target, context.Request.Path.Value).ToString());
            return Task.CompletedTask;
        });
        await fakeProxy.StartAsync();
        var proxy = new Uri(fakeProxy.Urls.Single());
        using var following = new HttpClient { BaseAddress = proxy };
        using var notFollowing = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = proxy };
        using var failover = new HttpClient(new FailoverHandler([proxy, cluster.Address]) { InnerHandler = new SocketsHttpHandler() }) { BaseAddress = proxy };
        using var cli = Quorate.Cli.Transport.CreateHttpClient(QuorateConnection.Parse(proxy.ToString()));
        var expected = $"redirected to {cluster.Address}";
        foreach (var each in (int[])[308, 307, 303, 302, 301])
        {
            status = each;
            foreach (var client in new[] { following, notFollowing, cli }.Select(http => new QuorateClient(http, cluster.Token)))
            {
                foreach (var call in (Func<Task>[])[() => client.GetOverviewAsync(), () => client.CreateCollectionAsync("orders")])
                {
                    Assert.Contains(expected, (await Assert.ThrowsAsync<QuorateException>(call)).Message, StringComparison.Ordinal);
                }
            }
        }

        foreach (var region in (string?[])[null, "other"])
        {
            var feed = new LiveFeed(new() { GatewayUrl = () => proxy, AccessToken = () => cluster.Token, Region = () => region });
            using var stop = new CancellationTokenSource(Eventually.Deadline);
            feed.StatusChanged += _ => stop.Cancel();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await feed.Subscribe(["locks"], null, stop.Token).FirstAsync());
            Assert.Contains(expected, feed.Status.ToString(), StringComparison.Ordinal);
        }

        // The new address is down. The next gateway must receive the original method, body and token.
        using var down = new Live.Relay(cluster.Address);
        down.Cut();
        (status, target) = (303, down.Address);
        await new QuorateClient(failover, cluster.Token).PutKeyAsync("moved", System.Text.Json.JsonElement.Parse("1"));
        var wrongToken = await Assert.ThrowsAsync<QuorateException>(() => new QuorateClient(failover, "wrong").GetOverviewAsync());
        Assert.Equal(ErrorCodes.Unauthorized, wrongToken.Code);
    }
}
