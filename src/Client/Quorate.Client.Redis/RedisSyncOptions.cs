using System.Globalization;
using StackExchange.Redis;

namespace Quorate.Client.Redis;

/// <summary>Which Redis holds the shared state, and how long to wait for it.</summary>
public sealed record RedisSyncOptions
{
    /// <summary>As StackExchange.Redis reads it: <c>host:port,password=…</c>.</summary>
    public required string ConnectionString { get; init; }

    /// <summary>Prefix of every key and channel, so that applications can share a Redis.</summary>
    public string KeyPrefix { get; init; } = "quorate:sync:";

    /// <summary>The longest that one request waits for Redis; default 1 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Most requests without an answer, those that timed out included; further ones fail at once.</summary>
    public int MaxInFlight { get; init; } = 1024;

    /// <param name="url">As <c>redis[s]://[user:password@]host[:port][/database]</c>.</param>
    /// <exception cref="FormatException">The path is not a database number.</exception>
    public static RedisSyncOptions Of(Uri url)
    {
        var path = url.AbsolutePath.Trim('/');
        var credentials = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        var options = new ConfigurationOptions
        {
            EndPoints = { url.Authority },
            Ssl = url.Scheme == "rediss",
            User = credentials[0],
            Password = credentials.ElementAtOrDefault(1),
            DefaultDatabase = path == "" ? null
                : int.TryParse(path, NumberStyles.None, null, out var database) ? database
                : throw new FormatException($"The path of a Redis URL must be a database number, but is '{path}'."),
        };
        return new() { ConnectionString = options.ToString(includePassword: true) };
    }
}
