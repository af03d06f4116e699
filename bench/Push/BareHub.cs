using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;

namespace Quorate.Bench.Push;

/// <summary>A minimal ASP.NET Core hub that broadcasts to groups. It has no authentication, snapshots, resumption or metrics.</summary>
internal sealed class BareHub : Hub
{
    public const string Verb = "bare-hub";
    public const string PublishRoute = "/publish";

    public static async Task RunAsync(string url, CancellationToken stop)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSignalR();
        await using var app = builder.Build();
        app.Urls.Add(url);
        app.MapHub<BareHub>(Routes.Hub);
        app.MapPost(PublishRoute, async (Broadcast[] broadcasts, IHubContext<BareHub> hub, CancellationToken cancel) =>
        {
            foreach (var (group, item) in broadcasts)
            {
                await hub.Clients.Group(group).SendAsync("m", item, cancel);
            }
        });
        await app.StartAsync(stop);
        await app.WaitForShutdownAsync(stop);
    }

    public Task Subscribe(string group) => Groups.AddToGroupAsync(Context.ConnectionId, group);

    public Task Unsubscribe(string group) => Groups.RemoveFromGroupAsync(Context.ConnectionId, group);

    private sealed record Broadcast(string Group, JsonElement Item);
}
