using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>
/// Reads around a corrupt page of a table. The primary key's index still names the rows of that page, so each of them
/// can count as one corrupt row. A query that needs a corrupt page of an index fails.
/// </summary>
internal sealed partial class SqliteArchive
{
    /// <summary>What the operator must do about a failure; an empty string unless the file is corrupt.</summary>
    public static string AdviceFor(Exception failure)
    {
        var isNoDatabase =
            failure.GetBaseException() is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_NOTADB };
        if (!isNoDatabase && !IsCorruptPage(failure))
        {
            return "";
        }

        return " The archive's file is corrupt. Restore it from a backup, or move archive/archive.db* out of the "
            + "gateway's data directory to begin an empty archive. The runbook has the steps under archive_behind.";
    }

    public static bool IsCorruptPage(Exception failure) =>
        failure.GetBaseException() is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_CORRUPT };

    /// <param name="select">Selects the four columns of the key, and then the given column.</param>
    /// <param name="readKey">Reads a row without its content, which the checks of all readers then reject.</param>
    private async Task<List<T>> QueryAroundCorruptPagesAsync<T>(
        string table, string content, Func<string, FormattableString> select, Func<DbDataReader, T> read,
        Func<DbDataReader, T> readKey, CancellationToken cancel)
    {
        try
        {
            return await QueryAsync(select(content), read, cancel);
        }
        catch (SqliteException failure) when (IsCorruptPage(failure))
        {
            Corrupt.Add(CorruptRow.Page);
        }

        List<T> rows = [];
        foreach (var (id, empty) in await QueryAsync(select("rowid"), row => (row.GetInt64(4), readKey(row)), cancel))
        {
            try
            {
                var found = await QueryAsync(Sql($"SELECT * FROM {table} WHERE rowid = {{0}}", id), read, cancel);
                rows.AddRange(found.DefaultIfEmpty(empty));
            }
            catch (SqliteException failure) when (IsCorruptPage(failure))
            {
                rows.Add(empty);
            }
        }

        return rows;
    }
}
