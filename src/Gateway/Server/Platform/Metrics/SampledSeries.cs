namespace Quorate.Server.Platform.Metrics;

/// <summary>A series that <see cref="SeriesSampler"/> has read in the current or the previous round.</summary>
internal sealed class SampledSeries(SeriesSelector selector, KeyValuePair<string, object?>[] labels)
{
    public SeriesSelector Selector => selector;

    /// <summary>The last measurement. That of a counter is its total.</summary>
    public double Value { get; set; } = double.NaN;

    public long Round { get; set; }

    /// <summary>The series that was read after this one.</summary>
    public SampledSeries? Next { get; set; }

    public bool Is(string name, ReadOnlySpan<KeyValuePair<string, object?>> measured)
    {
        var isSame = name == selector.Name && measured.Length == labels.Length;
        for (var i = 0; isSame && i < labels.Length; i++)
        {
            isSame = Equals(measured[i].Value, labels[i].Value);
        }

        return isSame;
    }
}
