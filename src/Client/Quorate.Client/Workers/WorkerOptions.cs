namespace Quorate.Client;

/// <summary>How a worker takes its work.</summary>
public sealed record WorkerOptions
{
    /// <summary>How long a request for work waits. That of a crashed gateway can receive work for as long.</summary>
    internal const int PollMs = 2_000;

    internal static readonly TimeSpan UsualLease = TimeSpan.FromSeconds(30);

    /// <summary>As operators see it. Default: the machine's name and the process's id.</summary>
    public string Name { get; init; } = $"{Environment.MachineName}/{Environment.ProcessId}";

    /// <summary>
    /// How long after this worker's death another gets its work: 100 ms to a day. It is renewed while the handler runs.
    /// Null (default): the queue's visibility timeout, or 30 seconds for a task.
    /// </summary>
    public TimeSpan? Lease { get; init; }

    /// <summary>
    /// After this time a handler is cancelled, and its attempt fails. Null (default): 30 minutes for a message, or its
    /// visibility timeout if that is longer, and the step's limit for a task. <see cref="Timeout.InfiniteTimeSpan"/>: none.
    /// </summary>
    public TimeSpan? TimeLimit { get; init; }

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

    internal TimeSpan LeaseOrUsual => Lease ?? UsualLease;

    /// <summary>Ends the wait of <see cref="FinishOnStop"/>. Running handlers are cancelled, and their work is returned.</summary>
    internal CancellationToken Abort { get; init; }

    /// <summary>The stop as a running handler observes it.</summary>
    internal CancellationToken InterruptionBy(CancellationToken stop) => FinishOnStop ? Abort : stop;

    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    internal void Validate()
    {
        new LeaseTiming(LeaseOrUsual).Validate();
        ArgumentOutOfRangeException.ThrowIfLessThan(Concurrency, 1);
        if (TimeLimit is { } limit && limit != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(TimeLimit));
        }
    }

    /// <summary>Repeats a turn in each lane until it is stopped. What one lane throws stops the others.</summary>
    internal async Task RunAsync(Func<CancellationToken, Task> turn, ErrorReporter errors, CancellationToken stop)
    {
        Validate();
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
