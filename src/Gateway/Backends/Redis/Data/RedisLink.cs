using System.Collections.Concurrent;
using System.Net;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Keeps one connection to the primary that monitoring has found. In a cluster, the client library routes each key to its shard.</summary>
/// <param name="subscribes">Whether the connection is for subscriptions. It then ends at its first failure, because messages can be lost from then on.</param>
/// <param name="suspect">Requests a new poll of the topology.</param>
internal sealed class RedisLink(RedisServers redis, RedisTopology topology, int database, bool subscribes, Action suspect, CancellationToken stop) : IDisposable
{
    private const int DiscoveryMs = 2000;

    private static readonly TimeSpan UsualDeadline = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DiscoveryPoll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task<RedisSession>? _opening;
    private volatile RedisSession? _session;
    private volatile RedisNode[]? _checked;

    /// <summary>Only the first attempt to connect has the <see cref="ColdStartAllowance"/>.</summary>
    private TimeSpan _allowance = ColdStartAllowance.Total;

    public TimeSpan Deadline => redis.Deadlines.Of(UsualDeadline);

    /// <summary>Concurrent callers share one attempt.</summary>
    /// <exception cref="RefusedRequestException">The system has several independent primaries.</exception>
    public ValueTask<RedisSession> ConnectAsync()
    {
        if (ReferenceEquals(_checked, topology.Up) && _session is { IsOpen: true } session)
        {
            return new(session);
        }

        lock (_gate)
        {
            if (_opening is { IsCompleted: true })
            {
                _allowance = TimeSpan.Zero;
            }

            _opening = _opening is { IsCompleted: false } ? _opening : Task.Run(OpenAsync, stop);
            return new(_opening.WaitAsync(Deadline + _allowance, RealTime.Clock, stop));
        }
    }

    public void Dispose() => _session?.Close();

    private async Task<RedisSession> OpenAsync()
    {
        DeadlineExtension.Current = Deadline + _allowance - UsualDeadline;
        var (up, primary) = await FindPrimaryAsync();
        if (_session is not { IsOpen: true } session || !(session.Address == primary.Address || (session.IsCluster && primary.IsCluster)))
        {
            _session?.Close();
            var endpoint = EndPointCollection.TryParse(primary.Address) ?? throw new IOException("The server address is not valid.");
            _session = session = new(await redis.OpenAsync(primary.Address, endpoint, subscribes), primary.Address, primary.IsCluster, database);
            if (stop.IsCancellationRequested)
            {
                session.Close();
            }
            else if (subscribes)
            {
                _ = SuperviseAsync(session);
            }
        }

        _checked = up;
        return session;
    }

    private async Task<(RedisNode[] Up, RedisNode Primary)> FindPrimaryAsync()
    {
        var end = RealTime.Clock.GetTickCount() + DiscoveryMs;
        for (; RealTime.Clock.GetTickCount() < end; await Task.Delay(DiscoveryPoll, RealTime.Clock, stop))
        {
            // After a failover, the old primary keeps its role until Sentinel reconfigures it.
            var up = topology.Up;
            var primaries = topology.Stores.Where(each => each.Watched is null || each.SaidPrimary == each.Address).ToList();
            if (primaries is not [var first, ..])
            {
                suspect();
                continue;
            }

            return first.IsCluster || primaries.Count == 1 ? (up, primaries[Random.Shared.Next(primaries.Count)])
                : throw Plan.Refuse("The system has several primaries that are not shards of one cluster, so a key has no single place.");
        }

        throw new IOException("No primary is reachable. The gaps of the system give the reason.");
    }

    /// <summary>A subscription sends no commands, so it would not notice a frozen server or a new primary.</summary>
    private async Task SuperviseAsync(RedisSession session)
    {
        var servers = new ConcurrentDictionary<EndPoint, bool>();
        session.Multiplexer.ConnectionFailed += (_, failure) =>
        {
            if (failure.EndPoint is { } endpoint && servers.ContainsKey(endpoint))
            {
                session.Close();
            }
        };
        try
        {
            do
            {
                var connected = Array.FindAll(session.Multiplexer.GetServers(), server => server.IsConnected);
                Array.ForEach(connected, server => servers[server.EndPoint] = true);
                await Task.WhenAll(connected.Select(server => server.PingAsync()))
                    .WaitAsync(Deadline, RealTime.Clock, session.Closed);
                await Task.Delay(Heartbeat, RealTime.Clock, session.Closed);
            }
            while (await ConnectAsync() == session);
        }
        catch (Exception)
        {
            // The subscriptions connect again, and report the reason if that fails.
            suspect();
        }

        session.Close();
    }
}

/// <summary>One connection of a <see cref="RedisLink"/>.</summary>
internal sealed class RedisSession(ConnectionMultiplexer multiplexer, string address, bool isCluster, int database)
{
    private readonly CancellationTokenSource _closed = new();

    public ConnectionMultiplexer Multiplexer => multiplexer;

    public IDatabase Database { get; } = multiplexer.GetDatabase(database);

    public string Address => address;

    public bool IsCluster => isCluster;

    public bool IsOpen => !_closed.IsCancellationRequested && multiplexer.IsConnected;

    public CancellationToken Closed => _closed.Token;

    /// <summary>Does not wait. Commands in flight can still complete.</summary>
    public void Close()
    {
        _ = _closed.CancelAsync();
        _ = Task.Run(() => multiplexer.DisposeAsync().AsTask());
    }
}
