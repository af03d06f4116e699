namespace Quorate.Gateway.Redis;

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
    public List<string> OfStream(string fate) => [.. groups.Take(MaxNamedGroups).Select(group => Loss(group, fate)), .. Unnamed];

    /// <summary>A group loses the entries that it has not read, and those that it has read but not acknowledged.</summary>
    /// <param name="ids">Consecutive entries.</param>
    public async Task<List<string>> OfEntriesAsync(List<string> ids)
    {
        var ranges = Groups.Take(MaxNamedGroups).Select(group => (object[])[key, group, ids[0], ids[^1], ids.Count]);
        var pending = await redis.AskEachAsync(server, "XPENDING", ranges);
        List<string> losses = [];
        foreach (var (group, entries) in groups.Zip(pending))
        {
            var delivered = RedisStreamGroup.Parse(group["last-delivered-id"]);
            var unread = ids.Count(id => RedisStreamGroup.Parse(id).CompareTo(delivered) > 0);
            var open = RedisServers.Items(entries).Length;
            if (unread + open > 0)
            {
                losses.Add($"The group '{group["name"]}' loses {unread + open} of the deleted entries: {unread} unread and {open} pending.");
            }
        }

        return [.. losses, .. Unnamed];
    }

    private static string Loss(Dictionary<string, string> group, string fate)
    {
        var unread = group.GetValueOrDefault("lag") is { Length: > 0 } lag ? lag : "all its";
        return $"The group '{group["name"]}' {fate}, with {unread} unread and {group["pending"]} pending entries.";
    }
}
