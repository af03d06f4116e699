using Microsoft.Data.Sqlite;
using Quorate.Gateway.Records;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Archive;

/// <summary>The archive of one gateway, in a file of its data directory.</summary>
internal sealed partial class SqliteArchive : ArchiveDatabase
{
    private const long PageBytes = 4096;

    /// <summary>Version 0.1.0 reads this table through EF Core, so its name and columns must stay.</summary>
    private const string Migrations =
        "CREATE TABLE IF NOT EXISTS __EFMigrationsHistory (MigrationId varchar(150) NOT NULL PRIMARY KEY, ProductVersion varchar(32) NOT NULL)";

    private const string Tables = """
        CREATE TABLE positions (name TEXT PRIMARY KEY, value INTEGER NOT NULL);
        CREATE TABLE series (id INTEGER PRIMARY KEY, region TEXT NOT NULL, name TEXT NOT NULL, text TEXT NOT NULL);
        CREATE INDEX series_by_name ON series (name, region);
        CREATE TABLE points (
            step INTEGER, series INTEGER, at INTEGER, min REAL NOT NULL, max REAL NOT NULL,
            sum REAL NOT NULL, count INTEGER NOT NULL, last REAL NOT NULL, last_at INTEGER NOT NULL,
            PRIMARY KEY (step, series, at)) WITHOUT ROWID;
        CREATE TABLE records (kind TEXT, region TEXT, at INTEGER, key TEXT, body TEXT NOT NULL, PRIMARY KEY (kind, region, at, key));
        CREATE INDEX records_by_time ON records (at);
        """;

    private readonly string _directory;
    private readonly long _maxBytes;

    public SqliteArchive(string directory, long maxBytes)
    {
        (_directory, _maxBytes) = (directory, maxBytes);
        _connection = new(new SqliteConnectionStringBuilder { DataSource = Path.Combine(directory, "archive.db") }.ToString());
    }

    /// <summary>Read before the first query, so that a batch is in this value, in the database, or in both.</summary>
    public DeferredSamples Deferred { get; init; } = DeferredSamples.None;

    public override async Task MigrateAsync(CancellationToken cancel)
    {
        DurableFile.CreateDirectory(_directory);
        await ExecuteAsync($"PRAGMA journal_mode = WAL", cancel);
        await using var transaction = await BeginTransactionAsync(cancel);
        await ExecuteAsync(Sql(Migrations), cancel);
        if (await ExecuteAsync($"INSERT OR IGNORE INTO __EFMigrationsHistory VALUES ('20261224000000_Tables', '10.0.0')", cancel) == 1)
        {
            await ExecuteAsync(Sql(Tables), cancel);
        }

        await ExecuteAsync(Sql(ReadingsTable), cancel);
        await CommitAsync(cancel);
    }

    public override async Task PruneAsync(DateTimeOffset now, int days, CancellationToken cancel)
    {
        foreach (var (step, kept) in PointRow.Tiers)
        {
            var oldest = now.ToUnixTimeSeconds() - kept;
            await ExecuteAsync($"DELETE FROM points WHERE step = {step} AND series IN (SELECT id FROM series) AND at < {oldest}", cancel);
        }

        var finest = now.ToUnixTimeSeconds() - PointRow.Tiers[0].Kept;
        await ExecuteAsync($"DELETE FROM readings WHERE until < {finest}", cancel);
        await ExecuteAsync($"DELETE FROM records WHERE at < {((now.ToUnixTimeSeconds() / PointRow.Day) - days) * PointRow.Day * 1000}", cancel);
    }

    /// <summary>From three quarters of its bound on, the oldest events give way: applications can publish any number of them. At the bound the database is full.</summary>
    protected override async Task BoundTransactionAsync(CancellationToken cancel)
    {
        await ExecuteAsync(Sql($"PRAGMA max_page_count = {_maxBytes / PageBytes}"), cancel);
        var usedPages = Sql("SELECT page_count - freelist_count FROM pragma_page_count, pragma_freelist_count");
        for (var deleted = 1; deleted > 0 && await QueryNumberAsync(usedPages, cancel) * PageBytes > _maxBytes / 4 * 3;)
        {
            // Rows and overview snapshots grow with the number of regions and systems, and could fill the file within the retention period.
            deleted = await EvictAsync(RecordKinds.Event, 100) is > 0 and var events ? events
                : await EvictAsync(RecordKinds.Rows, 30) is > 0 and var rows ? rows
                : await EvictAsync(RecordKinds.Overview, 10);
        }

        Task<int> EvictAsync(string kind, int count) => ExecuteAsync(
            $"DELETE FROM records WHERE rowid IN (SELECT rowid FROM records WHERE kind = {kind} ORDER BY region, at LIMIT {count})", cancel);
    }

    protected override async Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel)
    {
        if (rows.Count == 0)
        {
            return 0;
        }

        await OpenAsync(cancel);
        cancel.ThrowIfCancellationRequested();
        var values = string.Join(", ", rows[0].Select(_ => "?"));
        return ExecuteForEach($"INSERT INTO {table} VALUES ({values}) {onConflict}", rows);
    }
}
