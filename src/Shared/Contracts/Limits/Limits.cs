namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Limits = Api + "/limits";

    public static string Limit(string name) => $"{Limits}/{Segment(name)}";
}

/// <summary>A rate limit, and what counts against it now.</summary>
/// <param name="Permits">That may be used in any window, whoever asks at whichever gateway.</param>
/// <param name="WindowMs">The window's length.</param>
/// <param name="Used">Permits used in the last window, those of all keys together.</param>
/// <param name="Held">Permits that gateways hold for their callers.</param>
/// <param name="Keys">Keys with permits of their own of which something counts.</param>
public sealed record LimitView(string Name, int Permits, long WindowMs, long Used, long Held, int Keys) : RegionalItem;

/// <param name="Permits">That may be used in any window: 1 to 1,000,000,000.</param>
/// <param name="WindowMs">1000 to 86,400,000.</param>
/// <example>{ "permits": 100, "windowMs": 60000 }</example>
public sealed record PutLimitRequest(int Permits, long WindowMs);

/// <param name="Created">False: the limit was there, and has other settings from now on.</param>
public sealed record PutLimitResponse(string Name, int Permits, long WindowMs, bool Created);

public sealed record DeleteLimitResponse(string Name);

/// <param name="Permits">How many are needed, all or none: 1 (default) to what the limit has.</param>
/// <param name="WaitMs">How long to wait for them: 0 (default) to 600,000. Those who wait at a gateway are served in order.</param>
/// <param name="Key">Whose permits, such as a user or an address: each key has all that the limit allows. Absent: all callers share them. 1 to 512 bytes of UTF-8.</param>
/// <example>{ "permits": 1, "waitMs": 0, "key": "tenant-7" }</example>
public sealed record AcquirePermitsRequest(int? Permits = null, long? WaitMs = null, string? Key = null) : IWaitingRequest;

/// <param name="Granted">Permits that were granted, as many as were asked for.</param>
/// <param name="Remaining">Permits left for everybody, as far as this gateway knows.</param>
/// <param name="RetryAfterMs">About when the next will be free; 0: some are left.</param>
public sealed record AcquirePermitsResponse(int Granted, long Remaining, long RetryAfterMs);
