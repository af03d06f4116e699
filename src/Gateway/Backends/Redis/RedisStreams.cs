using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>The lag of a consumer group is the entries that were not delivered to it yet, plus those that it has not acknowledged.</summary>
internal sealed class RedisStreams(RedisServers redis)
{
    private const int MaxGroups = 1000;
    private const int MaxConsumers = 100;
    private const int MaxPendingEntries = 20;

    /// <summary>The entries that one poll fetches to count the lag of groups for which Redis does not report it.</summary>
    private const int MaxCounted = 1000;

    /// <summary>XINFO has no pages, so it is not asked for more groups of a stream, or for more consumers of a group.</summary>
    private const int MaxListed = 5000;

    /// <summary>Redis never removes a consumer. One that has been idle for this long counts as disconnected.</summary>
    private const int ConsumerIdleMs = 60_000;

    public static DateTimeOffset? TimeOf(string? id) =>
        long.TryParse(id?.Split('-')[0], out var ms) && ms > int.MaxValue && ms < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;

    /// <summary>The smallest id after the given one. Exclusive ranges would need Redis 6.2.</summary>
    public static string NextId(string id)
    {
        var parts = Array.ConvertAll(id.Split('-'), part => ulong.Parse(part, CultureInfo.InvariantCulture));
        return parts[1] < ulong.MaxValue ? $"{parts[0]}-{parts[1] + 1}" : parts[0] < ulong.MaxValue ? $"{parts[0] + 1}-0" : id;
    }

    /// <summary>Since Redis 7.2, <c>idle</c> counts from the last attempt to read and <c>inactive</c> from the last success, or is -1.</summary>
    private SystemConsumer ConsumerOf(Dictionary<string, RedisResult> info) => new(
        $"{info["name"]}", (long)info["pending"], redis.Ago(info["idle"]),
        info.GetValueOrDefault("inactive", info["idle"]) is var ms && (long)ms >= 0 ? redis.Ago(ms) : null);

    private ReaderObservation LagOf(RedisStreamGroup group, RedisPage unread, RedisResult pending, RedisResult? consumers)
    {
        var entries = RedisServers.Items(pending)
            .Select(entry => new SystemPendingEntry($"{entry[0]}", $"{entry[1]}", redis.Ago(entry[2]), (long)entry[3])).ToList();
        var infos = consumers is null ? null : RedisServers.Items(consumers).Select(consumer => consumer.ToDictionary()).ToList();
        var all = infos?.ConvertAll(ConsumerOf);
        var end = group.Added ?? group.Length;
        var behind = (unread.Rows is [] ? 0 : group.Lag ?? unread.Rows.Count) + group.Pending;
        var nextId = entries.FirstOrDefault()?.Id ?? unread.Rows.FirstOrDefault()?[0].ToString();
        var position = new PartitionObservation(0, end - behind, end, TimeOf(nextId), $"{group.LastId}, {group.Pending} pending")
        {
            IsCountCapped = unread.Next is not null,
            Retained = group.Length,
            Lost = group.Lost is > 0 and var lost ? lost : null,
            Caveat = group.Lost is null ? SystemCaveats.MayBeTrimmed : null,
        };
        return new(group.Name, ReaderObservation.Group, group.Key, "records", infos?.Count(info => (long)info["idle"] < ConsumerIdleMs), [position])
        {
            Caveats = position.Caveat is { } caveat ? [caveat] : null,
            LastReadAt = all?.Max(consumer => consumer.LastReadAt),
            Pending = group.Pending,
            PendingEntries = entries,
            ConsumerCount = all?.Count,
            Consumers = all?.OrderByDescending(consumer => consumer.Pending).Take(MaxConsumers).ToList(),
        };
    }

    /// <param name="groups">Null if some of them were not read.</param>
    private static QueueObservation QueueOf(string key, Dictionary<string, RedisResult> stream, List<ReaderObservation>? groups)
    {
        var length = (long)stream["length"];
        long? backlog = null;
        if (groups is not null && !groups.Exists(group => group.IsCountCapped))
        {
            backlog = Math.Min(groups.Select(group => group.Behind).Append(0).Max(), length);
        }

        var counts = new SystemQueue(key, "stream", SystemStates.Ok, length, TimeOf(RedisStreamGroup.FirstIdOf(stream)))
        {
            Backlog = backlog,
            Caveats = groups is [] && length > 0 ? [SystemCaveats.NoGroup] : null,
        };
        return new(counts) { Appended = (long?)stream.GetValueOrDefault("entries-added") };
    }

