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
    private static readonly Option<TimeSpan?> Visibility = Duration(
        "--visibility", "How long a message stays hidden after its consumer dies. Default for a new queue: 30s.");
    private static readonly Option<TimeSpan?> RetryDelay = Duration(
        "--retry-delay", "Delay after the first failed delivery. It doubles with each failure. Default for a new queue: 1s.");
    private static readonly Option<TimeSpan?> MaxRetryDelay = Duration(
        "--max-retry-delay", "The longest delay after a failed delivery. Default for a new queue: 64s.");
    private static readonly Option<string> ErrorGroup = Flag<string>(
        "--error-group", "Move only the dead letters of one group from 'quorate queue errors'.");
    private static readonly Option<uint?> Count = Flag<uint?>("--count", "Stop after this many messages. Default: run until interrupted.");
    private static readonly Option<bool> DryRun = Flag<bool>(
        "--dry-run", "Print the number of dead letters and a value for --as-of, without moving any.");
    private static readonly Option<string> AsOf = Flag<string>(
        "--as-of", "Move only the dead letters that a dry run has counted.");
    private static readonly Argument<string> Pattern = Word("pattern", "A topic pattern, such as 'order.*'. Default: all topics.", isOptional: true);

    public static Command Queue() => new("queue", "Creates queues, and sends and receives messages.")
    {
        new Command("create", "Creates a queue. If it exists, changes only the settings that are given.")
        {
            Name, MaxDeliveries, Visibility, RetryDelay, MaxRetryDelay,
        }.Runs(CreateAsync),
        new Command("send", "Sends messages, and prints their ids.") { Name, Body, AsString, Priority, Delay }.Runs(SendAsync),
        ConsumeCommand.Create(Name, Count),
        new Command("pause", "Pauses deliveries. Producers can still send.") { Name }.Runs(PauseAsync),
        new Command("resume", "Resumes the deliveries of a paused queue.") { Name }.Runs(ResumeAsync),
        new Command("errors", "Groups the dead letters by their errors.") { Name }.Runs(ErrorsAsync),
        new Command("redrive", "Returns dead letters to the queue, and prints their number.") { Name, ErrorGroup, DryRun, AsOf }
            .Runs(RedriveAsync),
    };

    public static Command Events() =>
        new("events", "Reads the event bus.") { new Command("tail", "Prints events as they are published.") { Pattern, Count }.Runs(TailAsync) };

    private static async Task CreateAsync(Call call)
    {
        var settings = new QueueConfiguration(call.Get(MaxDeliveries), (long?)call.Get(Visibility)?.TotalMilliseconds)
        {
            RetryDelayMs = (long?)call.Get(RetryDelay)?.TotalMilliseconds,
            MaxRetryDelayMs = (long?)call.Get(MaxRetryDelay)?.TotalMilliseconds,
        };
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

    private static async Task PauseAsync(Call call) =>
        call.Print(await call.Client.PauseQueueAsync(call.Get(Name), call.Reason, call.Stop), "Paused.");

    private static async Task ResumeAsync(Call call) =>
        call.Print(await call.Client.ResumeQueueAsync(call.Get(Name), call.Reason, call.Stop), "Resumed.");

    private static async Task ErrorsAsync(Call call)
    {
        var errors = await call.Client.GetDeadLetterErrorsAsync(call.Get(Name), call.Stop);
        var rows = errors.Groups.Select(group => new object?[] { group.Id, group.Count, group.LastAt, group.Pattern ?? group.Error });
        call.PrintTable(errors, ["GROUP", "COUNT", "LAST", "ERROR"], rows);
        var unlisted = errors.Others + errors.Total - errors.Scanned;
        if (unlisted > 0)
        {
            Call.Complain($"Dead letters that are not listed: {unlisted}.");
        }

        if (errors.PayloadsHidden)
        {
            Call.Complain($"The errors need a grant on '{SystemView.Own}/{call.Get(Name)}' in {AccessAreas.Payloads}.");
        }
    }

    private static async Task RedriveAsync(Call call)
    {
        var request = new RedriveRequest { AsOf = call.Get(AsOf), ErrorGroup = call.Get(ErrorGroup) };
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
