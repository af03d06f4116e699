using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using Npgsql;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.PostgreSql;
using Quorate.Gateway.Operations.Archive.Sqlite;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>
/// A connection to the archive that reads the tables of releases up to 0.7.0: <c>series</c>, <c>points</c> and SQLite's
/// <c>readings</c>. It bypasses SQLite's size limit, which would evict history to make room for the conversion.
/// </summary>
internal sealed class OldPointTables(ArchiveOptions options) : IAsyncDisposable
{
    private readonly DbConnection _connection = options.Connection is null
        ? new SqliteConnection(SqliteOf(options.Directory))
        : PostgresOf(options.Connection());

    private bool _hasReadings;

    public bool IsSqlite => _connection is SqliteConnection;

    public async Task OpenAsync(CancellationToken cancel)
    {
        await _connection.OpenAsync(cancel);
        const string Readings = "SELECT 1 FROM sqlite_master WHERE name = 'readings'";
        _hasReadings = IsSqlite && await QueryAsync(Readings, _ => true, cancel) is not [];
    }

    public Task<List<SeriesRow>> SeriesAsync(CancellationToken cancel) => QueryAsync(
        "SELECT id, region, name, text FROM series",
        row => new SeriesRow(row.GetInt64(0), row.GetString(1), row.GetString(2), row.GetString(3)),
        cancel);

    public ValueTask<DbTransaction> BeginAsync(CancellationToken cancel) => _connection.BeginTransactionAsync(cancel);

    /// <summary>Reads and deletes the points of one tier, within a transaction.</summary>
    /// <param name="ids">Of the series, separated by commas.</param>
    /// <param name="corrupt">Receives the rows that cannot be decoded.</param>
    public async Task<List<PointRow>> TakeAsync(int step, string ids, ISet<CorruptRow> corrupt, CancellationToken cancel)
    {
        var rows = Invariant($"FROM points WHERE step = {step} AND series IN ({ids})");
        var points = await QueryAsync(
            $"SELECT series, at, min, max, sum, count, last, last_at {rows}",
            row => new PointRow(
                step, row.GetInt64(0), row.GetInt64(1), row.GetDouble(2), row.GetDouble(3), row.GetDouble(4),
                row.GetInt32(5), row.GetDouble(6), row.GetInt64(7)),
            cancel);
        await ExecuteAsync($"DELETE {rows}", cancel);
        if (_hasReadings && step == PointRow.Tiers[0].Step)
        {
            var readings = $"FROM readings WHERE series IN ({ids})";
            var packed = await QueryAsync($"SELECT series, until, samples {readings}", row => PointsOf(row, corrupt), cancel);
            points.AddRange(packed.SelectMany(each => each));
            await ExecuteAsync($"DELETE {readings}", cancel);
        }

        return points;
    }

    /// <summary>PostgreSQL keeps the space of deleted rows until their partition is dropped.</summary>
    public async Task DropPartitionsAsync(CancellationToken cancel)
    {
        if (IsSqlite)
        {
            return;
        }

        var tiers = string.Join(", ", PointRow.Tiers.Select(tier => Invariant($"'points_{tier.Step}'::regclass")));
        var query = $"SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent IN ({tiers})";
        foreach (var partition in await QueryAsync(query, row => row.GetString(0), cancel))
        {
            await ExecuteAsync($"DROP TABLE IF EXISTS {partition}", cancel);
        }
    }

    /// <param name="sql">Built from constants and numbers only.</param>
    /// <param name="data">The value of <c>@data</c>.</param>
    public async Task ExecuteAsync(string sql, CancellationToken cancel, byte[]? data = null)
    {
        await using var command = _connection.CreateCommand();
        command.CommandText = sql;
        if (data is not null)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = "@data";
            parameter.Value = data;
            command.Parameters.Add(parameter);
        }

        await command.ExecuteNonQueryAsync(cancel);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    /// <summary>A pooled connection would have the size limit.</summary>
    private static string SqliteOf(string directory) =>
        new SqliteConnectionStringBuilder { DataSource = SqliteArchive.FileIn(directory), Pooling = false }.ToString();

    /// <remarks>Inlined into its caller, it would make a gateway without PostgreSQL load Npgsql.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1859", Justification = "See the remarks.")]
    private static DbConnection PostgresOf(string connection) => new NpgsqlConnection(ArchiveContext.WithoutReset(connection));

    private static List<PointRow> PointsOf(DbDataReader row, ISet<CorruptRow> corrupt)
    {
        try
        {
            return [.. Unpack(row.GetInt64(0), row.GetFieldValue<byte[]>(2))];
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            var key = Invariant($"series = {row.GetInt64(0)} AND until = {row.GetInt64(1)}");
            corrupt.Add(new("readings", key, row.GetInt64(1) * 1000));
            return [];
        }
    }

    /// <summary>
    /// A row of <c>readings</c> holds all samples of one series in one write. A sample is its time as a difference from
    /// the last one and its reading's age, both as 7-bit encoded integers, and a flag that says whether a new value follows.
    /// </summary>
    private static IEnumerable<PointRow> Unpack(long series, byte[] samples)
    {
        using var reader = new BinaryReader(new MemoryStream(samples));
        var at = 0L;
        var value = 0.0;
        while (reader.BaseStream.Position < samples.Length)
        {
            at += reader.Read7BitEncodedInt64();
            var readAt = at - reader.Read7BitEncodedInt64();
            var isNew = reader.ReadBoolean();
            if (isNew)
            {
                value = reader.ReadDouble();
            }

            yield return new(PointRow.Tiers[0].Step, series, at, value, value, value, 1, value, readAt);
        }
    }

    private async Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> read, CancellationToken cancel)
    {
        await using var command = _connection.CreateCommand();
        command.CommandText = sql;
        await using var rows = await command.ExecuteReaderAsync(cancel);
        List<T> values = [];
        while (await rows.ReadAsync(cancel))
        {
            values.Add(read(rows));
        }

        return values;
    }
}
