using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Swashbuckle.AspNetCore.Swagger;

namespace Quorate.Gateway.Tests.Api.OpenApi;

public sealed class GenerationTests
{
    [Fact]
    public async Task Requests_ThatWaitForTheDocument_BlockNoThread_AndShareOneGeneration()
    {
        var generator = new FakeGenerator();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddSingleton<ISwaggerProvider>(generator);
        await using var app = builder.Build();
        IEndpointRouteBuilder routes = app.MapQuorateOpenApi();
        var handler = routes.DataSources.Single().Endpoints.Single().RequestDelegate!;

        var starting = Task.Run(() => Enumerable.Range(0, 50)
            .Select(_ => handler(new DefaultHttpContext { RequestServices = app.Services })).ToList());
        try
        {
            Assert.DoesNotContain(await starting.WaitAsync(Eventually.Deadline), request => request.IsCompleted);
        }
        finally
        {
            generator.MayFinish.SetResult();
        }

        await Task.WhenAll(await starting);
        Assert.Equal(1, generator.Calls);
    }

    /// <summary>Keeps its thread, as the real generator does for several seconds.</summary>
    private sealed class FakeGenerator : ISwaggerProvider
    {
        public TaskCompletionSource MayFinish { get; } = new();

        public int Calls { get; private set; }

        public OpenApiDocument GetSwagger(string documentName, string? host = null, string? basePath = null)
        {
            Calls++;
            MayFinish.Task.Wait();
            return new OpenApiDocument();
        }
    }
}
