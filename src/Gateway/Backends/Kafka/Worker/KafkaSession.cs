using System.Collections.Concurrent;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>The worker's clients for one attached system. They are disposed after the system is detached and its last call has ended.</summary>
internal sealed class KafkaSession(string connectionString, string brokers)
{
    private const int MaxExclusiveClients = 8;
    private const int CoordinatorRetryMs = 200;
    private const int CoordinatorWaitMs = 2000;

    private readonly SemaphoreSlim _exclusive = new(MaxExclusiveClients);
    private readonly Lock _gate = new();
    private readonly List<object> _resources = [];
    private readonly ConcurrentStack<ExclusiveClient> _idle = new();
    private int _references = 1;

    public ConnectionString Address => field ??= ConnectionString.Parse(connectionString);

    /// <summary>The shared client. Requests to a group's coordinator must use <see cref="AtCoordinatorAsync"/> instead.</summary>
    public KafkaConnection Kafka =>
        Resource(
            () => new KafkaConnection(Address, createsTopics: false, brokers.Split(',', StringSplitOptions.RemoveEmptyEntries)));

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
        var pause = TimeSpan.FromMilliseconds(CoordinatorRetryMs);
        for (var end = RealTime.Clock.GetTickCount() + CoordinatorWaitMs; ; await Task.Delay(pause, RealTime.Clock))
        {
            try
            {
                return await ExclusivelyAsync(
                    admin => request(admin, TimeSpan.FromHours(1)).WaitAsync(KafkaClient.BrokerTimeout, RealTime.Clock));
            }
            catch (KafkaException error) when (RealTime.Clock.GetTickCount() < end
                && (HasMoved(error) || KafkaConnection.CauseOf(error).Code == ErrorCode.GroupLoadInProgress))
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
            return await request((client ??= new ExclusiveClient(Kafka)).Admin);
        }
        catch (Exception error) when (client is not null && (error is TimeoutException || HasMoved(error)))
        {
            // Each client caches coordinators for 15 minutes, even after a broker has denied being one.
            var idle = new ExclusiveClient[MaxExclusiveClients];
            Destroy([client, .. idle.Take(_idle.TryPopRange(idle))]);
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

    private static bool HasMoved(Exception error) => error switch
    {
        DescribeConsumerGroupsException partly => partly.Results.ConsumerGroupDescriptions.Exists(group => HasMoved(group.Error)),
        KafkaException failure => HasMoved(KafkaConnection.CauseOf(failure)),
        _ => false,
    };

    private static bool HasMoved(Error error) =>
        error.Code is ErrorCode.NotCoordinatorForGroup or ErrorCode.GroupCoordinatorNotAvailable or ErrorCode.Local_Transport;

    /// <summary>Destroying a client waits for its threads.</summary>
    private static void Destroy(List<IDisposable> clients) => _ = KafkaConnection.Blocking(() =>
    {
        clients.ForEach(client => client.Dispose());
        return true;
    });

    /// <summary>
    /// An admin client on a consumer's handle. On a producer's handle, librdkafka crashes when a coordinator has moved.
    /// </summary>
    private sealed class ExclusiveClient : IDisposable
    {
        private readonly IConsumer<byte[]?, byte[]?> _consumer;

        public ExclusiveClient(KafkaConnection kafka)
        {
            _consumer = kafka.CreateReader(aheadKiB: 64, waitMs: 100);

            // Otherwise the consumer keeps looking up the coordinator of its own group, which the principal may be denied.
            NativeKafka.CloseGroup(_consumer.Handle);
            Admin = new DependentAdminClientBuilder(_consumer.Handle).Build();
        }

        public IAdminClient Admin { get; }

        public void Dispose()
        {
            Admin.Dispose();
            _consumer.Dispose();
        }
    }
}
