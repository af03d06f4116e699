using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// A period of which one gateway has received every log entry. It ends at the time of its record. The archive lacks the
/// changes of a time that no such period covers, however many gateways share it.
/// </summary>
internal sealed record ObservedPeriod(DateTimeOffset From)
{
    public const string Kind = "observed";

    /// <summary>The gaps between the archived periods, oldest first; null if a range has none.</summary>
    /// <param name="present">Later records are from a wrong clock.</param>
    public static async Task<List<TimeGap>?> FindGapsAsync(
        RecordReader archive, RecordRange range, DateTimeOffset present, CancellationToken cancel)
    {
        DateTimeOffset? end = null;
        if (range.From is not null)
        {
            var earlier = new RecordRange(Kind, range.Region, null, range.From);
            if (await archive.ScanAsync(earlier, null, cancel).FirstOrDefaultAsync(cancel) is { } last)
            {
                end = DateTimeOffset.FromUnixTimeMilliseconds(last.At);
            }
        }

        List<TimeGap> gaps = [];
        var periods = new RecordRange(Kind, range.Region, range.From, present, OldestFirst: true);
        await foreach (var row in archive.ScanAsync(periods, null, cancel))
        {
            // Another gateway's later record, or a replay of the log, can fill an earlier gap.
            var from = row.Read<ObservedPeriod>().From;
            gaps.RemoveAll(gap => gap.From >= from);
            if (gaps is [.., var newest] && newest.To > from)
            {
                gaps[^1] = newest with { To = from };
            }

            if (end is { } covered && covered < from)
            {
                gaps.Add(new(covered, from));
            }

            end = DateTimeOffset.FromUnixTimeMilliseconds(row.At);
            if (end >= range.To && ListGaps.Within(gaps, range.From, range.To) is null)
            {
                break;
            }
        }

        return ListGaps.Within(gaps, range.From, range.To);
    }
}
