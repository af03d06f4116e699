using System.Text;
using System.Text.Unicode;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Follows locks and queues. A scan discovers them, on a replica where there is one. Each poll then reads from the primary: the existing keys in turns,
/// and every name that is configured or remembered. The same scan finds the keys by which job libraries are recognised.
/// </summary>
internal sealed class RedisKeyTracker(RedisServers redis, RedisTopology topology, RedisLocks locks, RedisQueues queues, IJobKeys jobs, ScanPace pace)
    : IKeyMemory, ISystemEvents
{
    private readonly RedisLockDisputes _disputes = new();

    // By replication group, so that they outlast a failover.
    private Dictionary<string, Keyspace> _keyspaces = [];
    private RememberedKey[] _imported = [];

    /// <summary>Raised when a first scan ends between two polls.</summary>
    public event Action? ConnectionChanged;

    public List<RememberedKey> Export() => [.. queues.Known.All, .. locks.Known.Recurring];

    /// <summary>The next poll adopts the names. A poll that is in progress would list them without having read them.</summary>
    public void Import(IEnumerable<RememberedKey> keys) => Volatile.Write(ref _imported, [.. keys]);

    public async Task ReadAsync(Reading reading)
    {
        var areLocks = Interlocked.Exchange(ref _imported, []).ToLookup(key => key.Type == RememberedKey.Lock);
        locks.Known.Import(areLocks[true].Where(key => locks.IsNamedAsLock(key.Name)));
        queues.Known.Import(areLocks[false].Where(key => queues.Accepts(key.Name, key.Type)));
        var live = topology.Stores.Where(primary => primary.Blocked is null).OrderByDescending(primary => primary.Number("connected_slaves"))
            .DistinctBy(topology.GroupOf).ToDictionary(primary => topology.GroupOf(primary)!);
        _keyspaces = topology.Groups.ToDictionary(group => group, group => _keyspaces.GetValueOrDefault(group) ?? CreateKeyspace());
        var (lockNames, queueNames) = (DirectNames(locks.Known), DirectNames(queues.Known));
        var (queried, empty) = (new Dictionary<RedisNode, Task<List<Subscription>>>(), new HashSet<string>());

        // A library's keys can be on several shards, so all libraries are recognised before any key is read.
        foreach (var (group, keys) in _keyspaces.Where(each => live.ContainsKey(each.Key)))
        {
            await reading.OrGapAsync(ScanAsync(live[group], keys, reading));
            await reading.OrGapAsync(jobs.RecognizeAsync(live[group], keys.JobKeys.Take(), keys.Scan.HasCompleted, reading));
        }

        foreach (var (group, keys) in _keyspaces)
        {
            if (!live.TryGetValue(group, out var primary))
            {
                keys.Locks.MarkUnknown();
                keys.Queues.MarkUnknown();
                continue;
            }

            // Waiters reveal a Redisson lock whatever its name, and without a scan.
            var asked = new Reading(reading.At);
            var subscriptions = await asked.OrGapAsync(locks.SubscriptionsAsync(primary, queried));
            subscriptions?.SelectMany(RedisLocks.LockNamesOf).Where(key => key.Length <= Names.MaxBytes).ToList().ForEach(key => keys.Locks.Offer(key, null));
            await RefreshAsync(primary, keys.Locks, locks.Known, lockNames, reading,
                async (type, alike) => (await locks.RowsAsync(primary, type, alike, subscriptions, reading)).ConvertAll(KeyObservation.Of));
            empty.UnionWith(await RefreshAsync(primary, keys.Queues, queues.Known, queueNames, reading,
                (type, alike) => queues.RowsAsync(primary, type, alike, reading)));

            // PUBSUB matters only to Redisson's locks, and managed services often disable it.
            var hasRedisson = keys.Locks.All.Any(key => key.Lock!.Type == RedisLocks.Redisson);
            reading.Gaps.UnionWith(asked.Gaps.Where(_ => hasRedisson)
                .Select(gap => gap with { Request = SystemFacets.Locks, Why = $"The waiters of Redisson locks are unknown. {gap.Request}: {gap.Why}" }));
        }

        var all = _keyspaces.OrderByDescending(each => live.ContainsKey(each.Key)).ToList();
        locks.Known.Settle(key => all.Exists(each => each.Value.Locks.Contains(key)), IsWanted, reading.At);
        queues.Known.Settle(key => all.Exists(each => each.Value.Queues.Contains(key)), IsWanted, reading.At);
        reading.GapIf(locks.Known.IsFull, SystemFacets.Locks, "Too many released locks are known to read them all. Narrow the option 'locks'.");
        reading.GapIf(queues.Known.IsFull, SystemFacets.Queues, "Too many empty queues are known to list them all. Narrow the option 'queues'.");
        var found = all.SelectMany(each => each.Value.Queues.All).ToList();
        reading.Queues.AddRange(found.Select(key => key.Queue!));
        reading.Queues.AddRange(queues.EmptyRows(empty, reading.At).Select(row => new QueueObservation(row)));
        reading.Readers.AddRange(found.SelectMany(key => key.Groups));
        reading.Rows.AddRange(_disputes.Merge(all.SelectMany(each => each.Value.Locks.All, (each, key) => (each.Key, key.Lock!)), live.ContainsKey));

        static List<string> DirectNames(KnownKeys known) => [.. known.Named.Union(known.Absent.Select(key => key.Name))];
    }

    /// <summary>Whether a key can be a lock or a queue of its own, rather than a part of a library's data.</summary>
    private bool IsWanted(string key) => !RedisLocks.IsRedissonBookkeeping(key) && !jobs.Owns(key);

    private Keyspace CreateKeyspace()
    {
        var (keys, globs) = (new Keyspace(new(jobs.Patterns)), new KeyPatterns([.. locks.Entries, .. jobs.Patterns]).Merge());
        KeySearch[] searches = [.. globs.Select(glob => new KeySearch(glob, null)), .. queues.Searches];
        keys.Scan = new(redis, pace, searches, (search, name) => Offer(keys, search.Type, name), isUnseen =>
        {
            keys.Locks.EndPass();
            keys.Queues.EndPass();
            if (isUnseen)
            {
                ConnectionChanged?.Invoke();
            }
        });
        return keys;
    }

    /// <param name="type">Null if the key was found by its name.</param>
    private void Offer(Keyspace keys, string? type, byte[] name)
    {
        var key = Encoding.UTF8.GetString(name);
        var isListable = name.Length <= Names.MaxBytes && Utf8.IsValid(name);
        if (type is null && isListable)
        {
            keys.JobKeys.Offer(key);
        }

        if (!(type is null ? locks.IsNamedAsLock(key) : queues.Accepts(key, type)) || !IsWanted(key))
        {
            return;
        }

        if (isListable)
        {
            (type is null ? keys.Locks : keys.Queues).Offer(key, type ?? RememberedKey.Lock);
        }
        else
        {
            keys.Unlisted ??= name;
        }
    }

    private async Task ScanAsync(RedisNode primary, Keyspace keys, Reading reading)
    {
        var scanned = Array.Find(topology.Up, server => server.IsLinked && server.Primary == primary.Address) ?? primary;
        await keys.Scan.ContinueAsync(scanned.Address);
        if (keys.Unlisted is { } unlisted
            && (string?)(await redis.AskEachAsync(primary.Address, "TYPE", [[unlisted]], omitsDenied: true))[0] is null or "none")
        {
            keys.Unlisted = null;
        }

        var request = $"SCAN at {scanned.Address}";
        reading.GapIf(!keys.Scan.HasCompleted, request, "The first scan of the keyspace is still in progress. Locks and queues may be missing.");
        reading.GapIf(keys.Locks.IsFull, SystemFacets.Locks, $"Only {TrackedKeys.MaxKeys} keys are tracked as locks. Narrow the option 'locks'.");
        reading.GapIf(keys.Queues.IsFull, request, $"Only {TrackedKeys.MaxKeys} keys are tracked as queues. Narrow the option 'queues'.");
        reading.GapIf(keys.Unlisted is not null, request, $"Keys with binary names or names longer than {Names.MaxBytes} bytes are not listed.");
    }

    /// <param name="direct">The names to read in addition to this poll's turn.</param>
    /// <param name="read">Reads the rows of keys that have the same type.</param>
    /// <returns>The keys that do not exist.</returns>
    private async Task<List<string>> RefreshAsync(
        RedisNode primary, TrackedKeys keys, KnownKeys known, List<string> direct, Reading reading,
        Func<string, List<string>, Task<List<KeyObservation>>> read)
    {
        var turn = keys.TakeTurn(IsWanted, out var unread);
        var (names, missing) = (turn.Keys.Union(direct.Where(key => primary.Owns(key) && IsWanted(key))).ToList(), new List<string>());
        reading.GapIf(unread > 0 && !keys.IsFull, $"TYPE at {primary.Address}", $"{unread} keys were found but have not been read yet.");
        keys.MarkUnknown(names);

        // The type is empty for a key that another shard serves, or that the user may not read. SCAN also returns such keys.
        var asked = redis.AskEachAsync(primary.Address, "TYPE", names.Select(key => new object[] { key }), omitsDenied: true);
        var types = await reading.OrGapAsync(asked);
        keys.NoteDenied(types?.Contains(RedisServers.Denied) == true);
        if (keys.HasDenied)
        {
            reading.Gaps.Add(new(
                $"TYPE at {primary.Address}",
                "Keys that the Redis user may not read are not listed. Grant them, or exclude them with the options 'queues' and 'locks'.",
                IsDenied: true));
        }

        // A key that is no longer readable keeps its rows, so that its problems do not end.
        var typed = names.Zip(types ?? []).Where(each => each.Second != RedisServers.Denied || !keys.Contains(each.First));
        foreach (var alike in typed.GroupBy(each => $"{each.Second}", each => each.First))
        {
            if (await reading.OrGapAsync(read(alike.Key, [.. alike])) is not { } found)
            {
                continue;
            }

            var byKey = found.ToLookup(each => each.Key);
            missing.AddRange(alike.Key == "none" ? alike : []);
            foreach (var key in alike)
            {
                var observed = byKey[key].FirstOrDefault();
                if (observed?.Queue is { } queue)
                {
                    observed = observed with { Queue = queue with { Counts = queue.Counts with { ReadAt = reading.At } } };
                }

                keys.Set(key, observed);
                var type = observed is not null ? (observed.Lock is not null ? RememberedKey.Lock : alike.Key)
                    : alike.Key == "none" ? turn.GetValueOrDefault(key) : null;
                if (type is not null)
                {
                    known.Remember(key, type, reading.At);
                }
                else if (known == queues.Known && alike.Key is not ("none" or "") && !queues.Accepts(key, alike.Key))
                {
                    // The name now belongs to a key of another type.
                    known.Forget(key);
                }
            }
        }

        return missing;
    }

    /// <summary>The keys of one replication group.</summary>
    private sealed class Keyspace(JobKeySamples jobKeys)
    {
        public JobKeySamples JobKeys => jobKeys;

        public TrackedKeys Locks { get; } = new();

        public TrackedKeys Queues { get; } = new();

        public RedisScan Scan { get; set; } = null!;

        /// <summary>A key that cannot be listed because its name is binary or too long.</summary>
        public byte[]? Unlisted { get; set; }
    }
}
