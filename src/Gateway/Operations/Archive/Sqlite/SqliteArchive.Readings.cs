namespace Quorate.Gateway.Archive;

/// <summary>
/// The finest tier of attached systems. Their series are many and mostly repeat a reading, so a row of
/// <c>readings</c> holds all samples of one series in one write. A sample is its time as a difference from the last
/// one and its reading's age, both as 7-bit encoded integers, and a flag that says whether a new value follows.
/// </summary>
internal sealed partial class SqliteArchive
{
    private const string ReadingsTable = """
        CREATE TABLE IF NOT EXISTS readings (series INTEGER NOT NULL, until INTEGER NOT NULL, samples BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS readings_by_series ON readings (series, until);
        """;

    protected override async Task<List<SeriesParts>> PackFinestAsync(List<SeriesParts> series, CancellationToken cancel)
    {
        var isPolled = series.ToLookup(each => each.Parts.All(part => part.ReadTimes is [_, ..]));
        await InsertAsync("readings", [.. isPolled[true].Select(Pack)], "", cancel);
        return [.. isPolled[false]];
    }

    private static object[] Pack(SeriesParts series)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        var at = 0L;
        var value = 0.0;
        foreach (var part in series.Parts)
        {
            for (var i = 0; i < part.Times.Count; i++)
            {
                writer.Write7BitEncodedInt64(part.Times[i] - at);
                at = part.Times[i];
                writer.Write7BitEncodedInt64(at - part.ReadTimes![i]);
                var isNew = part.Values[i] != value;
                value = part.Values[i];
                writer.Write(isNew);
                if (isNew)
                {
                    writer.Write(value);
                }
            }
        }

        return [series.Row.Id, series.Parts.Max(part => part.Times.Max()), bytes.ToArray()];
    }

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
        var sql = Sql($"SELECT series, samples FROM readings WHERE series IN ({ids}) AND until >= {{0}}", from);
        var rows = await QueryAsync(sql, row => Unpack(row.GetInt64(0), row.GetFieldValue<byte[]>(1)), cancel);
        return rows.SelectMany(points => points);
    }
}
