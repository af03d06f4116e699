using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

public sealed class WorkTests(MethodGateway shared) : MethodTestBase(shared)
{
    private const long Minute = 60_000;

    [Fact]
    public async Task Message_InFlight_IsExtended_AndRequeued()
    {
        await Client.PutQueueAsync(Name, new());
        await Client.EnqueueAsync(Name, [new(Two)]);
        var taken = Assert.Single((await Client.DequeueAsync(Name, new(VisibilityMs: Minute))).Messages);

        await Client.ExtendAsync(Name, new([taken.Receipt], 60 * Minute));
        var extended = await Client.GetMessageAsync(Name, taken.Id, MessageStates.InFlight);
        await Client.RequeueAsync(Name, new(MessageStates.InFlight));

        Assert.True(extended.DueAt > taken.VisibleAt.AddMinutes(30));
        Assert.Equal(2, (await Client.GetMessageAsync(Name, taken.Id, MessageStates.Ready)).Body?.GetInt32());
    }

    [Fact]
    public async Task QueueHistory_SamplesTheDepth()
    {
        await Client.PutQueueAsync(Name, new());
        await Client.EnqueueAsync(Name, [new(One), new(Two)]);

        await Eventually.HoldsAsync(async () =>
            (await Client.GetQueueHistoryAsync(Name)).Samples.Any(sample => sample.ReadyByPriority.Sum() == 2));
    }

    [Fact]
    public async Task Consumer_WithoutOptions_AcknowledgesWhatItHandled()
    {
        await Client.PutQueueAsync(Name, new());
        await Client.EnqueueAsync(Name, [new(Two)]);
        using var stop = new CancellationTokenSource();

        var consumer = Client.ConsumeAsync(
            Name, (message, cancel) => Client.PutKeyAsync(Name, message.Body, cancellation: cancel), stop: stop.Token);
        await Eventually.HoldsAsync(async () => (await Client.GetQueueAsync(Name)).Counters.Acked == 1);
        await stop.CancelAsync();
        await consumer;

        Assert.Equal(2, (await Client.GetKeyAsync(Name)).Value?.GetInt32());
    }

    [Fact]
    public async Task Worker_WithoutOptions_CompletesARun_AfterASignalWithoutAPayload()
    {
        await Client.PutWorkflowAsync(Name, new([new("paid", Kind: StepKinds.Signal), new("ship", ["paid"])]));
        await Client.StartRunAsync(Name, new("run"));
        using var stop = new CancellationTokenSource(Eventually.Deadline);
        var worker = Client.WorkAsync(Name, (_, _) => Task.FromResult<JsonElement?>(Two), stop: stop.Token);

        await Client.SignalRunAsync(Name, "run", "paid");
        var run = await Client.WatchRunAsync(Name, "run", stop.Token).LastAsync();
        await stop.CancelAsync();
        await worker;

        Assert.Equal((RunStatuses.Completed, 2), (run.Status, run.Steps[1].Output?.GetInt32()));
    }

    [Fact]
    public async Task Workflow_ThatIsRedefined_IsReadInItsNewVersion()
    {
        var first = await Client.PutWorkflowAsync(Name, new([new("pack")]));
        await Client.PutWorkflowAsync(Name, new([new("pack"), new("ship")]));

        var current = await Client.GetWorkflowAsync(Name);

        Assert.True(current.Version > first.Version);
        Assert.Equal(["pack", "ship"], current.Steps.Select(step => step.Name));
    }

    [Fact]
    public async Task Task_IsRenewed_AndGoesToTheNextWorkerWhenReleased()
    {
        var task = await StartAndTakeAsync();

        await Client.RenewTaskAsync(Name, new(task.FencingToken, 60 * Minute));
        Assert.True((await Client.GetRunAsync(Name, "run")).Steps[0].DueAt > task.ExpiresAt.AddMinutes(30));
        await Client.ReleaseTaskAsync(Name, new(task.FencingToken));

        Assert.Equal(task.IdempotencyKey, (await Client.TakeTaskAsync(Name, new("next")))?.IdempotencyKey);
    }

    [Fact]
    public async Task Run_ThatFailed_IsResumed_AndDeletedOnceItHasEnded()
    {
        var failing = await StartAndTakeAsync();
        Assert.Equal(
            RunStatuses.Failed, (await Client.FailTaskAsync(Name, new(failing.FencingToken, "declined", Retry: false))).Status);

        await Client.ResumeRunAsync(Name, "run");
        var resumed = await Client.TakeTaskAsync(Name, new("worker", Minute));
        Assert.Equal(RunStatuses.Completed, (await Client.CompleteTaskAsync(Name, new(resumed!.FencingToken))).Status);

        await Client.DeleteRunAsync(Name, "run");
        Assert.Empty((await Client.ListRunsAsync(Name)).Items);
    }

    private async Task<WorkflowTask> StartAndTakeAsync()
    {
        await Client.PutWorkflowAsync(Name, new([new("work")]));
        await Client.StartRunAsync(Name, new("run"));
        return (await Client.TakeTaskAsync(Name, new("worker", Minute)))!;
    }
}
