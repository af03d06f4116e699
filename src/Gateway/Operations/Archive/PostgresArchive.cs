using Npgsql;

namespace Quorate.Gateway.Archive;

/// <summary>The archive that gateways share. A partition holds a day, of the finest points an hour; its name ends in the second at which it ends.</summary>
/// <remarks>Nothing here leaves session state, and the reset command would go to an arbitrary server connection behind a transaction pooler.</remarks>
internal sealed class PostgresArchive(string connection)
    : ArchiveDatabase(new NpgsqlConnection(new NpgsqlConnectionStringBuilder(connection) { NoResetOnClose = true }.ToString()))
{
    /// <summary>"quorate" in ASCII.</summary>
    private const long MigrationLock = 0x71756f72617465;

    private const string Tables = """
        CREATE TABLE positions (name text PRIMARY KEY, value bigint NOT NULL);
        CREATE TABLE series (id bigint PRIMARY KEY, region text NOT NULL, name text NOT NULL, text text NOT NULL);
        CREATE INDEX series_by_name ON series (name, region);
        CREATE TABLE points (
            step integer, series bigint, at bigint, min float8 NOT NULL, max float8 NOT NULL,
            sum float8 NOT NULL, count integer NOT NULL, last float8 NOT NULL, last_at bigint NOT NULL,
            PRIMARY KEY (step, series, at)) PARTITION BY LIST (step);
        CREATE TABLE points_1 PARTITION OF points FOR VALUES IN (1) PARTITION BY RANGE (at);
        CREATE TABLE points_10 PARTITION OF points FOR VALUES IN (10) PARTITION BY RANGE (at);
        CREATE TABLE points_60 PARTITION OF points FOR VALUES IN (60) PARTITION BY RANGE (at);
        CREATE TABLE points_3600 PARTITION OF points FOR VALUES IN (3600) PARTITION BY RANGE (at);
        CREATE TABLE records (kind text, region text, at bigint, key text COLLATE "C", body text NOT NULL, PRIMARY KEY (kind, region, at, key))
            PARTITION BY RANGE (at);
        """;

    /// <remarks>The lock belongs to the transaction, so it is released even when a pooler such as PgBouncer keeps the server connection open.</remarks>
    public override async Task MigrateAsync(CancellationToken cancel)
    {
        if (await QueryNumberAsync($"SELECT count(to_regclass({MigrationsTable}))", cancel) > 0 && await IsMigratedAsync(cancel))
        {
            return;
        }

        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);
        await ExecuteAsync($"SELECT pg_advisory_xact_lock({MigrationLock})", cancel);
        await CreateTablesAsync(Tables, cancel);
        await transaction.CommitAsync(cancel);
    }

    public override async Task PruneAsync(DateTimeOffset now, int days, CancellationToken cancel)
    {
        // One gateway whose clock is far ahead must not drop the history of all.
        var second = Math.Min(now.ToUnixTimeSeconds(), await QueryNumberAsync($"SELECT extract(epoch FROM now())::bigint", cancel));
        foreach (var (table, kept) in PointRow.Tiers.Select(tier => (TableOf(tier.Step), tier.Kept)).Append((TableOf(null), days * PointRow.Day)))
        {
            FormattableString partitions = $"SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = {table}::regclass";
            foreach (var partition in await QueryAsync(partitions, row => row.GetString(0), cancel))
            {
                if (long.TryParse(partition.Split('_')[^1], CultureInfo.InvariantCulture, out var end) && end <= second - kept)
                {
                    await ExecuteAsync(Sql($"DROP TABLE IF EXISTS {partition}"), cancel);
                }
            }
        }
    }

    protected override async Task PartitionAsync(IEnumerable<(int? Step, long At)> rows, CancellationToken cancel)
    {
        foreach (var (step, start) in rows.Select(row => (row.Step, row.At / SpanOf(row.Step) * SpanOf(row.Step))).Distinct())
        {
            var (end, unit) = (start + SpanOf(step), step is null ? 1000 : 1);
            var table = TableOf(step);
            await ExecuteAsync(
                Sql($"CREATE TABLE IF NOT EXISTS {table}_{end} PARTITION OF {table} FOR VALUES FROM ({start * unit}) TO ({end * unit})"), cancel);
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
            return await base.ExecuteAsync(sql, cancel);
        }
        catch (PostgresException denied) when (denied.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            throw new InvalidOperationException(
                $"{denied.MessageText}. The database user needs CREATE on the schema, and must own the archive's tables or be a member of their owner.");
        }
    }

    private static string TableOf(int? step) => step is null ? "records" : $"points_{step}";

    private static long SpanOf(int? step) => step == 1 ? 3600 : PointRow.Day;
}
