using System.Data.Common;
using System.Text;
using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>
/// Compresses snapshots when space is short. PostgreSQL compresses large values itself. A packed record has another
/// kind, so that an earlier release ignores it after a downgrade.
/// </summary>
internal sealed partial class SqliteArchive
{
    private const string Packed = ".br";

    private static bool IsPackable(string kind) =>
        kind is RecordKinds.Overview or RecordKinds.Picture or RecordKinds.Rows;

    /// <returns>An empty string for a corrupt bundle, which <see cref="RecordCheck"/> then rejects.</returns>
    private static string BodyOf(DbDataReader row)
    {
        if (!row.GetString(0).EndsWith(Packed, StringComparison.Ordinal))
        {
            return row.GetString(4);
        }

        try
        {
            return Encoding.UTF8.GetString(Bundle.Unpack(row.GetFieldValue<byte[]>(4)).Single().Value);
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            return "";
        }
    }

    /// <summary>An update in place would leave the pages half empty.</summary>
    private async Task<bool> PackSnapshotsAsync(CancellationToken cancel)
    {
        var rows = await QueryAsync<object[]>(
            $"""
            DELETE FROM records WHERE rowid IN (
                SELECT rowid FROM records
                    WHERE kind IN ({RecordKinds.Overview}, {RecordKinds.Picture}, {RecordKinds.Rows})
                LIMIT {RecordsPerEviction})
            RETURNING kind || {Packed}, region, at, key, CAST(body AS BLOB)
            """,
            row => [row[0], row[1], row[2], row[3], Bundle.Seal([new("", (byte[])row[4])])],
            cancel);
        ExecuteForEach("INSERT OR IGNORE INTO records VALUES (?, ?, ?, ?, ?)", rows);
        return rows.Count > 0;
    }
}
