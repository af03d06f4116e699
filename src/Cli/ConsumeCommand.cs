using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary><c>quorate queue consume</c>.</summary>
internal static class ConsumeCommand
{
    private static readonly Option<string> Exec = Flag<string>(
        "--exec",
        "A shell command that receives the body on standard input. Exit code 0 acks the message, and any other nacks it. "
        + "Default: print the body.");

    private static readonly Option<TimeSpan?> Ttl = Duration(
        "--ttl", "Visibility timeout: how long a message stays hidden after this process dies. Default: the queue's.");

    private static readonly Option<TimeSpan?> TimeLimit = Duration(
        "--time-limit", "Stop a command that runs for longer, and fail its message. 0s: no limit. Default: 30m.");

    private static readonly Option<int?> DeadExit = Flag<int?>(
        "--dead-exit", "The exit code with which the command makes its message a dead letter at once.");

    public static Command Create(Argument<string> name, Option<uint?> count) =>
        new Command("consume", "Consumes messages, one at a time.") { name, Exec, count, Ttl, TimeLimit, DeadExit }
            .Runs(call => RunAsync(call, call.Get(name), call.Get(count)));

    private static async Task RunAsync(Call call, string queue, uint? left)
    {
        var options = new WorkerOptions
        {
            Lease = call.Has(Ttl) ? LeaseCommands.TtlOf(call.Get(Ttl)) : null,
            TimeLimit = call.Get(TimeLimit) == TimeSpan.Zero ? Timeout.InfiniteTimeSpan : call.Get(TimeLimit),
            OnError = error => Call.Complain(error.Message),
        };
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, new CancellationToken(left == 0));
        var (anySucceeded, anyFailed, outputFailed) = (false, false, false);
        await call.Client.ConsumeDeliveriesAsync(
            queue, HandleAsync, options, enough.Token, settled: () => (--left == 0 ? enough : null)?.Cancel(), error => error.Message);

        // The queue retries a failed message, so some failures are a normal outcome for a consumer.
        call.Exit = outputFailed || (anyFailed && !anySucceeded && !call.Stop.IsCancellationRequested) ? Exit.Failed : Exit.Done;

        async Task HandleAsync(Delivery delivery, CancellationToken _)
        {
            try
            {
                await DeliverAsync(delivery);
                anySucceeded = true;
            }
            catch
            {
                anyFailed = true;
                throw;
            }
        }

        async Task DeliverAsync(Delivery delivery)
        {
            var message = delivery.Message;
            if (Signals.IsOutputClosed())
            {
                await enough.CancelAsync();
            }

            if (call.Get(Exec) is not { } command)
            {
                var text = Signals.IsOutputClosed() ? throw new IOException("Standard output was closed.") : Call.TextOf(message.Body);
                try
                {
                    call.Print(message, text);
                    if (WindowsPipe.IsClosed)
                    {
                        throw new IOException("Standard output was closed.");
                    }

                    return;
                }
                catch (Exception error) when (error is IOException or UnauthorizedAccessException)
                {
                    // Stopping first returns the message uncounted. Otherwise a full disk would turn the whole queue into dead letters.
                    outputFailed = true;
                    await enough.CancelAsync();
                    throw;
                }
            }

            var variables = new Dictionary<string, object?> { ["QUORATE_MESSAGE_ID"] = message.Id, ["QUORATE_DELIVERIES"] = message.Deliveries, ["TRACEPARENT"] = message.Headers.GetValueOrDefault("traceparent") };
            using var supervisor = new Supervisor([Supervisor.Shell, command], Call.TextOf(message.Body));
            var code = await supervisor.GuardAsync(delivery.Lease, delivery.Visibility, variables, call.Signals, delivery.Overdue);
            if (code != 0 && code == call.Get(DeadExit))
            {
                throw new PermanentFailureException($"Message {message.Id} is a dead letter: the command exited with {code}.");
            }

            if (code != 0)
            {
                throw new ExitException(Exit.Failed, $"Message {message.Id} has failed: the command exited with {code}.");
            }
        }
    }
}
