namespace Quorate.Cli;

/// <summary>Changes a key's value, and keeps its TTL and session unless told otherwise. The API replaces all three, so this is a compare-and-swap.</summary>
/// <param name="Ttl">The new TTL. Null keeps the remaining one.</param>
internal sealed record KeyWriter(QuorateClient Client, string Key, string? Reason, TimeSpan? Ttl = null, bool DropsTtl = false, bool DropsSession = false)
{
    private const int MaxAttempts = 100;

    /// <summary>After this many conflicts, a key with nothing to keep is written unconditionally, so that busy keys stay writable.</summary>
    private const int MaxAttemptsWithNothingToKeep = 5;

    /// <param name="ifRevision">The revision that the key must have. Null retries when another client writes first.</param>
    /// <returns>The response, and whether the key still expires or ends with a session because it did before.</returns>
    public async Task<(PutKeyResponse Written, bool KeptLifetime)> WriteAsync(JsonElement? value, long? ifRevision, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var current = ifRevision == 0 ? null : await ReadAsync(stop);
            var keptTtlMs = Ttl is null && !DropsTtl && current?.ExpiresInMs is { } left ? Math.Max(1, left) : (long?)null;
            var keptSession = DropsSession ? null : current?.SessionId;
            var keeps = keptTtlMs is not null || keptSession is not null;
            var expected = ifRevision ?? (keeps || attempt <= MaxAttemptsWithNothingToKeep ? current?.Revision ?? 0 : (long?)null);
            try
            {
                return (await Client.PutKeyAsync(Key, value, expected, (long?)Ttl?.TotalMilliseconds ?? keptTtlMs, Reason, keptSession, stop), keeps);
            }
            catch (QuorateException error)
                when (ifRevision is null && attempt < MaxAttempts && error.Code is ErrorCodes.RevisionMismatch or ErrorCodes.SessionNotFound)
            {
                // The key changed or ended after it was read.
            }
        }
    }

    private async Task<KeyView?> ReadAsync(CancellationToken stop)
    {
        try
        {
            return await Client.GetKeyAsync(Key, stop);
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.KeyNotFound)
        {
            return null;
        }
    }
}
