using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Locks;

namespace Quorate.Gateway.Backends.DataApi;

/// <summary>The routes for the values, channels and locks of an attached Redis.</summary>
internal static class DataEndpoints
{
    private const string LastEventId = "Last-Event-ID";

    private static readonly ProblemKind[] Problems =
        [ApiProblems.InvalidArgument, SystemProblems.NotFound, SystemProblems.NotAllowed, SystemProblems.Unavailable, Plan.Refused];

    private static readonly ProblemKind[] WriteProblems = [.. Problems, .. IdempotentWrite.Problems];

    private static readonly ParameterDoc EncodingDoc =
        new("encoding", ParameterLocation.Query, "`json` (default), or `text` or `base64` for the exact bytes of values.");

    private static readonly ParameterDoc ResumedDoc =
        new(LastEventId, ParameterLocation.Header, "Marks a reconnection. The first event then has `isInterrupted`. No messages are repeated.");

    public static IServiceCollection AddSystemData(this IServiceCollection services) =>
        services.AddSingleton<ISystemData, SystemData>().AddRoutes(Map);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var system = routes.MapGroup(Routes.Systems + "/{name}").Needs(AccessAreas.Systems)
            .WithTag("Redis", "The string values, channels and locks of an attached Redis.");
        system.MapOperation(HttpMethods.Get, "/values/{key}", GetSystemValue, [.. Problems, KvProblems.KeyNotFound, ApiProblems.PayloadTooLarge])
            .WithMetadata(EncodingDoc, new ActsOnRead()).NeedsObject("key");
        system.MapOperation(HttpMethods.Get, "/channels/{channel}/subscribe", SubscribeToChannel, Problems)
            .WithMetadata(EncodingDoc, ResumedDoc, new ActsOnRead()).NeedsObject("channel");

