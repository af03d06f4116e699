using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

/// <summary>Time limits, errors, retry delays and pauses of a queue, as a consumer and an operator meet them.</summary>
public sealed class QueueOperationTests(MethodGateway shared) : MethodTestBase(shared)
{
    [Fact]
    public async Task Consumer_HoldsAMessage_ForTheQueuesVisibilityTimeout()
    {
        await FillAsync(new(VisibilityMs: 7_200_000), 1);
        using var stop = new CancellationTokenSource(Eventually.Deadline);
        var hiddenFor = TimeSpan.Zero;

        await Client.ConsumeAsync(Name, stop: stop.Token, handler: (message, _) =>
        {
            hiddenFor = message.VisibleAt - DateTimeOffset.UtcNow;
            return stop.CancelAsync();
        });

        Assert.InRange(hiddenFor.TotalHours, 1.9, 2.1);
    }

    [Fact]
    public async Task Handler_ThatIgnoresItsTimeLimit_LosesItsMessage_AndTheConsumerContinues()
    {
        await FillAsync(new(MaxDeliveries: 2) { RetryDelayMs = 0 }, 1);
        var tokens = new ConcurrentQueue<CancellationToken>();

        await ConsumeUntilDeadAsync(1, new() { TimeLimit = TimeSpan.FromMilliseconds(100) }, (message, cancel) =>
        {
            tokens.Enqueue(cancel);
            return Task.Delay(Timeout.Infinite, message.Deliveries == 1 ? CancellationToken.None : cancel);
        });

        Assert.Equal([true, true], tokens.Select(token => token.IsCancellationRequested));
        Assert.StartsWith("TimeoutException: The handler did not end", (await DeadAsync())[0].Error);
    }

    [Fact]
    public async Task PermanentFailure_IsADeadLetterAtOnce_AndOtherFailuresUseTheirDeliveries()
    {
        await FillAsync(new(MaxDeliveries: 3) { RetryDelayMs = 1 }, 2);

        await ConsumeUntilDeadAsync(2, new(), (message, _) =>
            throw (message.Body.GetInt32() == 0 ? new PermanentFailureException("Ungültig.") : new IOException("Away.")));

        Assert.Equal([(1, "Ungültig."), (3, "IOException: Away.")], (await DeadAsync()).Select(dead => (dead.Deliveries, dead.Error)));
    }

    [Fact]
    public async Task FailedDelivery_WaitsForTheQueuesRetryDelay()
    {
        await FillAsync(new() { RetryDelayMs = 7_200_000 }, 1);
        await Client.PutQueueAsync(Name, new(MaxDeliveries: 9));

        await FailAsync("Away.", retry: true);

        var delayed = Assert.Single((await Client.BrowseQueueAsync(Name, MessageStates.Delayed)).Items);
        Assert.InRange((delayed.DueAt!.Value - delayed.Since).TotalHours, 1.9, 2.1);
        Assert.Equal("Away.", delayed.Error);
    }

    [Fact]
    public async Task TimedOutDelivery_ReplacesTheEarlierError()
    {
        await FillAsync(new(MaxDeliveries: 2) { RetryDelayMs = 0 }, 1);
        await FailAsync("Away.", retry: true);

        await Client.DequeueAsync(Name, new(VisibilityMs: 1));

        await Eventually.HoldsAsync(async () => (await DeadAsync()).Count == 1);
        Assert.StartsWith("The visibility timeout expired", (await DeadAsync())[0].Error);
    }

    [Fact]
    public async Task DeadLetters_AreGroupedByError_AndOneGroupIsRedrivenAsPreviewed()
    {
        await FillAsync(new(), 4);
        await FailAsync("Order 17 has no address.");
        await FailAsync("The card was declined.");
        await FailAsync("Order 18 has no address.");

        var groups = (await Client.GetDeadLetterErrorsAsync(Name)).Groups;
        var request = new RedriveRequest { ErrorGroup = groups[0].Id };
        var listed = await Client.BrowseDeadLettersAsync(Name, groups[0].Id);
        var preview = await Client.PreviewRedriveAsync(Name, request);
        await FailAsync("Order 19 has no address.");
        var moved = await Client.RedriveQueueAsync(Name, request with { AsOf = preview.AsOf });

        Assert.Equal([(2L, "Order <*> has no address."), (1L, null)], groups.Select(group => (group.Count, group.Pattern)));
        Assert.Equal([0, 2], listed.Items.Select(message => message.Body!.Value.GetInt32()));
        Assert.Equal((2, 2), (preview.Moved, moved.Moved));
        Assert.Equal(["The card was declined.", "Order 19 has no address."], (await DeadAsync()).Select(dead => dead.Error));
        Assert.Equal(0, (await Client.RedriveQueueAsync(Name, new() { ErrorGroup = new('0', 16) })).Moved);
    }

