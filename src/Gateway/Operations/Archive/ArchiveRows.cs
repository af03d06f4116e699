using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <param name="Id">A hash of region and text: gateways agree on it without asking.</param>
/// <param name="Text">The name with its labels.</param>
internal sealed record SeriesRow(long Id, string Region, string Name, string Text);

/// <param name="Peak">The highest value in the requested period.</param>
internal sealed record SeriesPeak(long Id, string Text, double Peak)
{
    public static SeriesPeak Of(string region, string text, double peak) =>
        new(RecordRow.HashOf($"{region} {text}"), text, peak);
}

/// <summary>The samples of a series within one step.</summary>
/// <param name="Step">Seconds.</param>
/// <param name="At">Seconds since 1970, a multiple of the step.</param>
/// <param name="LastAt">When <paramref name="Last"/> was measured.</param>
internal sealed record PointRow(int Step, long Series, long At, double Min, double Max, double Sum, int Count, double Last, long LastAt)
{
    /// <summary>From the finest on, with the seconds for which each is kept.</summary>
    public static readonly (int Step, long Kept)[] Tiers = [(1, 3600), (10, Day), (60, 30 * Day), (3600, 365 * Day)];

    public const long Day = 86_400;

    /// <summary>The name of a tier in <see cref="ArchiveReach"/>.</summary>
    public static string NameOf(int step) => $"points-{step}s";

    /// <summary>Merges the samples of one series into points.</summary>
    public static IEnumerable<PointRow> Of(int step, long series, IEnumerable<BatchSeries> parts)
    {
        List<PointRow> runs = [];
        foreach (var part in parts)
        {
            for (var next = 0; next < part.Length; next += runs[^1].Count)
            {
                runs.Add(RunOf(step, series, part, next));
            }
        }

        return MergeByTime(runs);
    }

    /// <param name="points">Of one series and tier.</param>
    public static IEnumerable<PointRow> MergeByTime(IEnumerable<PointRow> points)
    {
        var byTime = new Dictionary<long, PointRow>();
        foreach (var point in points)
        {
            byTime[point.At] = byTime.TryGetValue(point.At, out var earlier) ? earlier.Merge(point) : point;
        }

        return byTime.Values;
    }

    /// <summary>
    /// A gateway repeats its last reading of an attached system until the next poll. A reading from before the step
    /// counts only while no gateway has a newer one.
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

    /// <summary>Most values repeat. Equal samples that were read within one step need no merging.</summary>
    private static PointRow RunOf(int step, long series, BatchSeries part, int first)
    {
        var readTimes = part.ReadTimes ?? part.Times;
        var at = part.Times[first] / step * step;
        var value = part.Values[first];
        var last = first;
        while (readTimes[first] >= at && last + 1 < part.Length && Continues(last + 1))
        {
            last++;
        }

        var count = last - first + 1;
        return new(step, series, at, value, value, value * count, count, value, readTimes[last]);

        bool Continues(int index) => part.Values[index] == value
            && part.Times[index] / step * step == at && readTimes[index] >= readTimes[index - 1];
    }
}

/// <summary>A number that only grows: how far a gateway's buffer was written, or the newest fencing token of a cluster.</summary>
internal sealed record PositionRow(string Name, long Value);

/// <summary>What a gateway measured and saw within one interval.</summary>
/// <param name="Number">Milliseconds since 1970, and higher than that of the batch before.</param>
/// <param name="Previous">The number of the batch before; 0: there is none.</param>
internal sealed record ArchiveBatch(long Number, long Previous, List<BatchSeries> Series, List<RecordRow> Records)
{
    /// <summary>The packed form of the series. Releases up to 0.7.0 buffered them in <see cref="Series"/>.</summary>
    public byte[]? Samples { get; init; }
}

/// <param name="Times">Seconds since 1970, one for each value.</param>
internal sealed record BatchSeries(string Region, string Text, List<long> Times, List<double> Values)
{
    /// <summary>When each value was read from an attached system; null if that is its time.</summary>
    public List<long>? ReadTimes { get; init; }

    internal int Length => Math.Min(Times.Count, Values.Count);

    internal int NameLength => Text.Contains('{') ? Text.IndexOf('{') : Text.Length;
}
