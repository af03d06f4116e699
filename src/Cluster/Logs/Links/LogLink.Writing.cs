using Quorate.Contracts;
using Quorate.Core.Clocks;
using Quorate.Node.Hosting;

namespace Quorate.Logs.Links;

public sealed partial class LogLink
{
    private readonly Pulse _work = new();
    private readonly Pulse _readBack = new();
    private LeaseTime? _due;

    // When the record under way was first sent; null: none is.
    private TimeSpan? _sentAt;

    private async Task WriteAsync(CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var work = _work.Next;
            var idle = _mayWrite ? WithPeer(peer => peer.Idle(BootClock.Now, _due)) : LongestPause;
            if (idle > TimeSpan.Zero)
            {
                await work.WaitAsync(idle + TimeSpan.FromMilliseconds(1), cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            var (record, number) = WithPeer(peer =>
            {
                _sentAt ??= BootClock.Now;
                return (peer.Next(BootClock.Now, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), peer.UnderWay);
            });
            using var limit = Within(_options.Silence);
            await _engine.Commands.AppendAsync(record, limit.Token);
            limit.CancelAfter(_options.Silence / 3);
            while (_readBack.Next is var readBack && WithPeer(peer => peer.UnderWay) == number && !limit.IsCancellationRequested)
            {
                await readBack.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>The link is down while its records do not come back, whatever else it hears.</summary>
    private async Task WatchAsync(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(_options.Silence / 10);
        while (await timer.WaitForNextTickAsync(cancel))
        {
            if (_isUp && WithPeer(_ => BootClock.Now - _sentAt > _options.Silence))
            {
                SetUp(false);
            }
        }
    }
}
