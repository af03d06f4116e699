using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.History;

/// <summary>Explains why a chart has no data, or has data for only part of the recorded time.</summary>
internal static class SeriesAbsence
{
    /// <summary>The ends of a range, and the time until the archive has a batch, do not count as missing data.</summary>
    private const int SlackSeconds = 30;

    /// <summary>Most series of queues, locks and problems stay at zero.</summary>
    public static bool IsIdle(SeriesSelector series, double peak) =>
        peak == 0 && series.Labels.Keys.Any(label => label is "queue" or "lock" or "kind");

    /// <summary>Time whose samples are still in this gateway's buffer is no gap.</summary>
    public static SeriesView WithDelay(SeriesView view, DateTimeOffset? delayedSince)
    {
        // Without a gap, another gateway has recorded that time.
        if (delayedSince is not { } since || !view.Gaps.Any(gap => gap.To > since))
        {
            return view;
        }

        // The last sample of a batch is a little older than the batch.
        var earlier = view.Gaps.Where(gap => gap.From < since.AddSeconds(-2));
        var gaps = earlier.Select(gap => gap.To > since ? gap with { To = since } : gap);
        return view with { DelayedSince = since, Gaps = [.. gaps] };
    }

    public static SeriesView Explain(SeriesView view, SeriesSelector selector, SeriesSampler sampler, Rights rights)
    {
        if (view.Absence == SeriesAbsences.Idle)
        {
            return view;
        }

        var recorded = (view.To - view.From).TotalSeconds - view.Gaps.Sum(gap => (gap.To - gap.From).TotalSeconds);
        var covered = view.Lines.SelectMany(line => line.Points).DistinctBy(point => point.At).Count() * view.StepSeconds;
        if (covered > 0)
        {
            recorded -= (view.To - view.DelayedSince)?.TotalSeconds ?? 0;
            var isPartial = sampler.IsPerObject(selector.Name) && covered + SlackSeconds + (2 * view.StepSeconds) < recorded;
            return view with { Absence = isPartial ? SeriesAbsences.Partial : null };
        }

        var tracked = sampler.Tracked.Where(sample => selector.Matches(sample.Series) && rights.Sees(sample.Series)).ToList();

        // Only where the archive cannot tell does the present value stand for the past.
        var seemsIdle = view.Absence is null && tracked.TrueForAll(sample => IsIdle(sample.Series, sample.Value));

        // The object may have been recorded before the range, so "not yet" is only certain to apply to the present.
        var isPast = view.DelayedSince is null && view.To < sampler.Now.AddSeconds(-SlackSeconds);
        var wasAbsent = isPast && view.Absence == SeriesAbsences.NotYetRecorded;
        return view with
        {
            Absence = sampler.Catalog.WhyImpossible(selector, sampler.Latest) is not null ? SeriesAbsences.UnknownSeries
                : recorded <= 0 ? SeriesAbsences.NotRecorded
                : tracked.Count > 0 && seemsIdle ? SeriesAbsences.Idle
                : tracked.Count > 0 && wasAbsent ? SeriesAbsences.NoSeries
                : tracked.Count > 0 ? SeriesAbsences.NotYetRecorded
                : sampler.Current(selector).Any(sample => !sample.IsAtLeast && rights.Sees(sample.Series))
                    ? SeriesAbsences.NotTracked
                : SeriesAbsences.NoSeries,
        };
    }
}
