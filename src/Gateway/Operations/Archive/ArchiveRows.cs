using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

/// <param name="Id">A hash of region and text: gateways agree on it without asking.</param>
/// <param name="Text">The name with its labels.</param>
internal sealed record SeriesRow(long Id, string Region, string Name, string Text);

/// <summary>The samples of one series in several batches.</summary>
internal sealed record SeriesParts(SeriesRow Row, IEnumerable<BatchSeries> Parts);

/// <param name="Peak">The highest value in the requested period.</param>
internal sealed record SeriesPeak(long Id, string Text, double Peak);

/// <summary>The samples of a series within one step.</summary>
/// <param name="Step">Seconds.</param>
/// <param name="At">Seconds since 1970, a multiple of the step.</param>
/// <param name="LastAt">When <paramref name="Last"/> was measured.</param>
internal sealed record PointRow(int Step, long Series, long At, double Min, double Max, double Sum, int Count, double Last, long LastAt)
{
    /// <summary>From the finest on, with the seconds for which each is kept.</summary>
    public static readonly (int Step, long Kept)[] Tiers = [(1, 3600), (10, Day), (60, 30 * Day), (3600, 365 * Day)];

    public const long Day = 86_400;

    /// <summary>Merges the samples of one series into points.</summary>
    public static IEnumerable<PointRow> Of(int step, long series, IEnumerable<BatchSeries> parts)
    {
        var byTime = new Dictionary<long, PointRow>();
        foreach (var part in parts)
        {
            for (var i = 0; i < Math.Min(part.Times.Count, part.Values.Count); i++)
            {
                var at = part.Times[i];
                var value = part.Values[i];
                var readAt = part.ReadTimes?[i] ?? at;
                var point = new PointRow(step, series, at / step * step, value, value, value, 1, value, readAt);
                byTime[point.At] = byTime.TryGetValue(point.At, out var earlier) ? earlier.Merge(point) : point;
            }
        }

        return byTime.Values;
    }

    /// <summary>
    /// A gateway repeats its last reading of an attached system until the next poll. A reading from before the step
    /// counts only while no gateway has a newer one. <see cref="ArchiveDatabase"/> has the same rule in SQL.
    /// </summary>
    public PointRow Merge(PointRow other)
    {
        var newer = other.LastAt >= LastAt ? other : this;
        if (Math.Min(LastAt, other.LastAt) < At)
        {
            return newer with { At = At };
        }

        return newer with
        {
            At = At,
            Min = Math.Min(Min, other.Min),
            Max = Math.Max(Max, other.Max),
            Sum = Sum + other.Sum,
            Count = Count + other.Count,
        };
    }
}

/// <summary>A number that only grows: how far a gateway's buffer was written, or the newest fencing token of a cluster.</summary>
internal sealed record PositionRow(string Name, long Value);

/// <summary>What a gateway measured and saw within one interval.</summary>
/// <param name="Number">Milliseconds since 1970, and higher than that of the batch before.</param>
/// <param name="Previous">The number of the batch before; 0: there is none.</param>
internal sealed record ArchiveBatch(long Number, long Previous, List<BatchSeries> Series, List<RecordRow> Records);

/// <param name="Times">Seconds since 1970, one for each value.</param>
internal sealed record BatchSeries(string Region, string Text, List<long> Times, List<double> Values)
{
    /// <summary>When each value was read from an attached system; null if that is its time.</summary>
    public List<long>? ReadTimes { get; init; }

    public SeriesRow ToRow() => new(RecordRow.HashOf($"{Region} {Text}"), Region, Text.Split('{')[0], Text);

    public bool IsOf(string metric) =>
        Text.StartsWith(metric, StringComparison.Ordinal) && Text.AsSpan(metric.Length) is [] or ['{', ..];
}
