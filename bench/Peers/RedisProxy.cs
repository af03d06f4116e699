using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace Quorate.Bench.Peers;

/// <summary>A minimal ASP.NET Core proxy over StackExchange.Redis: one GET or SET for each request, with no authentication, audit or metrics.</summary>
internal static class RedisProxy
{
    public const string Verb = "redis-proxy";

    public static async Task RunAsync(string url, string redisAddress, CancellationToken stop)
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync(redisAddress);
        var redis = connection.GetDatabase();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var app = builder.Build();
        app.Urls.Add(url);
        app.MapGet("/values/{key}", async (string key) =>
            (string?)await redis.StringGetAsync(key) is { } value ? Results.Ok(new { key, value }) : Results.NotFound());
        app.MapPut("/values/{key}", async (string key, Body body) => await redis.StringSetAsync(key, body.Value) ? new { key } : null);
        await app.StartAsync(stop);
        await app.WaitForShutdownAsync(stop);
    }

    private sealed record Body(string Value);
}
