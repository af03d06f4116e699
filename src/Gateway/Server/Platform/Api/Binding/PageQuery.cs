using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Which page of a list is asked for.</summary>
/// <param name="IsPart">The page will be joined with those of other regions.</param>
internal sealed record PageQuery(int Limit, string? Cursor, bool IsPart) : IBindable<PageQuery>
{
    public const int DefaultLimit = 100;

    public const int MaxLimit = 1000;

    /// <summary>Bytes of the largest value that a list carries.</summary>
    public const int PreviewBytes = 4096;

    public const string LimitField = "limit";

    /// <summary>Of lists that are read from any place.</summary>
    public const string OffsetField = "offset";

    public static ParameterDoc LimitDoc { get; } =
        new(LimitField, ParameterLocation.Query, $"Maximum number of items per page: 1 to {MaxLimit}. Default {DefaultLimit}.")
        {
            Type = JsonSchemaType.Integer,
            Minimum = 1,
            Maximum = MaxLimit,
        };

    /// <summary>The position after which the page begins, in a list that is ordered by name; null for the first page.</summary>
    public string? AfterName => Cursor is null ? null : Binding.Cursor.Read(Cursor);

    /// <summary>The position after which the page begins, in a list that is ordered by number; null for the first page.</summary>
    public long? AfterNumber => Cursor is null ? null : Binding.Cursor.ReadNumber(Cursor);

    /// <exception cref="InvalidArgumentException"><c>limit</c> is out of range.</exception>
    public static ValueTask<PageQuery?> BindAsync(HttpContext context, ParameterInfo parameter) => ValueTask.FromResult<PageQuery?>(Read(context));

    /// <exception cref="InvalidArgumentException"><c>limit</c> is out of range.</exception>
    public static PageQuery Read(HttpContext context)
    {
        var query = context.Request.Query;
        var cursor = query[Binding.Cursor.Field].ToString();
        var isPart = context.Request.Headers.ContainsKey(RegionPart.Header);
        return new PageQuery(ReadLimit(query[LimitField], isPart ? RegionPart.MaxLimit : MaxLimit), cursor.Length == 0 ? null : cursor, isPart);
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return LimitDoc;
        yield return new ParameterDoc(Binding.Cursor.Field, ParameterLocation.Query, "The `nextCursor` of the previous page. Omit it for the first page.");
    }

    /// <summary>Cuts what was read, one item more than the limit if there are as many, into the page and where the next one begins.</summary>
    /// <param name="cursor">Where a page ends that ends with this item.</param>
    public Page<TView> Cut<TItem, TView>(
        IReadOnlyList<TItem> items, Func<TItem, TView> view, Func<TItem, string> cursor)
    {
        var budget = new PageBudget(IsPart ? RegionPart.MaxBytes : PageBudget.MaxBytes);
        var views = budget.Take(items.Take(Limit).Select(view));
        return new(views, items.Count > views.Count ? cursor(items[views.Count - 1]) : null);
    }

    /// <summary>The page as it is answered.</summary>
    /// <param name="cursor">Where a page ends that ends with this item.</param>
    /// <param name="isOfRegions">Whether the items stand in the order of their cursors, so that pages of several regions can be joined.</param>
    /// <param name="isDown">They stand the other way round.</param>
    public PageAnswer<TView> Answer<TItem, TView>(
        List<TItem> items, Func<TItem, TView> view, Func<TItem, string> cursor, bool isOfRegions, long? total = null, bool isDown = false)
    {
        var page = Cut(items, view, cursor) with { Total = total };
        return new PageAnswer<TView>(
            page, IsPart && isOfRegions ? new RegionPart<TView>(page, [.. items.Take(page.Items.Count).Select(cursor)], isDown) : null);
    }

    private static int ReadLimit(string? text, int most)
    {
        if (string.IsNullOrEmpty(text))
        {
            return DefaultLimit;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit >= 1 && limit <= most
            ? limit
            : throw new InvalidArgumentException(LimitField, $"'limit' must be a number from 1 to {MaxLimit}, but is '{text}'.");
    }
}

/// <param name="part">Answered instead when the page will be joined with those of other regions.</param>
internal sealed class PageAnswer<T>(Page<T> page, RegionPart<T>? part) : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Api.Answer.Produces<Page<T>>());

    public Task ExecuteAsync(HttpContext context) => part is null ? TypedResults.Ok(page).ExecuteAsync(context) : TypedResults.Ok(part).ExecuteAsync(context);
}