    public async Task<List<KeyObservation>> ReadAsync(RedisNode server, List<string> keys, Reading reading)
    {
        var streams = keys.Zip(await redis.EachAsync(server, "XINFO STREAM", keys)).Where(each => !each.Second.IsNull)
            .ToDictionary(each => each.First, each => each.Second.ToDictionary());
        var listable = streams.Keys.Where(key => (long)streams[key]["groups"] <= MaxListed).ToList();
        var all = listable.Zip(await redis.EachAsync(server, "XINFO GROUPS", listable))
            .SelectMany(
                each => RedisServers.Items(each.Second), (each, group) => new RedisStreamGroup(each.First, streams[each.First], RedisServers.Fields(group)))
            .ToList();
        var groups = all.Take(MaxGroups).ToList();
        var unread = await UnreadAsync(server, groups);
        var pending = await redis.AskEachAsync(
            server.Address, "XPENDING", groups.Select(group => new object[] { group.Key, group.Name, "-", "+", MaxPendingEntries }));
        var small = groups.FindAll(group => long.Parse(group.Info["consumers"], CultureInfo.InvariantCulture) <= MaxListed);
        var listed = await reading.OrGapAsync(
            redis.AskEachAsync(server.Address, "XINFO CONSUMERS", small.Select(group => new object[] { group.Key, group.Name })));
        var consumers = small.Zip(listed ?? []).ToDictionary();
        reading.GapIf(small.Count < groups.Count, SystemFacets.Lag, $"The consumers of groups with more than {MaxListed} are not read.");
        reading.GapIf(listable.Count < streams.Count, SystemFacets.Lag, $"The groups of streams with more than {MaxListed} are not read.");
        reading.GapIf(all.Count > MaxGroups, SystemFacets.Lag, $"Only {MaxGroups} of the {all.Count} consumer groups at {server.Address} are listed.");
        reading.Gaps.UnionWith(groups.Where(each => unread[each].Next is not null)
            .Select(each => new SystemGap(SystemFacets.Lag, $"Redis does not report the lag of '{each.Name}' in '{each.Key}'. It is at least {unread[each].Rows.Count}.")));
        var lags =
            groups.Select((group, i) => LagOf(group, unread[group], pending[i], consumers.GetValueOrDefault(group))).ToList();
        var (readers, unlisted) = (lags.ToLookup(lag => lag.Reads), all.Skip(MaxGroups).Select(group => group.Key).ToHashSet());
        unlisted.UnionWith(streams.Keys.Except(listable));
        var queues = streams.Select(each => QueueOf(each.Key, each.Value, unlisted.Contains(each.Key) ? null : [.. readers[each.Key]]));
        return [.. queues.Select(queue => KeyObservation.Of(queue, [.. readers[queue.Name]]))];
    }

    /// <summary>Reads the next entry of each group, and further ones if Redis does not report the group's lag.</summary>
    private async Task<Dictionary<RedisStreamGroup, RedisPage>> UnreadAsync(RedisNode server, List<RedisStreamGroup> groups)
    {
        var reported = groups.FindAll(group => group.Lag is not null);
        var next = await redis.AskEachAsync(
            server.Address, "XRANGE", reported.Select(group => new object[] { group.Key, NextId(group.LastId), "+", "COUNT", 1 }));
        var counted = groups.FindAll(group => group.Lag is null);
        var ranges = counted.ConvertAll(
            group => new RedisRange("XRANGE", group.Key, NextId(group.LastId), MaxCounted / counted.Count));
        var pages = next.Select(reply => new RedisPage([.. RedisServers.Items(reply).Select(RedisServers.Items)], null))
            .Concat(await redis.Pager.ReadAsync(server.Address, ranges));
        return reported.Concat(counted).Zip(pages).ToDictionary();
    }
}
