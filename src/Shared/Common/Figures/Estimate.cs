namespace Quorate.Common.Figures;

/// <summary>An age or a lag that is measured, has only a lower bound, or is unknown.</summary>
/// <remarks>
/// A bound is not a measurement. It can prove that a threshold is exceeded, but not that a problem has ended. It is
/// worded as "more than", and is not archived as a series. An unknown value is the lower bound 0.
/// </remarks>
internal readonly record struct Estimate(double Value, bool IsAtLeast = false)
{
    public static readonly Estimate Unknown = new(0, IsAtLeast: true);

    public bool IsUnknown => IsAtLeast && Value <= 0;

    /// <summary>Null unless the value is measured.</summary>
    public double? Measured => IsAtLeast ? null : Value;

    /// <summary>The words before the value in an English sentence.</summary>
    public string Qualifier => IsAtLeast ? "more than " : "";

    public static Estimate Of(double? measured) => measured is { } value ? new(value) : Unknown;

    /// <summary>One bound makes the maximum a bound, because its true value can exceed all others.</summary>
    public static Estimate Max(IEnumerable<Estimate> estimates)
    {
        Estimate max = default;
        foreach (var each in estimates)
        {
            max = new(Math.Max(max.Value, each.Value), max.IsAtLeast || each.IsAtLeast);
        }

        return max;
    }
}
