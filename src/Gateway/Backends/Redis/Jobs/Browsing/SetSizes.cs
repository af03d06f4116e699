using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>
/// Counts the sets that belong to one queue alone. Most of them are empty, and an empty set has no key. One EXISTS
/// therefore confirms all of a queue's sets that were empty at its last count.
/// </summary>
internal sealed class SetSizes(JobStore store, DateTimeOffset now)
{
    /// <summary>Null for a key of another type, or one that the user may not read.</summary>
    public Dictionary<JobSet, long?> Sizes { get; } = [];

    public HashSet<JobSet> Denied { get; } = [];

    public async Task ReadAsync(List<JobLayout> layouts)
    {
        var changed = await CountAsync(layouts);

        // All sets of such a queue are counted again. A job that moves between the two requests then counts once.
        await CountAsync(changed.Select(layout => layout with { EmptyKeys = [] }));
    }

    /// <summary>In a cluster, one command cannot name the keys of different hash slots.</summary>
    public string[] EmptyKeysOf(JobLayout layout)
    {
        if (store.Primary.IsCluster)
        {
            return [];
        }

        return [.. OwnSetsOf(layout).Where(set => !set.Expires && Sizes[set] == 0).Select(set => set.Key)];
    }

    private static IEnumerable<JobSet> OwnSetsOf(JobLayout layout) =>
        layout.Sets.Where(set => !set.IsShared && !set.IsAsked);

    /// <returns>The queues of which a supposedly empty set was not confirmed.</returns>
    private async Task<List<JobLayout>> CountAsync(IEnumerable<JobLayout> layouts)
    {
        List<JobLayout> changed = [];
        foreach (var (layout, all) in await store.ReadEachAsync(layouts, CommandsOf, omitsDenied: true))
        {
            if (layout.EmptyKeys is not [] && (long?)all[^1] != 0)
            {
                changed.Add(layout);
                continue;
            }

            var replies = new Queue<RedisResult>(all);
            foreach (var set in OwnSetsOf(layout))
            {
                Sizes[set] = layout.EmptyKeys.Contains(set.Key) ? 0 : TakeSize(set, replies);
            }
        }

        return changed;
    }

    private object[][] CommandsOf(JobLayout layout)
    {
        List<object[]> commands = [];
        foreach (var set in OwnSetsOf(layout).Where(set => !layout.EmptyKeys.Contains(set.Key)))
        {
            commands.Add(set.CountCommand);
            if (set.Expires)
            {
                commands.Add(["ZCOUNT", set.Key, 0, now.ToUnixTimeSeconds()]);
            }
        }

        if (layout.EmptyKeys is not [])
        {
            commands.Add(["EXISTS", .. layout.EmptyKeys]);
        }

        return [.. commands];
    }

    private long? TakeSize(JobSet set, Queue<RedisResult> replies)
    {
        var count = replies.Dequeue();
        if (count == RedisServers.Denied)
        {
            Denied.Add(set);
        }

        var expired = set.Expires ? (long?)replies.Dequeue() : 0;
        return (long?)count - expired;
    }
}
