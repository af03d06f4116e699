using System.Collections.Concurrent;
using Quorate.Engines.Connections;
using StackExchange.Redis;

namespace Quorate.Gateway.Adapters;

/// <summary>Sends commands to chosen servers of one Redis, whatever their role.</summary>
internal sealed class RedisServers(ConnectionString address, Budget budget) : IDisposable
{
    private const int PerRequest = 250;

    private readonly ConcurrentDictionary<string, ConnectionMultiplexer> _connections = new();
    private readonly int _database = int.Parse(address.Path ?? "0", CultureInfo.InvariantCulture);

    /// <summary>Names and values that take turns in an answer.</summary>
    public static Dictionary<string, string> Fields(RedisResult answer) => Items(answer).Chunk(2).DistinctBy(pair => pair[0].ToString()).ToDictionary(pair => pair[0].ToString(), pair => $"{pair[1]}");

    public static RedisResult[] Items(RedisResult? answer) => answer is { Length: > 0 } ? (RedisResult[])answer! : [];

    public async Task<RedisResult> AskAsync(string server, string command, params object[] arguments) => (await AskEachAsync(server, command, [arguments]))[0];

    /// <summary>One command with several sets of arguments, pipelined. A key that has gone or become something else meanwhile is answered with null.</summary>
    /// <param name="command">With its subcommand, as an ACL names it.</param>
    public async Task<List<RedisResult>> AskEachAsync(string server, string command, IEnumerable<object[]> arguments)
    {
        var (words, answers) = (command.Split(' '), new List<RedisResult>());
        foreach (var some in arguments.Chunk(PerRequest))
        {
            answers.AddRange(await budget.AskAsync(
                $"{command} at {server}",
                async limit => await ConnectAsync(server) is var connected ? await Task.WhenAll(some.Select(each => SendAsync(connected, words[0], [.. words[1..], .. each]))).WaitAsync(limit) : [],
                some.Length));
        }

        return answers;
    }

    public void Forget(string server)
    {
        _connections.TryRemove(server, out var connection);
        connection?.Dispose();
    }

    public void Dispose() => _connections.Keys.ToList().ForEach(Forget);

    private async Task<RedisResult> SendAsync(IServer server, string command, object[] arguments)
    {
        try
        {
            return await (server.ServerType == ServerType.Standalone
                ? server.ExecuteAsync(_database, command, arguments, CommandFlags.NoRedirect)
                : server.ExecuteAsync(server.ServerType == ServerType.Cluster ? 0 : -1, command, arguments, CommandFlags.NoRedirect));
        }
        catch (RedisServerException gone) when (command != "EVAL" && (gone.Message.StartsWith("WRONGTYPE", StringComparison.Ordinal) || gone.Message.Contains("no such key") || gone.Message.Contains("MOVED")))
        {
            return RedisResult.Create(RedisValue.Null);
        }
    }

    /// <summary>A connection to one server of a cluster has all of them.</summary>
    private async Task<IServer> ConnectAsync(string server)
    {
        var endpoint = EndPointCollection.TryParse(server) ?? throw new IOException("That is no address.");
        if (_connections.Values.SelectMany(connection => connection.GetServers()).FirstOrDefault(each => each.IsConnected && each.EndPoint.Equals(endpoint)) is { } known)
        {
            return known;
        }

        // With a password of their own, the hosts that are named are the sentinels.
        var sentinel = address.Hosts.Contains(server) ? address["sentinelPassword"] : null;
        Forget(server);
        var connection = await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = { endpoint },
            User = sentinel is null ? address.User : null,
            Password = sentinel ?? address.Password,
            Ssl = address.UsesTls,
            SslClientAuthenticationOptions = address.Tls,
            Protocol = RedisProtocol.Resp2,
            ClientName = "quorate",
            AllowAdmin = true,
            ConnectRetry = 1,
            ConnectTimeout = 1500,
            BacklogPolicy = BacklogPolicy.FailFast,

            // What the library would do by itself, and a reader may not.
            TieBreaker = "",
            ConfigurationChannel = "",
            CommandMap = CommandMap.Create(["CONFIG", "ECHO", "SUBSCRIBE"], available: false),
        });
        if (_connections.GetOrAdd(server, connection) is var kept && kept != connection)
        {
            await connection.DisposeAsync();
        }

        return kept.GetServer(endpoint);
    }
}
