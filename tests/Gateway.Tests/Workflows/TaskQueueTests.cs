using System.Text.Json;
using Quorate.Client;
using Quorate.Server.Primitives.Workflows;

namespace Quorate.Gateway.Tests.Workflows;

/// <summary>Task queues, the validation of definitions, and the live topics of workflows and proposals.</summary>
[Collection(GuardedFixture.Name)]
public sealed class TaskQueueTests(GuardedFixture gateways)
{
    private QuorateClient Admin => gateways.Admin;

    [Fact]
    public async Task Queue_ReportsBacklogOldestTaskAndWorkers_AndRemembersAWorkerBetweenTasks()
    {
        await StartAsync("queue-view", "first", "second", "third");
        var waiting = await Admin.GetTaskQueueAsync("queue-view");
        Assert.Equal((3, 0, 0, "first"), (waiting.Backlog, waiting.Running, waiting.WorkerCount, waiting.Oldest?.Run));
        Assert.Equal(waiting.Oldest!.ReadyAt, waiting.UnattendedSince);

        var task = await Admin.TakeTaskAsync("queue-view", new("worker-1", 600_000));
        var busy = await Admin.GetTaskQueueAsync("queue-view");
        Assert.Equal((2, 1, "second", null), (busy.Backlog, busy.Running, busy.Oldest?.Run, busy.UnattendedSince));

        await Admin.CompleteTaskAsync("queue-view", new(task!.FencingToken));
        await Admin.CancelRunAsync("queue-view", "second");
        var between = Assert.Single((await Admin.ListTaskQueuesAsync("queue-view")).Items);
        Assert.Equal((1, 0, "third", null), (between.Backlog, between.Running, between.Oldest?.Run, between.UnattendedSince));
        Assert.Equal("worker-1@admin", Assert.Single(between.Workers).Name);
    }

    [Fact]
    public async Task Queue_WhoseWorkerLeasesNothingFor15Minutes_IsUnattended()
    {
        await StartAsync("queue-hung", "first", "second");
        await Admin.TakeTaskAsync("queue-hung", new("hung", 86_400_000));

        Assert.Null(After(14).UnattendedSince);
        Assert.NotNull(After(16).UnattendedSince);

        TaskQueueView After(int minutes) =>
            gateways.Plain.Cluster.Peek(state => new TaskQueueMonitor(new FakeClock(TimeSpan.FromMinutes(minutes))).Get(state, "queue-hung"));
    }

    [Fact]
    public async Task Worker_ThatRenewsOrEndsItsTask_IsSeenAgain()
    {
        await StartAsync("queue-slow", "first", "second");
        var task = await Admin.TakeTaskAsync("queue-slow", new("slow", 600_000));

        await AssertSeenAsync(() => Admin.RenewTaskAsync("queue-slow", new(task!.FencingToken)));
        await AssertSeenAsync(() => Admin.CompleteTaskAsync("queue-slow", new(task!.FencingToken)));

        async Task AssertSeenAsync(Func<Task> report)
        {
            var before = await LastSeenAsync();
            await Eventually.HoldsAsync(() => DateTimeOffset.UtcNow > before.AddMilliseconds(50));
            await report();
            Assert.True(await LastSeenAsync() > before);
        }

        async Task<DateTimeOffset> LastSeenAsync() =>
            (await Admin.GetTaskQueueAsync("queue-slow")).Workers[0].LastRequestAt;
    }

