namespace Quorate.Server.Platform.Records;

/// <summary>Which records are read; times that are null leave that end open.</summary>
internal sealed record RecordRange(string Kind, string Region, DateTimeOffset? From, DateTimeOffset? To, bool OldestFirst = false)
{
    /// <summary>Receives the periods of the corrupt records that a scan skips, and of evicted ones.</summary>
    public ListGaps? Gaps { get; init; }
}

/// <summary>Reads archived records. Features use this class, so that only the archive depends on a database.</summary>
internal abstract class RecordReader
{
    public static readonly ProblemKind Unavailable = new(ErrorCodes.ArchiveUnavailable, StatusCodes.Status503ServiceUnavailable, "The archive cannot be read");

    /// <summary>Records that one page looks at. With a filter that finds little it is short then, and has a cursor.</summary>
    public const int MaxScanned = 20_000;

    public abstract bool IsEnabled { get; }

    /// <summary>The time and the key of the last record before a page; null for the first page.</summary>
    public static (long At, string Key)? PositionOf(PageQuery page)
    {
        if (page.AfterName is not { } position)
        {
            return null;
        }

        if (position.Split(' ') is [var at, var key] && long.TryParse(at, CultureInfo.InvariantCulture, out var time))
        {
            return (time, key);
        }

        throw Cursor.Invalid();
    }

    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public abstract IAsyncEnumerable<RecordRow> ScanAsync(RecordRange range, (long At, string Key)? after, CancellationToken cancel);

    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<Page<T>> PageAsync<T>(RecordRange range, PageQuery page, Func<T, bool> matches, CancellationToken cancel)
    {
        var after = PositionOf(page);
        var (items, scanned, last) = (new List<T>(), 0, "");
        var gaps = new ListGaps();
        var budget = new PageBudget();
        string? next = null;
        await foreach (var row in ScanAsync(range with { Gaps = gaps }, after, cancel))
        {
            if (items.Count == page.Limit || budget.IsSpent || scanned++ == MaxScanned)
            {
                next = Cursor.Of(last);
                break;
            }

            last = $"{row.At} {row.Key}";
            if (row.Read<T>() is var item && matches(item))
            {
                items.AddRange(budget.Take([item]));
            }
        }

        return new Page<T>(items, next) { Gaps = ListGaps.Within(gaps.All, range.From, range.To) };
    }
}
