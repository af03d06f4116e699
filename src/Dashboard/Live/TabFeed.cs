using System.Runtime.CompilerServices;

namespace Quorate.Dashboard.Live;

/// <summary>Subscribes to the topics that the tab needs: none while it is hidden, and no lists while it stays on the overview.</summary>
/// <remarks>
/// A topic that is no longer followed ends with a <c>missed</c> message, so it is stale until its next snapshot. Topics of the event bus are streams, and
/// resume from their last version instead.
/// </remarks>
internal sealed class TabFeed(ILiveFeed feed, BrowserTab tab, TimeProvider time) : ILiveFeed
{
    private static readonly string[] Lists =
        [Topics.Kv, Topics.Locks, ConsoleTopics.Queues, Topics.Elections, Topics.Workflows, ConsoleTopics.Conflicts, Topics.Cache, Topics.Blobs];

    private static readonly JsonElement NotFollowed = JsonSerializer.SerializeToElement(new Missed(0, "the tab does not show it"), ContractJson.Options);

    /// <summary>Completes when a paused feed delivers again, or has failed.</summary>
    private volatile TaskCompletionSource? _resuming;

    public FeedStatus Status { get; private set; } = feed.Status;

    public event Action<FeedStatus>? StatusChanged;

    public BrowserTab Tab => tab;

    public void RetryNow() => feed.RetryNow();

    public async IAsyncEnumerable<LiveMessage> Subscribe(
        string[] topics, IDictionary<string, long>? resumeFrom = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var versions = new Dictionary<string, long>(resumeFrom ?? new Dictionary<string, long>());
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested();
                var (isHidden, visibility) = tab.Hidden.Read();
                var (omitsLists, page) = topics.Intersect(Lists).Any() ? tab.OmitsLists.Read() : default;
                var (_, rights) = tab.Rights.Read();
                using var period = CancellationTokenSource.CreateLinkedTokenSource(cancellation, visibility, page, rights);
                string[] followed = isHidden ? [] : omitsLists ? [.. topics.Except(Lists)] : topics;
                if (followed.Length == 0)
                {
                    Pause();
                }
                else if (!followed.Any(tab.MayRead))
                {
                    // The gateway would reject the subscription at every attempt.
                    followed = [];
                    _resuming?.TrySetResult();
                }

                var paused = versions.Keys.Intersect(topics).Except(followed);
                foreach (var topic in paused.Where(topic => !topic.StartsWith(Topics.Bus, StringComparison.Ordinal)).ToList())
                {
                    versions.Remove(topic, out var version);
                    yield return new LiveMessage(topic, version, LiveKinds.Missed, time.GetUtcNow(), NotFollowed);
                }

                if (followed.Length == 0)
                {
                    await Task.Delay(Timeout.Infinite, period.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    continue;
                }

                await foreach (var message in FollowAsync(followed, versions, period.Token))
                {
                    yield return message;
                    _resuming?.TrySetResult();
                }
            }
        }
        finally
        {
            _resuming?.TrySetResult();
        }
    }

    /// <summary>Ends without an exception when it is cancelled.</summary>
    private async IAsyncEnumerable<LiveMessage> FollowAsync(
        string[] topics, Dictionary<string, long> versions, [EnumeratorCancellation] CancellationToken stop)
    {
        feed.StatusChanged += Forward;
        try
        {
            await using var messages = feed.Subscribe(topics, versions, stop).GetAsyncEnumerator(stop);
            while (await MoveNextAsync(messages))
            {
                messages.Current.RecordIn(versions);
                yield return messages.Current;
            }
        }
        finally
        {
            feed.StatusChanged -= Forward;
        }

        async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<LiveMessage> messages)
        {
            try
            {
                return await messages.MoveNextAsync();
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                // A connection that is being closed can fail in any way.
                return false;
            }
        }

        void Forward(FeedStatus status)
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            Report(status);

            // A topic that resumes from a version sends nothing until it changes.
            if (status.State == FeedState.Reconnecting || (status.State == FeedState.Connected && topics.All(versions.ContainsKey)))
            {
                _resuming?.TrySetResult();
            }
        }
    }

    private void Pause()
    {
        if (_resuming is not { Task.IsCompleted: false })
        {
            _resuming = new(TaskCreationOptions.RunContinuationsAsynchronously);
            tab.Track(_resuming.Task);
        }

        Report(new FeedStatus(FeedState.Connecting, time.GetUtcNow()));
    }

    private void Report(FeedStatus status)
    {
        Status = status;
        StatusChanged?.Invoke(status);
    }
}
