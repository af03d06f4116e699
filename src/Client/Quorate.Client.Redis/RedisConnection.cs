using System.Globalization;
using Quorate.Contracts;
using StackExchange.Redis;

namespace Quorate.Client.Redis;

/// <summary>A connection that is opened when it is first needed, and requests that wait for a bounded time.</summary>
internal sealed class RedisConnection(RedisSyncOptions options, TimeProvider time) : IAsyncDisposable
{
    /// <summary>How often a request checks whether the connection is open.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim _slots = new(options.MaxInFlight);
    private readonly SemaphoreSlim _connecting = new(1);
    private ConnectionMultiplexer? _connection;
    private volatile bool _knowsTopology;

    public Task<T> AskAsync<T>(Func<IDatabase, Task<T>> ask, CancellationToken cancellation) =>
        RunAsync(connection => ask(connection.GetDatabase()), cancellation);

    public Task TellAsync(Func<ISubscriber, Task> tell, CancellationToken cancellation) => RunAsync(
        async connection =>
        {
            await tell(connection.GetSubscriber());
            return true;
        },
        cancellation);

    public async ValueTask DisposeAsync()
    {
        if (_connection is { } connection)
        {
            await connection.CloseAsync(allowCommandsToComplete: false);
        }

        _connecting.Dispose();
    }

    private async Task<T> RunAsync<T>(Func<ConnectionMultiplexer, Task<T>> run, CancellationToken cancellation)
    {
        if (!_slots.Wait(0, cancellation))
        {
            throw new SyncBackendException(
                StateBackends.Redis, string.Create(CultureInfo.InvariantCulture, $"{options.MaxInFlight} requests are already in flight"));
        }

        using var patience = new CancellationTokenSource(options.Timeout, time);
        var asked = AskedAsync(run, patience.Token);

        // A request that timed out may fail later: its exception counts as observed.
        _ = asked.ContinueWith(static task => task.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        try
        {
            // Answers arrive on the connection's own thread, which must not run the caller's continuation.
            return await asked.ContinueWith(static task => task, TaskScheduler.Default).Unwrap().WaitAsync(options.Timeout, time, cancellation);
        }
        catch (TimeoutException error)
        {
            throw new SyncBackendException(
                StateBackends.Redis, string.Create(CultureInfo.InvariantCulture, $"no response within {options.Timeout.TotalMilliseconds} ms"), error);
        }
        catch (Exception error) when (error is RedisException or RedisCommandException or ObjectDisposedException or System.Net.Sockets.SocketException
            || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            throw new SyncBackendException(StateBackends.Redis, error.Message.Split('\n', ';')[0], error);
        }
    }

    /// <summary>Frees the slot when Redis has answered, not when the caller timed out: this bounds the requests that Redis has yet to answer.</summary>
    private async Task<T> AskedAsync<T>(Func<ConnectionMultiplexer, Task<T>> run, CancellationToken patience)
    {
        try
        {
            var connection = _connection ?? await ConnectAsync();
            while (!connection.IsConnected || !await KnowsTopologyAsync(connection))
            {
                await Task.Delay(PollInterval, time, patience);
            }

            return await run(connection);
        }
        finally
        {
            _slots.Release();
        }
    }

    /// <summary>
    /// If the first connection attempt fails, the multiplexer later accepts commands before it has discovered a cluster. It then has no hash slots.
    /// </summary>
    /// <returns>False while another discovery is in progress.</returns>
    private async ValueTask<bool> KnowsTopologyAsync(ConnectionMultiplexer connection)
    {
        if (!_knowsTopology && (!LacksSlots() || await connection.ConfigureAsync()))
        {
            _knowsTopology = true;
        }

        return _knowsTopology;

        bool LacksSlots() => connection.HashSlot("any") < 0 && connection.GetServers().Any(server => server.ServerType == ServerType.Cluster);
    }

    private async Task<ConnectionMultiplexer> ConnectAsync()
    {
        await _connecting.WaitAsync();
        try
        {
            if (_connection is null)
            {
                var configuration = ConfigurationOptions.Parse(options.ConnectionString);
                configuration.AbortOnConnectFail = false;
                configuration.ConnectTimeout = 1000;
                configuration.ConnectRetry = 1;
                configuration.Tunnel ??= new LocalhostTunnel();
                configuration.KeepAlive = 1;
                configuration.ReconnectRetryPolicy = new LinearRetry(250);
                _connection = await ConnectionMultiplexer.ConnectAsync(configuration);
            }

            return _connection;
        }
        finally
        {
            _connecting.Release();
        }
    }
}
