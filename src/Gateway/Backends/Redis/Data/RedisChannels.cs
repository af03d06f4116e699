using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Data;

/// <summary>Subscribes to each channel once, and hands its messages to all callers that subscribe to it on this gateway.</summary>
internal sealed class RedisChannels(RedisDataPath path)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Feed> _feeds = [];
    private readonly StrongBox<long> _queuedBytes = new();

    /// <summary>Keeps the UNSUBSCRIBE of a channel's last feed from overtaking the SUBSCRIBE of its next one.</summary>
    private readonly SemaphoreSlim _changing = new(1);

    public async IAsyncEnumerable<SystemChannelEvent> SubscribeAsync(string channel, string encoding, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var backlog = new ChannelBacklog(encoding, _queuedBytes);
        var feed = Join(channel, backlog);
        try
        {
            await feed.Started.Task.WaitAsync(cancel);
            yield return new([], 0, false, feed.Warning);
            while (await backlog.TakeAsync(cancel) is { } next)
            {
                yield return next with { Warning = feed.Warning };
            }
        }
        finally
        {
            Leave(channel, feed, backlog);
        }
    }

    private Feed Join(string channel, ChannelBacklog backlog)
    {
        lock (_feeds)
        {
            var feed = _feeds.GetValueOrDefault(channel);
            if (path.Stopping.IsCancellationRequested)
            {
                throw new RefusedRequestException(ApiProblems.Overload("The system was changed or removed, or the gateway is stopping."));
            }

            if (feed is null)
            {
                var created = _feeds[channel] = feed = new(CancellationTokenSource.CreateLinkedTokenSource(path.Stopping));
                _ = Task.Run(() => PumpAsync(channel, created, created.End.Token));
            }

            feed.Backlogs = [.. feed.Backlogs, backlog];
            path.Leases.Channels = _feeds.Count;
            return feed;
        }
    }

    private void Leave(string channel, Feed feed, ChannelBacklog backlog)
    {
        lock (_feeds)
        {
            feed.Backlogs = Array.FindAll(feed.Backlogs, each => each != backlog);
            if (feed.Backlogs is [] && _feeds.GetValueOrDefault(channel) == feed)
            {
                _feeds.Remove(channel);
                _ = feed.End.CancelAsync();
            }
        }
    }

    private async Task PumpAsync(string channel, Feed feed, CancellationToken end)
    {
        try
        {
            while (!end.IsCancellationRequested)
            {
                try
                {
                    await ReceiveAsync(channel, feed, end);
                }
                catch (Exception error) when (error is SystemFailure or RefusedRequestException || RedisDataPath.IsFailure(error))
                {
                    var failure = error is SystemFailure or RefusedRequestException ? error
                        : end.IsCancellationRequested && !path.Stopping.IsCancellationRequested ? null
                        : path.FailureOf("The subscription", error, session: null);
                    if (failure is null || feed.Started.TrySetException(failure))
                    {
                        return;
                    }

                    feed.Report(failure.Message);
                    await Task.Delay(RetryPause, RealTime.Clock, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
        finally
        {
            lock (_feeds)
            {
                _ = _feeds.GetValueOrDefault(channel) == feed && _feeds.Remove(channel);
                path.Leases.Channels = _feeds.Count;
                feed.Started.TrySetResult();
                Array.ForEach(feed.Backlogs, backlog => backlog.End());
                feed.End.Dispose();
            }
        }
    }

    /// <summary>Throws when the connection is lost or the feed ends. Returns if the feed must subscribe again.</summary>
    private async Task ReceiveAsync(string channel, Feed feed, CancellationToken end)
    {
        var session = await path.Subscriptions.ConnectAsync();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(end, session.Closed);
        if (path.Leases.IsOffered)
        {
            await path.Leases.ReceiveAsync(session.Address, channel, feed.Begin, feed.Add, either.Token);
            return;
        }

        var subscriber = session.Multiplexer.GetSubscriber();
        Task<ChannelMessageQueue>? subscribing = null;
        try
        {
            await ChangeAsync(session, () => subscribing = subscriber.SubscribeAsync(RedisChannel.Literal(channel)));
            var messages = await subscribing!;
            feed.Begin();
            while (!path.Leases.IsOffered)
            {
                var message = await messages.ReadAsync(either.Token);
                feed.Add((byte[]?)message.Message ?? []);
            }
        }
        catch (Exception error) when (error is System.Threading.Channels.ChannelClosedException || session.Closed.IsCancellationRequested)
        {
            throw new IOException("The connection was lost.", error);
        }
        finally
        {
            if (subscribing is not null && session.IsOpen)
            {
                // The client library remembers even a rejected subscription.
                await ChangeAsync(session, () => subscribing.IsCompletedSuccessfully
                    ? subscribing.Result.UnsubscribeAsync() : subscriber.UnsubscribeAsync(RedisChannel.Literal(channel)))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ChangeAsync(RedisSession session, Func<Task> change)
    {
        await _changing.WaitAsync(session.Closed);
        try
        {
            await change().WaitAsync(path.Subscriptions.Deadline, RealTime.Clock, session.Closed);
        }
        catch (TimeoutException)
        {
            session.Close();
            throw;
        }
        finally
        {
            _changing.Release();
        }
    }

    private sealed class Feed(CancellationTokenSource end)
    {
        private volatile ChannelBacklog[] _backlogs = [];
        private volatile string? _warning;

        public CancellationTokenSource End => end;

        /// <summary>Completes when Redis has confirmed the first subscription.</summary>
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ChannelBacklog[] Backlogs { get => _backlogs; set => _backlogs = value; }

        public string? Warning => _warning;

        public void Add(byte[] bytes)
        {
            var message = new ChannelBacklog.Message(bytes);
            Array.ForEach(_backlogs, backlog => backlog.Add(message));
        }

        /// <summary>Messages can have been lost before any subscription but the first.</summary>
        public void Begin()
        {
            var isFirst = Started.TrySetResult();
            if (!isFirst)
            {
                _warning = null;
                Array.ForEach(_backlogs, backlog => backlog.Interrupt());
            }
        }

        public void Report(string warning)
        {
            if (_warning != warning)
            {
                _warning = warning;
                Array.ForEach(_backlogs, backlog => backlog.Interrupt());
            }
        }
    }
}
