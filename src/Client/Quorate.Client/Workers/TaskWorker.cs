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
    /// </param>
    /// <exception cref="QuorateException">The caller may not take tasks there.</exception>
    public static Task WorkAsync(
        this QuorateClient client, string queue, Func<WorkflowTask, CancellationToken, Task<JsonElement?>> handler, WorkerOptions? options = null, CancellationToken stop = default)
    {
        options ??= new WorkerOptions();
        return options.RunAsync(
            async cancel =>
            {
                var sentAt = BootClock.Instance.GetTimestamp();
                if (await Outages.OutlastAsync(each => client.TakeTaskAsync(queue, new(options.Name, options.LeaseMs, Outages.LongPollMs), each), cancel, options.OnError) is { } task)
                {
                    await WorkOnAsync(client, task, sentAt, handler, options, cancel);
                }
            },
            stop);
    }

    private static async Task WorkOnAsync(
        QuorateClient client, WorkflowTask task, long sentAt, Func<WorkflowTask, CancellationToken, Task<JsonElement?>> handler, WorkerOptions options, CancellationToken stop)
    {
        var (queue, token) = (task.Queue, task.FencingToken);
        await using var lease = new RenewedLease(new(queue, token), options.Lease, sentAt, async cancel => await client.RenewTaskAsync(queue, new(token, options.LeaseMs), cancel) is not null);
        using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.LostToken);
        interrupted.CancelAfter(task.TimeoutMs is <= int.MaxValue and { } limit ? (int)limit : Timeout.Infinite);
        JsonElement? output;
        try
        {
            await lease.StartAsync(stop);
            output = (await handler(task, interrupted.Token))?.Clone();
        }
        catch (Exception) when (stop.IsCancellationRequested || !lease.IsHeld)
        {
            await options.ReportAsync(cancel => client.ReleaseTaskAsync(queue, new(token), cancel), stop);
            return;
        }
        catch (Exception error)
        {
            options.OnError?.Invoke(error);
            var isUnforeseen = error is not PermanentFailureException;
            var failure = new FailTaskRequest(token, error.Message[..Math.Min(error.Message.Length, 1000)], Retry: isUnforeseen, HadEffect: isUnforeseen);
            await options.ReportAsync(cancel => client.FailTaskAsync(queue, failure, cancel), stop);
            return;
        }

        try
        {
            await options.ReportAsync(cancel => client.CompleteTaskAsync(queue, new(token, output), cancel), stop);
        }
        catch (QuorateException refused) when (refused.Problem.Status is 400 or 413)
        {
            // The work is done, and only its output is of no use.
            options.OnError?.Invoke(refused);
            await options.ReportAsync(cancel => client.FailTaskAsync(queue, new(token, refused.Message, Retry: false, HadEffect: true), cancel), stop);
        }
    }
}
