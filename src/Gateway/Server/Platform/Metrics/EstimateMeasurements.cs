using System.Diagnostics.Metrics;

namespace Quorate.Gateway.Metrics;

/// <summary>
/// Passes an <see cref="Estimate"/> through an instrument. A bound has an additional last tag: <see cref="GatedMeter"/>
/// omits it from exports, and <see cref="SeriesSampler"/> gives it only to the alert rules.
/// </summary>
internal static class EstimateMeasurements
{
    private const string BoundTag = "quorate.bound";

    public static Measurement<double> ToMeasurement(
        this Estimate estimate, params KeyValuePair<string, object?>[] labels)
    {
        if (estimate.IsAtLeast)
        {
            labels = [.. labels, new(BoundTag, true)];
        }

        return new(estimate.Value, labels);
    }

    public static bool IsBound(ReadOnlySpan<KeyValuePair<string, object?>> tags) => tags is [.., { Key: BoundTag }];

    public static ReadOnlySpan<KeyValuePair<string, object?>> LabelsOf(
        ReadOnlySpan<KeyValuePair<string, object?>> tags) => IsBound(tags) ? tags[..^1] : tags;
}