    [Fact]
    public async Task TasksWithoutAWorker_HaveAMetricAndAProblem_ThatOnlyTheirReadersSee()
    {
        await StartAsync("queue-alert/a", "first", "second");
        var rule = (await Admin.ListAlertRulesAsync()).Items.Single(each => each.Name == ProblemKinds.TasksUnattended);
        await Admin.PutAlertRuleAsync(rule.Name, new(rule.Severity, rule.Advice, ForMs: 0));
        var otherToken = await gateways.TokenAsync("queue-other", "developer:other/");
        var other = gateways.At(gateways.Plain, otherToken);

        await Eventually.HoldsAsync(async () => (await Admin.GetProblemsAsync()).Items.Any(IsOurs));
        Assert.Equal(2, (await Admin.GetProblemsAsync()).Items.Single(IsOurs).Value);
        Assert.DoesNotContain((await other.GetProblemsAsync()).Items, IsOurs);
        Assert.Empty((await other.ListTaskQueuesAsync()).Items);
        await Eventually.HoldsAsync(async () => (await ScrapeAsync(gateways.Plain.Token!)).Split('\n').Any(line =>
            line.StartsWith("quorate_task_queue_unattended_tasks{", StringComparison.Ordinal)
            && line.Contains("task_queue=\"queue-alert/a\"", StringComparison.Ordinal) && line.Split("} ")[1].Split(' ')[0] == "2"));
        Assert.DoesNotContain("queue-alert/a", await ScrapeAsync(otherToken), StringComparison.Ordinal);

        await Admin.TakeTaskAsync("queue-alert/a", new("worker-1"));
        await Eventually.HoldsAsync(async () => !(await Admin.GetProblemsAsync()).Items.Any(IsOurs));
        await Admin.DeleteAlertRuleAsync(rule.Name);

        static bool IsOurs(HealthProblem problem) => problem is { Kind: ProblemKinds.TasksUnattended, Subject: "queue-alert/a" };
    }

    [Fact]
    public async Task DryRun_Validates_AndStoresNothing()
    {
        using var api = new ApiClient(gateways.Plain.Address, token: gateways.Plain.Token);
        var path = Routes.Workflow("dry-run") + "?dryRun=true";

        var valid = (await api.PutAsync(path, """{"steps":[{"name":"b","after":["a"]},{"name":"a"}]}""")).Ok();

        Assert.Equal((0, "a"), (valid["version"].GetInt64(), valid["steps"][0].GetProperty("name").GetString()));
        await GuardedFixture.RefusedAsync(ErrorCodes.WorkflowNotFound, Admin.GetWorkflowAsync("dry-run"));
        (await api.PutAsync(path, """{"steps":[{"name":"a","after":["a"]}]}"""))
            .Problem(System.Net.HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "steps[0].after");
    }

    [Fact]
    public async Task Topics_PushDefinitionsRunsAndProposals_WithinTheSubscribersPrefix()
    {
        var token = await gateways.TokenAsync("pushed", "developer:pushed/");
        using var deadline = new CancellationTokenSource(Eventually.Deadline);
        var feed = new LiveFeed(new LiveFeedOptions { GatewayUrl = () => gateways.Plain.Address, AccessToken = () => token });
        await using var messages = feed.Subscribe([Topics.Workflows, Topics.Proposals], cancellation: deadline.Token).GetAsyncEnumerator(deadline.Token);
        await UntilAsync<ProposalsPayload>(Topics.Proposals, _ => true);

        await StartAsync("not-pushed", "hidden");
        await Admin.PutWorkflowAsync("pushed/a", new([new("work")]));
        await UntilAsync<WorkflowsPayload>(Topics.Workflows, payload => payload.Definitions is [{ Name: "pushed/a" }]);
        await Admin.StartRunAsync("pushed/a", new("run"));
        await UntilAsync<WorkflowsPayload>(Topics.Workflows, payload => payload.Runs is [{ Id: "run" }]);
        await Admin.DeleteWorkflowAsync("pushed/a");
        await UntilAsync<WorkflowsPayload>(Topics.Workflows, payload => payload.Removed is [{ Workflow: "pushed/a", Run: null }]);
        var proposal = await Admin.ProposeAsync(new("pushed", ["pushed"]));
        await UntilAsync<ProposalsPayload>(Topics.Proposals, payload => payload.Ids.Contains(proposal.Id));

        async Task UntilAsync<T>(string topic, Func<T, bool> isAwaited)
        {
            do
            {
                Assert.True(await messages.MoveNextAsync());
                Assert.DoesNotContain("not-pushed", messages.Current.Payload.GetRawText(), StringComparison.Ordinal);
            }
            while (messages.Current.Topic != topic || !isAwaited(messages.Current.Payload.Deserialize<T>(ContractJson.Options)!));
        }
    }

    private async Task StartAsync(string workflow, params string[] runs)
    {
        await Admin.PutWorkflowAsync(workflow, new([new("work")]));
        foreach (var run in runs)
        {
            await Admin.StartRunAsync(workflow, new(run));
        }
    }

    private async Task<string> ScrapeAsync(string token)
    {
        using var http = new HttpClient { BaseAddress = gateways.Plain.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return await http.GetStringAsync("/metrics");
    }

    private sealed class FakeClock(TimeSpan ahead) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + ahead;
    }
}
