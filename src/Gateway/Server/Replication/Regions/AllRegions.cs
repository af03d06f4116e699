using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.Regions;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>Answers a list with the items of all regions, each of which says where it is. All regions are asked at once; one that does not answer is named.</summary>
internal sealed class AllRegions(RegionSet regions, RegionServices services, RegionsElsewhere elsewhere, RegionMonitor monitor)
{
    /// <summary>Whoever takes longer is missing, so that one region holds up no other.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <param name="handler">Answers for the region whose services the request has.</param>
    /// <exception cref="InvalidArgumentException">This is no list that each region has.</exception>
    public async Task AnswerAsync(HttpContext context, RequestDelegate handler)
    {
        if (!IsList(context.GetEndpoint()))
        {
            throw NoList();
        }

        var (page, offset) = (PageQuery.Read(context), int.TryParse(context.Request.Query[PageQuery.OffsetField], out var skipped) ? skipped : 0);
        var parts = await Task.WhenAll(regions.Options.All.Select(region => AskAsync(context, handler, region, (long)offset + page.Limit)));
        var found = parts.SelectMany(part => part.Items).ToList();
        found = [.. parts.Any(part => part.IsDown) ? found.OrderByDescending(item => item.Position, StringComparer.Ordinal) : found.OrderBy(item => item.Position, StringComparer.Ordinal)];

        // The next page begins behind a position, so that all items that share the last one belong to this page.
        var end = EndOf(found, parts, offset, page.Limit);
        while (offset == 0 && end > 0 && end < found.Count && found[end].Position == found[end - 1].Position)
        {
            end++;
        }

        var hasMore = end < found.Count || parts.Any(part => part.HasMore);
        await TypedResults.Ok(new Page<JsonObject>(
            [.. found.Take(end).Skip(offset).Select(item => item.View)],
            hasMore && end > 0 ? Cursor.Of(found[end - 1].Position) : null,
            parts.Any(part => part.Total is not null) ? parts.Sum(part => part.Total) : null)
        {
            Missing = parts.Select(part => part.Missing).OfType<MissingRegion>().ToList() is { Count: > 0 } missing ? missing : null,
        }).ExecuteAsync(context);
    }

    /// <summary>
    /// A part can end early because of its size. The order of the items after its last one is then unknown.
    /// </summary>
    private static int EndOf(List<Item> found, Part[] parts, int offset, int limit)
    {
        var known = found.Count;
        foreach (var part in parts.Where(part => part is { HasMore: true, Items.Count: > 0 }))
        {
            known = Math.Min(known, found.IndexOf(part.Items[^1]) + 1);
        }

        if (known <= offset && Array.Exists(parts, part => part.HasMore))
        {
            throw new InvalidArgumentException(
                PageQuery.OffsetField,
                $"'{PageQuery.OffsetField}' skips more than {RegionPart.MaxBytes >> 20} MiB of a region. "
                    + "Continue with 'cursor'.");
        }

        var views = new PageBudget().Take(found.Take(known).Skip(offset).Take(limit).Select(item => item.View));
        return Math.Min(known, offset + views.Count);
    }

    private async Task<Part> AskAsync(HttpContext context, RequestDelegate handler, string region, long limit)
    {
        var own = regions.Find(region);
        if (own is not null ? own.Cluster.Leader is null : monitor.Current.Regions.Any(each => each.Id == region && each.Quorum is { Leader: null }))
        {
            return Part.Of(new MissingRegion(region, "It has no quorum."));
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        patience.CancelAfter(regions.First.Cluster.Deadlines.Of(Patience));
        try
        {
            var request = PartOf(context, region, limit);
            request.RequestAborted = patience.Token;
            return own is not null
                ? await AnswerHereAsync(request, handler, own)
                : Read(region, await elsewhere.AskAsync(region, request.Request, Patience, context.RequestAborted));
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return Part.Of(new MissingRegion(region, $"It did not respond within {Patience.TotalSeconds:0} s."));
        }
        catch (Exception error) when (error is not InvalidArgumentException && ApiProblems.Of(error) is { } problem)
        {
            return Part.Of(new MissingRegion(region, problem.Detail));
        }
    }

    private static InvalidArgumentException NoList() => new(RegionSet.Parameter, $"'{RegionSet.All}' is supported only for lists. Specify one region.");

    private static bool IsList(Endpoint? endpoint) => endpoint?.Metadata.OfType<IProducesResponseTypeMetadata>()
        .Any(answer => answer.Type is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(Page<>)) == true;

    /// <summary>The same request for one region, with all pages up to the one that is asked for.</summary>
    private static DefaultHttpContext PartOf(HttpContext context, string region, long limit)
    {
        var query = new QueryBuilder(context.Request.Query.Where(each => each.Key is not (RegionSet.Parameter or PageQuery.LimitField or PageQuery.OffsetField)))
        {
            { RegionSet.Parameter, region },
            { PageQuery.LimitField, Math.Min(limit, RegionPart.MaxLimit).ToString(CultureInfo.InvariantCulture) },
        };
        var part = new DefaultHttpContext();
        part.Request.Method = HttpMethods.Get;
        part.Request.Protocol = context.Request.Protocol;
        part.Request.Path = context.Request.Path;
        part.Request.QueryString = query.ToQueryString();
        part.Request.RouteValues = context.Request.RouteValues;
        part.Request.Headers[RegionPart.Header] = bool.TrueString;
        foreach (var (key, value) in context.Items)
        {
            part.Items[key] = value;
        }

        Admission.Of(context)?.AttachTo(part);
        return part;
    }

    private async Task<Part> AnswerHereAsync(HttpContext request, RequestDelegate handler, Region region)
    {
        using var body = new MemoryStream();
        (request.RequestServices, request.Response.Body) = (services.Of(region), body);
        await handler(request);
        await request.Response.BodyWriter.FlushAsync();
        return Read(region.Id, new ApiAnswer(request.Response.StatusCode, [], body.GetBuffer().AsMemory(0, (int)body.Length)));
    }

    private static Part Read(string region, ApiAnswer answer)
    {
        if (answer.Status != StatusCodes.Status200OK)
        {
            return Part.Of(new MissingRegion(region, JsonSerializer.Deserialize<Problem>(answer.Body.Span, ContractJson.Options)!.Detail));
        }

        if (JsonSerializer.Deserialize<RegionPart<JsonObject>>(answer.Body.Span, ContractJson.Options) is not { Page: { } page, Cursors: { } cursors, IsDown: var isDown })
        {
            throw NoList();
        }

        foreach (var item in page.Items)
        {
            item[RegionSet.Parameter] = region;
        }

        return new Part([.. page.Items.Zip(cursors, (item, cursor) => new Item(Cursor.Read(cursor), item))], page.NextCursor is not null, isDown, page.Total, Missing: null);
    }

    private readonly record struct Item(string Position, JsonObject View);

    private sealed record Part(IReadOnlyList<Item> Items, bool HasMore, bool IsDown, long? Total, MissingRegion? Missing)
    {
        public static Part Of(MissingRegion missing) => new([], HasMore: false, IsDown: false, Total: null, missing);
    }
}
