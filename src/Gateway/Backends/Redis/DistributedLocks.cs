using System.Text;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// The shared locks of the .NET library DistributedLock. The readers of a lock are the set <c>name.readers</c>. Its writer is the string
/// <c>name.writer</c>, which also marks a writer that is still waiting. A semaphore is a sorted set of holders, scored by their expiry in Unix milliseconds.
/// </summary>
internal sealed partial class DistributedLocks(RedisServers redis)
{
    public const string Readers = ".readers";
    public const string Writer = ".writer";
    public const string ReadersType = "readers";
    public const string SemaphoreType = "semaphore";

    private const int MaxHolders = 200;

    /// <summary>A lower score is not a time after 2001.</summary>
    private const double MinExpiry = 1e12;

    /// <summary>ARGV: the command that counts the members, the command that looks one up, then the members.</summary>
    private const string Release = """
        if redis.call(ARGV[1], KEYS[1]) ~= #ARGV - 2 then return 0 end
        for i = 3, #ARGV do if (redis.call(ARGV[2], KEYS[1], ARGV[i]) or 0) == 0 then return 0 end end
        return redis.call('DEL', KEYS[1])
        """;

    public static bool IsWaitingWriter(string key, string value) =>
        key.EndsWith(Writer, StringComparison.Ordinal) && value.EndsWith("_WRITERWAITING", StringComparison.Ordinal);

    /// <exception cref="RefusedRequestException">The value marks a writer that does not hold the lock yet.</exception>
    public static void RequireHolder(string key, byte[] value)
    {
        if (IsWaitingWriter(key, Encoding.UTF8.GetString(value)))
        {
            throw Plan.Refuse($"'{key}' marks a waiting writer. The lock is held by the readers in '{key[..^Writer.Length]}{Readers}'.");
        }
    }

    public async Task<List<SystemLock>> ReadReadersAsync(RedisNode server, List<string> sets, Reading reading)
    {
        var keys = sets.FindAll(key => key.EndsWith(Readers, StringComparison.Ordinal));
        var pages = await redis.EachAsync(server, "SSCAN", keys, 0, "COUNT", MaxHolders);
        var writers = await redis.EachAsync(server, "GETRANGE", keys.Select(key => key[..^Readers.Length] + Writer), 0, Names.MaxBytes - 1);
        var ttls = await redis.EachAsync(server, "PTTL", keys);
        NoteUnlisted(keys.Where((_, i) => !pages[i].IsNull && $"{pages[i][0]}" != "0"), reading);
        return
        [
            .. keys.Select((key, i) => SystemLock.Of(
                key, ReadersType, pages[i].IsNull ? [] : Sorted(RedisServers.Items(pages[i][1])), IsWaitingWriter(Writer, $"{writers[i]}") ? 1 : null,
                redis.EndOf(ttls[i]))).Where(row => row.Holders.Count > 0),
        ];
    }

    /// <summary>An expired holder stays in the set until the next acquisition, and is not listed.</summary>
    public async Task<List<SystemLock>> ReadSemaphoresAsync(RedisNode server, List<string> keys, Reading reading)
    {
        var now = server.Number("server_time_usec") / 1000 ?? reading.At.ToUnixTimeMilliseconds();
        var ranges = await redis.EachAsync(server, "ZREVRANGE", keys, 0, MaxHolders, "WITHSCORES");
        var held = keys.Zip(ranges, (key, range) => (Key: key, Holders: RedisServers.Items(range).Chunk(2).Where(pair => (double)pair[1] > now).ToList()))
            .Where(each => each.Holders is [var latest, ..] && (double)latest[1] - now <= int.MaxValue).ToList();
        NoteUnlisted(held.Where(each => each.Holders.Count > MaxHolders).Select(each => each.Key), reading);
        return held.ConvertAll(each => SystemLock.Of(
            each.Key, SemaphoreType, Sorted(each.Holders.Take(MaxHolders).Select(pair => pair[0])), null,
            reading.At.AddMilliseconds((double)each.Holders[0][1] - now)));
    }

    /// <summary>Plans to remove all holders of a set or sorted set. Each holder notices the loss when it next extends its lease.</summary>
    /// <exception cref="RefusedRequestException">The key does not have the library's layout.</exception>
    public async Task<(SystemChange Change, Func<Task> Run)> PlanReleaseAsync(RedisNode server, string key, string type, RedisScripts scripts)
    {
        var (count, lookUp) = type == "set" ? ("SCARD", "SISMEMBER") : ("ZCARD", "ZSCORE");
        if ((long?)await redis.AskAsync(server.Address, count, key) > MaxHolders)
        {
            throw Plan.Refuse($"'{key}' has more than {MaxHolders} members, and cannot be released.");
        }

        var members = Sorted(RedisServers.Items(await (type == "set"
            ? redis.AskAsync(server.Address, "SRANDMEMBER", key, MaxHolders)
            : redis.AskAsync(server.Address, "ZRANGEBYSCORE", key, MinExpiry, "+inf", "LIMIT", 0, MaxHolders))));
        if (members is [] || (type == "set" && !key.EndsWith(Readers, StringComparison.Ordinal)) || !Array.TrueForAll(members, HolderId().IsMatch))
        {
            throw Plan.Refuse($"'{key}' is not a held lock: it does not contain the readers or the semaphore holders of DistributedLock.");
        }

        await scripts.RequireScriptAsync(server, [key], ["DEL", key]);
        return (new(server.Address, string.Join(", ", members), null), () => scripts.RunAsync(server, Release, [key], [count, lookUp, .. members]));
    }

    private static string[] Sorted(IEnumerable<RedisResult> members) => [.. members.Select(member => $"{member}").Order(StringComparer.Ordinal)];

    private static void NoteUnlisted(IEnumerable<string> keys, Reading reading) =>
        reading.Gaps.UnionWith(keys.Select(key => new SystemGap(SystemFacets.Locks, $"Only about {MaxHolders} of the holders of '{key}' are listed.")));

    /// <summary>The machine, the process id and a GUID.</summary>
    [GeneratedRegex(@"_[0-9]+_[0-9a-f]{32}\z")]
    private static partial Regex HolderId();
}
