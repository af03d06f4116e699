using System.Runtime.CompilerServices;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

/// <summary>The archive's queries and its write transaction. SQLite implements them with ADO.NET, and PostgreSQL with EF Core.</summary>
internal abstract class ArchiveDatabase : IAsyncDisposable
{
    private const string Keep = "ON CONFLICT DO NOTHING";
    private const int PointsPerStatement = 5000;

    /// <summary>Steps that are under way grow with each batch, whichever gateway brings it. That is why no batch may be written twice.</summary>
    private static readonly string Merge = $"""
        ON CONFLICT (step, series, at) DO UPDATE SET
            {Merged("min", "CASE WHEN excluded.min < points.min THEN excluded.min ELSE points.min END")},
            {Merged("max", "CASE WHEN excluded.max > points.max THEN excluded.max ELSE points.max END")},
            {Merged("sum", "points.sum + excluded.sum")},
            {Merged("count", "points.count + excluded.count")},
            last = CASE WHEN excluded.last_at >= points.last_at THEN excluded.last ELSE points.last END,
            last_at = CASE WHEN excluded.last_at >= points.last_at THEN excluded.last_at ELSE points.last_at END
        """;

    /// <summary>Brings the schema up to date; several gateways may do so at once.</summary>
    public abstract Task MigrateAsync(CancellationToken cancel);

    /// <summary>Removes what is older than it is kept.</summary>
    public abstract Task PruneAsync(DateTimeOffset now, int days, CancellationToken cancel);

    public abstract Task<List<RecordRow>> RecordsAsync(RecordQuery query, CancellationToken cancel);

    /// <summary>The series of a metric that have samples between two Unix seconds, rounded outwards to hours, each with its highest value.</summary>
    public abstract Task<List<SeriesPeak>> SeriesAsync(string name, string region, long from, long to, CancellationToken cancel);

    /// <param name="from">In Unix seconds, inclusive.</param>
    /// <param name="to">In Unix seconds, exclusive.</param>
    public abstract Task<List<PointRow>> PointsAsync(int step, IReadOnlyList<long> series, long from, long to, CancellationToken cancel);

    /// <summary>Writes what a gateway's buffer has behind the position that the database knows of it, and the new position with it.</summary>
    /// <param name="fence">The cluster that elected the writer, and its token; null: nobody else writes here.</param>
    /// <param name="after">Gives the next batches behind a position.</param>
    /// <returns>The new position.</returns>
    /// <exception cref="InvalidOperationException">A later writer has been here.</exception>
    public async Task<long> AppendAsync(string gateway, PositionRow? fence, Func<long, List<ArchiveBatch>> after, CancellationToken cancel)
    {
        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);
        if (fence is not null && !await AdvanceAsync(fence, cancel))
        {
            throw new InvalidOperationException("Another gateway has become the archive writer.");
        }

        var position = await PositionAsync(gateway, cancel);
        if (after(position) is [.., var last] batches)
        {
            await InsertSamplesAsync(batches, cancel);
            await InsertAsync([.. batches.SelectMany(batch => batch.Records)], cancel);
            await AdvanceAsync(new PositionRow(gateway, position = last.Number), cancel);
        }

