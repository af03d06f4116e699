namespace Quorate.Extensions;

/// <summary>A rate limit that all replicas share. Its first use creates it in the cluster, or changes it to these figures.</summary>
/// <param name="Permits">That may be used in any window: 1 to 1,000,000,000.</param>
/// <param name="Window">A second to a day.</param>
public sealed record QuorateRateLimit(string Name, int Permits, TimeSpan Window)
{
    /// <summary>How long <c>AcquireAsync</c> waits for permits: 0 (default) to 10 minutes.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>How much longer than <see cref="Wait"/> Quorate may take before it counts as unavailable; default 5 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether everything is let through while Quorate is unavailable; by default nothing is.</summary>
    public bool AllowWhenUnavailable { get; init; }

    internal QuorateRateLimit Validated()
    {
        ArgumentException.ThrowIfNullOrEmpty(Name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Permits);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Permits, 1_000_000_000);
        ArgumentOutOfRangeException.ThrowIfLessThan(Window, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Window, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(Wait, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Wait, TimeSpan.FromMinutes(10));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Timeout, TimeSpan.Zero);
        return this with { Name = Calls.Name(Name) };
    }
}
