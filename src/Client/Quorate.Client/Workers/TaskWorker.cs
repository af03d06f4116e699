using System.Text.Json;

namespace Quorate.Client;

/// <summary>Thrown by a task's handler that has done nothing, when further attempts are of no use. After any other exception the step is tried again, and counts as possibly done.</summary>
public sealed class PermanentFailureException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>Takes tasks of workflows, keeps their leases while a handler works, and reports what came of them.</summary>
public static class TaskWorker
{
    /// <summary>Works on a queue's tasks until <paramref name="stop"/>, over any outage. A task that is interrupted is given back.</summary>
    /// <param name="handler">
    /// Returns the step's output, if it has one. An exception fails the attempt. Its token is cancelled on a stop, at the time limit, and when a renewal finds that the run has stopped or the lease has ended.
    /// See also <see cref="WorkerOptions.FinishOnStop"/>.
    /// </param>
    /// <exception cref="QuorateException">The caller may not take tasks there.</exception>
    public static Task WorkAsync(
        this QuorateClient client, string queue, Func<WorkflowTask, CancellationToken, Task<JsonElement?>> handler, WorkerOptions? options = null, CancellationToken stop = default)
    {
        options ??= new WorkerOptions();
        var errors = client.ReporterFor($"Working on '{queue}'", options.OnError);
        var request = new TakeTaskRequest(options.Name, options.LeaseMs, WorkerOptions.PollMs) { Steps = options.Steps };
        return options.RunAsync(
            async cancel =>
            {
                var sentAt = BootClock.Instance.GetTimestamp();
                if (await Outages.OutlastAsync(each => client.TakeTaskAsync(queue, request, each), cancel, errors.Report) is { } task)
                {
                    await WorkOnAsync(client, task, sentAt, handler, options, errors, cancel);
                }
            },
            errors,
            stop);
    }

    private static async Task WorkOnAsync(
        QuorateClient client, WorkflowTask task, long sentAt, Func<WorkflowTask, CancellationToken, Task<JsonElement?>> handler,
        WorkerOptions options,
        ErrorReporter errors, CancellationToken stop)
    {
        var (queue, token) = (task.Queue, task.FencingToken);
        await using var lease = new RenewedLease(new(queue, token), options.Lease, sentAt, async cancel => await client.RenewTaskAsync(queue, new(token, options.LeaseMs), cancel) is not null)
        {
            Errors = errors,
            ReportsLoss = false, // A run that is cancelled ends the lease too.
        };
        var interruption = options.InterruptionBy(stop);
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(interruption, lease.LostToken);
        interrupted.CancelAfter(task.TimeoutMs is <= int.MaxValue and { } limit ? (int)limit : Timeout.Infinite);
        JsonElement? returned;
        var hasBegun = false;
        try
        {
            stop.ThrowIfCancellationRequested();
            await lease.StartAsync(interruption);
            hasBegun = true;
            returned = await handler(task, interrupted.Token);
        }
        catch (PermanentFailureException error)
        {
            await FailAsync(error, retry: false, hadEffect: false);
            return;
        }
        catch (Exception error) when (interruption.IsCancellationRequested || !hasBegun)
        {
            if (error is not OperationCanceledException)
            {
                errors.ReportFromHandler(error);
            }

            await ReportAsync(cancel => client.ReleaseTaskAsync(queue, new(token), cancel));
            return;
        }
        catch (Exception error)
        {
            await FailAsync(error, retry: true, hadEffect: true);
            return;
        }

        try
        {
            var output = TaskOutcomes.OutputOf(returned);
            await ReportAsync(cancel => client.CompleteTaskAsync(queue, new(token, output), cancel));
        }
        catch (QuorateException refused) when (refused.Problem.Status is 400 or 413)
        {
            // The work is done, and only its output is of no use.
            await FailAsync(refused, retry: false, hadEffect: true);
        }

        Task FailAsync(Exception error, bool retry, bool hadEffect)
        {
            errors.ReportFromHandler(error);
            var failure = new FailTaskRequest(token, TaskOutcomes.Describe(error), retry, hadEffect);
            return ReportAsync(cancel => client.FailTaskAsync(queue, failure, cancel));
        }

        // Leases do not expire while the cluster has no leader, so a report can succeed after an outage of any length.
        Task ReportAsync(Func<CancellationToken, Task<RunResponse>> report) =>
            WorkerOptions.ReportAsync(report, Timeout.InfiniteTimeSpan, errors, stop);
    }
}