        await CommitAsync(cancel);
        return position;
    }

    /// <summary>Writes only the records of batches. Their keys let <see cref="AppendAsync"/> repeat them.</summary>
    public async Task AddRecordsAsync(List<ArchiveBatch> batches, CancellationToken cancel)
    {
        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);
        await InsertAsync([.. batches.SelectMany(batch => batch.Records)], cancel);
        await CommitAsync(cancel);
    }

    /// <summary>Writes a record immediately, unless its key exists.</summary>
    public async Task AddAsync(RecordRow record, CancellationToken cancel)
    {
        await using var transaction = await BeginTransactionAsync(cancel);
        await InsertAsync([record], cancel);
        await CommitAsync(cancel);
    }

    public abstract ValueTask DisposeAsync();

    /// <summary>A statement whose text is built at run time, from constants and numbers only. <c>{0}</c> is the first parameter.</summary>
    protected static FormattableString Sql(string text, params object?[] parameters) => FormattableStringFactory.Create(text, parameters);

    /// <returns>Disposing of it before <see cref="CommitAsync"/> rolls the transaction back.</returns>
    protected abstract Task<IAsyncDisposable> BeginTransactionAsync(CancellationToken cancel);

    protected abstract Task CommitAsync(CancellationToken cancel);

    /// <summary>Sends each interpolated value as a parameter.</summary>
    /// <returns>The number of changed rows.</returns>
    protected abstract Task<int> ExecuteAsync(FormattableString sql, CancellationToken cancel);

    /// <returns>0 if there is no such position.</returns>
    protected abstract Task<long> PositionAsync(string name, CancellationToken cancel);

    /// <param name="rows">Values in the order of the table's columns.</param>
    protected abstract Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel);

    /// <summary>Keeps the transaction that has just begun from taking what others need.</summary>
    protected abstract Task BoundTransactionAsync(CancellationToken cancel);

    /// <summary>Makes room for points of a step, or records where it is null, at these seconds.</summary>
    protected virtual Task PartitionAsync(IEnumerable<(int? Step, long At)> rows, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Stores the finest tier of some series in a form of the database's own.</summary>
    /// <returns>The other series.</returns>
    protected virtual Task<List<SeriesParts>> PackFinestAsync(List<SeriesParts> series, CancellationToken cancel) =>
        Task.FromResult(series);

    /// <summary>Within a transaction.</summary>
    private async Task<int> InsertAsync(List<RecordRow> records, CancellationToken cancel)
    {
        await PartitionAsync(records.Select(record => ((int?)null, record.At / 1000)), cancel);
        return await InsertAsync("records", records.ConvertAll(row => (object[])[row.Kind, row.Region, row.At, row.Key, row.Body]), Keep, cancel);
    }

    /// <summary>Assigns a column as <see cref="PointRow.Merge"/> does.</summary>
    private static string Merged(string column, string ofBoth) => $"""
        {column} = CASE WHEN excluded.last_at >= points.at AND points.last_at >= points.at THEN {ofBoth}
            WHEN excluded.last_at >= points.last_at THEN excluded.{column} ELSE points.{column} END
        """;

    private static IEnumerable<PointRow> PointsOf(int step, List<SeriesParts> series) =>
        series.SelectMany(each => PointRow.Of(step, each.Row.Id, each.Parts));

    private static object[] ValuesOf(PointRow row) =>
        [row.Step, row.Series, row.At, row.Min, row.Max, row.Sum, row.Count, row.Last, row.LastAt];

    private static object[] ValuesOf(SeriesRow row) => [row.Id, row.Region, row.Name, row.Text];

    /// <summary>Writes in the order of the primary key, so that the database visits each page once.</summary>
    private async Task InsertSamplesAsync(List<ArchiveBatch> batches, CancellationToken cancel)
    {
        var byText = batches.SelectMany(batch => batch.Series).GroupBy(each => (each.Region, each.Text));
        var series = byText.Select(parts => new SeriesParts(parts.First().ToRow(), parts)).ToList();
        series.Sort((one, other) => one.Row.Id.CompareTo(other.Row.Id));
        await InsertAsync("series", series.ConvertAll(each => ValuesOf(each.Row)), Keep, cancel);
        var finest = PointsOf(PointRow.Tiers[0].Step, await PackFinestAsync(series, cancel));
        var coarser = PointRow.Tiers[1..].SelectMany(tier => PointsOf(tier.Step, series));
        foreach (var some in finest.Concat(coarser).Chunk(PointsPerStatement))
        {
            await PartitionAsync(some.Select(point => ((int?)point.Step, point.At)), cancel);
            await InsertAsync("points", [.. some.Select(ValuesOf)], Merge, cancel);
        }
    }

    /// <summary>Holds the row until the transaction ends.</summary>
    private async Task<bool> AdvanceAsync(PositionRow to, CancellationToken cancel) => await ExecuteAsync(
        $"INSERT INTO positions VALUES ({to.Name}, {to.Value}) ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE positions.value <= excluded.value", cancel) == 1;
}
