using System.Diagnostics;

namespace Quorate.Bench.Measure;

/// <summary>Clients that write as fast as they can. They continue after a failure, as applications do in a failover.</summary>
internal sealed class WriteLoad : IAsyncDisposable
{
    public const int Clients = 64;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _stop = new();
    private readonly long _started = Stopwatch.GetTimestamp();
    private readonly List<Task> _clients = [];
    private long _acknowledged;

    public WriteLoad(IReadOnlyList<Func<CancellationToken, Task<bool>>> writers, int clients)
    {
        for (var i = 0; i < clients; i++)
        {
            _clients.Add(RepeatAsync(writers[i % writers.Count], _stop.Token));
        }
    }

    /// <summary>The mean rate of acknowledged writes since the start.</summary>
    public double WritesPerSecond => Interlocked.Read(ref _acknowledged) / Stopwatch.GetElapsedTime(_started).TotalSeconds;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_clients);
        _stop.Dispose();
    }

    private async Task RepeatAsync(Func<CancellationToken, Task<bool>> write, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                if (await write(stop))
                {
                    Interlocked.Increment(ref _acknowledged);
                }
            }
            catch (Exception error) when (Failover.IsFailedWrite(error))
            {
                await Task.Delay(RetryDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
