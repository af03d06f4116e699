using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Caching.Memory;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The details of one Kafka topic or consumer group.</summary>
internal static class TopicEndpoints
{
    private const int MaxShared = 200;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);
    private static readonly ConditionalWeakTable<SystemWatch, MemoryCache> Recent = [];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").WithTags("Systems").Needs(AccessAreas.Systems, AccessLevels.Read)
            .WithMetadata(new ActsOnRead());
        system.MapOperation(HttpMethods.Get, "/topics/{topic}", GetSystemTopic, SystemProblems.OfReads).NeedsObject("topic");
        system.MapOperation(HttpMethods.Get, "/topics/{topic}/acls", GetSystemTopicAcls, SystemProblems.OfReads)
            .NeedsObject("topic");
        system.MapOperation(HttpMethods.Get, "/groups/{group}", GetSystemGroup, SystemProblems.OfReads).NeedsSomeObjects();
    }

    /// <summary>
    /// Returns the partitions, settings, write rate and consumer groups of a topic in an attached Kafka. A result is reused for up to 5 seconds.
    /// </summary>
    private static async Task<Ok<SystemTopic>> GetSystemTopic(SegmentName name, SegmentName topic, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        await watch.LookAsync();
        var found = await ReadAsync(watch, "topic", topic.Value, catalog => catalog.DescribeTopicAsync(topic.Value), context);
        var rows = watch.Picture.Rows;
        return TypedResults.Ok(found with
        {
            WritesPerSecond = rows[SystemFacets.Queues].OfType<SystemQueue>().FirstOrDefault(row => row.Name == topic.Value)?.WritesPerSecond,
            Groups = [.. rows[SystemFacets.Lag].OfType<SystemLag>().Where(row => row.Reads == topic.Value)],
        });
    }

    /// <summary>
    /// Returns the ACLs that apply to a topic in an attached Kafka, including those on a prefix and on all topics.
    /// A result is reused for up to 5 seconds.
    /// </summary>
    private static async Task<Ok<SystemTopicAcls>> GetSystemTopicAcls(
        SegmentName name, SegmentName topic, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        return TypedResults.Ok(
            await ReadAsync(watch, "topic", topic.Value, catalog => catalog.ListAclsAsync(topic.Value), context));
    }

    /// <summary>
    /// Returns the state, members, assignments and lag of a consumer group in an attached Kafka. A result is reused for up to 5 seconds.
    /// </summary>
    private static async Task<Ok<SystemGroup>> GetSystemGroup(SegmentName name, SegmentName group, SystemSet systems, HttpContext context)
    {
        var watch = systems.Require(name.Value);
        await watch.LookAsync();
        var rights = context.Rights();
        if (await watch.UnpolledTopicsAsync(group.Value, context) is [])
        {
            watch.RequireGroup(group.Value, rights);
        }

        var lag = watch.LagOf(group.Value);
        var found = await ReadAsync(watch, "group", group.Value, catalog => catalog.DescribeGroupAsync(group.Value, lag), context);
        return TypedResults.Ok(found with
        {
            Topics = [.. found.Topics.Where(rights.Sees)],
            Members = MembersFor(rights, name.Value, found.Members),
        });
    }

    /// <summary>A caller with a part of the system sees only the members that read its topics, and only those assignments.</summary>
    private static IReadOnlyList<SystemGroupMember>? MembersFor(Rights rights, string system, IReadOnlyList<SystemGroupMember>? members)
    {
        if (members is null || rights.ReadsAllOf(system))
        {
            return members;
        }

        return members
            .Select(member => member with { Assignment = [.. member.Assignment.Where(each => rights.ReadsIn(system, each.Topic))] })
            .Where(member => member.Assignment.Count > 0)
            .ToList();
    }

    /// <summary>The viewers of an object share one read for each poll. An action starts a poll, so its effect is not hidden for long.</summary>
    private static Task<T> ReadAsync<T>(
        SystemWatch watch, string what, string name, Func<ITopicCatalog, Task<T?>> describe, HttpContext context)
        where T : class
    {
        var cache = Recent.GetValue(watch, _ => watch.Time.CreateCache(MaxShared));
        var key = (typeof(T), name, watch.View.ReadAt);
        lock (cache)
        {
            var options = new MemoryCacheEntryOptions { Size = 1, AbsoluteExpirationRelativeToNow = MaxAge };
            var read = cache.Get<Task<T>>(key) is { IsFaulted: false, IsCanceled: false } shared
                ? shared
                : cache.Set(key, watch.UseAsync(DescribeAsync, context.Rights(), CancellationToken.None), options);
            return read.WaitAsync(context.RequestAborted);
        }

        async Task<T> DescribeAsync(AttachedSystem system) => (system.Find<ITopicCatalog>() is { } catalog ? await describe(catalog) : null)
            ?? throw new RefusedRequestException(new ProblemResult(ApiProblems.NotFound, $"The system '{watch.View.Name}' has no Kafka {what} '{name}'."));
    }
}
