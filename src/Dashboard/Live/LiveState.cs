using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Quorate.Dashboard.Live;

/// <summary>Follows the topics of a region over one subscription and tells components what changed, coalesced.</summary>
public sealed partial class LiveState : IAsyncDisposable
{
    /// <summary>At most one notification in this time, so that a burst of changes is drawn once.</summary>
    public static readonly TimeSpan Coalescing = TimeSpan.FromMilliseconds(100);

    /// <summary>When it is full the feed waits, and the gateway, seeing a slow subscriber, sends a snapshot later.</summary>
    private const int MaxWaitingMessages = 256;

    private readonly ILiveFeed _feed;
    private readonly TimeProvider _time;
    private readonly ILogger<LiveState> _logger;
    private readonly string[] _topics;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<LiveMessage> _messages = Channel.CreateBounded<LiveMessage>(
        new BoundedChannelOptions(MaxWaitingMessages) { SingleWriter = true });

    private Task? _receiving;
    private Task _running = Task.CompletedTask;
    private ImmutableHashSet<string> _loaded = [];
    private bool _started;
    private volatile bool _flowing;
    private volatile bool _notifying;

    /// <param name="topics">Null: all.</param>
    public LiveState(ILiveFeed feed, TimeProvider time, ILogger<LiveState> logger, string[]? topics = null)
    {
        _feed = feed;
        _time = time;
        _logger = logger;
        _topics = topics ?? [.. ConsoleTopics.All];
        _feed.StatusChanged += OnStatusChanged;
    }

    public LiveStore Store { get; } = new();

    public FeedStatus Feed => _feed.Status;

    /// <summary>Whether what is shown may be taken for the present state of the cluster.</summary>
    public bool IsLive => Feed.State == FeedState.Connected && _flowing;

    /// <summary>When the last message arrived.</summary>
    public DateTimeOffset? LastMessageAt { get; private set; }

    internal bool IsStarted => _started;

    /// <summary>Whether every received message has been applied and announced.</summary>
    internal bool IsIdle => _messages.Reader.Count == 0 && !_notifying;

    /// <summary>Raised off the circuit's thread: handlers go through <c>InvokeAsync</c>.</summary>
    public event Action<LiveBatch>? Changed;

    /// <summary>Begins to follow; later calls do nothing. Not called while prerendering, which has no one to notify.</summary>
    public void Start()
    {
        if (!_started)
        {
            _started = true;
            _receiving ??= Task.Run(ReceiveAsync);
            _running = Task.WhenAll(_receiving, Task.Run(NotifyAsync));
        }
    }

    /// <summary>Fills the store before the first render. The components are notified after <see cref="Start"/>.</summary>
    /// <param name="mayRead">Whether the gateway sends a topic to this account.</param>
    /// <param name="limit">Topics that take longer arrive later. The first failure of the feed also ends the wait.</param>
    internal async Task LoadAsync(Func<string, bool> mayRead, TimeSpan limit)
    {
        var expected = _topics.Where(mayRead).ToList();
        if (expected.Count == 0)
        {
            return;
        }

        _receiving = Task.Run(ReceiveAsync);
        _running = _receiving;
        var givingUp = Task.WhenAny(Task.Delay(limit, _time, _stop.Token), _failed.Task);
        while (!_loaded.IsSupersetOf(expected) && !givingUp.IsCompleted)
        {
            await Task.WhenAny(_messages.Reader.WaitToReadAsync(_stop.Token).AsTask(), givingUp);
            _loaded = _loaded.Union(TakeWaiting().Topics);
        }

        if (!_loaded.IsEmpty)
        {
            MarkFlowing();
        }
    }

    public Freshness Freshness(string topic) => Live.Freshness.Of(Store.State(topic), Feed, _flowing);

    public void RetryNow() => _feed.RetryNow();

    public async ValueTask DisposeAsync()
    {
        _feed.StatusChanged -= OnStatusChanged;
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task ReceiveAsync()
    {
        await foreach (var message in _feed.Subscribe(_topics, null, _stop.Token))
        {
            await _messages.Writer.WriteAsync(message, _stop.Token);
        }
    }

    private async Task NotifyAsync()
    {
        // The first render used the document's responses, which are older than these snapshots.
        if (!_loaded.IsEmpty)
        {
            Changed?.Invoke(new LiveBatch(_loaded, [], _loaded, []));
        }

        while (await _messages.Reader.WaitToReadAsync(_stop.Token))
        {
            _notifying = true;
            var batch = TakeWaiting();
            MarkFlowing();
            Changed?.Invoke(batch);
            _notifying = false;
            await Task.Delay(Coalescing, _time, _stop.Token);
            if (_feed is TabFeed feed)
            {
                await feed.Tab.DrainAsync().WaitAsync(_stop.Token);
            }
        }
    }

    private void MarkFlowing()
    {
        LastMessageAt = _time.GetUtcNow();
        _flowing = Feed.State == FeedState.Connected;
    }

    private LiveBatch TakeWaiting()
    {
        var topics = ImmutableHashSet.CreateBuilder<string>();
        var keyChanges = ImmutableArray.CreateBuilder<KvPayload>();
        var deltas = ImmutableArray.CreateBuilder<LiveMessage>();
        var reset = ImmutableHashSet.CreateBuilder<string>();
        while (_messages.Reader.TryRead(out var message))
        {
            if (!TryApply(message, keyChanges))
            {
                continue;
            }

            topics.Add(message.Topic);
            if (message.Kind != LiveKinds.Delta)
            {
                reset.Add(message.Topic);
            }
            else if (message.Topic != Topics.Kv)
            {
                deltas.Add(message);
            }
        }

        return new LiveBatch(topics.ToImmutable(), keyChanges.ToImmutable(), reset.ToImmutable(), deltas.ToImmutable());
    }

    private bool TryApply(LiveMessage message, ImmutableArray<KvPayload>.Builder keyChanges)
    {
        try
        {
            var change = message is { Topic: Topics.Kv, Kind: LiveKinds.Delta } ? message.Payload.Deserialize<KvPayload>(ContractJson.Options) : null;
            if (!Store.Apply(message, _time.GetUtcNow()))
            {
                return false;
            }

            if (change is not null)
            {
                keyChanges.Add(change);
            }

            return true;
        }
        catch (JsonException exception)
        {
            LogUnreadable(message.Topic, message.Version, exception);
            return false;
        }
    }

    private void OnStatusChanged(FeedStatus status)
    {
        if (status.State != FeedState.Connected)
        {
            _flowing = false;
        }

        if (status.State == FeedState.Reconnecting)
        {
            _failed.TrySetResult();
        }

        Changed?.Invoke(LiveBatch.ConnectionOnly);
    }

    [LoggerMessage(3001,
        LogLevel.Warning, "Live topic {Topic}: message {Version} cannot be parsed and is skipped. The gateway and the console may have different versions.")]
    private partial void LogUnreadable(string topic, long version, Exception exception);
}
