using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

internal abstract partial class ArchiveDatabase
{
    /// <param name="condition">The rest of the statement after <c>WHERE</c>.</param>
    public Task<List<RecordRow>> RecordsAsync(FormattableString condition, CancellationToken cancel) => QueryAsync(
        Sql($"SELECT kind, region, at, key, body FROM records WHERE {condition.Format}", condition.GetArguments()),
        row => new RecordRow(row.GetString(0), row.GetString(1), row.GetInt64(2), row.GetString(3), row.GetString(4)),
        cancel);

    /// <summary>The series of a metric that have samples between two Unix seconds, rounded outwards to hours, each with its highest value.</summary>
    public Task<List<SeriesPeak>> SeriesAsync(string name, string region, long from, long to, CancellationToken cancel)
    {
        var hour = PointRow.Tiers[^1].Step;
        return QueryAsync(
            $"""
            SELECT id, text, peak FROM (
                SELECT s.id, s.text,
                    (SELECT max(p.max) FROM points p WHERE p.step = {hour} AND p.series = s.id AND p.at > {from - hour} AND p.at <= {to}) AS peak
                FROM series s WHERE s.name = {name} AND s.region = {region}) AS known
            WHERE peak IS NOT NULL
            """,
            row => new SeriesPeak(row.GetInt64(0), row.GetString(1), row.GetDouble(2)),
            cancel);
    }

    /// <param name="from">In Unix seconds, inclusive.</param>
    /// <param name="to">In Unix seconds, exclusive.</param>
    public async Task<List<PointRow>> PointsAsync(int step, IReadOnlyList<long> series, long from, long to, CancellationToken cancel)
    {
        var ids = string.Join(", ", series.Select(id => id.ToString(CultureInfo.InvariantCulture)));
        return series.Count == 0 ? [] : await QueryAsync(
            Sql($$"""SELECT series, at, min, max, sum, count, last, last_at FROM points WHERE step = {0} AND series IN ({{ids}}) AND at >= {1} AND at < {2}""",
                step, from, to),
            row => new PointRow(
                step, row.GetInt64(0), row.GetInt64(1), row.GetDouble(2), row.GetDouble(3), row.GetDouble(4),
                row.GetInt32(5), row.GetDouble(6), row.GetInt64(7)),
            cancel);
    }
}
