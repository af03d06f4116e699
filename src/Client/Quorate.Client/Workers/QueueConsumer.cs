using System.Diagnostics;

namespace Quorate.Client;

/// <summary>A message while its handler runs.</summary>
/// <param name="Overdue">Cancelled at the handler's time limit.</param>
internal sealed record Delivery(DeliveredMessage Message, Lease Lease, TimeSpan Visibility, CancellationToken Overdue);

/// <summary>Takes messages, keeps them invisible to others while a handler works, and settles them.</summary>
public static class QueueConsumer
{
    private static readonly TimeSpan UsualTimeLimit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan ShortestLease = TimeSpan.FromMilliseconds(100);

    /// <summary>Handles a queue's messages until <paramref name="stop"/>, over any outage, each within the trace in which it was sent.</summary>
    /// <param name="handler">
    /// When it returns, the message is acked. When it throws, the message keeps the error, and is delivered again after the
    /// queue's retry delay. A <see cref="PermanentFailureException"/> makes it a dead letter. The token is cancelled at
    /// <see cref="WorkerOptions.TimeLimit"/>, when the lease is lost, and on a stop, which returns the message uncounted.
    /// </param>
    /// <exception cref="QuorateException">There is no such queue, or the caller may not take from it.</exception>
    public static Task ConsumeAsync(this QuorateClient client, string queue, Func<DeliveredMessage, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken stop = default) =>
        client.ConsumeDeliveriesAsync(queue, (delivery, cancel) => handler(delivery.Message, cancel), options ?? new(), stop);

    /// <param name="settled">Called after each message. A stop from there leaves its failure counted.</param>
    /// <param name="describe">The error that a message keeps. Default: the exception's type, message and causes.</param>
    internal static Task ConsumeDeliveriesAsync(
        this QuorateClient client, string queue, Func<Delivery, CancellationToken, Task> handler, WorkerOptions options,
        CancellationToken stop, Action? settled = null, Func<Exception, string>? describe = null)
    {
        var errors = client.ReporterFor($"Consuming '{queue}'", options.OnError);
        var request = new DequeueRequest(Max: 1, (long?)options.Lease?.TotalMilliseconds, WorkerOptions.PollMs, options.Name);
        return options.RunAsync(TakeAsync, errors, stop);

        async Task TakeAsync(CancellationToken cancel)
        {
            var sentAt = BootClock.Instance.GetTimestamp();
            var taken = await Outages.OutlastAsync(each => client.DequeueAsync(queue, request, each), cancel, errors.Report);
            if (taken.Messages is [var message])
            {
                // A gateway of 0.9.0 does not report the timeout.
                var visibility = message.VisibilityMs is { } ms ? TimeSpan.FromMilliseconds(ms) : options.LeaseOrUsual;
                await HandleAsync(message, Longer(visibility, ShortestLease), sentAt, cancel);
                settled?.Invoke();
            }
        }

        async Task HandleAsync(DeliveredMessage message, TimeSpan visibility, long sentAt, CancellationToken cancel)
        {
            string[] receipts = [message.Receipt];
            var extension = new ExtendRequest(receipts, (long)visibility.TotalMilliseconds);
            await using var lease = new RenewedLease(
                new(queue, message.Id), visibility, sentAt, async each => (await client.ExtendAsync(queue, extension, each)).Count > 0)
            {
                Errors = errors,
                ReportsLoss = false, // The handler's exception or the rejected ack reports it.
            };
            var nack = await RunAsync(message, lease, visibility, options.InterruptionBy(cancel));
            await WorkerOptions.ReportAsync(
                each => nack is null ? client.AckAsync(queue, receipts, each) : client.NackAsync(queue, nack, each),
                Longer(visibility, WorkerOptions.UsualLease), errors, cancel);
        }

        // Returns null if the handler has succeeded.
        async Task<NackRequest?> RunAsync(DeliveredMessage message, Lease lease, TimeSpan visibility, CancellationToken interruption)
        {
            using var limit = new HandlerTimeLimit(options.TimeLimit ?? Longer(visibility, UsualTimeLimit));
            using var interrupted = CancellationTokenSource.CreateLinkedTokenSource(interruption, lease.LostToken, limit.Token);
            using var span = WorkSpans.Start(queue, message);
            using var scope = errors.BeginScope(new("Queue", queue), new("MessageId", message.Id));
            var delivery = new Delivery(message, lease, visibility, limit.Token);
            var token = interrupted.Token;
            try
            {
                await lease.StartAsync(interruption);
                await limit.RunAsync(HandleOneAsync, options.Abort);

                // A handler that returns on cancellation has not done its work.
                return limit.Token.IsCancellationRequested ? throw limit.Error() : null;
            }
            catch (Exception error)
            {
                span?.SetStatus(ActivityStatusCode.Error, error.Message);
                var isOrdinaryStop = error is OperationCanceledException && interruption.IsCancellationRequested;
                if (!isOrdinaryStop || options.OnError is not null)
                {
                    errors.ReportFromHandler(error, $"Delivery {message.Deliveries} of message {message.Id} of '{queue}'");
                }

                var isPermanent = error is PermanentFailureException;
                if (interruption.IsCancellationRequested && !isPermanent)
                {
                    return new([message.Receipt], Uncounted: true);
                }

                return new([message.Receipt])
                {
                    Error = describe?.Invoke(error) ?? TaskOutcomes.Describe(error, namesType: !isPermanent),
                    Retry = !isPermanent,
                };
            }

            async Task<bool> HandleOneAsync()
            {
                await handler(delivery, token);
                return true;
            }
        }
    }

    private static TimeSpan Longer(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
