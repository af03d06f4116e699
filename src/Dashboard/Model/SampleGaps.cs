namespace Quorate.Dashboard.Model;

/// <summary>Finds the periods for which a line has no samples at all, for example because the gateway was paused or the browser was disconnected.</summary>
internal static class SampleGaps
{
    /// <summary>One missing sample doubles the interval. Jitter stays below this factor.</summary>
    private const double Factor = 1.9;

    /// <summary>A busy gateway or browser can skip a few one-second samples.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(4);

    /// <param name="samples">Oldest first. Older samples can be further apart than newer ones, so each interval is compared with the one before it.</param>
    public static List<TimeGap> Of(IReadOnlyList<Sample> samples)
    {
        var gaps = new List<TimeGap>();
        var usual = samples.Count > 2 ? samples[2].At - samples[1].At : TimeSpan.FromDays(1000);
        for (var i = 1; i < samples.Count; i++)
        {
            var interval = samples[i].At - samples[i - 1].At;
            if (interval > Shortest && interval > usual * Factor)
            {
                gaps.Add(new TimeGap(samples[i - 1].At, samples[i].At));
            }
            else
            {
                usual = interval;
            }
        }

        return gaps;
    }

    /// <summary>The samples with an empty one in each gap, which interrupts a line.</summary>
    public static IEnumerable<Sample> Interrupted(IReadOnlyList<Sample> samples)
    {
        var ends = Of(samples).Select(gap => gap.To).ToHashSet();
        return ends.Count == 0 ? samples : samples.SelectMany<Sample, Sample>(sample => ends.Contains(sample.At) ? [new(sample.At, null), sample] : [sample]);
    }
}
