using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client.Coordination;

namespace Quorate.Client.Tests.Coordination;

public sealed class SingleNodeScenarios(Application.SingleNode application) : Scenarios(application), IClassFixture<Application.SingleNode>;

public sealed class OwnNodesScenarios(Application.OwnNodes application) : Scenarios(application), IClassFixture<Application.OwnNodes>;

public sealed class GatewaysScenarios(Application.Gateways application) : Scenarios(application), IClassFixture<Application.Gateways>;

public sealed class LogScenarios(Application.Log application) : Scenarios(application), IClassFixture<Application.Log>;

public sealed class ByzantineScenarios : Scenarios, IClassFixture<Application.Byzantine>
{
    private readonly QuorateClient _client;

    public ByzantineScenarios(Application.Byzantine application)
        : base(application) => _client = application.Services.GetRequiredService<QuorateClient>();

    [ScenarioFact]
    public async Task Write_InTheApplicationsProcess_HasAReceipt()
    {
        string? id = null;
        var written = await _client.WithReceipts(receipt => id = receipt).PutKeyAsync("proved", JsonElement.Parse("1"));

        Assert.Equal($"{written.Revision}", (await _client.GetReceiptAsync(id!)).Id);
    }
}

/// <summary>What the interfaces promise in every mode.</summary>
public abstract class Scenarios(Application application) : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);

    /// <summary>A renewal is due after 3 seconds, and can be 5 seconds late.</summary>
    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(9);

    private static readonly JsonElement One = JsonElement.Parse("1");
    private static readonly JsonElement Two = JsonElement.Parse("2");

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(1));

    private QuorateClient Client => Get<QuorateClient>();

    public void Dispose()
    {
        _limit.Cancel();
        GC.SuppressFinalize(this);
    }

    [ScenarioFact]
    public async Task Lock_IsHeldByOne_AndGoesToWhoStillWaits()
    {
        const string Name = "a/100% é";
        var locks = Get<IDistributedLock>();
        var first = await locks.AcquireAsync(Name, Ttl);
        using var patience = new CancellationTokenSource();
        var (leaving, staying) = (locks.AcquireAsync(Name, Ttl, patience.Token), locks.AcquireAsync(Name, Ttl, _limit.Token));
        await Eventually.HoldsAsync(async () => (await locks.GetStatusAsync(Name))!.Waiters.Count == 2);
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leaving);
        await Eventually.HoldsAsync(async () => (await locks.GetStatusAsync(Name))!.Waiters.Count == 1);
        await locks.RenewAsync(first, TimeSpan.FromHours(1));

        Assert.Null(await locks.TryAcquireAsync(Name, Ttl));
        Assert.True((await locks.ListLocksAsync()).Single(each => each.Name == Name).Holders[0].ExpiresAt > DateTimeOffset.UtcNow.AddMinutes(50));
        await first.DisposeAsync();
        await using var second = await staying;
        Assert.True(second.Fence.Token > first.Fence.Token);
        await Client.ForceReleaseLockAsync(Name);
        await Assert.ThrowsAsync<LockLostException>(() => locks.RenewAsync(second, Ttl));
        Assert.Equal((false, null), (second.IsHeld, await locks.GetStatusAsync(Name)));
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Proposal_OutvotesAMinority_AndIsCarriedOutOnce()
    {
        var consensus = Get<IConsensusEngine>();
        var id = (await consensus.ProposeAsync(new("limit", ["a", "b", "c"], new(Then: [new Operation.Put("limit", Two)]), AutoCommit: false))).Id;
        await consensus.VoteAsync(id, new(false, "a"));
        await consensus.VoteAsync(id, new(true, "b"));
        await consensus.VoteAsync(id, new(true, "b"));
        Assert.Equal(ErrorCodes.ProposalConflict, (await Assert.ThrowsAsync<QuorateException>(() => consensus.CommitAsync(id))).Code);
        Assert.Equal(ProposalStatuses.Approved, (await consensus.VoteAsync(id, new(true, "c"))).Status);
        Assert.Null(await Client.GetKeyAsync("limit").OrNullAsync());

        await Task.WhenAll(consensus.CommitAsync(id), consensus.CommitAsync(id));

        Assert.Equal((ProposalStatuses.Committed, 1), ((await consensus.GetStatusAsync(id)).Status, (await Client.GetKeyAsync("limit")).Version));
        Assert.Equal(ProposalStatuses.Committed, (await consensus.ProposeAsync(new("alone", []))).Status);
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Workflow_GoesThroughEveryKindOfStep_OverAnElection()
    {
        var (state, consensus, tasks) = (Get<IStateSynchronizer>(), Get<IConsensusEngine>(), new ConcurrentQueue<WorkflowTask>());
        var budget = await consensus.ProposeAsync(new("budget", ["a"]));
        await Client.PutWorkflowAsync("all", new(
        [
            new("last", ["first", "pause", "paid", "agree", "budget"]), new("first", BackoffMs: 10), new("pause", ["first"], StepKinds.Timer, DelayMs: 50),
            new("paid", ["first"], StepKinds.Signal), new("agree", Kind: StepKinds.Approval, Voters: ["a"]), new("budget", Kind: StepKinds.Proposal),
        ]));
        await Client.StartRunAsync("all", new("r", One, new Dictionary<string, long> { ["budget"] = budget.Id }));
        await Client.SignalRunAsync("all", "r", "paid", Two);
        _ = Work("all", tasks, task => task is { Step: "first", Attempt: 1 } ? throw new IOException("not yet") : One);

        var hasVoters = application is Application.OwnNodes or Application.Gateways;
        await Eventually.HoldsAsync(async () => await consensus.GetLeaderAsync() is not null);
        var term = (await Client.GetClusterAsync()).Term;
        await consensus.TriggerElectionAsync();
        await Eventually.HoldsAsync(async () => !hasVoters || (await Client.GetClusterAsync()).Term > term);
        await consensus.VoteAsync(budget.Id, new(true, "a"));
        await consensus.VoteAsync((await state.SyncTaskAsync("all", "r", "agree"))!.Proposal!.Value, new(true, "a"));

        Assert.Equal(RunStatuses.Completed, (await state.WatchWorkflowAsync("all", "r", _limit.Token).LastAsync()).Status);
        Assert.Equal(["first", "first", "last"], tasks.Select(task => task.Step));
        Assert.Equal("1 1 2", $"{tasks.Last().Input} {tasks.Last().Outputs["first"]} {tasks.Last().Outputs["paid"]}");
        Assert.Equal(["ready", "running", "retrying", "ready", "running", "completed"], (await state.SyncTaskAsync("all", "r", "first"))!.History.Select(each => each.Status));
        Assert.Null(await state.SyncWorkflowAsync("all", "other"));
        await Eventually.HoldsAsync(async () => await consensus.GetLeaderAsync() is not null);
        await state.ForceSyncAsync();
        Assert.NotEqual(false, (await state.CheckConsistencyAsync()).Consistent);
        await Eventually.HoldsAsync(async () => !hasVoters || (await state.CheckConsistencyAsync()).Consistent is true);
    }

    [ScenarioFact]
    public async Task Workflow_ThatFails_IsUndone()
    {
        var tasks = new ConcurrentQueue<WorkflowTask>();
        await Client.PutWorkflowAsync("saga", new([new("a", Compensation: "saga"), new("b", ["a"], Compensation: "saga")]));
        var run = await Client.StartRunAsync("saga", new());
        _ = Work("saga", tasks, task => task.Step == "b" ? throw new PermanentFailureException("declined") : One);

        Assert.Equal("b: declined", (await Client.WatchRunAsync("saga", run.Id, _limit.Token).LastAsync()).Error);
        Assert.Equal([("a", false), ("b", false), ("a", true)], tasks.Select(task => (task.Step, task.Compensates)));
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Worker_RenewsWhileItWorks_AndGivesBackWhenStopped()
    {
        await Client.PutWorkflowAsync("slow", new([new("a", MaxAttempts: 1)]));
        await Client.StartRunAsync("slow", new("r"));
        var taken = new TaskCompletionSource<WorkflowTask>(TaskCreationOptions.RunContinuationsAsynchronously);
        var worker = Client.WorkAsync("slow", HangAsync, new() { Lease = ShortLease }, _limit.Token);
        var first = await taken.Task.WaitAsync(_limit.Token);
        await Eventually.HoldsAsync(async () => (await Client.GetRunAsync("slow", "r")).Steps[0].DueAt > first.ExpiresAt.AddSeconds(1));

        await _limit.CancelAsync();
        await worker;

        Assert.Equal(first.IdempotencyKey, (await Client.TakeTaskAsync("slow", new("next")))!.IdempotencyKey);

        async Task<JsonElement?> HangAsync(WorkflowTask task, CancellationToken cancel)
        {
            taken.SetResult(task);
            await Task.Delay(Timeout.Infinite, cancel);
            return null;
        }
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Consumer_WorksInTheSendersTrace_Acks_Extends_AndGivesBackWhenStopped()
    {
        await Client.PutQueueAsync("mail", new(MaxDeliveries: 1));
        var sending = new Activity("send").Start();
        await Client.EnqueueAsync("mail", [new(One), new(Two)]);
        sending.Stop();
        var seen = new ConcurrentQueue<(ActivityTraceId? Trace, DateTimeOffset Until)>();
        var consumer = Client.ConsumeAsync("mail", HandleAsync, new() { Lease = ShortLease }, _limit.Token);
        await Eventually.HoldsAsync(async () => seen.Count == 2 && (await Client.BrowseQueueAsync("mail", MessageStates.InFlight)).Items.Any(held => held.DueAt > seen.Last().Until.AddSeconds(1)));

        await _limit.CancelAsync();
        await consumer;

        Assert.Equal([sending.TraceId, sending.TraceId], seen.Select(each => each.Trace));
        Assert.Empty((await Client.BrowseQueueAsync("mail", MessageStates.InFlight)).Items);
        Assert.Equal(2, Assert.Single((await Client.DequeueAsync("mail", new(Max: 2))).Messages).Body.GetInt32());

        Task HandleAsync(DeliveredMessage message, CancellationToken cancel)
        {
            seen.Enqueue((Activity.Current?.TraceId, message.VisibleAt));
            return Task.Delay(seen.Count == 1 ? 0 : Timeout.Infinite, cancel);
        }
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Events_ReachWhoSubscribedBefore_InTheirScope_AsRouted()
    {
        var (bus, state) = (Get<IClusterEventBus>(), Get<IStateSynchronizer>());
        await bus.ConfigureRoutingAsync([new("shop.noise", "drop")]);
        await bus.PublishClusterAsync("shop.past", One);
        await using var everywhere = await bus.SubscribeClusterAsync("shop.*");
        await using var here = await bus.SubscribeLocalAsync("shop.*");
        await using var changes = await state.SubscribeChangesAsync();

        await bus.PublishClusterAsync("shop.noise", One);
        await bus.PublishLocalAsync("shop.near", One);
        await bus.PublishClusterAsync("shop.far", One);
        await state.BroadcastChangeAsync(new("resource.allocated", Two));

        Assert.Equal(("shop.far", "shop.near"), ((await everywhere.FirstAsync(_limit.Token)).Topic, (await here.FirstAsync(_limit.Token)).Topic));
        Assert.Equal("resource.allocated", (await changes.FirstAsync(_limit.Token)).Kind);
        Assert.Equal(1, (await bus.GetStatisticsAsync()).Dropped);
        await here.DisposeAsync();
        await Eventually.HoldsAsync(async () => (await bus.GetStatisticsAsync()).Subscribers == 2);
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Nodes_AreFound_UntilTheyLeaveOrAreTakenOffline()
    {
        var nodes = Get<INodeManager>();
        await using var messages = await nodes.ListenAsync();
        await Eventually.HoldsAsync(async () => (await nodes.GetTopologyAsync()) is { Leader: { } leader } known && known.Partitions[0].Leader == leader && await nodes.CheckHealthAsync(leader) == NodeHealth.Healthy);
        await using var first = await nodes.RegisterAsync(new("web-1", Region: "eu"));
        await using var second = await nodes.RegisterAsync(new("web-2", Region: "eu"), ShortLease);
        await nodes.BroadcastAsync(Two);

        Assert.Equal(["web-1", "web-2"], (await nodes.GetTopologyAsync()).Regions["eu"]);
        Assert.Equal(2, (await messages.FirstAsync(_limit.Token)).Payload.GetInt32());
        await nodes.HandleOfflineAsync("web-2");
        Assert.Equal((NodeHealth.Healthy, NodeHealth.Offline), (await nodes.CheckHealthAsync("web-1"), await nodes.CheckHealthAsync("web-2")));
        await Eventually.HoldsAsync(() => second.LostToken.IsCancellationRequested);
        await first.DisposeAsync();
        Assert.Empty(await nodes.DiscoverAsync());
    }

    [ScenarioFact]
    [Trait("Category", "Slow")]
    public async Task Client_HasTheOtherPrimitivesToo()
    {
        await Client.CreateCollectionAsync("orders");
        await Client.PutDocumentAsync("orders", "a", One);
        Assert.Equal("ttlMs", (await Assert.ThrowsAsync<QuorateException>(() => Client.PutKeyAsync("k", One, ttlMs: -1))).Problem.Field);
        if (application is Application.Log or Application.Byzantine)
        {
            // Blobs need nodes.
            return;
        }

        await Client.PutBlobAsync("b", new MemoryStream(new byte[300_000]));
        using var content = new MemoryStream();
        await (await Client.GetBlobAsync("b")).CopyToAsync(content);

        Assert.Equal(300_000, content.Length);
    }

    private T Get<T>()
        where T : notnull => application.Services.GetRequiredService<T>();

    private Task Work(string queue, ConcurrentQueue<WorkflowTask> seen, Func<WorkflowTask, JsonElement?> handle) => Client.WorkAsync(
        queue,
        (task, _) =>
        {
            seen.Enqueue(task);
            return Task.FromResult(handle(task));
        },
        new() { Concurrency = 2 },
        _limit.Token);
}
