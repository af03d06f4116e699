namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class WorkTests(OneNode gateway) : ConsoleTest(gateway), IClassFixture<OneNode>
{
    [Fact]
    public async Task Queue_IsCreated_Filled_Purged_Edited_AndDeleted()
    {
        await OpenAsync("/queues");
        Act("queue-create", ("queue-form-name", Name));
        SeeExactly("queue-ready", "0");

        Act("queue-publish", ("publish-body", "\"invoice\""));
        See("queue-message", "invoice");
        Assert.Equal(1, (await Api.GetQueueAsync(Name)).Ready);

        Act("queue-purge");
        SeeNo("queue-message");
        SeeExactly("queue-ready", "0");

        Click("queue-view-configuration");
        Act("queue-change", ("queue-form-MaxLength", "777"));
        See("queue-configuration", "0 / 777");
        Assert.Equal(777, (await Api.GetQueueAsync(Name)).Configuration.MaxLength);

        Act("queue-delete");
        SeeAddress("/queues");
        SeeResult(Name);
        await AssertGoneAsync(Api.GetQueueAsync(Name));
    }

    [Fact]
    public async Task Queue_IsPaused_AndResumed()
    {
        await Api.PutQueueAsync(Name, new());
        await OpenAsync($"/queues/detail?queue={Name}");

        Act("queue-pause");
        See("queue-resume", "Resume");
        Assert.True((await Api.GetQueueAsync(Name)).IsPaused);

        Act("queue-resume");
        See("queue-pause", "Pause");
        Assert.False((await Api.GetQueueAsync(Name)).IsPaused);
    }

    [Fact]
    public async Task DuplicateMessage_IsReportedAsNotEnqueued()
    {
        await Api.PutQueueAsync(Name, new());
        await Api.EnqueueAsync(Name, [new(Json("1"), DedupId: "order-7")]);
        await OpenAsync($"/queues/detail?queue={Name}");

        Click("queue-publish");
        Submit(("publish-dedup", "order-7"));

        See("confirm-error", "not enqueued");
        Assert.Equal(1, (await Api.GetQueueAsync(Name)).Ready);
    }

    [Fact]
    public async Task Messages_AreRedriven_AndRequeued()
    {
        await Api.PutQueueAsync(Name, new(MaxDeliveries: 1));
        await Api.EnqueueAsync(Name, [new(Json("1")), new(Json("2"), DelayMs: 600_000)]);
        var delivered = await Api.DequeueAsync(Name, new());
        await Api.NackAsync(Name, new([delivered.Messages[0].Receipt]));
        await OpenAsync($"/queues/detail?queue={Name}&view=dead");

        Act("queue-redrive");
        SeeResult("1 ");
        SeeExactly("queue-dead", "0");

        Click("queue-view-delayed");
        Click("queue-message");
        Act("queue-requeue-one");
        SeeNo("queue-message-panel");
        SeeExactly("queue-ready", "2");
        Assert.Equal(2, (await Api.GetQueueAsync(Name)).Ready);
    }

    [Fact]
    public async Task DeadLetters_OfAWave_AreRedriven()
    {
        await Api.PutQueueAsync(Name, new(MaxDeliveries: 1));
        await Api.EnqueueAsync(Name, [new(Json("1"))]);
        var delivered = await Api.DequeueAsync(Name, new());
        await Api.NackAsync(Name, new([delivered.Messages[0].Receipt]));
        await OpenAsync($"/queues/detail?queue={Name}&view=dead&failedSince=2020-01-01T00:00:00Z");

        Act("queue-redrive");

        SeeResult("1 ");
        Assert.Equal(1, (await Api.GetQueueAsync(Name)).Ready);
    }

    [Fact]
    public async Task Workflow_ThatAnotherUserStoresMeanwhile_IsReplacedOnlyAfterAWarning()
    {
        await OpenAsync("/definitions");
        Click("workflow-create");
        Type("definition-name", Name);
        Type("definition-text", """{"steps":[{"name":"mine"}]}""");
        Click("definition-save");
        SeeReady();
        await Api.PutWorkflowAsync(Name, new([new("theirs")]));

        Submit();

        See("confirm-error", "Version 1");
        Assert.Equal("theirs", Assert.Single((await Api.GetWorkflowAsync(Name)).Steps).Name);
        Confirm();
        See("workflow-panel", "mine");
    }

    [Fact]
    public async Task Workflow_IsDefined_AndDeleted()
    {
        await OpenAsync("/definitions");
        Click("workflow-create");
        Type("definition-name", Name);
        Type("definition-text", """{"steps":[{"name":"charge"}]}""");
        Act("definition-save");
        See("workflow-panel", "charge");
        Assert.Equal("charge", Assert.Single((await Api.GetWorkflowAsync(Name)).Steps).Name);

        Act("workflow-delete");
        SeeNo("workflow-panel");
        SeeNo("workflow-row", Name);
        await AssertGoneAsync(Api.GetWorkflowAsync(Name));
    }

    [Fact]
    public async Task Run_IsStarted_Cancelled_StartedAgain_AndSignalled()
    {
        await Api.PutWorkflowAsync(Name, new([new("paid", Kind: StepKinds.Signal)]));
        await OpenAsync($"/definitions?workflow={Name}");

        Act("run-start", ("run-id", "first"));
        SeeAddress("run=first");

        Act("run-cancel");
        See("run-not-resumable");
        Assert.Equal(RunStatuses.Cancelled, (await Api.GetRunAsync(Name, "first")).Status);

        Act("run-again");
        Act("step-signal");
        See("step-transition", "completed");
        Assert.Single((await Api.ListRunsAsync(Name, status: RunStatuses.Completed)).Items);
    }

    [Fact]
    public async Task FailedRuns_AreResumed_SinglyAndInTheirIncident()
    {
        await Api.PutWorkflowAsync(Name, new([new("charge", Queue: Name, MaxAttempts: 1)]));
        foreach (var id in new[] { "a", "b", "c" })
        {
            await Api.StartRunAsync(Name, new(id));
            var task = await Api.TakeTaskAsync(Name, new("worker-1"));
            Assert.NotNull(task);
            await Api.FailTaskAsync(Name, new(task.FencingToken, "declined"));
        }

        await OpenAsync($"/workflows/detail?workflow={Name}&run=a");
        Act("run-resume");
        SeeEnabled("run-cancel");

        await OpenAsync("/alerts");
        Click("alert-incident", ProblemKinds.RunsFailed);
        Act("runs-resume");
        See("incident-run", "running", "b");
        See("incident-run", "running", "c");
        Assert.Equal(3, (await Api.ListRunsAsync(Name, status: RunStatuses.Running)).Items.Count);
    }

    [Fact]
    public async Task Proposal_IsApproved_AndCommitted()
    {
        await OpenProposalAsync();

        Act("proposal-agree");
        See("proposal-status", "approved");
        Act("proposal-commit");

        See("proposal-status", "committed");
        Assert.Equal(7, (await Api.GetKeyAsync(Name)).Value?.GetInt32());
    }

    [Theory]
    [InlineData("proposal-refuse", ProposalStatuses.Rejected)]
    [InlineData("proposal-withdraw", ProposalStatuses.Withdrawn)]
    public async Task Proposal_EndsWithoutItsChange(string button, string status)
    {
        var id = await OpenProposalAsync();

        Act(button);

        See("proposal-status", status);
        Assert.Equal(status, (await Api.GetProposalAsync(id)).Status);
    }

    private async Task<long> OpenProposalAsync()
    {
        var voter = await CreateAccountAsync(Name, AccessRoles.Admin);
        var change = new TransactionRequest(Then: [new Operation.Put(Name, Json("7"))]);
        var proposal = await Api.ProposeAsync(new(Name, [Name], change, AutoCommit: false));
        await OpenAsync($"/proposals?proposal={proposal.Id}", voter);
        return proposal.Id;
    }
}
