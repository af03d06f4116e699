namespace Quorate.Client;

/// <summary>How a worker takes its work.</summary>
public sealed record WorkerOptions
{
    /// <summary>How long a request for work waits. That of a crashed gateway can receive work for as long.</summary>
    internal const int PollMs = 2_000;

    /// <summary>As operators see it. Default: the machine's name and the process's id.</summary>
    public string Name { get; init; } = $"{Environment.MachineName}/{Environment.ProcessId}";

    /// <summary>How long after this worker's death another gets its work: 100 ms to a day. It is renewed while the handler runs.</summary>
    public TimeSpan Lease { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The workflow steps that the handler knows. The worker receives only their tasks and compensations. Null
    /// (default): all steps. A queue's consumer has no steps.
    /// </summary>
    public IReadOnlyList<string>? Steps { get; init; }

    /// <summary>Handlers that run at a time, from 1.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>
    /// Whether a stop lets running handlers finish. Their tokens are then not cancelled by the stop, their leases are renewed, and their outcomes are
    /// reported as usual. Default false: a stop cancels them.
    /// </summary>
    public bool FinishOnStop { get; init; }

    /// <summary>
    /// Receives the exceptions of handlers, and failed requests. The worker continues. Null (default): see
    /// <see cref="QuorateClient.WithErrorHandler"/>.
    /// </summary>
    public Action<Exception>? OnError { get; init; }

    internal long LeaseMs => (long)Lease.TotalMilliseconds;

    /// <summary>The stop as a running handler observes it.</summary>
    internal CancellationToken InterruptionBy(CancellationToken stop) => FinishOnStop ? CancellationToken.None : stop;

    /// <summary>Repeats a turn in each lane until it is stopped. What one lane throws stops the others.</summary>
    internal async Task RunAsync(Func<CancellationToken, Task> turn, ErrorReporter errors, CancellationToken stop)
    {
        new LeaseTiming(Lease).Validate();
        ArgumentOutOfRangeException.ThrowIfLessThan(Concurrency, 1);
        try
        {
            await Parallel.ForAsync(0, Concurrency, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = stop }, async (_, cancel) =>
            {
                while (!cancel.IsCancellationRequested)
                {
                    try
                    {
                        await turn(cancel);
                    }
                    catch (QuorateException lost) when (lost.Problem.Status == 409)
                    {
                        // The answer was lost, and what it had has gone to another worker since.
                        errors.Report(lost);
                    }
                }
            });
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // As it was asked to.
        }
    }

    /// <summary>Delivers a report, if that can be done within <paramref name="limit"/>, or within five seconds of a stop. Otherwise the work goes to another worker.</summary>
    /// <remarks>The first attempt need not be short: renewals continue, and probes detect a frozen gateway.</remarks>
    internal static async Task ReportAsync<T>(
        Func<CancellationToken, Task<T>> report, TimeSpan limit, ErrorReporter errors, CancellationToken stop)
    {
        using var patience = new CancellationTokenSource(limit);
        using var hurry = stop.Register(() => patience.CancelAfter(TimeSpan.FromSeconds(5)));
        try
        {
            await Outages.OutlastAsync(report, patience.Token, errors.Report);
        }
        catch (Exception error) when (error is OperationCanceledException or QuorateException { Problem.Status: 409 })
        {
            errors.Report(error);
        }
    }
}
