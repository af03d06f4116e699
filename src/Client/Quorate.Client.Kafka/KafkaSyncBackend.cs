using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Logs.Connections;
using Quorate.Logs.Links;
using Quorate.Node.Access;

namespace Quorate.Client.Kafka;

/// <summary>
/// Shared state in a topic of Kafka, without a gateway: the process runs the replicated state machine on the topic itself, and holds a copy of the whole state.
/// A gateway whose <c>Cluster:Log</c> is the same topic shows and serves the same values, messages and locks.
/// </summary>
public sealed class KafkaSyncBackend : ISyncBackend
{
    private const string Prefix = StateKeys.Prefix;

    private readonly ConcurrentDictionary<ChannelSubscription, string> _subscriptions = new();
    private readonly LogLink _link;

    /// <param name="connectionString">As <c>kafka://host:9092/topic</c>; see <see cref="ConnectionString"/>.</param>
    /// <exception cref="FormatException">It is not valid, or not that of a Kafka.</exception>
    public KafkaSyncBackend(string connectionString, LogLinkOptions? options = null)
    {
        var address = ConnectionString.Parse(connectionString) is { Kind: ConnectionString.Kafka } kafka ? kafka : throw new FormatException("must begin with kafka://");
        _link = LogLink.Open(address, options ?? new LogLinkOptions($"{Environment.MachineName}-{Environment.ProcessId}"));
        _link.Cluster.Changed += Deliver;
    }

    /// <summary>For <see cref="SyncBackends.Open"/>.</summary>
    public static SyncProvider Provider { get; } = new(StateBackends.Kafka, connectionString => new KafkaSyncBackend(connectionString));

    public string Name => StateBackends.Kafka;

    public async Task<SyncValue?> GetAsync(string key, CancellationToken cancellation = default) =>
        await AskAsync(_link.Cluster.ReadAsync(state => state.Kv.Get(Prefix + key), cancellation)) is { } item ? new SyncValue(JsonElement.Parse(item.Value.Span), item.Revision) : null;

    public async Task<long> SetAsync(string key, JsonElement value, CancellationToken cancellation = default) => (await PutAsync(key, null, value, cancellation))!.Value;

    public Task<long?> CompareAndSetAsync(string key, long expected, JsonElement value, CancellationToken cancellation = default) => PutAsync(key, expected, value, cancellation);

    public Task PublishAsync(string topic, JsonElement message, CancellationToken cancellation = default) =>
        ExecuteAsync(new EventPublish(ClusterSubscription.EventTopic(topic), BytesOf(message)), cancellation);

    public async Task<ISyncSubscription> SubscribeAsync(string topic, CancellationToken cancellation = default)
    {
        // First what was published before passes by.
        await AskAsync(_link.Cluster.ReadAsync(state => state.AppliedIndex, cancellation));
        var subscription = new ChannelSubscription(left => Task.FromResult(_subscriptions.TryRemove(left, out _)));
        _subscriptions[subscription] = ClusterSubscription.EventTopic(topic);
        return subscription;
    }

    /// <remarks>Each request has an owner of its own, because the state machine's locks are reentrant by owner.</remarks>
    public async Task<SyncLock?> TryAcquireLockAsync(string name, string owner, TimeSpan ttl, CancellationToken cancellation = default) =>
        await ExecuteAsync(new LockAcquire(name, $"{owner}/{Guid.NewGuid():N}", LockMode.Exclusive, Milliseconds(ttl), WaitMs: 0, Session: null), cancellation) is CommandResult.LockGranted granted
            ? new SyncLock(name, granted.Hold.Owner, granted.Hold.Token)
            : null;

    public async Task<bool> RenewLockAsync(SyncLock held, TimeSpan ttl, CancellationToken cancellation = default) =>
        await ExecuteAsync(new LockRenew(held.Name, held.Owner, held.Token, Milliseconds(ttl)), cancellation) is CommandResult.LockRenewed;

    public async Task<bool> ReleaseLockAsync(SyncLock held, CancellationToken cancellation = default) =>
        await ExecuteAsync(new LockRelease(held.Name, held.Owner, held.Token), cancellation) is CommandResult.LockReleased;

    public ValueTask DisposeAsync() => _link.Cluster.DisposeAsync();

    private static long Milliseconds(TimeSpan ttl) => Math.Max(1, (long)ttl.TotalMilliseconds);

    private static byte[] BytesOf(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).ToArray();

    private async Task<long?> PutAsync(string key, long? expected, JsonElement value, CancellationToken cancellation) =>
        (await ExecuteAsync(new KvPut(Prefix + key, TtlMs: null, expected, BytesOf(value)),
            cancellation) as CommandResult.KvWritten)?.Revision;

    private async Task<CommandResult> ExecuteAsync(Command command, CancellationToken cancellation) =>
        await AskAsync(_link.Cluster.ExecuteAsync(command, WriteOptions.None, cancellation)) is not CommandResult.QuotaExceeded and var result
            ? result
            : throw new SyncBackendException(Name, "the state has reached its quota");

    private async Task<T> AskAsync<T>(Task<T> asked)
    {
        try
        {
            return await asked;
        }
        catch (ClusterUnavailableException error)
        {
            throw new SyncBackendException(Name, _link.Failure ?? error.Message, error);
        }
    }

    private void Deliver(MirrorChange change)
    {
        foreach (var published in change.Events.OfType<StateEvent.EventPublished>())
        {
            foreach (var (subscription, _) in _subscriptions.Where(each => each.Value == published.Event.Topic))
            {
                subscription.Add(JsonElement.Parse(published.Event.Payload.Span));
            }
        }
    }
}