    [Fact]
    public async Task Errors_AreHidden_WithoutTheGrantOnPayloads()
    {
        await FillAsync(new(), 1);
        await FailAsync("The password is wrong.");
        var group = (await Client.GetDeadLetterErrorsAsync(Name)).Groups[0].Id;
        await Client.PutAccountAsync(Name, ["developer"]);
        var token = (await Client.IssueTokenAsync(Name)).Token;
        var developer = Client.WithToken(_ => new(token));

        var listed = Assert.Single((await developer.BrowseQueueAsync(Name, MessageStates.Dead)).Items);
        var errors = await developer.GetDeadLetterErrorsAsync(Name);

        Assert.Equal("(hidden)", listed.Error);
        Assert.Equal("(hidden)", (await developer.GetMessageAsync(Name, listed.Id, MessageStates.Dead)).Error);
        Assert.Equal((true, "(hidden)", 1), (errors.PayloadsHidden, errors.Groups[0].Error, errors.Groups[0].Count));
        Assert.NotEqual(group, errors.Groups[0].Id);
        await RejectedAsync(ErrorCodes.Forbidden, developer.BrowseDeadLettersAsync(Name, group));
        await RejectedAsync(ErrorCodes.Forbidden, developer.PreviewRedriveAsync(Name, new() { ErrorGroup = group }));

        await Client.PutRoleAsync(Name, [new(AccessAreas.Payloads, AccessLevels.Read, $"quorate/{Name}")]);
        await Client.PutAccountAsync(Name, ["developer", Name]);
        await Eventually.HoldsAsync(async () => !(await developer.GetDeadLetterErrorsAsync(Name)).PayloadsHidden);
    }

    [Fact]
    public async Task PausedQueue_DeliversNothing_UntilItIsResumed()
    {
        await FillAsync(new(), 1);
        Assert.True((await Client.PauseQueueAsync(Name)).Changed);
        await Client.PutQueueAsync(Name, new(MaxDeliveries: 2));
        var waiting = Client.DequeueAsync(Name, new(Max: 9, WaitMs: 600_000));
        await Eventually.HoldsAsync(async () => (await Client.GetQueueAsync(Name)).Waiting == 1);
        await Client.EnqueueAsync(Name, [new(One)]);

        Assert.Empty((await Client.DequeueAsync(Name, new())).Messages);
        await Eventually.HoldsAsync(async () => await StateAsync() == SystemStates.Paused);
        Assert.False((await Client.ResumeQueueAsync(Name)).IsPaused);
        Assert.Equal(2, (await waiting).Messages.Count);

        async Task<string?> StateAsync() =>
            (await Client.ListSystemRowsAsync<SystemQueue>(id: $"quorate/{Name}")).Items.FirstOrDefault()?.State;
    }

    [Fact]
    public async Task Message_ThatIsExtendedForTooLong_RaisesAnAlert()
    {
        await FillAsync(new(VisibilityMs: 1000), 1);
        await Client.PutAlertOverrideAsync(ProblemKinds.MessageStuck, "object", Name, new(Threshold: 1, ForMs: 0));
        using var stop = new CancellationTokenSource();
        var consumer = Client.ConsumeAsync(Name, (_, cancel) => Task.Delay(Timeout.Infinite, cancel), Quiet(new()), stop.Token);

        await Eventually.HoldsAsync(async () => (await Client.ListAlertsAsync()).Items.Any(
            alert => alert is { Rule: ProblemKinds.MessageStuck, State: AlertStates.Firing } && alert.Problem.Subject == Name));

        await stop.CancelAsync();
        await consumer;
    }

    [Fact]
    public async Task Task_ContinuesTheTraceOfItsRun()
    {
        await Client.PutWorkflowAsync(Name, new([new("a")]));
        ActivityTraceId started;
        using (var span = new Activity("request").Start())
        {
            started = span.TraceId;
            await Client.StartRunAsync(Name, new("1"));
        }

        using var stop = new CancellationTokenSource(Eventually.Deadline);
        ActivityTraceId? continued = null;
        await Client.WorkAsync(Name, stop: stop.Token, handler: async (_, _) =>
        {
            continued = Activity.Current?.TraceId;
            await stop.CancelAsync();
            return null;
        });

        Assert.Equal(started, continued);
    }

    private static WorkerOptions Quiet(WorkerOptions options) => options with { OnError = _ => { } };

    private async Task FillAsync(QueueConfiguration settings, int count)
    {
        await Client.PutQueueAsync(Name, settings);
        await Client.EnqueueAsync(Name, [.. Enumerable.Range(0, count).Select(i => new NewQueueMessage(JsonElement.Parse($"{i}")))]);
    }

    private async Task FailAsync(string error, bool retry = false)
    {
        var taken = await Client.DequeueAsync(Name, new());
        await Client.NackAsync(Name, new([taken.Messages[0].Receipt]) { Error = error, Retry = retry });
    }

    private async Task<IReadOnlyList<QueueMessageView>> DeadAsync() => (await Client.BrowseQueueAsync(Name, MessageStates.Dead)).Items;

    private async Task ConsumeUntilDeadAsync(int dead, WorkerOptions options, Func<DeliveredMessage, CancellationToken, Task> handler)
    {
        using var stop = new CancellationTokenSource();
        var consumer = Client.ConsumeAsync(Name, handler, Quiet(options), stop.Token);
        await Eventually.HoldsAsync(async () => (await DeadAsync()).Count == dead);
        await stop.CancelAsync();
        await consumer;
    }
}
