using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Sends commands to chosen servers of one Redis, whatever their role.</summary>
/// <param name="database">Replaces the database of the connection string.</param>
internal sealed partial class RedisServers(ConnectionString address, Budget budget, int? database = null) : IDisposable
{
    private const int PerRequest = 250;

    /// <summary>Commands that do not depend on the selected database.</summary>
    private static readonly string[] ServerCommands = ["INFO", "HELLO", "CLUSTER", "SENTINEL", "PUBSUB", "SLOWLOG", "CLIENT"];

    private readonly ConcurrentDictionary<string, ConnectionMultiplexer> _connections = new();
    private readonly ConcurrentDictionary<string, long> _misses = new();
    private readonly int _database = database ?? int.Parse(address.Path ?? "0", CultureInfo.InvariantCulture);

    /// <inheritdoc cref="Budget.Time"/>
    public TimeProvider Time => budget.Time;

    public Deadlines Deadlines => budget.Deadlines;

    /// <summary>Replaces the usual timeout of a command.</summary>
    public TimeSpan? Timeout { get; init; }

    public ConnectionString Address => address;

    /// <summary>The least <see cref="RedisMemory.ReplyBytes"/> of the primaries, as of the last poll.</summary>
    public int ReplyBytes { get; set; } = int.MaxValue;

    public RedisPager Pager => field ??= new(this);

    /// <summary>
    /// Whether a redirect from one server to another for a hash slot agrees with the last poll. The key is then in another shard.
    /// Any other redirect follows a failover or a migration, and fails the request.
    /// </summary>
    public Func<string, int, string, bool> IsExpectedRedirect { get; set; } = (_, _, _) => false;

    /// <summary>The null reply that stands for a key which the user may not read. Compare it by reference.</summary>
    public static RedisResult Denied { get; } = RedisResult.Create(RedisValue.Null);

    /// <summary>Names and values that take turns in an answer.</summary>
    public static Dictionary<string, string> Fields(RedisResult answer) => Items(answer).Chunk(2).DistinctBy(pair => pair[0].ToString()).ToDictionary(pair => pair[0].ToString(), pair => $"{pair[1]}");

    public static RedisResult[] Items(RedisResult? answer) => answer is { Length: > 0 } ? (RedisResult[])answer! : [];

    /// <summary>Whether the user may not run a command, or the server has disabled it.</summary>
    public static bool IsUnavailable(SystemGap gap) =>
        gap.IsDenied || gap.Why.Contains("unknown command", StringComparison.Ordinal);

    public static string AddressOf(string host, string port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}";

    public static Dictionary<string, string> Pairs(string text, string between, char within) =>
        text.Split(between).Select(pair => pair.Split(within, 2)).Where(pair => pair.Length == 2)
            .DistinctBy(pair => pair[0]).ToDictionary(pair => pair[0], pair => pair[1]);

    public DateTimeOffset? EndOf(RedisResult ttlMs) =>
        (long?)ttlMs is >= 0 and var ms ? Time.GetUtcNow().AddMilliseconds(Math.Min(ms, 1L << 46)) : null;

    public DateTimeOffset Ago(RedisResult ms) => Time.GetUtcNow().AddMilliseconds(-Math.Clamp((long)ms, 0, 1L << 42));

    public Task<List<RedisResult>> EachAsync(RedisNode server, string command, IEnumerable<string> keys, params object[] more) =>
        AskEachAsync(server.Address, command, keys.Select(key => (object[])[key, .. more]));

    public async Task<RedisResult> AskAsync(string server, string command, params object[] arguments) => (await AskEachAsync(server, command, [arguments]))[0];

