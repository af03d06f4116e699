using Microsoft.Data.Sqlite;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>The archive of one gateway, in a file of its data directory.</summary>
internal sealed partial class SqliteArchive : ArchiveDatabase
{
    private const long PageBytes = 4096;

    /// <summary>Records that the tables exist. Every stored file has it under this name.</summary>
    private const string Migrations =
        "CREATE TABLE IF NOT EXISTS __EFMigrationsHistory (MigrationId varchar(150) NOT NULL PRIMARY KEY, ProductVersion varchar(32) NOT NULL)";

    /// <summary><c>series</c> and <c>points</c> stay empty. Version 0.9.0 queries them after a downgrade.</summary>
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

    private const string BlocksTable = """
        CREATE TABLE IF NOT EXISTS blocks (
            step INTEGER, at INTEGER, metric INTEGER, part INTEGER, data BLOB NOT NULL,
                PRIMARY KEY (step, at, metric, part));
        """;

    private readonly string _directory;
    private readonly long _maxBytes;
    private readonly TimeProvider _time;

    public SqliteArchive(string directory, long maxBytes, TimeProvider time)
    {
        (_directory, _maxBytes) = (directory, maxBytes);
        _time = time;
        _connection = ConnectionTo(directory);
    }

    public static string FileIn(string directory) => Path.Combine(directory, "archive.db");

    /// <summary>Pooled connections keep the file open, and Windows cannot move or delete an open file.</summary>
    public static void ClosePool(string directory)
    {
        using var connection = ConnectionTo(directory);
        SqliteConnection.ClearPool(connection);
    }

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

        await ExecuteAsync(Sql(BlocksTable), cancel);
        await CommitAsync(cancel);
    }

    /// <summary>A pooled connection keeps using a file that an operator has moved away.</summary>
    public override void Recover(Exception failure)
    {
        if (IsCorruptPage(failure))
        {
            Corrupt.Add(CorruptRow.Page);
        }

        ClosePool(_directory);
    }

    protected override Task DeleteRecordsAsync(long beforeMs, CancellationToken cancel) =>
        ExecuteAsync($"DELETE FROM records WHERE at < {beforeMs}", cancel);

    protected override async Task<int> InsertAsync(string table, List<object[]> rows, string onConflict, CancellationToken cancel)
    {
        if (rows.Count == 0)
        {
            return 0;
        }

        await OpenAsync(cancel);
        cancel.ThrowIfCancellationRequested();
        var values = string.Join(", ", rows[0].Select(_ => "?"));
        var insert = $"INSERT INTO {table} VALUES ({values}) {onConflict}";
        var changed = 0;
        var isFirst = true;

        // One batch can be larger than the free space.
        foreach (var (slice, bytes) in Slices(rows))
        {
            var admitted = slice;
            if (bytes > SliceBytes)
            {
                admitted = await AdmitLargeRowAsync(table, slice[0], bytes, cancel);
            }
            else if (!isFirst)
            {
                await BoundTransactionAsync(cancel);
            }

            changed += ExecuteForEach(insert, admitted);
            isFirst = false;
        }

        return changed;
    }

    private static SqliteConnection ConnectionTo(string directory) =>
        new(new SqliteConnectionStringBuilder { DataSource = FileIn(directory) }.ToString());
}
