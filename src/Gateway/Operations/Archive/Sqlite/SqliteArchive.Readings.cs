using System.Data.Common;

namespace Quorate.Gateway.Archive;

/// <summary>
/// Reads the finest tier of attached systems as version 0.7.0 wrote it. A row of
/// <c>readings</c> holds all samples of one series in one write. A sample is its time as a difference from the last
/// one and its reading's age, both as 7-bit encoded integers, and a flag that says whether a new value follows.
/// </summary>
internal sealed partial class SqliteArchive
{
    private const string ReadingsTable = """
        CREATE TABLE IF NOT EXISTS readings (series INTEGER NOT NULL, until INTEGER NOT NULL, samples BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS readings_by_series ON readings (series, until);
        """;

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

    /// <param name="ids">Of the series, separated by commas.</param>
    private async Task<IEnumerable<PointRow>> ReadingsAsync(string ids, long from, CancellationToken cancel)
    {
        var sql = Sql($"SELECT series, samples, until FROM readings WHERE series IN ({ids}) AND until >= {{0}}", from);
        var rows = await QueryAsync(sql, PointsOf, cancel);
        return rows.SelectMany(points => points);
    }

    private List<PointRow> PointsOf(DbDataReader row)
    {
        try
        {
            return [.. Unpack(row.GetInt64(0), row.GetFieldValue<byte[]>(1))];
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            var key = FormattableString.Invariant($"series = {row.GetInt64(0)} AND until = {row.GetInt64(2)}");
            Corrupt.Add(new("readings", key, row.GetInt64(2) * 1000));
            return [];
        }
    }
}
