using System.Text;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive.Sqlite;

/// <summary>Fits inserts into the size limit. A row that always failed would block all later batches.</summary>
internal sealed partial class SqliteArchive
{
    private static long BytesOf(object value) => value switch
    {
        string text => Encoding.UTF8.GetByteCount(text),
        byte[] bytes => bytes.Length,
        _ => sizeof(long),
    };

    /// <summary>A slice exceeds <see cref="SliceBytes"/> only if it is a single row.</summary>
    private IEnumerable<(List<object[]> Rows, long Bytes)> Slices(List<object[]> rows)
    {
        List<object[]> slice = [];
        var total = 0L;
        foreach (var row in rows)
        {
            var bytes = row.Sum(BytesOf);
            if (slice.Count > 0 && total + bytes > SliceBytes)
            {
                yield return (slice, total);
                slice = [];
                total = 0;
            }

            slice.Add(row);
            total += bytes;
        }

        yield return (slice, total);
    }

    /// <returns>The row, or the records of a gap that replace it.</returns>
    private async Task<List<object[]>> AdmitLargeRowAsync(
        string table, object[] row, long bytes, CancellationToken cancel)
    {
        if (table != "records" || row[0] is RecordKinds.Audit)
        {
            await EvictAsync(bytes, cancel);
            return [row];
        }

        var fits = await TryEvictForAsync(bytes, cancel);
        if (fits)
        {
            return [row];
        }

        var dropped = CodedMessage.Of("archive.record_too_large", ("kind", row[0]), ("bytes", bytes));
        var gap = ArchiveIntake.Gap((string)row[1], DateTimeOffset.FromUnixTimeMilliseconds((long)row[2]), dropped);
        await BoundTransactionAsync(cancel);
        return [.. gap.Select(ValuesOf)];
    }

    /// <summary>One record may displace at most half of the space that audit records leave.</summary>
    private async Task<bool> TryEvictForAsync(long bytes, CancellationToken cancel)
    {
        // The sum scans all audit records, which is too slow for records that displace little.
        if (bytes > _maxBytes / 16)
        {
            var audit = await QueryNumberAsync(
                $"SELECT coalesce(sum(octet_length(body)), 0) FROM records WHERE kind = {RecordKinds.Audit}", cancel);
            if (bytes > (_maxBytes - audit) / 2)
            {
                return false;
            }
        }

        await EvictAsync(bytes, cancel);

        // After the limit was lowered, the file has more pages than the limit.
        var capacity = await QueryNumberAsync($"PRAGMA max_page_count", cancel) * PageBytes;
        return await UsedBytesAsync(cancel) + bytes + SliceBytes <= capacity;
    }
}
