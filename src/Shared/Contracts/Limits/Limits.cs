using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Limits = Api + "/limits";

    public static string Limit(string name) => $"{Limits}/{Segment(name)}";
}

/// <summary>A rate limit and its current usage.</summary>
/// <param name="Permits">The permits allowed in any window, across all callers and gateways.</param>
/// <param name="WindowMs">The window length in milliseconds.</param>
/// <param name="Used">The permits used in the last window, summed over all keys.</param>
/// <param name="Held">The permits that gateways have reserved for their callers.</param>
/// <param name="Keys">The number of keys that currently have usage counted against their own allowance.</param>
public sealed record LimitView(string Name, int Permits, long WindowMs, long Used, long Held, int Keys) : RegionalItem
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Permits">The permits allowed in any window: 1 to 1,000,000,000.</param>
/// <param name="WindowMs">The window length in milliseconds: 1,000 to 86,400,000.</param>
/// <example>{ "permits": 100, "windowMs": 60000 }</example>
public sealed record PutLimitRequest(int Permits, long WindowMs);

/// <param name="Created">True if the limit is new; false if an existing limit was updated.</param>
public sealed record PutLimitResponse(string Name, int Permits, long WindowMs, bool Created)
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

public sealed record DeleteLimitResponse(string Name);

/// <param name="Permits">The number of permits to acquire, all or none: from 1 (default) to the limit's total.</param>
/// <param name="WaitMs">Milliseconds to wait for the permits: 0 (default) to 600,000. Each gateway serves its waiters in arrival order.</param>
/// <param name="Key">
/// Applies the limit separately per key, such as a user or an address. If omitted, all callers share the permits. 1 to 512 bytes of UTF-8.
/// </param>
/// <example>{ "permits": 1, "waitMs": 0, "key": "tenant-7" }</example>
public sealed record AcquirePermitsRequest(int? Permits = null, long? WaitMs = null, string? Key = null) : IWaitingRequest;

/// <param name="Granted">The number of permits granted, which equals the number requested.</param>
/// <param name="Remaining">This gateway's estimate of the permits left for all callers.</param>
/// <param name="RetryAfterMs">Approximate milliseconds until the next permit is available; 0 if permits remain.</param>
public sealed record AcquirePermitsResponse(int Granted, long Remaining, long RetryAfterMs);
