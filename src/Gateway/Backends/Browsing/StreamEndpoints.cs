using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Browsing;

/// <summary>The routes that read the consumer groups of a Redis stream. They page through what the lag rows summarise, and need the same permission.</summary>
internal static class StreamEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var stream = routes.MapGroup(Routes.Systems + "/{name}/streams/{stream}").WithTags("Systems").NeedsObject("stream", AccessLevels.Read)
            .WithMetadata(new ActsOnRead());
        stream.MapOperation(HttpMethods.Get, "", GetSystemStream, SystemProblems.OfReads);
        stream.MapOperation(HttpMethods.Get, "/groups/{group}/consumers", ListStreamConsumers, SystemProblems.OfReads);
        stream.MapOperation(HttpMethods.Get, "/groups/{group}/pending", ListPendingEntries, SystemProblems.OfReads)
            .WithMetadata(new ParameterDoc("consumer", ParameterLocation.Query, "Returns only the entries of this consumer."));
    }

    /// <summary>Returns the length and the consumer groups of a stream in an attached Redis.</summary>
    private static Task<Ok<SystemStreamView>> GetSystemStream(SegmentName name, SegmentName stream, HttpContext context) =>
        ReadAsync(name, $"The stream '{stream.Value}'", context, streams => streams.DescribeAsync(BytesOf(stream)));

    /// <summary>Lists the consumers of a group of a Redis stream, by name.</summary>
    private static Task<Ok<Page<SystemConsumer>>> ListStreamConsumers(
        SegmentName name, SegmentName stream, SegmentName group, PageQuery page, HttpContext context) =>
        ReadAsync(name, GroupOf(stream, group), context, streams => streams.ListConsumersAsync(BytesOf(stream), BytesOf(group), page));

    /// <summary>Lists the entries that a group of a Redis stream has received but not acknowledged, oldest first.</summary>
    private static Task<Ok<Page<SystemPendingEntry>>> ListPendingEntries(
        SegmentName name, SegmentName stream, SegmentName group, PageQuery page, HttpContext context)
    {
        var consumer = KeyEndpoints.NameIn(context, "consumer");
        return ReadAsync(name, GroupOf(stream, group), context, streams => streams.ListPendingAsync(BytesOf(stream), BytesOf(group), consumer, page));
    }

    private static async Task<Ok<T>> ReadAsync<T>(SegmentName name, string what, HttpContext context, Func<IStreamBrowser, Task<T?>> read)
        where T : class
    {
        var watch = context.RequestServices.GetRequiredService<SystemSet>().Require(name.Value);
        var found = await watch.UseAsync(system => system.Find<IStreamBrowser>() is { } streams ? read(streams) : Task.FromResult<T?>(null),
            context);
        return TypedResults.Ok(found ?? throw KeyEndpoints.Missing(watch, what));
    }

    private static string GroupOf(SegmentName stream, SegmentName group) => $"The group '{group.Value}' of the stream '{stream.Value}'";

    private static byte[] BytesOf(SegmentName name) => EscapedNames.Unescape(name.Value);
}
