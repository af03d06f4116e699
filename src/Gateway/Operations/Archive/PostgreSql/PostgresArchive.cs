using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Npgsql;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.PostgreSql;

/// <summary>
/// The archive that gateways share. Records are partitioned. A partition's name ends in the second at which it ends.
/// </summary>
internal sealed partial class PostgresArchive : ArchiveDatabase
{
    /// <summary>"quorate" in ASCII.</summary>
    private const long MigrationLock = 0x71756f72617465;

    private readonly ArchiveContext _context;

    /// <remarks>Inlined into its caller, it would make a gateway without PostgreSQL load EF Core.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public PostgresArchive(string connection) => _context = new ArchiveContext(connection);

    public override ValueTask DisposeAsync() => _context.DisposeAsync();

    /// <remarks>
    /// EF Core's migrator creates its history table before it locks, and does not exclude gateways of earlier releases. Its script runs here under their
    /// lock. That lock belongs to the transaction, so it is released even when a pooler such as PgBouncer keeps the server connection open.
    /// </remarks>
    public override async Task MigrateAsync(CancellationToken cancel)
    {
        if (!(await _context.Database.GetPendingMigrationsAsync(cancel)).Any())
        {
            return;
        }

        var script = _context.GetService<IMigrator>()
            .GenerateScript(options: MigrationsSqlGenerationOptions.Idempotent | MigrationsSqlGenerationOptions.NoTransactions);
        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);
        await ExecuteAsync($"SELECT pg_advisory_xact_lock({MigrationLock})", cancel);
        await ExecuteAsync(Sql(script), cancel);
        await CommitAsync(cancel);
    }

    /// <summary>After a failover, pooled connections can stay on the demoted server for an hour.</summary>
    public override void Recover(Exception failure)
    {
        if (failure.GetBaseException() is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
        {
            NpgsqlConnection.ClearPool((NpgsqlConnection)_context.Database.GetDbConnection());
        }
    }

    protected override async Task<long> ConfirmTimeAsync(long nowMs, CancellationToken cancel)
    {
        var clock = _context.Database.SqlQuery<long>($"SELECT (extract(epoch FROM now()) * 1000)::bigint AS \"Value\"");
        return Math.Min(nowMs, await clock.SingleAsync(cancel));
    }

    protected override async Task DeletePointsAsync(int step, long before, CancellationToken cancel)
    {
        await base.DeletePointsAsync(step, before, cancel);
        if (step == PointRow.Tiers[0].Step)
        {
            // Trends are retained for as long as the finest tier.
            await ExecuteAsync(
                $"DELETE FROM records WHERE kind = {RecordKinds.Trends} AND at < {before * 1000}", cancel);
        }
    }

    protected override async Task DeleteRecordsAsync(long beforeMs, CancellationToken cancel)
    {
        var partitions = _context.Database.SqlQuery<string>(
            $"SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = 'records'::regclass");
        foreach (var partition in await partitions.ToListAsync(cancel))
        {
            if (long.TryParse(partition.Split('_')[^1], CultureInfo.InvariantCulture, out var end) && end <= beforeMs / 1000)
            {
                await ExecuteAsync(Sql($"DROP TABLE IF EXISTS {partition}"), cancel);
            }
        }
    }

    protected override async Task<IAsyncDisposable> BeginTransactionAsync(CancellationToken cancel) => await _context.Database.BeginTransactionAsync(cancel);

    protected override Task CommitAsync(CancellationToken cancel) => _context.Database.CommitTransactionAsync(cancel);

    protected override async Task PartitionAsync(List<RecordRow> records, CancellationToken cancel)
    {
        foreach (var start in records.Select(row => row.At / 1000 / PointRow.Day * PointRow.Day).Distinct())
        {
            var end = start + PointRow.Day;
            var range = $"FOR VALUES FROM ({start * 1000}) TO ({end * 1000})";
            await ExecuteAsync(Sql($"CREATE TABLE IF NOT EXISTS records_{end} PARTITION OF records {range}"), cancel);
        }
    }

    /// <summary>Sends one array for each column. COPY cannot handle conflicts, and a temporary table would need another privilege.</summary>
    protected override async Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel)
    {
        if (rows.Count == 0)
        {
            return 0;
        }

        var columns = new object[rows[0].Length];
        for (var column = 0; column < columns.Length; column++)
        {
            var values = Array.CreateInstance(rows[0][column].GetType(), rows.Count);
            for (var row = 0; row < rows.Count; row++)
            {
                values.SetValue(rows[row][column], row);
            }

            columns[column] = values;
        }

        var arrays = string.Join(", ", columns.Select((_, i) => $"{{{i}}}"));
        return await ExecuteAsync(Sql($"INSERT INTO {table} SELECT * FROM unnest({arrays}) {onConflict}", columns), cancel);
    }

    /// <summary>A writer that is paused must not keep the row of the fence from the next.</summary>
    protected override Task BoundTransactionAsync(CancellationToken cancel) => ExecuteAsync($"SET LOCAL idle_in_transaction_session_timeout = '30s'", cancel);

    protected override async Task<int> ExecuteAsync(FormattableString sql, CancellationToken cancel)
    {
        try
        {
            return await _context.Database.ExecuteSqlAsync(sql, cancel);
        }
        catch (PostgresException denied) when (denied.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            throw new InvalidOperationException(
                $"{denied.MessageText}. The database user needs CREATE on the schema, and must own the archive's tables or be a member of their owner.");
        }
    }
}
