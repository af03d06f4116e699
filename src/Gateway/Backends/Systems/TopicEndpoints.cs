using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Systems;

/// <summary>The details of one Kafka topic or consumer group.</summary>
internal static class TopicEndpoints
{
    private const int MaxShared = 200;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);
    private static readonly ConditionalWeakTable<SystemWatch, MemoryCache> Recent = [];

    private static readonly ProblemKind[] Problems =
        [ApiProblems.InvalidArgument, ApiProblems.Overloaded, ApiProblems.NotFound, SystemProblems.NotFound, SystemProblems.Unavailable];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems, AccessLevels.Read)
            .WithMetadata(new ActsOnRead());
        system.MapOperation(HttpMethods.Get, "/topics/{topic}", GetSystemTopic, Problems);
        system.MapOperation(HttpMethods.Get, "/groups/{group}", GetSystemGroup, Problems);
    }

    /// <summary>
    /// Returns the partitions, settings, write rate and consumer groups of a topic in an attached Kafka. A result is reused for up to 5 seconds.
    /// </summary>
    private static async Task<Ok<SystemTopic>> GetSystemTopic(SegmentName name, SegmentName topic, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        await watch.LookAsync();
        var found = await ReadAsync(watch, "topic", topic.Value, catalog => catalog.DescribeTopicAsync(topic.Value)).WaitAsync(context.RequestAborted);
        var rows = watch.Picture.Rows;
        return TypedResults.Ok(found with
        {
            WritesPerSecond = rows[SystemFacets.Queues].OfType<SystemQueue>().FirstOrDefault(row => row.Name == topic.Value)?.WritesPerSecond,
            Groups = [.. rows[SystemFacets.Lag].OfType<SystemLag>().Where(row => row.Reads == topic.Value)],
        });
    }

    /// <summary>
    /// Returns the state, members, assignments and lag of a consumer group in an attached Kafka. A result is reused for up to 5 seconds.
    /// </summary>
    private static async Task<Ok<SystemGroup>> GetSystemGroup(SegmentName name, SegmentName group, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        await watch.LookAsync();
        var lag = watch.Picture.Rows[SystemFacets.Lag].OfType<SystemLag>().Where(row => row.Name == group.Value).ToList();
        var found = await ReadAsync(watch, "group", group.Value, catalog => catalog.DescribeGroupAsync(group.Value, lag.Count > 0))
            .WaitAsync(context.RequestAborted);
        return TypedResults.Ok(found with { Topics = lag });
    }

    /// <summary>The viewers of an object share one read for each poll. An action starts a poll, so its effect is not hidden for long.</summary>
    private static Task<T> ReadAsync<T>(SystemWatch watch, string what, string name, Func<ITopicCatalog, Task<T?>> describe)
        where T : class
    {
        var (cache, key) = (Recent.GetValue(watch, _ => new(new MemoryCacheOptions { SizeLimit = MaxShared })), (what, name, watch.View.ReadAt));
        lock (cache)
        {
            var options = new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = MaxAge };
            return cache.Get<Task<T>>(key) is { IsFaulted: false, IsCanceled: false } shared
                ? shared
                : cache.Set(key, watch.UseAsync(DescribeAsync, CancellationToken.None), options);
        }

        async Task<T> DescribeAsync(AttachedSystem system) => (system.Find<ITopicCatalog>() is { } catalog ? await describe(catalog) : null)
            ?? throw new RefusedRequestException(new ProblemResult(ApiProblems.NotFound, $"The system '{watch.View.Name}' has no Kafka {what} '{name}'."));
    }
}