        var writes = system.MapGroup("").WithMetadata(WriteHeaders.IdempotencyKeyDoc, ReasonHeader.Doc, new ChangesBesideTheLog())
            .WithMetadata(new RejectsFences())
            .NeedsObject("key");
        writes.MapOperation(HttpMethods.Put, "/values/{key}", SetSystemValue, WriteProblems);
        writes.MapOperation(HttpMethods.Delete, "/values/{key}", DeleteSystemValue, WriteProblems);
        writes.MapOperation(HttpMethods.Post, "/values/{key}/cas", SwapSystemValue, [.. WriteProblems, SystemData.ValueMismatch]);
        writes.MapOperation(HttpMethods.Post, "/channels/{channel}", PublishToChannel, WriteProblems).NeedsObject("channel");
        writes.MapOperation(HttpMethods.Post, "/locks/{key}/acquire", AcquireSystemLock,
            [.. WriteProblems, LockProblems.LockHeld])
            .AcceptsBack(typeof(SystemLockGrant));
        writes.MapOperation(HttpMethods.Post, "/locks/{key}/renew", RenewSystemLock, [.. WriteProblems, ApiProblems.StaleToken])
            .AcceptsBack(typeof(SystemLockGrant));
        writes.MapOperation(HttpMethods.Post, "/locks/{key}/release", ReleaseSystemLock,
            [.. WriteProblems, ApiProblems.StaleToken])
            .AcceptsBack(typeof(SystemLockGrant));
    }

    /// <summary>Reads a string key of an attached Redis. The system's connection string must include <c>allow=get</c>.</summary>
    private static async Task<Results<Answer<SystemValue>, ProblemResult>> GetSystemValue(
        SegmentName name, SegmentName key, ISystemData data, HttpContext context) =>
        await data.GetAsync(new(name.Value, key.Value, context.Rights()), EncodingOf(context)) is { } found ? Answer.Of(found)
        : new ProblemResult(KvProblems.KeyNotFound, $"The key '{key.Value}' does not exist in '{name.Value}'.");

    /// <summary>
    /// Writes a string key of an attached Redis. Fails if the key has another type, or belongs to a job library. The system's connection string must include
    /// <c>allow=set</c>.
    /// </summary>
    private static async Task<Answer<SystemValueWritten>> SetSystemValue(
        SegmentName name, SegmentName key, SetSystemValueRequest request, ISystemData data, HttpContext context) =>
        new(await data.SetAsync(WriteOf(name, key, context), request));

    /// <summary>
    /// Deletes a string key of an attached Redis. Fails if the key has another type, or belongs to a job library. The system's connection string must include
    /// <c>allow=delete</c>.
    /// </summary>
    private static async Task<Answer<DeletedResponse>> DeleteSystemValue(SegmentName name, SegmentName key, ISystemData data, HttpContext context) =>
        new(await data.DeleteAsync(WriteOf(name, key, context)));

    /// <summary>
    /// Writes a string key of an attached Redis only if it has the expected value (compare-and-swap). The system's connection string must include
    /// <c>allow=cas</c>.
    /// </summary>
    private static async Task<Answer<SystemValueWritten>> SwapSystemValue(
        SegmentName name, SegmentName key, SwapSystemValueRequest request, ISystemData data, HttpContext context) =>
        new(await data.SwapAsync(WriteOf(name, key, context), request));

    /// <summary>
    /// Publishes a message to the current subscribers of a channel in an attached Redis. The system's connection string must include <c>allow=pubsub</c>.
    /// </summary>
    private static async Task<Answer<PublishToChannelResponse>> PublishToChannel(
        SegmentName name, SegmentName channel, PublishToChannelRequest request, ISystemData data, HttpContext context) =>
        new(await data.PublishAsync(WriteOf(name, channel, context), request));

    /// <summary>
    /// Streams the messages of a channel in an attached Redis as server-sent events. Delivery is at most once, and losses are reported. The system's
    /// connection string must include <c>allow=pubsub</c>.
    /// </summary>
    private static EventStream<SystemChannelEvent> SubscribeToChannel(SegmentName name, SegmentName channel, ISystemData data, HttpContext context)
    {
        var isResumed = context.Request.Headers.ContainsKey(LastEventId);
        var events = data.SubscribeAsync(new(name.Value, channel.Value, context.Rights()), EncodingOf(context), CancellationToken.None)
            .Select((each, i) => new StreamEvent<SystemChannelEvent>(i, i == 0 && isResumed ? each with { IsInterrupted = true } : each));
        return new(events) { AwaitsFirstEvent = true };
    }

    /// <summary>
    /// Acquires a lock in an attached Redis, without waiting. A failover or restart of Redis can grant the lock twice. The system's connection string must
    /// include <c>allow=lock</c>.
    /// </summary>
    private static async Task<Answer<SystemLockGrant>> AcquireSystemLock(
        SegmentName name, SegmentName key, AcquireSystemLockRequest request, ISystemData data, HttpContext context) =>
        new(await data.AcquireAsync(WriteOf(name, key, context), request));

    /// <summary>Extends a lock in an attached Redis, if the owner still holds it with the fencing token.</summary>
    private static async Task<Answer<SystemLockGrant>> RenewSystemLock(
        SegmentName name, SegmentName key, RenewSystemLockRequest request, ISystemData data, HttpContext context) =>
        new(await data.RenewAsync(WriteOf(name, key, context), request));

    /// <summary>Releases a lock in an attached Redis, if the owner still holds it with the fencing token.</summary>
    private static async Task<Answer<SystemLockReleased>> ReleaseSystemLock(
        SegmentName name, SegmentName key, ReleaseSystemLockRequest request, ISystemData data, HttpContext context) =>
        new(await data.ReleaseAsync(WriteOf(name, key, context), request));

    private static string? EncodingOf(HttpContext context) => context.Request.QueryString.HasValue ? QueryFilters.Text(context, EncodingDoc.Name) : null;

    private static DataCall WriteOf(SegmentName system, SegmentName name, HttpContext context)
    {
        SystemProblems.RejectClusterHeaders(context.Request.Headers);
        return new(system.Value, name.Value, context.Rights(), context.Request.Headers.ContainsKey(Headers.IdempotencyKey) ? context : null);
    }
}
