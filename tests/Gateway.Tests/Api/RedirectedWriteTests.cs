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
}
