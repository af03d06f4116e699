using System.Diagnostics;

namespace Quorate.Client;

/// <summary>Takes messages, keeps them invisible to others while a handler works, and settles them.</summary>
public static class QueueConsumer
{
    private const int MaxHeaders = 32;

    /// <summary>Handles a queue's messages until <paramref name="stop"/>, over any outage, each within the trace in which it was sent.</summary>
    /// <param name="handler">
    /// When it returns the message is acked. When it throws the message comes again after 1, 2, 4 … 64 seconds, until the queue counts it as dead. Its token is cancelled on a stop, which gives the
    /// message back at once and uncounted, and when the message may have gone to somebody else. See also <see cref="WorkerOptions.FinishOnStop"/>.
    /// </param>
    /// <exception cref="QuorateException">There is no such queue, or the caller may not take from it.</exception>
    public static Task ConsumeAsync(this QuorateClient client, string queue, Func<DeliveredMessage, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken stop = default) =>
        client.ConsumeAsync(queue, (message, _, cancel) => handler(message, cancel), options ?? new(), stop);

    /// <param name="settled">Called after each message. A stop from there leaves its failure counted.</param>
    internal static Task ConsumeAsync(
        this QuorateClient client, string queue, Func<DeliveredMessage, Lease, CancellationToken, Task> handler, WorkerOptions options, CancellationToken stop, Action? settled = null)
    {
        var errors = client.ReporterFor($"Consuming '{queue}'", options.OnError);
        return options.RunAsync(TakeAsync, errors, stop);

        async Task TakeAsync(CancellationToken cancel)
        {
            var sentAt = BootClock.Instance.GetTimestamp();
            var request = new DequeueRequest(Max: 1, options.LeaseMs, WorkerOptions.PollMs, options.Name);
            if (await Outages.OutlastAsync(each => client.DequeueAsync(queue, request, each), cancel, errors.Report) is { Messages: [var message] })
            {
                await HandleAsync(message, sentAt, cancel);
                settled?.Invoke();
            }
        }

        async Task HandleAsync(DeliveredMessage message, long sentAt, CancellationToken cancel)
        {
            string[] receipts = [message.Receipt];
            await using var lease = new RenewedLease(new(queue, message.Id), options.Lease, sentAt, async each => (await client.ExtendAsync(queue, new(receipts, options.LeaseMs), each)).Count > 0)
            {
                Errors = errors,
                ReportsLoss = false, // The handler's exception or the rejected ack reports it.
            };
            var interruption = options.InterruptionBy(cancel);
            using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(interruption, lease.LostToken);
            using var span = StartSpan(queue, message);
            try
            {
                await lease.StartAsync(interruption);
                await handler(message, lease, interrupted.Token);
            }
            catch (Exception error)
            {
                span?.SetStatus(ActivityStatusCode.Error, error.Message);
                var isOrdinaryStop = error is OperationCanceledException && interruption.IsCancellationRequested;
                if (!isOrdinaryStop || options.OnError is not null)
                {
                    errors.ReportFromHandler(error);
                }

                var delayMs = (int)RetryDelay.After(message.Deliveries - 1, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(64)).TotalMilliseconds;
                await WorkerOptions.ReportAsync(
                    each => client.NackAsync(queue, interruption.IsCancellationRequested ? new(receipts, Uncounted: true) : new(receipts, delayMs), each),
                    options.Lease, errors, cancel);
                return;
            }

            await WorkerOptions.ReportAsync(
                each => client.AckAsync(queue, receipts, each), options.Lease, errors, cancel);
        }
    }

    /// <summary>With the W3C trace context of the moment among its headers, unless it has one or no room for one.</summary>
    internal static NewQueueMessage Traced(NewQueueMessage message)
    {
        if (Activity.Current is not { IdFormat: ActivityIdFormat.W3C, Id: { } id } span || message.Headers?.Count > MaxHeaders - 2)
        {
            return message;
        }

        var headers = message.Headers?.ToDictionary() ?? [];
        if (headers.TryAdd("traceparent", id) && span.TraceStateString is { } state)
        {
            headers["tracestate"] = state;
        }

        return message with { Headers = headers };
    }

    /// <summary>Named as OpenTelemetry's conventions for messaging have it. Where nobody listens, logs and outgoing calls still get the trace.</summary>
    private static Activity? StartSpan(string queue, DeliveredMessage message)
    {
        ActivityContext.TryParse(message.Headers.GetValueOrDefault("traceparent"), message.Headers.GetValueOrDefault("tracestate"), isRemote: true, out var sender);
        return QuorateTelemetry.Source.StartActivity(
            $"process {queue}", ActivityKind.Consumer, sender, [new("messaging.system", "quorate"), new("messaging.operation.name", "process"), new("messaging.destination.name", queue), new("messaging.message.id", $"{message.Id}")])
            ?? (sender == default ? null : new Activity($"process {queue}") { TraceStateString = sender.TraceState }.SetParentId(sender.TraceId, sender.SpanId, sender.TraceFlags).Start());
    }
}
