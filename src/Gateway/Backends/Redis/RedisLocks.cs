using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// A string lock contains its owner, as with SET NX and RedLock. A Redisson lock is a hash with a field <c>client:thread</c> for each owner, and a field
/// <c>mode</c> if it is a read-write lock. Redisson's waiters subscribe to a channel that contains the lock's name.
/// </summary>
internal sealed partial class RedisLocks(ConnectionString address, RedisServers redis, RedisTopology topology)
{
    public const string LockChannel = "redisson_lock__channel:";
    public const string ReadWriteChannel = "redisson_rwlock:";
    public const string Redisson = "redisson";

    private const int MaxReleasedLocks = 1000;
    private const int MaxHolders = 200;
    private const int MaxChannels = 10_000;

    /// <summary>PUBSUB CHANNELS visits every channel, so it is not sent to a server with more.</summary>
    private const int MaxVisitedChannels = 100_000;

    private const int ChannelsPerRequest = 1000;

    private const int MaxEnds = 20_000;

    private static readonly TimeSpan EndTolerance = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<(string Server, string Key), DateTimeOffset> _ends = new();
    private readonly KeyPatterns _patterns = new(EntriesOf(address));

    /// <summary>The prefixes and globs of the keys of locks.</summary>
    public string[] Entries { get; } = EntriesOf(address);

    public KnownKeys Known { get; } = new(address.List("locks").SelectMany(KeysOf), MaxReleasedLocks);

    public DistributedLocks Shared { get; } = new(redis);

    /// <summary>What Redisson appends to its prefixes, so that all keys and channels of a lock share a hash slot.</summary>
    public static string Tagged(string name) => name.Contains('{') ? name : $"{{{name}}}";

    public static string FairQueueOf(string name) => $"redisson_lock_queue:{Tagged(name)}";

    public static bool IsRedissonBookkeeping(string key) => key.StartsWith("redisson_lock_", StringComparison.Ordinal) || key.Contains(":rwlock_timeout:");

    /// <summary>The names that a channel can stand for. Each waiter of a fair lock has its own channel, which ends with the waiter's id.</summary>
    public static IEnumerable<string> LockNamesOf(Subscription subscription) =>
        from tagged in new[] { subscription.Channel[(subscription.Channel.IndexOf(':') + 1)..] }
        from name in new[] { tagged, WaiterSuffix().Replace(tagged, "") }.Distinct()
        select name is ['{', .. var plain, '}'] ? plain : name;

    public bool IsNamedAsLock(string key) => _patterns.Matches(key);

    /// <summary>Reads the locks among keys of one type.</summary>
    /// <param name="subscriptions">Null if they could not be read.</param>
    public async Task<List<SystemLock>> RowsAsync(RedisNode server, string type, List<string> keys, List<Subscription>? subscriptions, Reading reading) =>
    [
        .. type switch
        {
            "string" => await ReadAsync(server, keys.FindAll(IsNamedAsLock), [], null, reading),
            "hash" => await ReadAsync(server, [], keys, subscriptions, reading),
            "set" => await Shared.ReadReadersAsync(server, keys.FindAll(IsNamedAsLock), reading),
            "zset" => await Shared.ReadSemaphoresAsync(server, keys.FindAll(IsNamedAsLock), reading),
            _ => [],
        },
    ];

    /// <summary>The subscriptions to a primary's locks. A waiter can be connected to a replica or, in a cluster, to any server.</summary>
    /// <param name="known">The servers that were already queried.</param>
    public async Task<List<Subscription>> SubscriptionsAsync(RedisNode primary, Dictionary<RedisNode, Task<List<Subscription>>> known)
    {
        var all = new List<Subscription>();
        foreach (var server in topology.Up.Where(each => each == primary || each.Primary == primary.Address || (primary.IsCluster && each.IsCluster)))
        {
            all.AddRange(await (known.GetValueOrDefault(server) ?? (known[server] = SubscriptionsAtAsync(server))));
        }

        return all;
    }

    /// <summary>A glob for the name of a reader-writer lock also selects the two keys of that lock.</summary>
    private static string[] EntriesOf(ConnectionString address) =>
        [.. address.List("locks", "lock:", "locks:", "redlock:").SelectMany(entry => KeyPatterns.IsGlob(entry) && entry[^1] != '*' ? KeysOf(entry) : [entry])];

