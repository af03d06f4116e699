using System.Collections.Concurrent;
using Confluent.Kafka;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.Kafka.Worker;

/// <summary>The worker's clients for one attached system. They are disposed after the system is detached and its last call has ended.</summary>
internal sealed class KafkaSession(string connectionString)
{
    private const int MaxExclusiveClients = 8;
    private const int CoordinatorRetryMs = 200;
    private const int CoordinatorWaitMs = 2000;

    private readonly SemaphoreSlim _exclusive = new(MaxExclusiveClients);
    private readonly Lock _gate = new();
    private readonly List<object> _resources = [];
    private readonly ConcurrentStack<KafkaConnection> _idle = new();
    private int _references = 1;

    public ConnectionString Address => field ??= ConnectionString.Parse(connectionString);

    /// <summary>The shared client. Requests to a group's coordinator must use <see cref="AtCoordinatorAsync"/> instead.</summary>
    public KafkaConnection Kafka => Resource(() => new KafkaConnection(Address));

    /// <summary>Returns the session's only instance of a type, for state that outlasts a call. It is lost when the worker restarts.</summary>
    public T Resource<T>(Func<T> create)
        where T : class
    {
        lock (_gate)
        {
            if (_resources.OfType<T>().FirstOrDefault() is not { } resource)
            {
                _resources.Add(resource = create());
            }

            return resource;
        }
    }

    /// <summary>Sends an admin request to a group's coordinator. It waits briefly for a coordinator that is moving or loading.</summary>
    /// <remarks>
    /// librdkafka aborts the process if such a request times out and a coordinator is found afterwards. The request therefore gets a timeout that never
    /// passes, and its client is destroyed at the real deadline. This also prevents a late commit.
    /// </remarks>
    /// <param name="request">Must pass its second argument as <c>RequestTimeout</c>.</param>
    public async Task<T> AtCoordinatorAsync<T>(Func<IAdminClient, TimeSpan, Task<T>> request)
    {
        for (var end = Environment.TickCount64 + CoordinatorWaitMs; ; await Task.Delay(CoordinatorRetryMs))
        {
            try
            {
                return await ExclusivelyAsync(admin => request(admin, TimeSpan.FromHours(1)).WaitAsync(KafkaClient.BrokerTimeout));
            }
            catch (KafkaException error) when (Environment.TickCount64 < end && KafkaConnection.CauseOf(error).Code
                is ErrorCode.GroupLoadInProgress or ErrorCode.NotCoordinatorForGroup or ErrorCode.GroupCoordinatorNotAvailable)
            {
                // A commit or a deletion is safe to repeat.
            }
        }
    }

    /// <summary>Runs a request on a client that no other call uses until the request has ended.</summary>
    public async Task<T> ExclusivelyAsync<T>(Func<IAdminClient, Task<T>> request)
    {
        if (!await _exclusive.WaitAsync(KafkaClient.BrokerTimeout))
        {
            throw new TimeoutException();
        }

        _idle.TryPop(out var client);
        try
        {
            return await request((client ??= new KafkaConnection(Address)).Admin);
        }
        catch (TimeoutException)
        {
            Destroy([client!]);
            client = null;
            throw;
        }
        finally
        {
            if (client is not null)
            {
                _idle.Push(client);
            }

            _exclusive.Release();
        }
    }

    public void Retain() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            Destroy([.. _resources.OfType<IDisposable>().Reverse(), .. _idle]);
        }
    }

    /// <summary>Destroying a client waits for its threads.</summary>
    private static void Destroy(List<IDisposable> clients) => _ = KafkaConnection.Blocking(() =>
    {
        clients.ForEach(client => client.Dispose());
        return true;
    });
}
