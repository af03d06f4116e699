using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Quorate.Gateway.Api;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class StartupWorkTests
{
    [Fact]
    public async Task Endpoint_IsBuiltOnceAtItsFirstUse_AndAPutAfterItsGet()
    {
        await using var app = WebApplication.CreateSlimBuilder().Build();
        var (group, built) = (app.MapGroup("/things"), new List<string>());
        DeferredEndpoints.ApplyTo(group);
        foreach (var method in (string[])[HttpMethods.Put, HttpMethods.Get, HttpMethods.Delete])
        {
            group.MapLazily(method, "/{name}", (string name) => name).Add(_ => built.Add(method));
        }

        var placeholders = ((IEndpointRouteBuilder)app).DataSources.Single().Endpoints;
        Assert.Empty(built);

        var put = DeferredEndpoints.Resolve(placeholders[0]);
        Assert.Same(put, DeferredEndpoints.Resolve(placeholders[0]));
        Assert.Equal([HttpMethods.Get, HttpMethods.Put], built);
        Assert.Equal("/things/{name}", Assert.IsType<RouteEndpoint>(put).RoutePattern.RawText);
    }
}
