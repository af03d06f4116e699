using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>What the sentinels currently report about a name. The former primary accepts writes for seconds after a failover.</summary>
internal sealed record SentinelOpinion(string Primary, long Epoch, bool IsFailingOver)
{
    private static readonly TimeSpan FailoverWait = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Only the sentinel that leads a failover reports it, so all are asked. The highest epoch names the primary.</summary>
    /// <exception cref="SystemFailure">No sentinel responds.</exception>
    public static async Task<SentinelOpinion> AskAsync(RedisServers redis, RedisTopology topology, string name)
    {
        var sentinels = topology.Up.Where(server => server.Role == "sentinel");
        var replies = await Task.WhenAll(sentinels.Select(sentinel => AskOneAsync(redis, sentinel.Address, name)));
        var opinions = replies.OfType<SentinelOpinion>().ToList();
        var newest = opinions.MaxBy(each => each.Epoch)
            ?? throw new SystemFailure(new("SENTINEL MASTERS", $"No sentinel confirms the primary of '{name}'."));
        return newest with { IsFailingOver = opinions.Exists(each => each.IsFailingOver) };
    }

    /// <summary>Like <see cref="AskAsync"/>, but waits some seconds for a failover to end.</summary>
    public static async Task<SentinelOpinion> SettleAsync(RedisServers redis, RedisTopology topology, string name)
    {
        var began = RealTime.Clock.GetTimestamp();
        var opinion = await AskAsync(redis, topology, name);
        while (opinion.IsFailingOver && RealTime.Clock.GetElapsedTime(began) < FailoverWait)
        {
            await Task.Delay(Interval, RealTime.Clock);
            opinion = await AskAsync(redis, topology, name);
        }

        return opinion;
    }

    private static async Task<SentinelOpinion?> AskOneAsync(RedisServers redis, string sentinel, string name)
    {
        try
        {
            var primaries = RedisServers.Items(await redis.AskAsync(sentinel, "SENTINEL MASTERS")).Select(RedisServers.Fields);
            return primaries.Where(each => each["name"] == name)
                .Select(each => new SentinelOpinion(
                    RedisServers.AddressOf(each["ip"], each["port"]),
                    long.Parse(each["config-epoch"], CultureInfo.InvariantCulture),
                    each["flags"].Contains("failover_in_progress", StringComparison.Ordinal)))
                .FirstOrDefault();
        }
        catch (SystemFailure)
        {
            return null;
        }
    }
}
