namespace Quorate.Common.Problems;

/// <summary>Recognizes the times that a clock recorded while it was ahead.</summary>
internal static class WrongClock
{
    /// <summary>The clocks of working machines differ by less than this.</summary>
    public static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(5);

    public static bool IsAhead(DateTimeOffset at, DateTimeOffset now) => at - now > MaxSkew;

    public static DateTimeOffset? UnlessAhead(DateTimeOffset? at, DateTimeOffset now) => at - now > MaxSkew ? null : at;

    /// <summary>A sort key with which such a time does not precede everything recent.</summary>
    public static DateTimeOffset PlaceOf(DateTimeOffset at, DateTimeOffset now) =>
        IsAhead(at, now) ? DateTimeOffset.MinValue : at;
}
