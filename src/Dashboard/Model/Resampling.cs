namespace Quorate.Dashboard.Model;

public static class Resampling
{
    /// <summary>Points of a line, so that a chart can be read and sent.</summary>
    private const int Points = 100;

    /// <summary>So much time for one point that the samples become about a hundred: a multiple of three seconds, which stays while time passes.</summary>
    public static TimeSpan StepOf(IReadOnlyList<MetricsSample> samples)
    {
        var seconds = samples.Count == 0 ? 0 : (samples[^1].At - samples[0].At).TotalSeconds / Points;
        return TimeSpan.FromSeconds(new[] { 3, 12 }.FirstOrDefault(step => step >= seconds, 36));
    }

    /// <summary>
    /// The highest value of each interval, so that a short peak stays visible. The intervals are aligned, so that a
    /// point keeps its place while new ones arrive.
    /// </summary>
    public static IReadOnlyList<Sample> Highest(IReadOnlyList<Sample> samples, TimeSpan step) =>
    [
        .. samples
            .GroupBy(sample => sample.At.UtcTicks / step.Ticks)
            .Select(group => new Sample(new(group.Key * step.Ticks, TimeSpan.Zero), group.Max(sample => sample.Value))),
    ];
}
