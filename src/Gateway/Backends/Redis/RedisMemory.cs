namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// What gateways may take of one server's memory, under any eviction policy. Half of the budget is for the keys that
/// they store, and half for the replies and messages that Redis buffers for them.
/// </summary>
/// <param name="Limit">The setting <c>maxmemory</c>; 0 for none.</param>
internal sealed record RedisMemory(long Used, long Limit)
{
    /// <summary>The same rules for a script, which checks them atomically with its writes.</summary>
    public const string Lua = """
        local memory = redis.call('INFO', 'memory')
        local usedMemory = tonumber(string.match(memory, 'used_memory:(%d+)'))
        local maxMemory = tonumber(string.match(memory, 'maxmemory:(%d+)') or 0)
        local headroom = maxMemory > 0 and maxMemory * 0.8 - usedMemory or math.huge
        local keyBudget = math.min(maxMemory > 0 and maxMemory / 20 or math.huge, 64000000) / 2

        """;

    private const long MaxBudget = 64_000_000;
    private const long MinReplyBytes = 64 << 10;

    public long Budget => Limit > 0 ? Math.Min(Limit / 20, MaxBudget) : MaxBudget;

    /// <summary>Whether gateways must store nothing more.</summary>
    public bool IsScarce => IsAbove(0.8);

    /// <summary>Whether the budget covers the 32 MB that Redis buffers by default for a stalled subscriber.</summary>
    public bool IsAmple => Budget == MaxBudget && !IsScarce;

    /// <summary>The size at which a batch of reads ends. Several batches can be in flight.</summary>
    public int ReplyBytes => (int)Math.Max(Budget / 16, MinReplyBytes);

    /// <summary>As of the last poll.</summary>
    public static RedisMemory Of(RedisNode server) =>
        new(server.Number("used_memory") ?? 0, server.Number("maxmemory") ?? 0);

    public bool IsAbove(double share) => Limit > 0 && Used > Limit * share;
}
