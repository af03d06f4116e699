using System.Data;
using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Quorate.Gateway.Archive;

/// <summary>The connection, which opens at the first statement. Each interpolated value of a statement is sent as a parameter.</summary>
internal abstract partial class ArchiveDatabase(DbConnection connection) : IAsyncDisposable
{
    public ValueTask DisposeAsync() => connection.DisposeAsync();

    public async Task<List<T>> QueryAsync<T>(FormattableString sql, Func<DbDataReader, T> read, CancellationToken cancel)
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

    public async Task<DbTransaction> BeginTransactionAsync(CancellationToken cancel)
    {
        await OpenAsync(cancel);
        return await connection.BeginTransactionAsync(cancel);
    }

    /// <summary>A statement whose text is built at run time, from constants and numbers only. <c>{0}</c> is the first parameter.</summary>
    protected static FormattableString Sql(string text, params object?[] parameters) => FormattableStringFactory.Create(text, parameters);

    /// <returns>The first column of the first row; 0 if there is no row.</returns>
    protected async Task<long> QueryNumberAsync(FormattableString sql, CancellationToken cancel) =>
        (await QueryAsync(sql, row => row.GetInt64(0), cancel)).FirstOrDefault();

    /// <returns>The number of changed rows.</returns>
    protected virtual async Task<int> ExecuteAsync(FormattableString sql, CancellationToken cancel)
    {
        await using var command = await CreateCommandAsync(sql, cancel);
        return await command.ExecuteNonQueryAsync(cancel);
    }

    protected async Task<DbCommand> CreateCommandAsync(FormattableString sql, CancellationToken cancel)
    {
        await OpenAsync(cancel);
        var command = connection.CreateCommand();
        var names = new object?[sql.ArgumentCount];
        for (var i = 0; i < names.Length; i++)
        {
            var parameter = command.CreateParameter();
            names[i] = parameter.ParameterName = $"@p{i}";
            parameter.Value = sql.GetArgument(i);
            command.Parameters.Add(parameter);
        }

        command.CommandText = string.Format(CultureInfo.InvariantCulture, sql.Format, names);
        return command;
    }

    private Task OpenAsync(CancellationToken cancel) => connection.State == ConnectionState.Open ? Task.CompletedTask : connection.OpenAsync(cancel);
}
