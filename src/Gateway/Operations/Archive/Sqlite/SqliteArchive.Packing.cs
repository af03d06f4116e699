using System.Data.Common;
using System.Text;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

/// <summary>
/// Compresses snapshots when space is short. PostgreSQL compresses large values itself. A packed record has another
/// kind, so that an earlier release ignores it after a downgrade.
/// </summary>
internal sealed partial class SqliteArchive
{
    private const string Packed = ".br";

    private static bool IsPackable(string kind) =>
        kind is RecordKinds.Overview or RecordKinds.Picture or RecordKinds.Rows;

    private static string BodyOf(DbDataReader row) => row.GetValue(4) switch
    {
        byte[] packed => Encoding.UTF8.GetString(Bundle.Unpack(packed).Single().Value),
        var text => (string)text,
    };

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
            row => [row[0], row[1], row[2], row[3], Bundle.Pack([new("", (byte[])row[4])])],
            cancel);
        ExecuteForEach("INSERT OR IGNORE INTO records VALUES (?, ?, ?, ?, ?)", rows);
        return rows.Count > 0;
    }
}
