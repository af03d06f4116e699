using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Values are plain string keys, and channels are plain channels, so applications share them with the gateway's callers.</summary>
/// <remarks>Locks use the scripts of the client's <c>RedisSyncBackend</c>. STRLEN fails for a key of another type, before a script has written.</remarks>
internal sealed class RedisDataStore(RedisDataPath path) : IDataStore
{
    /// <summary>Holds the last fencing token. In a cluster, each hash slot has such a key.</summary>
    private const string TokenKey = "quorate:fencing-token";

    /// <summary>ARGV: the last byte to read.</summary>
    private const string Get = "local ttl = redis.call('PTTL', KEYS[1]) return ttl ~= -2 and {redis.call('GETRANGE', KEYS[1], 0, ARGV[1]), ttl}";

    /// <summary>ARGV: the value, and its TTL. The TTL 0 removes the expiry, and a negative one keeps it, also where SET lacks KEEPTTL.</summary>
    private const string Write = """

        local ttl = tonumber(ARGV[2])
        if ttl < 0 then ttl = redis.call('PTTL', KEYS[1]) elseif ttl == 0 then ttl = -1 end
        if ttl < 0 then redis.call('SET', KEYS[1], ARGV[1]) else redis.call('SET', KEYS[1], ARGV[1], 'PX', string.format('%.0f', math.max(ttl, 1))) end
        return 1
        """;

    private const string Set = "redis.call('STRLEN', KEYS[1])" + Write;

    private const string Delete = "redis.call('STRLEN', KEYS[1]) return redis.call('DEL', KEYS[1])";

    /// <summary>ARGV: those of <see cref="Write"/>, 1 if the key must exist, and its expected value.</summary>
    private const string Swap =
        "if redis.call('STRLEN', KEYS[1]) ~= #ARGV[4] or redis.call('GET', KEYS[1]) ~= (ARGV[3] == '1' and ARGV[4]) then return 0 end" + Write;

    /// <summary>The channel is passed as a key, so that a cluster receives all its messages at one server, in order.</summary>
    private const string Publish = "return redis.call('PUBLISH', KEYS[1], ARGV[1])";

    private static readonly string Acquire = Read("lock-acquire.lua");
    private static readonly string Renew = Read("lock-renew.lua");
    private static readonly string Release = Read("lock-release.lua");

    /// <summary>Messages on these channels reconfigure sentinels, or pose as notifications of the server.</summary>
    private static readonly string[] ServerChannels = ["__sentinel__:", "__redis__:", "__keyspace@", "__keyevent@"];

    /// <summary>For each hash slot, the smallest number that hashes to it. The numbers below 110,000 cover all slots.</summary>
    private static readonly Lazy<Dictionary<int, int>> Tags =
        new(() => Enumerable.Range(0, 110_000).DistinctBy(SlotOf).ToDictionary(SlotOf));

    private readonly RedisChannels _channels = new(path);

    public async Task<(byte[] Value, long? TtlMs)?> GetAsync(string key, long maxBytes) =>
        await path.RunAsync(SystemCapabilities.Get, Get, key, maxBytes) is { IsNull: false } found
            ? ((byte[])found[0]!, (long)found[1] is >= 0 and var ttlMs ? ttlMs : null)
            : null;

    public Task SetAsync(string key, byte[] value, long? ttlMs) => WriteAsync(SystemCapabilities.Set, Set, key, [value, ttlMs ?? 0]);

    public async Task<bool> DeleteAsync(string key) => (long)await WriteAsync(SystemCapabilities.Delete, Delete, key, []) == 1;

    public async Task<bool> SwapAsync(string key, byte[]? expected, byte[] value, long? ttlMs) => (long)await WriteAsync(
        SystemCapabilities.CompareAndSwap, Swap, key, [value, ttlMs ?? 0, expected is null ? 0 : 1, expected ?? []]) == 1;

    public async Task<long> PublishAsync(string channel, byte[] message) =>
        Array.Exists(ServerChannels, prefix => channel.StartsWith(prefix, StringComparison.Ordinal))
            ? throw Plan.Refuse($"The channel '{channel}' is reserved for Redis itself.")
            : (long)await path.PublishAsync(Publish, channel, message);

    public IAsyncEnumerable<SystemChannelEvent> SubscribeAsync(string channel, string encoding, CancellationToken cancel) =>
        _channels.SubscribeAsync(channel, encoding, cancel);

    public async Task<long?> AcquireAsync(string name, string owner, long ttlMs) =>
        (long)await WriteAsync("acquire", Acquire, name, [owner, ttlMs], session => TokenKeyOf(session, name)) is > 0 and var token ? token : null;

    public async Task<bool> RenewAsync(string name, string owner, long token, long ttlMs) =>
        (long)await WriteAsync("renew", Renew, name, [$"{token}:{owner}", ttlMs]) == 1;

    public async Task<bool> ReleaseAsync(string name, string owner, long token) => (long)await WriteAsync("release", Release, name, [$"{token}:{owner}"]) == 1;

    /// <exception cref="RefusedRequestException">The key holds fencing tokens.</exception>
    public static string RequireUnreserved(string key) =>
        key.StartsWith(TokenKey, StringComparison.Ordinal) ? throw Plan.Refuse($"The key '{key}' is reserved for the fencing tokens of locks.") : key;

    private static int SlotOf(int tag) => RedisClusterNode.SlotOf($"{tag}");

    private static string TokenKeyOf(RedisSession session, string name) =>
        session.IsCluster ? $"{TokenKey}:{{{Tags.Value[RedisClusterNode.SlotOf(name)]}}}" : TokenKey;

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(RedisDataStore).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    private Task<RedisResult> WriteAsync(string what, string script, string key, RedisValue[] arguments, Func<RedisSession, string>? secondKey = null) =>
        path.WriteAsync(what, script, RequireUnreserved(key), arguments, secondKey);
}
