using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>
/// The gateways of one test cluster. The response to a write leaves only when all of them have applied it, so a test
/// can continue at any gateway.
/// </summary>
internal sealed class JoinedGateways : IStartupFilter
{
    /// <summary>A request header for tests in which the next gateway must catch up by itself.</summary>
    public const string NoWaitHeader = "Test-No-Wait";

    private readonly ConcurrentDictionary<ClusterClient, bool> _mirrors = new();

    public void Add(ClusterClient mirror) => _mirrors[mirror] = true;

    public void Remove(ClusterClient mirror) => _mirrors.TryRemove(mirror, out _);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        var own = app.ApplicationServices.GetRequiredService<ClusterClient>();
        app.Use((context, serve) =>
        {
            if (!HttpMethods.IsGet(context.Request.Method) && !context.Request.Headers.ContainsKey(NoWaitHeader))
            {
                context.Response.OnStarting(() => AwaitOthersAsync(own));
            }

            return serve(context);
        });
        next(app);
    };

    private async Task AwaitOthersAsync(ClusterClient own)
    {
        var index = own.AppliedIndex;
        var waited = Stopwatch.StartNew();

        // A gateway without a leader cannot catch up, and the test has caused that.
        while (_mirrors.Keys.Any(mirror => mirror != own && mirror.HasLeader && mirror.AppliedIndex < index))
        {
            Assert.True(waited.Elapsed < Eventually.Deadline, $"A joined gateway did not apply entry {index}.");
            await Task.Delay(1);
        }
    }
}
