namespace Quorate.Core.StateMachine.Kv;

/// <summary>When a key or a cached value expires after a put.</summary>
internal static class ValueExpiry
{
    /// <summary>Reads show an expiry through a <see cref="LeaseCalendar"/>, which is approximate. A time this close means the stored expiry.</summary>
    private const long ToleranceMs = 100;

    /// <param name="atMs">As in <see cref="KvPut.ExpiresAtMs"/>.</param>
    /// <param name="stored">The expiry of the value that is replaced.</param>
    /// <returns>Null if the value does not expire.</returns>
    public static LeaseTime? Of(long? ttlMs, long? atMs, LeaseTime? stored, in ApplyContext context)
    {
        if (ttlMs is not null || atMs is null)
        {
            return ttlMs is { } ttl ? context.Lease.AddMs(ttl) : null;
        }

        var now = context.Time.UnixMs;
        var end = context.Lease.AddMs(Math.Clamp(atMs.Value, now + 1, now + Footprint.YearMs) - now);
        return stored is { } kept && Math.Abs(kept.Ms - end.Ms) <= ToleranceMs ? kept : end;
    }
}
