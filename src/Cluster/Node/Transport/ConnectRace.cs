using System.Net;
using System.Net.Sockets;

namespace Quorate.Node.Transport;

/// <summary>
/// Connects as soon as a partition ends. The kernel repeats a lost SYN only after seconds, so a new attempt starts at
/// a short interval. The first attempt stays open meanwhile, for a link whose round trip exceeds that interval.
/// </summary>
/// <remarks>Peers links this file.</remarks>
internal static class ConnectRace
{
    /// <summary>It does not divide a second, so a new attempt rarely coincides with a repeated SYN.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(270);

    /// <summary>The first attempt that ends decides the result.</summary>
    /// <returns>A socket that <see cref="SilentConnections"/> watches.</returns>
    public static async Task<Socket> RunAsync(
        string host, Func<CancellationToken, Task<Socket>> connect, CancellationToken cancel)
    {
        // Loopback loses no packets. A delay there means a busy machine, which more attempts would not help.
        var connecting = IsLoopback(host) ? connect(cancel) : RaceAsync(connect, cancel);
        var socket = await connecting.ConfigureAwait(false);
        try
        {
            SilentConnections.Watch(socket);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static bool IsLoopback(string host) => IPAddress.TryParse(host, out var address)
        ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private static async Task<Socket> RaceAsync(Func<CancellationToken, Task<Socket>> connect, CancellationToken cancel)
    {
        using var first = new Attempt(connect, cancel);
        await WaitAsync(first.Connecting, cancel).ConfigureAwait(false);
        while (!first.Connecting.IsCompleted)
        {
            using var next = new Attempt(connect, cancel);
            await WaitAsync(Task.WhenAny(first.Connecting, next.Connecting), cancel).ConfigureAwait(false);
            if (next.Connecting.IsCompleted && !first.Connecting.IsCompletedSuccessfully)
            {
                return await next.TakeAsync().ConfigureAwait(false);
            }
        }

        return await first.TakeAsync().ConfigureAwait(false);
    }

    private static async Task WaitAsync(Task attempts, CancellationToken cancel)
    {
        await attempts.WaitAsync(Interval, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
    }

    /// <summary>Disposing cancels the attempt, and resets its connection unless that was taken.</summary>
    private sealed class Attempt : IDisposable
    {
        private readonly CancellationTokenSource _stop;
        private bool _isTaken;

        public Attempt(Func<CancellationToken, Task<Socket>> connect, CancellationToken cancel)
        {
            _stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            Connecting = connect(_stop.Token);
        }

        public Task<Socket> Connecting { get; }

        public Task<Socket> TakeAsync()
        {
            _isTaken = true;
            return Connecting;
        }

        public void Dispose()
        {
            if (!_isTaken)
            {
                _stop.Cancel();
                _ = DiscardAsync();
            }

            _stop.Dispose();
        }

        private async Task DiscardAsync()
        {
            await ((Task)Connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Connecting.IsCompletedSuccessfully)
            {
                Connecting.Result.Close(timeout: 0);
            }
        }
    }
}
