using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.History;

/// <summary>Which lines of a chart are asked for, and how finely.</summary>
internal sealed record SeriesQuery(SeriesSelector Selector, DateTimeOffset From, DateTimeOffset To, int Width) : IBindable<SeriesQuery>
{
    private const int MaxWidth = 2000;
    private const int MaxLines = 50;

    /// <summary>Rows that are read for one point at most, before the next coarser tier is taken.</summary>
    private const int RowsPerPoint = 6;

    /// <exception cref="InvalidArgumentException">A parameter is not as <see cref="Describe"/> says.</exception>
    public static ValueTask<SeriesQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var selector = SeriesSelector.Parse(context.Request.Query["query"].ToString())
            ?? throw new InvalidArgumentException("query", """'query' must be a name of /metrics, perhaps with labels: quorate_queue_messages{state="ready"}.""");
        if (!int.TryParse(QueryFilters.Text(context, "width") ?? "300", CultureInfo.InvariantCulture, out var width) || width is < 1 or > MaxWidth)
        {
            throw new InvalidArgumentException("width", $"'width' must be a number from 1 to {MaxWidth}.");
        }

        var (from, to) = QueryFilters.Times(context);
        var end = to ?? context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();
        return (from ?? DateTimeOffset.UnixEpoch) < end
            ? ValueTask.FromResult<SeriesQuery?>(new(selector, from ?? end.AddHours(-1), end, width))
            : throw new InvalidArgumentException("from", "'from' must be before 'to'.");
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) =>
    [
        new("query", ParameterLocation.Query, """Required: a metric from `/metrics`, optionally with labels: `quorate_queue_messages{state="ready"}`."""),
        .. QueryFilters.TimeDocs,
        new("width", ParameterLocation.Query,
            "Approximate maximum number of points per series. Default 300.") { Type = JsonSchemaType.Integer, Minimum = 1, Maximum = MaxWidth },
    ];

    public async Task<SeriesView> ReadAsync(ArchiveDatabase database, string region, Rights rights, DateTimeOffset now, CancellationToken cancel)
    {
        var (name, seconds) = (Selector.Name, (To - From).TotalSeconds);
        var tier = PointRow.Tiers.FirstOrDefault(tier => (now - From).TotalSeconds <= tier.Kept && seconds / tier.Step <= RowsPerPoint * Width, PointRow.Tiers[^1]).Step;
        var step = tier * (long)Math.Ceiling(seconds / tier / Width);
        var (from, to) = (From.ToUnixTimeSeconds() / step * step, To.ToUnixTimeSeconds());

        // Only series that were measured then: those of gateways and queues that are long gone must not take the places.
        var (hour, since) = (PointRow.Tiers[^1].Step, from - PointRow.Tiers[^1].Step);
        var known = await database.Series
            .Where(row => row.Name == name && row.Region == region && database.Points.Any(point => point.Step == hour && point.Series == row.Id && point.At > since && point.At <= to))
            .ToListAsync(cancel);
        var found = known.Select(row => (row.Id, Series: SeriesSelector.Parse(row.Text)!))
            .Where(each => Selector.Matches(each.Series) && each.Series.Labels.All(label => rights.SeesSeriesOf(label.Key, label.Value)))
            .OrderBy(each => each.Series.Text, StringComparer.Ordinal).ToList();
        var ids = found.Take(MaxLines).Select(each => each.Id).ToList();
        var points = (await database.Points.Where(row => row.Step == tier && ids.Contains(row.Series) && row.At >= from && row.At < to).ToListAsync(cancel)).ToLookup(row => row.Series);
        return new SeriesView(From, To, step, [.. found.Take(MaxLines).Select(each => new SeriesLine(each.Series.Text, each.Series.Labels, [.. Thin(points[each.Id], step)]))], found.Count);
    }

    private static IEnumerable<SeriesPoint> Thin(IEnumerable<PointRow> rows, long step) =>
        from row in rows
        orderby row.At
        group row by row.At / step * step into within
        let point = within.Aggregate((earlier, later) => earlier.Merge(later))
        select new SeriesPoint(DateTimeOffset.FromUnixTimeSeconds(within.Key), point.Min, point.Max, point.Sum / point.Count, point.Last);
}
