using System.Text.Json;

namespace Quorate.Client;

/// <summary>The value changes with messages, and by reading it again from time to time in case one was missed.</summary>
public sealed partial class DistributedSync<T>
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromDays(24);

    /// <summary>Subscribes before it reads, so that no change falls in between.</summary>
    internal async Task StartAsync(CancellationToken cancellation)
    {
        var interval = _options.RefreshInterval > LongestInterval ? LongestInterval : _options.RefreshInterval;
        if (interval != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(interval, TimeSpan.Zero, nameof(_options.RefreshInterval));
        }

        await SubscribeAsync(cancellation);
        await RefreshAsync(cancellation);
        _seen = _now.Number;
        _following = Task.WhenAll(
            Task.Run(ListenAsync, CancellationToken.None), Task.Run(() => KeepFreshAsync(interval), CancellationToken.None));
    }

    private async Task SubscribeAsync(CancellationToken cancellation)
    {
        var previous = _subscription;
        _subscription = await _backend.SubscribeAsync(_key, cancellation);
        if (_subscription is ClusterSubscription cluster)
        {
            cluster.OnMissed = ResynchronizeAsync;
            cluster.Errors = _errors;
        }

        if (previous is not null)
        {
            await previous.DisposeAsync();
        }
    }

    private async Task ListenAsync()
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                if (!isFirst)
                {
                    await SubscribeAsync(_stop.Token);
                    await TryRefreshAsync(_stop.Token);
                }

                await foreach (var message in _subscription!.ReadAllAsync(_stop.Token))
                {
                    TryReceive(message);
                }

                throw new SyncBackendException(_backend.Name, "the subscription has ended");
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                _errors.Report(error);
            }

            await Task.Delay(RetryPause, _time, _stop.Token);
        }
    }

    private void TryReceive(JsonElement message)
    {
        try
        {
            Receive(message.Deserialize(ClientJson.Of<SyncMessage>()) ?? throw new JsonException("The message is null."));
        }
        catch (Exception error)
        {
            // Not a message of this library, or not a T. The next refresh reads what the topic holds.
            _errors.Report(error);
        }
    }

    private async Task KeepFreshAsync(TimeSpan interval)
    {
        while (true)
        {
            await Task.Delay(interval, _time, _stop.Token);
            await TryRefreshAsync(_stop.Token);
        }
    }

    /// <summary>A restore brings back an older version, which no message announces.</summary>
    private async Task ResynchronizeAsync(CancellationToken cancellation)
    {
        while (!await TryRefreshAsync(cancellation))
        {
            await Task.Delay(RetryPause, _time, cancellation);
        }
    }

    /// <returns>Whether the backend responded. After a failure the value and <see cref="ConfirmedAt"/> are unchanged.</returns>
    private async Task<bool> TryRefreshAsync(CancellationToken cancellation)
    {
        try
        {
            await RefreshAsync(cancellation);
            return true;
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            _errors.Report(error);
            return error is not SyncBackendException;
        }
    }
}
