using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Threading.Channels;
using Quorate.Client;

namespace Quorate.Dashboard.Tests.Fakes;

/// <summary>A live feed whose messages and connection state a test decides.</summary>
internal sealed class FakeLiveFeed(TimeProvider time) : ILiveFeed
{
    private readonly Channel<LiveMessage> _messages = Channel.CreateUnbounded<LiveMessage>();
    private readonly Channel<LiveMessage> _events = Channel.CreateUnbounded<LiveMessage>();
    private readonly ConcurrentDictionary<string, Channel<LiveMessage>> _incidents = [];
    private long _version;
    private int _undelivered;

    public FeedStatus Status { get; private set; } = new(FeedState.Connected, time.GetUtcNow());

    public int Retries { get; private set; }

    /// <summary>Whether a subscriber has taken every message. Events of the bus do not count.</summary>
    public bool IsDrained => Volatile.Read(ref _undelivered) == 0;

    public event Action<FeedStatus>? StatusChanged;

    public async IAsyncEnumerable<LiveMessage> Subscribe(
        string[] topics, IDictionary<string, long>? resumeFrom = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await foreach (var message in Of(topics[0]).Reader.ReadAllAsync(cancellation))
        {
            yield return message;
            Interlocked.Add(ref _undelivered, Of(message.Topic) == _messages ? -1 : 0);
        }
    }

    public void RetryNow() => Retries++;

    public void Snapshot<T>(string topic, T payload) => Send(topic, LiveKinds.Snapshot, payload);

    public void Delta<T>(string topic, T payload) => Send(topic, LiveKinds.Delta, payload);

    public void Lose(TimeSpan nextRetry) =>
        Set(new FeedStatus(FeedState.Reconnecting, time.GetUtcNow(), time.GetUtcNow() + nextRetry, "gone"));

    public void Reconnect() => Set(new FeedStatus(FeedState.Connected, time.GetUtcNow()));

    public void Send<T>(string topic, string kind, T payload)
    {
        Interlocked.Add(ref _undelivered, Of(topic) == _messages ? 1 : 0);
        Of(topic).Writer.TryWrite(new LiveMessage(topic, ++_version, kind, time.GetUtcNow(), JsonSerializer.SerializeToElement(payload, ContractJson.Options)));
    }

    /// <summary>Events of the bus, and the open incidents of each filter, have subscriptions of their own.</summary>
    private Channel<LiveMessage> Of(string topic)
    {
        if (topic.StartsWith(Topics.OpenIncidents, StringComparison.Ordinal))
        {
            return _incidents.GetOrAdd(topic, _ => Channel.CreateUnbounded<LiveMessage>());
        }

        return topic.StartsWith(Topics.Bus, StringComparison.Ordinal) ? _events : _messages;
    }

    private void Set(FeedStatus status)
    {
        Status = status;
        StatusChanged?.Invoke(status);
    }
}
