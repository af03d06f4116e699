using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Api;

/// <summary>What the handler of a read returns: how the replicated state is read, which then has every write that was acknowledged before.</summary>
internal class QueryAs<TAnswer>(Func<ClusterClient, CancellationToken, Task<IResult>> answer) : IResult, IEndpointMetadataProvider
    where TAnswer : IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => TAnswer.PopulateMetadata(method, builder);

    public async Task ExecuteAsync(HttpContext context) =>
        await (await answer(context.RequestServices.GetRequiredService<ClusterClient>(), context.RequestAborted)).ExecuteAsync(context);
}

/// <summary>As <see cref="QueryAs{TAnswer}"/>, answered with status 200 and <typeparamref name="T"/> as JSON.</summary>
internal sealed class Query<T>(Func<ClusterClient, CancellationToken, Task<IResult>> answer) : QueryAs<Answer<T>>(answer);

internal static class Query
{
    /// <param name="read">Called while the state does not change, so that it is to be quick.</param>
    /// <param name="missing">Answered when there is nothing.</param>
    public static Query<T> Of<T>(Func<ClusterState, T?> read, Refusal? missing = null)
        where T : class => Of(read, (found, _) => found, missing);

    /// <param name="read">Called while the state does not change, so that it is to be quick.</param>
    /// <param name="view">Called afterwards.</param>
    /// <param name="missing">Answered when there is nothing.</param>
    /// <param name="etag">The answer's <c>ETag</c>, quotes included.</param>
    public static Query<T> Of<TItem, T>(
        Func<ClusterState, TItem?> read, Func<TItem, LeaseCalendar, T> view, Refusal? missing = null, Func<TItem, string>? etag = null)
        where TItem : class => new(
            async (client, cancel) => await client.ReadAsync(read, cancel) is { } found ? new Answer<T>(view(found, client.Calendar), etag?.Invoke(found)) : missing!);

    /// <summary>For answers that write themselves.</summary>
    public static QueryAs<TAnswer> As<TItem, TAnswer>(Func<ClusterState, TItem?> read, Func<TItem, LeaseCalendar, TAnswer> answer, Refusal missing)
        where TItem : class
        where TAnswer : IResult, IEndpointMetadataProvider => new(
            async (client, cancel) => await client.ReadAsync(read, cancel) is { } found ? answer(found, client.Calendar) : missing);

    /// <summary>A page of a list that is ordered by name.</summary>
    /// <param name="list">The items after a name, from the first when it is null.</param>
    public static Query<Page<TView>> ByName<TItem, TView>(
        PageQuery page, Func<ClusterState, string?, IEnumerable<TItem>> list, Func<TItem, LeaseCalendar, TView> view, Func<TItem, string> name)
    {
        var after = page.AfterName;
        return Page(page, state => list(state, after), view, item => Cursor.Of(name(item)), isOfRegions: true);
    }

    /// <summary>A page of a list that is ordered by number.</summary>
    /// <param name="list">The items after a number, from the first when it is null.</param>
    public static Query<Page<TView>> ByNumber<TItem, TView>(
        PageQuery page, Func<ClusterState, long?, IEnumerable<TItem>> list, Func<TItem, LeaseCalendar, TView> view, Func<TItem, long> number)
    {
        var after = page.AfterNumber;
        return Page(page, state => list(state, after), view, item => Cursor.Of(number(item)), isOfRegions: true);
    }

    /// <param name="list">The items of the page and those behind it; null when what they belong to does not exist.</param>
    /// <param name="cursor">Where a page ends that ends with this item.</param>
    /// <param name="isOfRegions">Each region has such a list, and they can be joined: the items stand in the order of their cursors.</param>
    /// <param name="isDown">They stand the other way round.</param>
    public static Query<Page<TView>> Page<TItem, TView>(
        PageQuery page,
        Func<ClusterState, IEnumerable<TItem>?> list,
        Func<TItem, LeaseCalendar, TView> view,
        Func<TItem, string> cursor,
        Refusal? missing = null,
        bool isOfRegions = false,
        bool isDown = false) => new(
            async (client, cancel) => await client.ReadAsync(state => list(state)?.Take(page.Limit + 1).ToList(), cancel) is { } items
                ? page.Answer(items, item => view(item, client.Calendar), cursor, isOfRegions, isDown: isDown)
                : missing!);
}
