using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Quorate.Gateway.Records;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Archive;

/// <summary>The archive of one gateway, in a file of its data directory.</summary>
internal sealed class SqliteArchive(string directory, long maxBytes) : ArchiveDatabase
{
    private const long PageBytes = 4096;

    public override async Task MigrateAsync(CancellationToken cancel)
    {
        // The library's lock is a row, which would outlive a gateway that is killed here. Nobody else has this file.
        DurableFile.CreateDirectory(directory);
        await Database.ExecuteSqlRawAsync("PRAGMA journal_mode = WAL; DROP TABLE IF EXISTS __EFMigrationsLock", cancel);
        await Database.MigrateAsync(cancel);
    }

    public override async Task PruneAsync(DateTimeOffset now, int days, CancellationToken cancel)
    {
        foreach (var (step, kept) in PointRow.Tiers)
        {
            await Database.ExecuteSqlAsync($"DELETE FROM points WHERE step = {step} AND series IN (SELECT id FROM series) AND at < {now.ToUnixTimeSeconds() - kept}", cancel);
        }

        await Database.ExecuteSqlAsync($"DELETE FROM records WHERE at < {((now.ToUnixTimeSeconds() / PointRow.Day) - days) * PointRow.Day * 1000}", cancel);
    }

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseSqlite(new SqliteConnectionStringBuilder { DataSource = Path.Combine(directory, "archive.db") }.ToString());

    /// <summary>From three quarters of its bound on, the oldest events give way: applications can publish any number of them. At the bound the database is full.</summary>
    protected override async Task BoundTransactionAsync(CancellationToken cancel)
    {
        await using var used = Database.GetDbConnection().CreateCommand();
        used.CommandText = $"PRAGMA max_page_count = {maxBytes / PageBytes}";
        await used.ExecuteScalarAsync(cancel);
        used.CommandText = "SELECT page_count - freelist_count FROM pragma_page_count, pragma_freelist_count";
        for (var deleted = 1; deleted > 0 && (long)(await used.ExecuteScalarAsync(cancel))! * PageBytes > maxBytes / 4 * 3;)
        {
            // Overview snapshots grow with the number of regions and systems, and could fill the file within the retention period.
            deleted = await EvictAsync(RecordKinds.Event, 100) is > 0 and var events ? events : await EvictAsync(RecordKinds.Overview, 10);
        }

        Task<int> EvictAsync(string kind, int count) => Database.ExecuteSqlAsync(
            $"DELETE FROM records WHERE rowid IN (SELECT rowid FROM records WHERE kind = {kind} ORDER BY region, at LIMIT {count})", cancel);
    }

    protected override async Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel)
    {
        await using var command = ((SqliteConnection)Database.GetDbConnection()).CreateCommand();
        var parameters = (rows.FirstOrDefault() ?? []).Select((value, i) => command.Parameters.AddWithValue($"$p{i}", value)).ToList();
        command.CommandText = $"INSERT INTO {table} VALUES ({string.Join(", ", parameters.Select(parameter => parameter.ParameterName))}) {onConflict}";
        var written = 0;
        foreach (var row in rows)
        {
            for (var i = 0; i < row.Length; i++)
            {
                parameters[i].Value = row[i];
            }

            written += await command.ExecuteNonQueryAsync(cancel);
        }

        return written;
    }
}

[DbContext(typeof(SqliteArchive))]
[Migration("20261224000000_Tables")]
internal sealed class SqliteTables : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("""
        CREATE TABLE positions (name TEXT PRIMARY KEY, value INTEGER NOT NULL);
        CREATE TABLE series (id INTEGER PRIMARY KEY, region TEXT NOT NULL, name TEXT NOT NULL, text TEXT NOT NULL);
        CREATE INDEX series_by_name ON series (name, region);
        CREATE TABLE points (
            step INTEGER, series INTEGER, at INTEGER, min REAL NOT NULL, max REAL NOT NULL, sum REAL NOT NULL, count INTEGER NOT NULL, last REAL NOT NULL, last_at INTEGER NOT NULL,
            PRIMARY KEY (step, series, at)) WITHOUT ROWID;
        CREATE TABLE records (kind TEXT, region TEXT, at INTEGER, key TEXT, body TEXT NOT NULL, PRIMARY KEY (kind, region, at, key));
        CREATE INDEX records_by_time ON records (at);
        """);
}
