using System.Runtime.CompilerServices;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>The archive's queries and its write transaction. SQLite implements them with ADO.NET, and PostgreSQL with EF Core.</summary>
internal abstract partial class ArchiveDatabase : IAsyncDisposable
{
    private const string Keep = "ON CONFLICT DO NOTHING";

    /// <summary>Older records have expired, even if they have not been deleted yet.</summary>
    public long RetainedSinceMs { get; set; }

    public RecordCheck Check { get; set; } = new([]);

    /// <summary>The rows that this instance has skipped.</summary>
    public HashSet<CorruptRow> Corrupt { get; } = [];

    /// <summary>Brings the schema up to date; several gateways may do so at once.</summary>
    public abstract Task MigrateAsync(CancellationToken cancel);

    /// <summary>Omits the records that are corrupt or have expired.</summary>
    public async Task<List<RecordRow>> RecordsAsync(RecordQuery query, CancellationToken cancel)
    {
        List<RecordRow> readable = [];
        var rest = query with { From = Math.Max(query.From, RetainedSinceMs) };
        while (true)
        {
            var rows = await StoredRecordsAsync(rest, cancel);
            readable.AddRange(rows.Where(IsReadable));
            if (rows.Count < rest.Limit || readable.Count == query.Limit)
            {
                return readable;
            }

            rest = rest with { After = (rows[^1].At, rows[^1].Key), Limit = query.Limit - readable.Count };
        }
    }

    /// <summary>Reads records without checking them.</summary>
    public abstract Task<List<RecordRow>> StoredRecordsAsync(RecordQuery query, CancellationToken cancel);

    /// <summary>Closes the pooled connections after a failure, if new ones could reach a working database.</summary>
    public abstract void Recover(Exception failure);

    /// <summary>Lists the data that a size limit has shortened.</summary>
    public virtual Task<List<ArchiveReach>> ReachAsync(CancellationToken cancel) =>
        Task.FromResult<List<ArchiveReach>>([]);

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
            await InsertSamplesAsync(gateway, batches, cancel);
            await InsertAsync([.. batches.SelectMany(batch => batch.Records)], cancel);
            await AdvanceAsync(new PositionRow(gateway, position = last.Number), cancel);
        }

        await CommitAsync(cancel);
        return position;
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

    protected static object[] ValuesOf(RecordRow row) => [row.Kind, row.Region, row.At, row.Key, row.Body];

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

    /// <summary>Creates the partitions that these records need.</summary>
    protected virtual Task PartitionAsync(List<RecordRow> records, CancellationToken cancel) => Task.CompletedTask;

    private bool IsReadable(RecordRow row)
    {
        var isReadable = Check.IsReadable(row);
        if (!isReadable)
        {
            Corrupt.Add(CorruptRow.Of(row));
        }

        return isReadable;
    }

    /// <summary>Within a transaction.</summary>
    private async Task<int> InsertAsync(List<RecordRow> records, CancellationToken cancel)
    {
        await PartitionAsync(records, cancel);
        return await InsertAsync("records", records.ConvertAll(ValuesOf), Keep, cancel);
    }

    private Task<int> InsertSamplesAsync(string gateway, List<ArchiveBatch> batches, CancellationToken cancel)
    {
        List<object[]> rows = [];
        foreach (var batch in batches.Where(batch => batch.Samples is not null || batch.Series.Count > 0))
        {
            var samples = batch.Samples ?? SeriesCodec.PackBatch(batch.Series);
            rows.Add(new BlockRow(BlockRow.Pending, batch.Number, RecordRow.HashOf(gateway), 0, samples).ToValues());
        }

        return InsertAsync("blocks", rows, Keep, cancel);
    }

    /// <summary>Holds the row until the transaction ends.</summary>
    protected async Task<bool> AdvanceAsync(PositionRow to, CancellationToken cancel) => await ExecuteAsync(
        $"INSERT INTO positions VALUES ({to.Name}, {to.Value}) ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE positions.value <= excluded.value", cancel) == 1;
}
