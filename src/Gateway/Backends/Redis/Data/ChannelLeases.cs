using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Gives channels of the data API a <see cref="LeasedSubscription"/> while Redis has little memory.</summary>
internal sealed class ChannelLeases(RedisServers redis, RedisTopology topology)
{
    /// <summary>Each has its own connection, which also takes memory in Redis.</summary>
    private const int MaxLeases = 16;

    private int _channels;
    private int _leases;
    private volatile bool _isRejected;

    public bool IsOffered => IsNeeded && !_isRejected && Volatile.Read(ref _leases) < MaxLeases;

    public int Channels { set => Volatile.Write(ref _channels, value); }

    private bool IsNeeded => topology.Up.Any(server => !RedisMemory.Of(server).IsAmple);

    public void Report(Reading reading) => reading.GapIf(
        IsNeeded && Volatile.Read(ref _channels) > (_isRejected ? 0 : MaxLeases),
        "SUBSCRIBE",
        "If this gateway stalls, channels without a lease can exceed its memory budget. "
        + $"A lease needs RESP3 and XREAD, and at most {MaxLeases} channels get one.");

    /// <summary>Ends with an exception, unless the channel gets no lease.</summary>
    public async Task ReceiveAsync(
        string server, string channel, Action subscribed, Action<byte[]> received, CancellationToken end)
    {
        var node = Array.Find(topology.Up, each => each.Address == server) ?? new(server);

        // An ACL rule that allows publishing also allows the keys that begin with the channel's name.
        var keys = Enumerable.Range(0, int.MaxValue).Select(number => $"{channel.Split('{')[0]}:quorate:lease:{number}");
        var lease = new LeasedSubscription(redis.Address, ["SUBSCRIBE", channel], keys.First(node.Owns))
        {
            Subscribed = subscribed,
            Received = (_, message) => received(message),
            IsWanted = () => true,
        };
        var count = Interlocked.Increment(ref _leases);
        try
        {
            if (count <= MaxLeases)
            {
                await lease.RunAsync(server, redis.Deadlines, end);
            }
        }
        catch (IOException error) when (RejectsLeases(error.Message))
        {
            _isRejected = true;
        }
        finally
        {
            Interlocked.Decrement(ref _leases);
        }
    }

    /// <summary>A denied channel would also fail without a lease.</summary>
    private static bool RejectsLeases(string error) => error.Split(' ') switch
    {
        ["NOPROTO", ..] or ["ERR", "unknown", ..] => true,
        ["NOPERM", ..] words => words.Intersect(["key", "keys", "'xread'"]).Any(),
        _ => false,
    };
}
