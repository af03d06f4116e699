namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The string values, channels and locks of a system. Calls can overlap. A lifetime is in milliseconds.</summary>
internal interface IDataStore
{
    /// <summary>The lifetime of a value that keeps the expiry of its key.</summary>
    const long KeepTtl = -1;

    /// <summary>The limit of one account's requests in flight. Each counts as its arguments plus <see cref="MinWeight"/>.</summary>
    const int MaxWeight = 64 << 20;
    const int MinWeight = 16 << 10;

    /// <returns>Null if the key does not exist. A larger value is cut after one byte more than <paramref name="maxBytes"/>.</returns>
    Task<(byte[] Value, long? TtlMs)?> GetAsync(string key, long maxBytes);

    Task SetAsync(string key, byte[] value, long? ttlMs);

    Task<bool> DeleteAsync(string key);

    /// <param name="expected">Null if the key must not exist.</param>
    Task<bool> SwapAsync(string key, byte[]? expected, byte[] value, long? ttlMs);

    /// <returns>The number of receivers.</returns>
    Task<long> PublishAsync(string channel, byte[] message);

    /// <summary>Only the first step can fail. The subscription ends when the system is detached.</summary>
    IAsyncEnumerable<SystemChannelEvent> SubscribeAsync(string channel, string encoding, CancellationToken cancel);

    /// <returns>The fencing token; null if the lock is held.</returns>
    Task<long?> AcquireAsync(string name, string owner, long ttlMs);

    Task<bool> RenewAsync(string name, string owner, long token, long ttlMs);

    Task<bool> ReleaseAsync(string name, string owner, long token);
}
