using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Replays a rule over archived points. A point has only the extremes of its interval, so the result is an estimate.</summary>
internal static class RulePreview
{
    /// <summary>One point for 10 seconds, which is a tier of the archive.</summary>
    public const int Points = 360;

    public static readonly TimeSpan Range = TimeSpan.FromHours(1);

    /// <param name="values">The current value of each selected series; NaN if it is unknown.</param>
    public static AlertPreview Of(Threshold threshold, TimeSpan delay, List<double> values, SeriesView? history)
    {
        var known = values.Where(double.IsFinite).ToList();
        var firings = history?.Lines.SelectMany(line => Firings(line.Points, TimeSpan.FromSeconds(history.StepSeconds), threshold, delay)).ToList() ?? [];
        return new AlertPreview(
            values.Count,
            known.Count(threshold.Holds),
            known.Count == 0 ? null : threshold.Comparison[0] == '<' ? known.Min() : known.Max(),
            firings.Count,
            firings.Count == 0 ? null : firings.Max(),
            history);
    }

    private static IEnumerable<DateTimeOffset> Firings(IReadOnlyList<SeriesPoint> points, TimeSpan step, Threshold threshold, TimeSpan delay)
    {
        var (since, until, hasFired) = (DateTimeOffset.MinValue, DateTimeOffset.MinValue, false);
        foreach (var point in points.Where(Holds))
        {
            (since, hasFired) = point.At == until ? (since, hasFired) : (point.At, false);
            until = point.At + step;
            if (!hasFired && until - since >= delay)
            {
                hasFired = true;
                yield return since + delay;
            }
        }

        // One sample can satisfy a short delay. A longer one needs the condition throughout each interval.
        bool Holds(SeriesPoint point) =>
            delay < step ? threshold.Holds(point.Min) || threshold.Holds(point.Max) : threshold.Holds(point.Min) && threshold.Holds(point.Max);
    }
}
