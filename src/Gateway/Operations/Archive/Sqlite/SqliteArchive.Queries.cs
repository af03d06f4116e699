using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

internal sealed partial class SqliteArchive
{
    public override Task<List<RecordRow>> RecordsAsync(RecordQuery query, CancellationToken cancel)
    {
        var (follows, order) = query.NewestFirst ? ("<", "DESC") : (">", "ASC");
        var text = $$"""
            SELECT kind, region, at, key, body FROM records WHERE kind = {0} AND region = {1} AND at BETWEEN {2} AND {3}
                AND ({4} IS NULL OR key IN (SELECT value FROM json_each({4}))) AND ({5} IS NULL OR (at, key) {{follows}} ({5}, {6}))
            ORDER BY at {{order}}, key {{order}} LIMIT {7}
            """;
        var keys = query.Keys is null ? null : JsonSerializer.Serialize(query.Keys);
        return QueryAsync(
            Sql(text, query.Kind, query.Region, query.From, query.To, keys, query.After?.At, query.After?.Key, query.Limit),
            row => new RecordRow(row.GetString(0), row.GetString(1), row.GetInt64(2), row.GetString(3), row.GetString(4)),
            cancel);
    }

    public override async Task<List<SeriesPeak>> SeriesAsync(
        string name, string region, long from, long to, CancellationToken cancel)
    {
        var hour = PointRow.Tiers[^1].Step;
        var stored = await QueryAsync(
            $"""
            SELECT id, text, peak FROM (
                SELECT s.id, s.text,
                    (SELECT max(p.max) FROM points p WHERE p.step = {hour} AND p.series = s.id AND p.at > {from - hour} AND p.at <= {to}) AS peak
                FROM series s WHERE s.name = {name} AND s.region = {region}) AS known
            WHERE peak IS NOT NULL
            """,
            row => new SeriesPeak(row.GetInt64(0), row.GetString(1), row.GetDouble(2)),
            cancel);
        var all = stored.Concat(Deferred.PeaksOf(name, region, from / hour * hour, (to / hour * hour) + hour));
        return [.. all.OrderByDescending(series => series.Peak).DistinctBy(series => series.Id)];
    }

    public override async Task<List<PointRow>> PointsAsync(int step, IReadOnlyList<long> series, long from, long to, CancellationToken cancel)
    {
        var ids = string.Join(", ", series.Select(id => id.ToString(CultureInfo.InvariantCulture)));

        // The position must belong to the same snapshot as the points. Otherwise a batch could count twice.
        await OpenAsync(cancel);
        await using var snapshot = _connection.BeginTransaction(deferred: true);
        var position = await PositionAsync(Deferred.Gateway, cancel);
        var points = await QueryAsync(
            Sql($$"""SELECT series, at, min, max, sum, count, last, last_at FROM points WHERE step = {0} AND series IN ({{ids}}) AND at >= {1} AND at < {2}""",
                step, from, to),
            row => new PointRow(
                step, row.GetInt64(0), row.GetInt64(1), row.GetDouble(2), row.GetDouble(3), row.GetDouble(4),
                row.GetInt32(5), row.GetDouble(6), row.GetInt64(7)),
            cancel);
        var packed = step == PointRow.Tiers[0].Step ? await ReadingsAsync(ids, from, cancel) : [];
        var deferred = series.SelectMany(id => Deferred.PointsOf(step, id, position));
        points.AddRange(packed.Concat(deferred).Where(point => point.At >= from && point.At < to));
        var byKey = points.GroupBy(point => (point.Series, point.At));
        return [.. byKey.Select(same => same.Aggregate((one, other) => one.Merge(other)))];
    }

    protected override Task<long> PositionAsync(string name, CancellationToken cancel) =>
        QueryNumberAsync($"SELECT value FROM positions WHERE name = {name}", cancel);
}
