using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Queues and events.</summary>
internal static class MessageCommands
{
    private static readonly Argument<string> Name = Word("queue", "The queue name.");
    private static readonly Argument<string> Body = Word(
        "body", "The message body: JSON, or otherwise a string. Default: one message for each line of standard input.", isOptional: true);
    private static readonly Option<bool> AsString = Flag<bool>("--string", "Send the body as a string, even if it is valid JSON.");
    private static readonly Option<int?> Priority = Flag<int?>("--priority", "Priority from 0 to 9. Higher priorities are delivered first.");
    private static readonly Option<TimeSpan?> Delay = Duration("--delay", "Delay before the first delivery.");
    private static readonly Option<int?> MaxDeliveries = Flag<int?>(
        "--max-deliveries", "Number of failed deliveries after which a message is dead-lettered. Default for a new queue: 5.");
    private static readonly Option<string> Exec = Flag<string>(
        "--exec", "A shell command that receives the body on standard input. Exit code 0 acks the message, and any other nacks it. Default: print the body.");
    private static readonly Option<uint?> Count = Flag<uint?>("--count", "Stop after this many messages. Default: run until interrupted.");
    private static readonly Option<TimeSpan?> Ttl = Duration(
        "--ttl", "Visibility timeout: how long a message stays hidden after this process dies. Default: 15s.");
    private static readonly Option<bool> DryRun = Flag<bool>(
        "--dry-run", "Print the number of dead letters and a value for --as-of, without moving any.");
    private static readonly Option<string> AsOf = Flag<string>(
        "--as-of", "Move only the dead letters that a dry run has counted.");
    private static readonly Argument<string> Pattern = Word("pattern", "A topic pattern, such as 'order.*'. Default: all topics.", isOptional: true);

    public static Command Queue() => new("queue", "Creates queues, and sends and receives messages.")
    {
        new Command("create", "Creates a queue. If it exists, changes only the settings that are given.") { Name, MaxDeliveries }.Runs(CreateAsync),
        new Command("send", "Sends messages, and prints their ids.") { Name, Body, AsString, Priority, Delay }.Runs(SendAsync),
        new Command("consume", "Consumes messages, one at a time.") { Name, Exec, Count, Ttl }.Runs(ConsumeAsync),
        new Command("redrive", "Returns dead letters to the queue, and prints their number.") { Name, DryRun, AsOf }
            .Runs(RedriveAsync),
    };

    public static Command Events() =>
        new("events", "Reads the event bus.") { new Command("tail", "Prints events as they are published.") { Pattern, Count }.Runs(TailAsync) };

    private static async Task CreateAsync(Call call)
    {
        var settings = new QueueConfiguration(call.Get(MaxDeliveries));
        call.Print(await call.Client.PutQueueAsync(call.Get(Name), settings, call.Reason, call.Stop), "Ready.");
    }

    private static async Task SendAsync(Call call)
    {
        if (call.Get(Body) is { } body and not "-")
        {
            Print(await EnqueueAsync(JsonText.Parse(body, call.Get(AsString))));
            return;
        }

        var lines = StandardStreams.Lines().GetEnumerator();
        var (count, place) = (0L, "");
        try
        {
            for (var number = 1L; await Task.Run(lines.MoveNext).WaitAsync(call.Stop); number++)
            {
                // An error from reading the input has no line.
                place = $"Line {number}: ";
                if (call.Get(AsString) ? lines.Current.Length > 0 : !string.IsNullOrWhiteSpace(lines.Current))
                {
                    var sent = await EnqueueAsync(JsonText.Parse(lines.Current, call.Get(AsString), isLine: true));
                    count++;
                    Print(sent);
                }

                place = "";
            }
        }
        catch (Exception error) when (ExitException.CodeOf(error) is { } code)
        {
            throw new ExitException(code, $"{place}{error.Message.TrimEnd('.')}. Stopped at this point; messages sent: {count}.");
        }

        async Task<EnqueuedMessageView> EnqueueAsync(JsonElement value)
        {
            var message = new NewQueueMessage(value, call.Get(Priority), (long?)call.Get(Delay)?.TotalMilliseconds);
            return (await call.Client.EnqueueAsync(call.Get(Name), [message], call.Reason, call.Stop)).Messages[0];
        }

        void Print(EnqueuedMessageView sent) => call.Print(sent, $"{sent.Id}");
    }

    private static async Task ConsumeAsync(Call call)
    {
        var (left, options) = (call.Get(Count), new WorkerOptions { Lease = LeaseCommands.TtlOf(call.Get(Ttl)), OnError = error => Call.Complain(error.Message) });
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(call.Stop, new CancellationToken(left == 0));
        var (anySucceeded, anyFailed, outputFailed) = (false, false, false);
        await call.Client.ConsumeAsync(call.Get(Name), HandleAsync, options, enough.Token, settled: () => (--left == 0 ? enough : null)?.Cancel());

        // The queue retries a failed message, so some failures are a normal outcome for a consumer.
        call.Exit = outputFailed || (anyFailed && !anySucceeded && !call.Stop.IsCancellationRequested) ? Exit.Failed : Exit.Done;

        async Task HandleAsync(DeliveredMessage message, Lease lease, CancellationToken _)
        {
            try
            {
                await DeliverAsync(message, lease);
                anySucceeded = true;
            }
            catch
            {
                anyFailed = true;
                throw;
            }
        }

        async Task DeliverAsync(DeliveredMessage message, Lease lease)
        {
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
            if (await supervisor.GuardAsync(lease, options.Lease, variables, call.Signals) is not 0 and var code)
            {
                throw new ExitException(Exit.Failed, $"Message {message.Id} was returned to the queue: the command exited with {code}.");
            }
        }
    }

    private static async Task RedriveAsync(Call call)
    {
        var request = new RedriveRequest { AsOf = call.Get(AsOf) };
        if (call.Get(DryRun))
        {
            var preview = await call.Client.PreviewRedriveAsync(call.Get(Name), request, call.Stop);
            call.Print(preview, $"{preview.Moved}\t{preview.AsOf}");
            return;
        }

        // No more than were dead at first: a consumer may bury them as fast as they come back.
        var last = await call.Client.RedriveQueueAsync(call.Get(Name), request, call.Reason, call.Stop);
        var (moved, all) = (last.Moved, last.Moved + last.Remaining);
        for (; moved < all && last.Moved > 0; moved += last.Moved)
        {
            last = await call.Client.RedriveQueueAsync(call.Get(Name), request, call.Reason, call.Stop);
        }

        call.Print(last with { Moved = moved }, $"{moved}");
    }

    private static async Task TailAsync(Call call)
    {
        await using var events = await call.Client.SubscribeEventsAsync(call.Get(Pattern) ?? "#", call.Stop);
        await foreach (var item in (call.Get(Count) is { } count ? events.Take(int.CreateSaturating(count)) : events).WithCancellation(call.Stop))
        {
            call.PrintRow(item, item.At, item.Topic, item.Payload);
        }
    }
}
