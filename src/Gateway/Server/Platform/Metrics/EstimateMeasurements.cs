using System.Diagnostics.Metrics;

namespace Quorate.Server.Platform.Metrics;

/// <summary>
/// Passes an <see cref="Estimate"/> through an instrument. A bound has an additional last tag: <see cref="GatedMeter"/>
/// normally omits it from exports, and <see cref="SeriesSampler"/> gives it only to the alert rules.
/// </summary>
internal static class EstimateMeasurements
{
    private const string BoundTag = "quorate.bound";

    public static Measurement<double> ToMeasurement(
        this Estimate estimate, params KeyValuePair<string, object?>[] labels) =>
        estimate.ToExportedMeasurement(exportsBound: false, labels);

    /// <param name="exportsBound">
    /// For a series whose bound can be the best value for a long time. Without it, an external alert on that series
    /// would end or never fire. An unknown value is never exported.
    /// </param>
    public static Measurement<double> ToExportedMeasurement(
        this Estimate estimate, bool exportsBound, params KeyValuePair<string, object?>[] labels)
    {
        if (estimate.IsAtLeast)
        {
            labels = [.. labels, new(BoundTag, exportsBound && !estimate.IsUnknown)];
        }

        return new(estimate.Value, labels);
    }

    /// <summary>The measurements for <c>/metrics</c> and other exporters.</summary>
    public static IEnumerable<Measurement<T>> Exported<T>(IEnumerable<Measurement<T>> measurements)
        where T : struct
    {
        foreach (var each in measurements)
        {
            if (!IsBound(each.Tags))
            {
                yield return each;
            }
            else if (each.Tags[^1].Value is true)
            {
                yield return new Measurement<T>(each.Value, LabelsOf(each.Tags));
            }
        }
    }

    public static bool IsBound(ReadOnlySpan<KeyValuePair<string, object?>> tags) => tags is [.., { Key: BoundTag }];

    public static ReadOnlySpan<KeyValuePair<string, object?>> LabelsOf(
        ReadOnlySpan<KeyValuePair<string, object?>> tags) => IsBound(tags) ? tags[..^1] : tags;
}
