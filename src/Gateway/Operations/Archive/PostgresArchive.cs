using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Npgsql;

namespace Quorate.Gateway.Archive;

/// <summary>The archive that gateways share. A partition holds a day, of the finest points an hour; its name ends in the second at which it ends.</summary>
internal sealed class PostgresArchive(string connection) : ArchiveDatabase
{
    /// <summary>"quorate" in ASCII.</summary>
    private const long MigrationLock = 0x71756f72617465;

    /// <remarks>
    /// EF Core's own migrator uses several transactions. Here one transaction holds the lock and runs the script, so the lock ends with it even when a
    /// pooler such as PgBouncer keeps the server connection open.
    /// </remarks>
    public override async Task MigrateAsync(CancellationToken cancel)
    {
        if (!(await Database.GetPendingMigrationsAsync(cancel)).Any())
        {
            return;
        }

        var script = Database.GetService<IMigrator>()
            .GenerateScript(options: MigrationsSqlGenerationOptions.Idempotent | MigrationsSqlGenerationOptions.NoTransactions);
        await using var transaction = await Database.BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);
        await RunAsync($"SELECT pg_advisory_xact_lock({MigrationLock})", cancel);
        await RunAsync(script, cancel);
        await transaction.CommitAsync(cancel);
    }

    public override async Task PruneAsync(DateTimeOffset now, int days, CancellationToken cancel)
    {
        // One gateway whose clock is far ahead must not drop the history of all.
        var second = Math.Min(now.ToUnixTimeSeconds(), (await Database.SqlQuery<long>($"SELECT extract(epoch FROM now())::bigint").ToListAsync(cancel))[0]);
        foreach (var (table, kept) in PointRow.Tiers.Select(tier => (TableOf(tier.Step), tier.Kept)).Append((TableOf(null), days * PointRow.Day)))
        {
            foreach (var partition in await Database.SqlQuery<string>($"SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = {table}::regclass").ToListAsync(cancel))
            {
                if (long.TryParse(partition.Split('_')[^1], CultureInfo.InvariantCulture, out var end) && end <= second - kept)
                {
                    await RunAsync($"DROP TABLE IF EXISTS {partition}", cancel);
                }
            }
        }
    }

    /// <summary>Nothing here leaves session state, and the reset command would go to an arbitrary server connection behind a transaction pooler.</summary>
    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseNpgsql(new NpgsqlConnectionStringBuilder(connection) { NoResetOnClose = true }.ToString());

    protected override async Task PartitionAsync(IEnumerable<(int? Step, long At)> rows, CancellationToken cancel)
    {
        foreach (var (step, start) in rows.Select(row => (row.Step, row.At / SpanOf(row.Step) * SpanOf(row.Step))).Distinct())
        {
            var (end, unit) = (start + SpanOf(step), step is null ? 1000 : 1);
            await RunAsync($"CREATE TABLE IF NOT EXISTS {TableOf(step)}_{end} PARTITION OF {TableOf(step)} FOR VALUES FROM ({start * unit}) TO ({end * unit})", cancel);
        }
    }

    /// <summary>Sends one array for each column. COPY cannot handle conflicts, and a temporary table would need another privilege.</summary>
    protected override async Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel)
    {
        if (rows.Count == 0)
        {
            return 0;
        }

        var columns = new NpgsqlParameter[rows[0].Length];
        for (var column = 0; column < columns.Length; column++)
        {
            var values = Array.CreateInstance(rows[0][column].GetType(), rows.Count);
            for (var row = 0; row < rows.Count; row++)
            {
                values.SetValue(rows[row][column], row);
            }

            columns[column] = new NpgsqlParameter($"c{column}", values);
        }

        var arrays = string.Join(", ", columns.Select(column => $"@{column.ParameterName}"));
        return await RunAsync($"INSERT INTO {table} SELECT * FROM unnest({arrays}) {onConflict}", cancel, columns);
    }

    /// <summary>A writer that is paused must not keep the row of the fence from the next.</summary>
    protected override Task BoundTransactionAsync(CancellationToken cancel) => RunAsync("SET LOCAL idle_in_transaction_session_timeout = '30s'", cancel);

    private static string TableOf(int? step) => step is null ? "records" : $"points_{step}";

    private static long SpanOf(int? step) => step == 1 ? 3600 : PointRow.Day;

    /// <param name="sql">Made of names and numbers of this class alone.</param>
    private async Task<int> RunAsync(string sql, CancellationToken cancel, params IEnumerable<object> parameters)
    {
        try
        {
            return await Database.ExecuteSqlRawAsync(sql, parameters, cancel);
        }
        catch (PostgresException denied) when (denied.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            throw new InvalidOperationException(
                $"{denied.MessageText}. The database user needs CREATE on the schema, and must own the archive's tables or be a member of their owner.");
        }
    }
}

[DbContext(typeof(PostgresArchive))]
[Migration("20261224000000_Tables")]
internal sealed class PostgresTables : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("""
        CREATE TABLE positions (name text PRIMARY KEY, value bigint NOT NULL);
        CREATE TABLE series (id bigint PRIMARY KEY, region text NOT NULL, name text NOT NULL, text text NOT NULL);
        CREATE INDEX series_by_name ON series (name, region);
        CREATE TABLE points (
            step integer, series bigint, at bigint, min float8 NOT NULL, max float8 NOT NULL, sum float8 NOT NULL, count integer NOT NULL, last float8 NOT NULL, last_at bigint NOT NULL,
            PRIMARY KEY (step, series, at)) PARTITION BY LIST (step);
        CREATE TABLE points_1 PARTITION OF points FOR VALUES IN (1) PARTITION BY RANGE (at);
        CREATE TABLE points_10 PARTITION OF points FOR VALUES IN (10) PARTITION BY RANGE (at);
        CREATE TABLE points_60 PARTITION OF points FOR VALUES IN (60) PARTITION BY RANGE (at);
        CREATE TABLE points_3600 PARTITION OF points FOR VALUES IN (3600) PARTITION BY RANGE (at);
        CREATE TABLE records (kind text, region text, at bigint, key text COLLATE "C", body text NOT NULL, PRIMARY KEY (kind, region, at, key)) PARTITION BY RANGE (at);
        """);
}
