using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.History;

/// <summary>Which lines of a chart are asked for, and how finely.</summary>
internal sealed record SeriesQuery(SeriesSelector Selector, DateTimeOffset From, DateTimeOffset To, int Width) : IBindable<SeriesQuery>
{
    private const int MaxWidth = 2000;
    private const int MaxLines = 50;

    /// <summary>Rows that are read for one point at most, before the next coarser tier is taken.</summary>
    private const int RowsPerPoint = 6;

    /// <summary>A gateway records this metric every second, so a period without it was not recorded at all.</summary>
    private const string Heartbeat = "quorate_has_quorum";

    /// <summary>A step of up to two polls has too few readings for a mean, which would be a value that never existed.</summary>
    private const int MaxReadingStep = 60;

    /// <summary>A busy gateway can skip a few samples.</summary>
    private const int MaxSkippedSeconds = 5;

    /// <summary>The newest samples are still on their way to the archive.</summary>
    private const int InFlightSeconds = 15;

    /// <summary>A series keeps its line for this time after it has reached zero.</summary>
    private const int RecentSeconds = 120;

    /// <summary>Selects the lines in place of the highest peaks. Null for a chart.</summary>
    public SeriesExport? Export { get; init; }

    /// <exception cref="InvalidArgumentException">A parameter is not as <see cref="Describe"/> says.</exception>
    public static ValueTask<SeriesQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var selector = SeriesSelector.Parse(context.Request.Query["query"].ToString())
            ?? throw new InvalidArgumentException(
                "query", """'query' must be a metric name from /metrics, optionally with labels: quorate_queue_messages{state="ready"}.""");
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
        new("query", ParameterLocation.Query, """A metric from `/metrics`, optionally with labels: `quorate_queue_messages{state="ready"}`.""")
        {
            Required = true,
        },
        .. QueryFilters.TimeDocs,
        new("width", ParameterLocation.Query,
            "Approximate maximum number of points per series. Default 300.") { Type = JsonSchemaType.Integer, Minimum = 1, Maximum = MaxWidth },
    ];

    /// <summary>Reads the series of the request's region that the caller may see, and explains missing data.</summary>
    public async Task<SeriesView> ReadAsync(HttpContext context)
    {
        var (services, rights) = (context.RequestServices, context.Rights());
        var (region, now) = (services.GetRequiredService<Region>().Id, services.GetRequiredService<TimeProvider>().GetUtcNow());
        var delayedSince = services.GetRequiredService<ArchiveWriter>().DelayedSince;
        var view = await services.GetRequiredService<ArchiveStore>()
            .ReadAsync((database, cancel) => ReadAsync(database, region, rights, now, cancel), context.RequestAborted);
        view = SeriesAbsence.WithDelay(view, delayedSince);
        return SeriesAbsence.Explain(view, Selector, services.GetRequiredService<SeriesSampler>(), rights);
    }

    public async Task<SeriesView> ReadAsync(ArchiveDatabase database, string region, Rights rights, DateTimeOffset now, CancellationToken cancel)
    {
        var (name, seconds) = (Selector.Name, (To - From).TotalSeconds);
        var evicted = (await database.ReachAsync(cancel)).FindAll(reach => reach.Since > From);
        var whole = PointRow.Tiers.Where(tier => !evicted.Exists(reach => reach.Data == PointRow.NameOf(tier.Step)));
        var tier = whole.FirstOrDefault(tier => (now - From).TotalSeconds <= tier.Kept && seconds / tier.Step <= RowsPerPoint * Width, PointRow.Tiers[^1]).Step;
        var step = tier * (long)Math.Ceiling(seconds / tier / Width);
        var retained = ArchiveDatabase.PointsSince(PointRow.Tiers[^1].Step, now.ToUnixTimeMilliseconds());
        var from = Math.Max(From.ToUnixTimeSeconds() / step * step, retained);
        var to = To.ToUnixTimeSeconds();
        var hearts = await database.PeaksAsync(tier, new(Heartbeat, []), region, from, to, cancel);
        var beats = (await database.PointsAsync(tier, Heartbeat, region, hearts, from, to, cancel))
            .ConvertAll(row => row.At);

        // Only series that were measured then: those of gateways and queues that are long gone must not take the places.
        var known = await database.PeaksAsync(tier, Selector, region, from, to, cancel);
        var found = known.Select(row => (row.Id, row.Peak, Series: SeriesSelector.Parse(row.Text)!))
            .Where(each => Selector.Matches(each.Series) && rights.Sees(each.Series)).OrderBy(each => each.Series.Text, StringComparer.Ordinal).ToList();
        var idle = found.Where(each => SeriesAbsence.IsIdle(each.Series, each.Peak))
            .Select(each => each.Id).ToHashSet();
        if (idle.Count > 0)
        {
            // A series of zeros has a line only if it has just reached zero.
            var hourly = await database.SeriesAsync(Selector, region, from, to, cancel);
            idle.ExceptWith(hourly.Where(row => row.Peak != 0).Select(row => row.Id));
            idle.ExceptWith(await RecentlyActiveAsync(database, region, tier, from, cancel));
            found.RemoveAll(each => idle.Contains(each.Id));
        }

        var ids = Export?.TakeBatch(found.Select(each => (each.Id, each.Series.Text)))
            ?? found.OrderByDescending(each => each.Peak).Take(MaxLines).Select(each => each.Id).ToList();
        var shown = known.FindAll(row => ids.Contains(row.Id));
        var points = (await database.PointsAsync(tier, name, region, shown, from, to, cancel))
            .ToLookup(row => row.Series);
        var lines = found.Where(each => ids.Contains(each.Id))
            .Select(each => new SeriesLine(each.Series.Text, each.Series.Labels, [.. Thin(points[each.Id], step)]));

        // The other metrics were recorded during a corrupt block of the heartbeat.
        var covered = CorruptWindow.Of(database, region, Heartbeat, tier, from, to).SelectMany(each => each.Starts());
        var gaps = Gaps([.. beats.Union(covered)], tier, now);
        foreach (var window in CorruptWindow.Of(database, region, name, tier, from, to))
        {
            gaps.AddRange(window.GapsBetween(points.SelectMany(series => series)));
            Export?.Lost.Add(window.Period);
        }

        if (evicted.Find(reach => reach.Data == PointRow.NameOf(tier)) is { } lost)
        {
            Export?.Lost.Add(new(From, lost.Since));
        }

        var view = new SeriesView(From, To, step, [.. lines], found.Count) { Gaps = CorruptWindow.Merge(gaps) };
        if (points.Count > 0 || beats.Count == 0 || beats.Min() < await database.ZerosRecordedSinceAsync(cancel))
        {
            return view;
        }

        var zeros = known.Select(each => SeriesSelector.Parse(each.Text)!);
        var isIdle = zeros.Any(series => Selector.Matches(series) && rights.Sees(series));
        return view with { Absence = isIdle ? SeriesAbsences.Idle : SeriesAbsences.NotYetRecorded };
    }

    /// <summary>The ids of the series that were above zero shortly before the hour in which the range begins.</summary>
    private async Task<HashSet<long>> RecentlyActiveAsync(
        ArchiveDatabase database, string region, int tier, long from, CancellationToken cancel)
    {
        var hour = PointRow.Tiers[^1].Step;
        var end = from / hour * hour;
        var start = end - Math.Max(tier, RecentSeconds);
        var peaks = await database.PeaksAsync(Math.Max(tier, 60), Selector, region, start, end, cancel);
        return [.. peaks.Where(each => each.Peak > 0).Select(each => each.Id)];
    }

    /// <param name="beats">The starts of the recorded intervals, in Unix seconds.</param>
    /// <param name="tier">The length of an interval in seconds.</param>
    private List<TimeGap> Gaps(List<long> beats, int tier, DateTimeOffset now)
    {
        if (beats.Count == 0)
        {
            return [new TimeGap(From, To)];
        }

        var (gaps, recordedUntil) = (new List<TimeGap>(), From.ToUnixTimeSeconds());
        foreach (var at in beats.Order().Append(Math.Min(To.ToUnixTimeSeconds(), now.ToUnixTimeSeconds() - InFlightSeconds)))
        {
            if (at - recordedUntil > MaxSkippedSeconds)
            {
                gaps.Add(new TimeGap(DateTimeOffset.FromUnixTimeSeconds(recordedUntil), DateTimeOffset.FromUnixTimeSeconds(at)));
            }

            recordedUntil = at + tier;
        }

        return gaps;
    }

    private IEnumerable<SeriesPoint> Thin(IEnumerable<PointRow> rows, long step)
    {
        PointRow? newest = null;
        foreach (var within in rows.OrderBy(row => row.At).GroupBy(row => row.At / step * step))
        {
            var row = within.Select(each => each with { At = within.Key }).Aggregate((one, other) => one.Merge(other));

            // The gateway with the newest reading can have stopped, or its next batch has not arrived.
            if (newest?.LastAt >= row.LastAt)
            {
                row = newest with { Min = newest.Last, Max = newest.Last, Sum = newest.Last, Count = 1 };
            }

            newest = row;
            yield return PointOf(DateTimeOffset.FromUnixTimeSeconds(within.Key), row, step);
        }
    }

    private SeriesPoint PointOf(DateTimeOffset at, PointRow row, long step)
    {
        var point = new SeriesPoint(at, row.Min, row.Max, row.Sum / row.Count, row.Last);
        if (!SeriesRecorder.IsPolled(Selector.Name))
        {
            return point;
        }

        var mean = step <= MaxReadingStep ? row.Last : point.Mean;
        return point with { Mean = mean, ReadAt = DateTimeOffset.FromUnixTimeSeconds(row.LastAt) };
    }
}