    /// <summary>One command with several sets of arguments, pipelined. A key that has gone or become something else meanwhile is answered with null.</summary>
    /// <param name="command">With its subcommand, as an ACL names it.</param>
    /// <param name="omitsDenied">Whether a key that the user may not read yields <see cref="Denied"/>, and does not fail the request.</param>
    public async Task<List<RedisResult>> AskEachAsync(
        string server, string command, IEnumerable<object[]> arguments, bool omitsDenied = false)
    {
        var (words, answers) = (command.Split(' '), new List<RedisResult>());
        foreach (var some in arguments.Chunk(PerRequest))
        {
            answers.AddRange(await budget.AskAsync(
                new(command, server),
                async limit =>
                {
                    var connected = await ConnectAsync(server);
                    await (ServerCommands.Contains(words[0]) ? Task.CompletedTask : SelectAsync(connected)).WaitAsync(limit);
                    limit.ThrowIfCancellationRequested();
                    var sent = some.Select(each => SendAsync(server, connected, words[0], [.. words[1..], .. each], omitsDenied));
                    return await Task.WhenAll(sent).WaitAsync(limit);
                },
                some.Length,
                Timeout));
        }

        return answers;
    }

    /// <summary>Sends different commands in one request. Each begins with its name. A key of another type or shard yields null.</summary>
    /// <param name="what">The name of the request in a gap.</param>
    /// <param name="omitsDenied">As in <see cref="AskEachAsync"/>.</param>
    public Task<RedisResult[]> PipelineAsync(string server, string what, object[][] commands, bool omitsDenied = false) =>
        UseAsync(server, what, commands.Length, async connected =>
        {
            var sent = Array.ConvertAll(commands, each => ExecuteAsync(connected, (string)each[0], each[1..]));

            // Replies arrive in order. Waiting for each would queue one work item for each command.
            var last = sent.LastOrDefault() ?? Task.CompletedTask;
            await last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var replies = commands.Zip(sent, (each, reply) => ReplyAsync(server, (string)each[0], reply, omitsDenied));
            return await Task.WhenAll(replies);
        });

    /// <summary>Like <see cref="PipelineAsync"/>, for commands that depend on earlier replies.</summary>
    public Task<T> ConverseAsync<T>(
        string server, string what, Func<Func<object[], Task<RedisResult>>, Task<T>> converse) =>
        UseAsync(server, what, commands: 0, connected => converse(each =>
        {
            budget.CountCommand();
            return SendAsync(server, connected, (string)each[0], each[1..], omitsDenied: false);
        }));

    /// <summary>Runs a script. The script selects the database itself, so that it cannot write to another one even after a reconnect.</summary>
    public Task<RedisResult> EvaluateAsync(string server, string script, object[] keys, IEnumerable<object> arguments) =>
        AskAsync(server, "EVAL", EvalArguments(script, keys, arguments));

    public object[] EvalArguments(string script, object[] keys, IEnumerable<object> arguments) =>
        [_database == 0 ? script : $"redis.call('SELECT', {_database})\n{script}", keys.Length, .. keys, .. arguments];

    /// <exception cref="SystemFailure">The server does not have the configured database, or denies access to it.</exception>
    public Task RequireDatabaseAsync(string server) => _database == 0 ? Task.CompletedTask : budget.AskAsync(new("SELECT", server), async limit =>
    {
        await SelectAsync(await ConnectAsync(server)).WaitAsync(limit);
        return true;
    });

    /// <inheritdoc cref="RedisProbe.PingAsync"/>
    public async Task<(string? Error, string? Second)> ProbeAsync(string server, string[] second)
    {
        var replies = await budget.AskAsync(new("PING", server), _ => RedisProbe.PingAsync(address, server, second));
        if (second is ["PFCOUNT", _] && replies.Second == ":0")
        {
            NoteMiss(server);
        }

        return replies;
    }

    /// <summary>
    /// The lookups of missing keys with which this gateway has probed a server for a pause, or for job libraries.
    /// Redis counts them in <c>keyspace_misses</c>.
    /// </summary>
    public long MissesAt(string server) => _misses.GetValueOrDefault(server);

    public void Forget(string server)
    {
        _connections.TryRemove(server, out var connection);
        connection?.Dispose();
        _misses.TryRemove(server, out _);
    }

    public void Dispose() => _connections.Keys.ToList().ForEach(Forget);

    private static bool IsGone(string error) =>
        error.StartsWith("WRONGTYPE", StringComparison.Ordinal) || error.StartsWith("NOGROUP", StringComparison.Ordinal)
        || error.Contains("no such key");

