using System.Net.Sockets;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Permissions;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Runs the scripts of the data API. It has its own connections and limit, so it does not use the request budget of monitoring.</summary>
internal sealed class RedisDataPath : ISystemEvents, IDisposable
{
    /// <summary>The limit of the requests in flight of all accounts.</summary>
    private const int MaxWeight = AccountShares.CapacityFactor * IDataStore.MaxWeight;
    private const int RefreshMs = 2000;

    private readonly RedisLink _commands;
    private readonly JobKeyGuard _guard;
    private readonly string _select;
    private long _weight;
    private long _refreshAt;

    public RedisDataPath(ConnectionString address, RedisServers redis, RedisTopology topology, JobKeyGuard guard, CancellationToken stop)
    {
        var database = int.Parse(address.Path ?? "0", CultureInfo.InvariantCulture);

        // The client library ignores the reply to its own SELECT, and would run a command in database 0.
        (_select, _guard, Stopping) = (database == 0 ? "" : $"redis.call('SELECT', {database})\n", guard, stop);
        Time = redis.Time;
        Leases = new(redis, topology);
        _commands = new(redis, topology, database, subscribes: false, Suspect, stop);
        Subscriptions = new(redis, topology, database, subscribes: true, Suspect, stop);
    }

    public event Action? ConnectionChanged;

    public RedisLink Subscriptions { get; }

    public ChannelLeases Leases { get; }

    public CancellationToken Stopping { get; }

    /// <inheritdoc cref="Budget.Time"/>
    public TimeProvider Time { get; }

    /// <summary>Runs a script that writes no key.</summary>
    /// <param name="what">The operation's name in errors.</param>
    public Task<RedisResult> RunAsync(string what, string script, string key, params RedisValue[] arguments) =>
        EvaluateAsync(what, script, key, arguments, changes: null, secondKey: null);

    /// <summary>Runs a script that writes a key, unless the key belongs to a job library.</summary>
    public Task<RedisResult> WriteAsync(string what, string script, string key, RedisValue[] arguments, Func<RedisSession, string>? secondKey = null) =>
        EvaluateAsync(what, script, key, arguments, NameKind.Key, secondKey);

    /// <summary>Runs a script that publishes to a channel, unless the channel belongs to a job library.</summary>
    public Task<RedisResult> PublishAsync(string script, string channel, byte[] message) =>
        EvaluateAsync("publish", script, channel, [message], NameKind.Channel, secondKey: null);

    /// <summary>Whether an exception is a failure of the server, the connection or a deadline.</summary>
    public static bool IsFailure(Exception error) => error is RedisException or RedisCommandException
        or TimeoutException or IOException or SocketException or OperationCanceledException or ObjectDisposedException;

    /// <param name="session">Null if no command was sent.</param>
    public SystemFailure FailureOf(string what, Exception error, RedisSession? session)
    {
        var isMisrouted = error is RedisConnectionException or RedisCommandException || error.Message.Contains("READONLY", StringComparison.Ordinal);
        if (isMisrouted && session is { IsCluster: false })
        {
            session.Close();
        }

        if (isMisrouted || error is not RedisServerException || error.Message.StartsWith("CLUSTERDOWN", StringComparison.Ordinal))
        {
            Suspect();
        }

        var gap = Stopping.IsCancellationRequested ? new(what, "The system was changed or removed, or the gateway is stopping.") : Budget.GapOf(what, error);
        return new(gap)
        {
            MayBeApplied = session is not null && error is not (RedisServerException or RedisCommandException
                or RedisConnectionException { FailureType: ConnectionFailureType.UnableToResolvePhysicalConnection }),
        };
    }

    public void Dispose()
    {
        _commands.Dispose();
        Subscriptions.Dispose();
    }

    private async Task<RedisResult> EvaluateAsync(
        string what, string script, string key, RedisValue[] arguments, NameKind? changes, Func<RedisSession, string>? secondKey)
    {
        var weight = (long)IDataStore.MinWeight;
        foreach (var argument in arguments)
        {
            weight += argument.Length();
        }

        RedisSession? sentTo = null;
        try
        {
            if (Interlocked.Add(ref _weight, weight) is > MaxWeight and var total && total != weight)
            {
                throw new RefusedRequestException(ApiProblems.Overload("This gateway has reached its limit of requests in flight for the system."));
            }

            var session = await _commands.ConnectAsync();
            if (changes is { } kind)
            {
                await _guard.RequireUnownedAsync(key, kind, session.Database)
                    .WaitAsync(_commands.Deadline, RealTime.Clock, Stopping);
            }

            RedisKey[] keys = secondKey is null ? [key] : [key, secondKey(session)];
            sentTo = session;
            return await session.Database.ScriptEvaluateAsync(_select + script, keys, arguments, CommandFlags.NoScriptCache | CommandFlags.DemandMaster)
                .WaitAsync(_commands.Deadline, RealTime.Clock, Stopping);
        }
        catch (RedisServerException error) when (error.Message.Contains("WRONGTYPE", StringComparison.Ordinal))
        {
            throw Plan.Refuse($"The key '{key}' has a type that '{what}' does not apply to. Nothing was changed.");
        }
        catch (Exception error) when (IsFailure(error) && error is not BadHttpRequestException)
        {
            throw FailureOf($"The operation '{what}'", error, sentTo);
        }
        finally
        {
            Interlocked.Add(ref _weight, -weight);
        }
    }

    private void Suspect()
    {
        var now = Time.GetTickCount();
        var due = Interlocked.Read(ref _refreshAt);
        if (now >= due && Interlocked.CompareExchange(ref _refreshAt, now + RefreshMs, due) == due)
        {
            ConnectionChanged?.Invoke();
        }
    }
}
