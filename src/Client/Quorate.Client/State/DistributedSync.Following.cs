using System.Text.Json;

namespace Quorate.Client;

/// <summary>The value changes with messages, and by reading it again from time to time in case one was missed.</summary>
public sealed partial class DistributedSync<T>
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Subscribes before it reads, so that no change falls in between.</summary>
    internal async Task StartAsync(CancellationToken cancellation)
    {
        _subscription = await _backend.SubscribeAsync(_key, cancellation);
        if (_subscription is ClusterSubscription cluster)
        {
            cluster.OnMissed = ResynchronizeAsync;
        }

        await RefreshAsync(cancellation);
        _seen = _now.Number;
        _following = Task.WhenAll(Task.Run(ListenAsync, CancellationToken.None), Task.Run(KeepFreshAsync, CancellationToken.None));
    }

    private async Task ListenAsync()
    {
        await foreach (var message in _subscription!.ReadAllAsync(_stop.Token))
        {
            try
            {
                Receive(message.Deserialize(ClientJson.Of<SyncMessage>())!);
            }
            catch (JsonException)
            {
                // Not a message of this library. The next refresh reads what the topic holds.
            }
        }
    }

    private async Task KeepFreshAsync()
    {
        while (true)
        {
            await Task.Delay(_options.RefreshInterval, _time, _stop.Token);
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
        catch (Exception error) when (error is SyncBackendException or JsonException)
        {
            return error is JsonException;
        }
    }
}
