namespace Quorate.Server.Platform.Hosting;

/// <param name="At">The time of the last failure.</param>
internal sealed record MonitoringFault(string Task, string Error, DateTimeOffset At, DateTimeOffset LoggedAt);

/// <summary>
/// Guards the rounds of the monitoring loops: a failed round is logged and becomes the health problem <c>monitoring_failed</c>,
/// and the
/// next round runs. Loops that enforce access or write the audit log are not guarded. Their failure stops the process.
/// </summary>
internal sealed partial class MonitoringFaults(TimeProvider time, ILogger<MonitoringFaults> logger)
{
    /// <summary>How long a failure stays visible, and the time between log entries of a task that keeps failing.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private const int MaxErrorLength = 500;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, MonitoringFault> _faults = [];

    /// <summary>The tasks that failed within <see cref="Memory"/>.</summary>
    public List<MonitoringFault> Current()
    {
        lock (_gate)
        {
            foreach (var fault in _faults.Values.Where(fault => time.GetUtcNow() - fault.At > Memory))
            {
                _faults.Remove(fault.Task);
            }

            return [.. _faults.Values];
        }
    }

    public void Report(string task, Exception error)
    {
        lock (_gate)
        {
            var now = time.GetUtcNow();
            var loggedAt = _faults.GetValueOrDefault(task)?.LoggedAt ?? DateTimeOffset.MinValue;
            if (now - loggedAt >= Memory)
            {
                RoundFailed(logger, task, error);
                loggedAt = now;
            }

            var text = $"{error.GetType().Name}: {error.Message}";
            _faults[task] = new(task, text[..Math.Min(text.Length, MaxErrorLength)], now, loggedAt);
        }
    }

    /// <returns>Whether the round succeeded.</returns>
    public bool Guard(string task, Action round)
    {
        try
        {
            round();
            return true;
        }
        catch (Exception error)
        {
            Report(task, error);
            return false;
        }
    }

    /// <returns>Whether the round succeeded.</returns>
    /// <exception cref="OperationCanceledException">The round failed while the gateway was stopping.</exception>
    public async Task<bool> GuardAsync(string task, Func<CancellationToken, Task> round, CancellationToken stop)
    {
        try
        {
            await round(stop);
            return true;
        }
        catch (Exception error)
        {
            stop.ThrowIfCancellationRequested();
            Report(task, error);
            return false;
        }
    }

    /// <summary>Runs a round, pauses, and repeats until the gateway stops.</summary>
    public async Task RepeatAsync(string task, TimeSpan pause, Func<CancellationToken, Task> round, CancellationToken stop)
    {
        while (true)
        {
            await GuardAsync(task, round, stop);
            await Task.Delay(pause, time.OnSharedTicks(), stop);
        }
    }

    /// <inheritdoc cref="RepeatAsync(string, TimeSpan, Func{CancellationToken, Task}, CancellationToken)"/>
    public async Task RepeatAsync(string task, TimeSpan pause, Action round, CancellationToken stop)
    {
        while (true)
        {
            Guard(task, round);
            await Task.Delay(pause, time.OnSharedTicks(), stop);
        }
    }

    [LoggerMessage(3401, LogLevel.Error, "The monitoring task '{Task}' has failed. The gateway continues, and retries the task.")]
    private static partial void RoundFailed(ILogger logger, string task, Exception error);
}