    private static string[] KeysOf(string name) => [name, name + DistributedLocks.Readers, name + DistributedLocks.Writer];

    private async Task<List<Subscription>> SubscriptionsAtAsync(RedisNode server)
    {
        if (server.Number("pubsub_channels") + (server.Number("pubsubshard_channels") ?? 0) > MaxVisitedChannels)
        {
            throw new SystemFailure(new($"PUBSUB CHANNELS at {server.Address}", $"The server has more than {MaxVisitedChannels} channels."));
        }

        var found = new List<Subscription>();
        foreach (var kind in server.HasShardedPubSub ? (string[])["", "SHARD"] : [""])
        {
            var listed = await redis.EachAsync(server, $"PUBSUB {kind}CHANNELS", [LockChannel + "*", ReadWriteChannel + "*"]);
            var channels = listed.SelectMany(RedisServers.Items).Select(channel => (object)$"{channel}").Take(MaxChannels).Chunk(ChannelsPerRequest);
            var counts = await redis.AskEachAsync(server.Address, $"PUBSUB {kind}NUMSUB", channels);
            found.AddRange(counts.SelectMany(each => RedisServers.Items(each).Chunk(2))
                .Select(pair => new Subscription($"{pair[0]}", (long)pair[1], kind != "")));
        }

        return found;
    }

    /// <param name="subscriptions">Null if they could not be read.</param>
    public async Task<List<SystemLock>> ReadAsync(
        RedisNode server, List<string> strings, List<string> hashes, List<Subscription>? subscriptions, Reading reading)
    {
        var values = await redis.EachAsync(server, "GETRANGE", strings, 0, Names.MaxBytes - 1);
        var fields = await redis.EachAsync(server, "HSCAN", hashes, 0, "COUNT", MaxHolders);
        var queued = await reading.OrGapAsync(redis.EachAsync(server, "LLEN", hashes.Select(FairQueueOf)));
        var subscribers = subscriptions?.ToLookup(each => each.Channel, each => each.Subscribers);
        reading.Gaps.UnionWith(hashes.Where((_, i) => !fields[i].IsNull && $"{fields[i][0]}" != "0")
            .Select(key => new SystemGap(SystemFacets.Locks, $"Only about {MaxHolders} of the holders of '{key}' are listed.")));
        IEnumerable<SystemLock> locks =
        [
            .. strings.Select((key, i) =>
                SystemLock.Of(key, key.StartsWith("redlock:", StringComparison.Ordinal) ? "redlock" : "key", [$"{values[i]}"], null, null)),
            .. hashes.Select((key, i) => SystemLock.Of(
                key,
                Redisson,
                fields[i].IsNull ? [] : [.. RedisServers.Fields(fields[i][1]).Keys.Where(field => field.Contains(':')).Order(StringComparer.Ordinal)],
                WaitersOf(key, (long?)queued?[i]),
                null)),
        ];
        return [.. from each in locks.Zip(await redis.EachAsync(server, "PTTL", [.. strings, .. hashes]))
                   where each.First.Holders is [var holder, ..] && (long?)each.Second >= -1 && !DistributedLocks.IsWaitingWriter(each.First.Name, holder)
                   select each.First with { ExpiresAt = StableEndOf(server, each.First.Name, redis.EndOf(each.Second)) }];

        long? WaitersOf(string key, long? inQueue) =>
            inQueue > 0 ? inQueue : subscribers?[LockChannel + Tagged(key)].Concat(subscribers[ReadWriteChannel + Tagged(key)]).Sum();
    }

    /// <summary>The time of a reply varies, which must not make an untouched lock appear changed at each poll.</summary>
    private DateTimeOffset? StableEndOf(RedisNode server, string key, DateTimeOffset? read)
    {
        if (read is not { } end)
        {
            return null;
        }

        if (_ends.TryGetValue((server.Address, key), out var known) && (end - known).Duration() < EndTolerance)
        {
            return known;
        }

        if (_ends.Count >= MaxEnds)
        {
            _ends.Clear();
        }

        _ends[(server.Address, key)] = end;
        return end;
    }

    [GeneratedRegex(@":[0-9a-f-]+:[0-9]+\z")]
    private static partial Regex WaiterSuffix();
}

internal sealed record Subscription(string Channel, long Subscribers, bool IsSharded);
