using Microsoft.Data.Sqlite;
using Npgsql;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>An archive of the region "eu", without a gateway.</summary>
internal sealed class TestArchive : IDisposable
{
    /// <summary>A running time that is as long as any step of the clock.</summary>
    public static readonly TimeSpan Ages = TimeSpan.FromDays(36_500);

    private readonly TempDirectory _directory = new();
    private readonly long _maxBytes;
    private long _number;

    /// <param name="connection">Empty for SQLite.</param>
    public TestArchive(string connection = "", long maxBytes = 1 << 30)
    {
        Options = new(true, _directory.Path, connection.Length == 0 ? null : () => connection, 0, default, 30, false);
        _maxBytes = maxBytes;
        Store = new(Options with { MaxBytes = maxBytes }, Clock);
    }

    public SettableClock Clock { get; } = new() { Now = new(2025, 3, 4, 0, 0, 0, TimeSpan.Zero) };

    public long Second => Clock.Now.ToUnixTimeSeconds();

    public ArchiveOptions Options { get; }

    public ArchiveStore Store { get; private set; }

    /// <returns>The first value of the result, or 0.</returns>
    public static async Task<long> SqlAsync(ArchiveOptions options, string sql)
    {
        await using System.Data.Common.DbConnection connection = options.Connection is null
            ? new SqliteConnection($"Data Source={Path.Combine(options.Directory, "archive.db")};Pooling=false")
            : new NpgsqlConnection(options.Connection());
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync() as long? ?? 0;
    }

    /// <summary>The next use migrates the archive, as the start of a gateway does.</summary>
    public void Reopen()
    {
        Store.Dispose();
        Store = new(Options with { MaxBytes = _maxBytes }, Clock);
    }

    public Task<long> SqlAsync(string sql) => SqlAsync(Options, sql);

    public Task<T> ReadAsync<T>(Func<ArchiveDatabase, Task<T>> read) =>
        Store.UseAsync((database, _) => read(database), Eventually.Deadline, default);

    public Task UseAsync(Func<ArchiveDatabase, Task> use) => ReadAsync(async database =>
    {
        await use(database);
        return true;
    });

    public Task AppendAsync(List<BatchSeries> series, List<RecordRow>? records = null, string gateway = "a")
    {
        var number = Clock.Now.ToUnixTimeMilliseconds() + Interlocked.Increment(ref _number);
        return UseAsync(
            database => database.AppendAsync(gateway, null, _ => [new(number, 0, series, records ?? [])], default));
    }

    public Task RollUpAsync(int limit = 100) => UseAsync(database => database.RollUpAsync(limit, default));

    public Task<List<PointRow>> PointsAsync(int step, string metric = "depth") => ReadAsync(async database =>
    {
        var series = await database.SeriesAsync(metric, "eu", 0, int.MaxValue, default);
        return await database.PointsAsync(step, metric, "eu", series, 0, int.MaxValue, default);
    });

    public Task<SeriesView> ChartAsync(DateTimeOffset from, DateTimeOffset to)
    {
        var query = new SeriesQuery(SeriesSelector.Parse("depth")!, from, to, 300);
        return ReadAsync(database => query.ReadAsync(database, "eu", Rights.All, Clock.Now, default));
    }

    public void Dispose()
    {
        Store.Dispose();
        _directory.Dispose();
    }
}