    /// <summary>The client library rewrites the server's error.</summary>
    [GeneratedRegex(@"MOVED to Endpoint (?:Unspecified/)?(?<to>\S+) and hashslot (?<slot>[0-9]+)|^MOVED (?<slot>[0-9]+) (?<to>\S+)")]
    private static partial Regex Redirect();

    /// <summary>The error for a denied command says "no permissions to run".</summary>
    private static bool IsKeyDenied(string error) =>
        error.StartsWith("NOPERM", StringComparison.Ordinal) && error.Contains("permissions to access", StringComparison.Ordinal);

    /// <summary>The client library ignores the reply to its own SELECT, and would run the following commands in database 0.</summary>
    private async Task SelectAsync(IServer server)
    {
        if (_database == 0)
        {
            return;
        }

        try
        {
            await (server.ServerType == ServerType.Standalone
                ? server.ExecuteAsync(_database, "SELECT", [_database], CommandFlags.NoRedirect)
                : throw new IOException($"Database {_database} cannot be selected: only database 0 is supported in a cluster."));
        }
        catch (RedisServerException error)
        {
            throw new IOException($"Database {_database} cannot be selected: {error.Message}", error);
        }
    }

    /// <summary>Runs one request of the budget in the configured database.</summary>
    private Task<T> UseAsync<T>(string server, string what, int commands, Func<IServer, Task<T>> use) =>
        budget.AskAsync(
            new(what, server),
            async limit =>
            {
                var connected = await ConnectAsync(server);
                await SelectAsync(connected).WaitAsync(limit);
                return await use(connected).WaitAsync(limit);
            },
            commands);

    private Task<RedisResult> ExecuteAsync(IServer server, string command, object[] arguments)
    {
        var selected = server.ServerType switch
        {
            ServerType.Standalone => _database,
            ServerType.Cluster => 0,
            _ => -1,
        };
        return server.ExecuteAsync(selected, command, arguments, CommandFlags.NoRedirect);
    }

    private void NoteMiss(string server) => _misses.AddOrUpdate(server, 1, (_, count) => count + 1);

    private Task<RedisResult> SendAsync(
        string name, IServer server, string command, object[] arguments, bool omitsDenied) =>
        ReplyAsync(name, command, ExecuteAsync(server, command, arguments), omitsDenied);

    private async Task<RedisResult> ReplyAsync(string name, string command, Task<RedisResult> sent, bool omitsDenied)
    {
        try
        {
            var reply = await sent;
            if (command == "TYPE" && (string?)reply == "none")
            {
                NoteMiss(name);
            }

            return reply;
        }
        catch (RedisServerException gone) when (command != "EVAL" && IsGone(gone.Message))
        {
            return RedisResult.Create(RedisValue.Null);
        }
        catch (RedisServerException moved) when (command != "EVAL" && Redirect().Match(moved.Message) is { Success: true } redirect)
        {
            var slot = int.Parse(redirect.Groups["slot"].Value, CultureInfo.InvariantCulture);
            return IsExpectedRedirect(name, slot, redirect.Groups["to"].Value) ? RedisResult.Create(RedisValue.Null)
                : throw new IOException(
                    $"The hash slot {slot} has MOVED to {redirect.Groups["to"]} since the last poll. Try again.", moved);
        }
        catch (RedisConnectionException ask) when (ask.Message.Contains("serving hashslot", StringComparison.Ordinal))
        {
            // The client library reports an ASK that it may not follow as a failed connection.
            throw new IOException("The key's hash slot is being migrated (ASK). Try again.", ask);
        }
        catch (RedisServerException denied) when (omitsDenied && IsKeyDenied(denied.Message))
        {
            return Denied;
        }
    }

    /// <summary>The library would try forever to reconnect to a server that has been replaced.</summary>
    private void CloseDisconnected()
    {
        foreach (var lost in _connections.Where(each => !each.Value.IsConnected))
        {
            _connections.TryRemove(lost);
            lost.Value.Dispose();
        }
    }

