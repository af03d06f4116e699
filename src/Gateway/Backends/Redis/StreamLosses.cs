using System.Numerics;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Says which consumer groups lose entries when entries are deleted from a stream.</summary>
internal sealed class StreamLosses(RedisServers redis, string server, object key, List<Dictionary<string, string>> groups)
{
    private const int MaxNamedGroups = 50;

    public IEnumerable<string> Groups => groups.Select(group => group["name"]);

    private IEnumerable<string> Unnamed => groups.Count > MaxNamedGroups
        ? [$"{groups.Count - MaxNamedGroups} more groups were not checked, and may lose entries too."]
        : [];

    public static async Task<StreamLosses> ReadAsync(RedisServers redis, string server, object key) =>
        new(redis, server, key, [.. RedisServers.Items(await redis.AskAsync(server, "XINFO GROUPS", key)).Select(RedisServers.Fields)]);

    /// <summary>The losses if the whole stream is deleted or renamed.</summary>
    public async Task<List<string>> OfStreamAsync(string fate, LossGuard guard)
    {
        var named = groups.Take(MaxNamedGroups).ToList();
        var losing = named.FindAll(group => group.GetValueOrDefault("lag") != "0" || group["pending"] != "0");
        var ranges = losing.Select(group => (object[])[key, group["name"], "-", "+", 1]);
        foreach (var (group, entries) in losing.Zip(await redis.AskEachAsync(server, "XPENDING", ranges)))
        {
            // Redis cannot always count unread entries, and new ones arrive. An earlier position is a larger loss.
            var firstUnread = PositionOf(group["last-delivered-id"]) + 1;
            var pending = RedisServers.Items(entries).Select(entry => PositionOf($"{entry[0]}"));
            Require(guard, group["name"], -firstUnread, -pending.Append(firstUnread).Min());
        }

        string[] total = groups.Count > 1 ? [TotalLoss(fate)] : [];
        return [.. total, .. named.Select(group => Loss(group, fate)), .. Unnamed];
    }

    /// <summary>A group loses the entries that it has not read, and those that it has read but not acknowledged.</summary>
    /// <param name="ids">In ascending order.</param>
    public async Task<List<string>> OfEntriesAsync(List<string> ids, LossGuard guard)
    {
        var ranges = Groups.Take(MaxNamedGroups).Select(group => (object[])[key, group, ids[0], ids[^1], ids.Count]);
        var pending = await redis.AskEachAsync(server, "XPENDING", ranges);
        var deleted = ids.ConvertAll(PositionOf);
        List<string> losses = [];
        foreach (var (group, entries) in groups.Zip(pending))
        {
            var delivered = PositionOf(group["last-delivered-id"]);
            var unread = deleted.Count(id => id > delivered);
            var listed = RedisServers.Items(entries).Select(entry => PositionOf($"{entry[0]}")).ToHashSet();

            // Entries that a filter has left out can fill the reply. Those after it count as pending.
            var lastKnown = listed.Count < ids.Count ? delivered : listed.Max();
            var open = deleted.Count(id => id <= delivered && (listed.Contains(id) || id > lastKnown));
            if (unread + open > 0)
            {
                Require(guard, group["name"], unread + open);
                losses.Add($"The group '{group["name"]}' loses {unread + open} of the deleted entries: {unread} unread and {open} pending.");
            }
        }

        var bound = Unnamed.Any() ? "at least " : "";
        if (losses.Count > 1 || (losses is not [] && Unnamed.Any()))
        {
            losses.Insert(0, $"Groups that lose deleted entries: {bound}{losses.Count} of {groups.Count}.");
        }

        return [.. losses, .. Unnamed];
    }

    private static BigInteger PositionOf(string id)
    {
        var (time, sequence) = RedisStreamGroup.Parse(id);
        return new UInt128(time, sequence);
    }

    private static void Require(LossGuard guard, string group, params BigInteger[] losses) =>
        guard.Require(LossGuard.NameOf(group), losses, $"The group '{group}' would now lose entries");

    private static string Loss(Dictionary<string, string> group, string fate)
    {
        var unread = group.GetValueOrDefault("lag") is { Length: > 0 } lag ? lag : "all its";
        return $"The group '{group["name"]}' {fate}, with {unread} unread and {group["pending"]} pending entries.";
    }

    /// <summary>Includes the groups that are not named.</summary>
    private string TotalLoss(string fate)
    {
        var isCounted = groups.TrueForAll(group => group.GetValueOrDefault("lag") is { Length: > 0 });
        var unread = isCounted ? $"{Sum("lag")}" : "all their";
        var entries = $"{unread} unread and {Sum("pending")} pending entries";
        return $"Each of the {groups.Count} groups {fate}, with {entries} in total.";

        long Sum(string field) => groups.Sum(group => long.Parse(group[field], CultureInfo.InvariantCulture));
    }
}
