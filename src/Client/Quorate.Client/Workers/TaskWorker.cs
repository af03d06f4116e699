using System.Diagnostics;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>
/// Thrown by a handler that has done nothing, when further attempts are of no use. A message becomes a dead letter, and a
/// step fails. After any other exception the work is tried again, and a step counts as possibly done.
/// </summary>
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
        var request = new TakeTaskRequest(options.Name, (long)options.LeaseOrUsual.TotalMilliseconds, WorkerOptions.PollMs)
        {
            Steps = options.Steps,
        };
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

    /// <summary>The shorter of the step's limit and the worker's.</summary>
    private static TimeSpan? TimeLimitOf(WorkflowTask task, WorkerOptions options)
    {
        TimeSpan?[] limits = [options.TimeLimit, TimeSpan.FromMilliseconds(task.TimeoutMs ?? 0)];
        return limits.Where(limit => limit > TimeSpan.Zero).Min();
    }

    private static async Task WorkOnAsync(
        QuorateClient client, WorkflowTask task, long sentAt, Func<WorkflowTask, CancellationToken, Task<JsonElement?>> handler,
        WorkerOptions options,
        ErrorReporter errors, CancellationToken stop)
    {
        var (queue, token) = (task.Queue, task.FencingToken);
        var renewal = new RenewTaskRequest(token, (long)options.LeaseOrUsual.TotalMilliseconds);
        await using var lease = new RenewedLease(
            new(queue, token), options.LeaseOrUsual, sentAt, async cancel => await client.RenewTaskAsync(queue, renewal, cancel) is not null)
        {
            Errors = errors,
            ReportsLoss = false, // A run that is cancelled ends the lease too.
        };
        var interruption = options.InterruptionBy(stop);
        using var limit = new HandlerTimeLimit(TimeLimitOf(task, options));
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(interruption, lease.LostToken, limit.Token);
        using var span = WorkSpans.Start(task);
        using var scope = errors.BeginScope(new("Workflow", task.Workflow), new("Run", task.Run), new("Step", task.Step));
        var cancellation = interrupted.Token;
        JsonElement? returned;
        var hasBegun = false;
        try
        {
            stop.ThrowIfCancellationRequested();
            await lease.StartAsync(interruption);
            hasBegun = true;
            returned = await limit.RunAsync(() => handler(task, cancellation), options.Abort);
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
            span?.SetStatus(ActivityStatusCode.Error, error.Message);
            var work = task.Compensates ? "the compensation of the step" : "the step";
            errors.ReportFromHandler(error, $"Attempt {task.Attempt} of {work} '{task.Step}' of the run '{task.Run}'");
            var failure = new FailTaskRequest(token, TaskOutcomes.Describe(error), retry, hadEffect);
            return ReportAsync(cancel => client.FailTaskAsync(queue, failure, cancel));
        }

        // Leases do not expire while the cluster has no leader, so a report can succeed after an outage of any length.
        Task ReportAsync(Func<CancellationToken, Task<RunResponse>> report) =>
            WorkerOptions.ReportAsync(report, Timeout.InfiniteTimeSpan, errors, stop);
    }
}