    /// <summary>A connection to one server of a cluster has all of them.</summary>
    private async Task<IServer> ConnectAsync(string server)
    {
        var endpoint = EndPointCollection.TryParse(server) ?? throw new IOException("The server address is not valid.");
        if (_connections.Values.SelectMany(connection => connection.GetServers()).FirstOrDefault(each => each.IsConnected && each.EndPoint.Equals(endpoint)) is { } known)
        {
            return known;
        }

        Forget(server);
        var connection = await OpenAsync(server, endpoint);
        CloseDisconnected();
        if (_connections.GetOrAdd(server, connection) is var kept && kept != connection)
        {
            await connection.DisposeAsync();
        }

        return kept.GetServer(endpoint);
    }

    /// <summary>Opens a connection that the caller owns.</summary>
    /// <param name="subscribes">Whether the connection may subscribe to channels.</param>
    public async Task<ConnectionMultiplexer> OpenAsync(string server, EndPoint endpoint, bool subscribes = false)
    {
        var (refusal, _) = await RedisProbe.PingAsync(address, server);
        string[] unused = subscribes ? ["CONFIG"] : ["CONFIG", "SUBSCRIBE"];
        var (user, password) = RedisProbe.CredentialsOf(address, server);
        string? rejection = null;
        var options = new ConfigurationOptions
        {
            EndPoints = { endpoint },
            User = user,
            Password = password,
            Ssl = address.UsesTls,
            SslClientAuthenticationOptions = RedisCertificates.Options(address, server, why => rejection = why),
            Protocol = RedisProtocol.Resp2,
            ClientName = "quorate",
            AllowAdmin = true,
            ConnectRetry = 1,
            ConnectTimeout = 1500,
            Tunnel = new Client.LocalhostTunnel(),

            // The library opens its socket for subscriptions at the first SUBSCRIBE, which must wait for it.
            BacklogPolicy = subscribes ? BacklogPolicy.Default : BacklogPolicy.FailFast,

            // What the library would do by itself, and a reader may not.
            TieBreaker = "",
            ConfigurationChannel = "",
            CommandMap = CommandMap.Create([.. unused, .. await UnusableAsync(server, refusal)], available: false),
        };
        var commandTimeout = Timeout ?? TimeSpan.FromMilliseconds(options.AsyncTimeout);
        options.AsyncTimeout = (int)Deadlines.Of(commandTimeout).TotalMilliseconds;
        try
        {
            return await ConnectPatientlyAsync(options, hasResponded: refusal is null);
        }
        catch (RedisConnectionException error) when ((rejection ?? refusal) is not null)
        {
            // The library reports a rejected certificate as a wrong password.
            throw new IOException(rejection ?? refusal, error);
        }
    }

    /// <summary>
    /// Only a second attempt gets the <see cref="DeadlineExtension"/>. In a cluster with an unreachable server, the
    /// library waits for the whole timeout even though it has connected.
    /// </summary>
    private static async Task<ConnectionMultiplexer> ConnectPatientlyAsync(
        ConfigurationOptions options, bool hasResponded)
    {
        try
        {
            return await ConnectionMultiplexer.ConnectAsync(options);
        }
        catch (RedisConnectionException) when (hasResponded && DeadlineExtension.Current > TimeSpan.Zero)
        {
            var patient = options.Clone();
            patient.ConnectTimeout = (int)DeadlineExtension.Current.TotalMilliseconds;
            return await ConnectionMultiplexer.ConnectAsync(patient);
        }
    }

    /// <summary>
    /// The commands that the library must not test its connection with. It tries ECHO, PING, TIME and EXISTS in this order. A server that cannot save
    /// rejects PING, but still serves reads. A user can also lack the permission for PING.
    /// </summary>
    /// <param name="refusal">The server's error reply to PING, if any.</param>
    private async Task<string[]> UnusableAsync(string server, string? refusal) => refusal is null ? ["ECHO"]
        : refusal.Split(' ')[0] is not ("MISCONF" or "NOPERM") ? throw new IOException(refusal)
        : await RedisProbe.PingAsync(address, server, "ECHO", "quorate") is (_, ['$', ..]) ? ["PING", "TIME"]
        : ["ECHO", "PING", "TIME"];
}
