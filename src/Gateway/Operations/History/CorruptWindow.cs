using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Archive.Blocks;

namespace Quorate.Gateway.Operations.History;

/// <summary>The part of a chart's range that a corrupt block covers.</summary>
/// <param name="From">In Unix seconds, inclusive.</param>
/// <param name="To">In Unix seconds, exclusive.</param>
internal sealed record CorruptWindow(int Tier, long From, long To)
{
    public TimeGap Period => new(DateTimeOffset.FromUnixTimeSeconds(From), DateTimeOffset.FromUnixTimeSeconds(To));

    /// <summary>The windows of one metric and tier that the database has skipped so far.</summary>
    public static IEnumerable<CorruptWindow> Of(
        ArchiveDatabase database, string region, string metric, int tier, long from, long to)
    {
        var hash = BlockRow.MetricOf(region, metric);
        var starts = database.Corrupt.Where(row => row.Step == tier && row.Metric == hash)
            .Select(row => row.AtMs / 1000);
        return starts.Select(
            at => new CorruptWindow(tier, Math.Max(at, from), Math.Min(at + BlockRow.WindowOf(tier), to)));
    }

    /// <summary>Sorts gaps, and joins those that overlap.</summary>
    public static List<TimeGap> Merge(List<TimeGap> gaps)
    {
        List<TimeGap> merged = [];
        foreach (var gap in gaps.OrderBy(gap => gap.From))
        {
            if (merged is not [.., var last] || last.To < gap.From)
            {
                merged.Add(gap);
            }
            else if (last.To < gap.To)
            {
                merged[^1] = last with { To = gap.To };
            }
        }

        return merged;
    }

    /// <summary>The starts of the tier's intervals.</summary>
    public IEnumerable<long> Starts()
    {
        for (var at = From; at < To; at += Tier)
        {
            yield return at;
        }
    }

    /// <summary>Other blocks of the window, and pending batches, can have some of its intervals.</summary>
    public IEnumerable<TimeGap> GapsBetween(IEnumerable<PointRow> points) =>
        from at in Starts().Except(points.Select(point => point.At))
        let end = Math.Min(at + Tier, To)
        select new TimeGap(DateTimeOffset.FromUnixTimeSeconds(at), DateTimeOffset.FromUnixTimeSeconds(end));
}
