using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>The connection, which opens at the first statement. Each interpolated value of a statement is sent as a parameter.</summary>
internal sealed partial class SqliteArchive
{
    private readonly SqliteConnection _connection;
    private DbTransaction? _transaction;

    public override ValueTask DisposeAsync() => _connection.DisposeAsync();

    protected override async Task<IAsyncDisposable> BeginTransactionAsync(CancellationToken cancel)
    {
        await OpenAsync(cancel);
        return _transaction = await _connection.BeginTransactionAsync(cancel);
    }

    protected override Task CommitAsync(CancellationToken cancel) => _transaction!.CommitAsync(cancel);

    protected override async Task<int> ExecuteAsync(FormattableString sql, CancellationToken cancel)
    {
        await using var command = await CreateCommandAsync(sql, cancel);
        return await command.ExecuteNonQueryAsync(cancel);
    }

    private static int Bind(sqlite3_stmt statement, int position, object value) => value switch
    {
        long number => raw.sqlite3_bind_int64(statement, position, number),
        int number => raw.sqlite3_bind_int(statement, position, number),
        byte[] bytes => raw.sqlite3_bind_blob(statement, position, bytes),
        _ => raw.sqlite3_bind_text(statement, position, (string)value),
    };

    /// <summary>ADO.NET would look up each parameter by name and create a reader, for every row.</summary>
    /// <returns>The number of changed rows.</returns>
    private int ExecuteForEach(string sql, List<object[]> rows)
    {
        var database = _connection.Handle;
        var before = raw.sqlite3_total_changes(database);
        SqliteException.ThrowExceptionForRC(raw.sqlite3_prepare_v2(database, sql, out var statement), database);
        using (statement)
        {
            foreach (var row in rows)
            {
                for (var i = 0; i < row.Length; i++)
                {
                    SqliteException.ThrowExceptionForRC(Bind(statement, i + 1, row[i]), database);
                }

                SqliteException.ThrowExceptionForRC(raw.sqlite3_step(statement), database);
                SqliteException.ThrowExceptionForRC(raw.sqlite3_reset(statement), database);
            }
        }

        return raw.sqlite3_total_changes(database) - before;
    }

    private async Task<List<T>> QueryAsync<T>(FormattableString sql, Func<DbDataReader, T> read, CancellationToken cancel)
    {
        await using var command = await CreateCommandAsync(sql, cancel);
        await using var reader = await command.ExecuteReaderAsync(cancel);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancel))
        {
            rows.Add(read(reader));
        }

        return rows;
    }

    /// <returns>The first column of the first row; 0 if there is no row.</returns>
    private async Task<long> QueryNumberAsync(FormattableString sql, CancellationToken cancel) =>
        (await QueryAsync(sql, row => row.GetInt64(0), cancel)).FirstOrDefault();

    private async Task<DbCommand> CreateCommandAsync(FormattableString sql, CancellationToken cancel)
    {
        await OpenAsync(cancel);
        var command = _connection.CreateCommand();
        var names = new object?[sql.ArgumentCount];
        for (var i = 0; i < names.Length; i++)
        {
            var parameter = command.CreateParameter();
            names[i] = parameter.ParameterName = $"@p{i}";
            parameter.Value = sql.GetArgument(i) ?? DBNull.Value;
            command.Parameters.Add(parameter);
        }

        command.CommandText = string.Format(CultureInfo.InvariantCulture, sql.Format, names);
        return command;
    }

    private async Task OpenAsync(CancellationToken cancel)
    {
        if (_connection.State == ConnectionState.Open)
        {
            return;
        }

        await _connection.OpenAsync(cancel);

        // On macOS, a plain fsync leaves the data in the drive's cache. The setting belongs to the connection.
        await ExecuteAsync($"PRAGMA fullfsync = ON", cancel);
    }
}
