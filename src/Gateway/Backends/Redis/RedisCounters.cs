using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Distinguishes a counter from a string lock. Deleting a counter would make its application reuse ids or fencing tokens.</summary>
internal static partial class RedisCounters
{
    /// <summary>
    /// An integer without an expiry is a counter. The exceptions are two forms of SETNX locks under a name that contains "lock": the value 1, and a Unix
    /// time.
    /// </summary>
    public static bool IsCounter(string key, string value, bool expires) =>
        long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && !expires
        && (CounterName().IsMatch(key) || !key.Contains("lock", StringComparison.OrdinalIgnoreCase) || number is not (1 or >= 1_000_000_000));

    /// <exception cref="RefusedRequestException">The string key is a counter.</exception>
    public static async Task RequireNoCounterAsync(RedisServers redis, RedisNode server, string key)
    {
        var replies = await redis.PipelineAsync(server.Address, "GETRANGE", [["GETRANGE", key, 0, 20], ["PTTL", key]]);
        if (IsCounter(key, $"{replies[0]}", expires: (long?)replies[1] >= 0))
        {
            throw Plan.Refuse($"'{key}' is an integer without an expiry, so it is treated as a counter and not as a lock. Use delete-key to delete it.");
        }
    }

    [GeneratedRegex("[^a-z](id|count|counter|seq|sequence|fence|fencing|token|version)$", RegexOptions.IgnoreCase)]
    private static partial Regex CounterName();
}
