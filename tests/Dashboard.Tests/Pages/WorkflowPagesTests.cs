using Quorate.Dashboard.Components.Workflows;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class WorkflowPagesTests : ConsoleContext
{
    private static readonly StepDefinition[] Chain =
        [.. Enumerable.Range(0, 8).Select(place => new StepDefinition($"s{place}", place == 0 ? [] : [$"s{place - 1}"], StepKinds.Task))];

    [Fact]
    public void Headline_WithTasksThatNoWorkerTakes_NamesThemAndNotTheAbsenceOfFailures()
    {
        var queue = new TaskQueueView("orders", 5000, 0, null, 0, [], Examples.Now);
        Gateway.List(Routes.Runs, () => (RunSummary[])[new("orders", "1", RunStatuses.Running, ["charge"], 0, 1, Examples.Now, Examples.Now, null)]);
        Gateway.List(Routes.TaskQueues, () => (TaskQueueView[])[queue]);
        var page = Open<RunsPage>("/workflows");
        Feed.Snapshot(Topics.Workflows, new WorkflowsPayload([], [], []));
        Eventually(page, () => Assert.Equal("5,000 tasks in orders are waiting for a worker", Find(page, "headline").TextContent));
        Assert.Equal(RowSeverities.Warning, Find(page, "headline").GetAttribute("data-severity"));

        queue = queue with { UnattendedSince = null };
        Feed.Delta(Topics.Workflows, new WorkflowsPayload([], [], []));

        Eventually(page, () => Assert.Empty(All(page, "runs-unattended")));
    }

    [Fact]
    public void TaskQueues_FollowTheTopicWhileTheClockStandsStill()
    {
        var queue = new TaskQueueView("orders", 0, 0, null, 0, [], null);
        Gateway.List(Routes.TaskQueues, () => (TaskQueueView[])[queue]);
        var page = Open<TaskQueuesPage>("/task-queues");
        Feed.Snapshot(Topics.Workflows, new WorkflowsPayload([], [], []));
        Eventually(page, () => Assert.Equal(RowSeverities.Healthy, Find(page, "headline").GetAttribute("data-severity")));
        Find(page, "task-queue-row");

        queue = queue with { Backlog = 5000, UnattendedSince = Examples.Now };
        Feed.Delta(Topics.Workflows, new WorkflowsPayload([], [], []));

        Eventually(page, () => Assert.Contains("5,000", Line(Find(page, "task-queue-row")).TextContent));
        Eventually(page, () => Assert.Equal(RowSeverities.Warning, Find(page, "headline").GetAttribute("data-severity")));
    }

    [Fact]
    public void Editor_WithTheNameOfAnExistingWorkflow_WarnsBeforeItIsReplaced()
    {
        Gateway.Answer("PUT", Routes.Workflow("new") + "?dryRun=true", new WorkflowView("new", 0, Chain, null, 1000));
        Gateway.Answer("PUT", Routes.Workflow("orders") + "?dryRun=true", new WorkflowView("orders", 3, Chain, null, 1000));
        var page = Open<DefinitionPage>("/definitions/edit");
        Eventually(page, () => Assert.Equal(Chain.Length, All(page, "step").Count));
        Assert.True(Find(page, "definition-save").HasAttribute("disabled"));

        Type(page, "definition-name", "orders");

        Assert.Contains("Version 3 of orders", Find(page, "definition-replaces").TextContent);
    }

    [Fact]
    public void Editor_OfAStoredWorkflow_OmitsOnlyTheDefaults()
    {
        StepDefinition[] steps =
        [
            new("charge", [], StepKinds.Task, "orders"),
            new("ship", ["charge"], StepKinds.Task, "parcels"),
            new("wait", ["ship"], StepKinds.Timer, DelayMs: 500),
        ];
        var stored = new WorkflowView("orders", 3, steps, 9000, 1000);
        var dryRun = Routes.Workflow("orders") + "?dryRun=true";
        Gateway.Answer("GET", Routes.Workflow("orders"), stored);
        Gateway.Answer("PUT", dryRun, stored);

        var page = Open<DefinitionPage>("/definitions/edit?workflow=orders");

        Find(page, "definition-valid");
        Assert.Empty(All(page, "definition-replaces"));
        Assert.Equal(
            """{"steps":[{"name":"charge"},{"name":"ship","after":["charge"],"queue":"parcels"},"""
                + """{"name":"wait","after":["ship"],"kind":"timer","delayMs":500}],"timeoutMs":9000,"keepMs":1000}""",
            Gateway.Requests.First(request => request.Asked == $"PUT {dryRun}").Body);
    }

    [Fact]
    public void Start_OfAWorkflowWithAProposalStep_NeedsTheProposal_AndOpensTheRun()
    {
        var stored = new WorkflowView("orders", 3, [new("review", [], StepKinds.Proposal)], null, 1000);
        var runs = Routes.Workflow("orders") + "/runs";
        Gateway.Answer("GET", Routes.Workflow("orders"), stored);
        Gateway.Answer("POST", runs, new RunResponse("orders", "r1", RunStatuses.Running, Changed: true));
        var page = Open<WorkflowsPage>("/definitions?workflow=orders");
        Press(page, "run-start");
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));

        Type(page, "run-proposal", "42");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(Addresses.Run("orders", "r1"), Address));
        Assert.Contains("""proposals":{"review":42}""", Gateway.Requests.Single(request => request.Asked == $"POST {runs}").Body);
    }

    [Theory]
    [InlineData(2000, 1592, 76)]
    [InlineData(400, 164, 888)]
    public void Graph_TurnsWhereItWouldBeClipped(int available, int width, int height)
    {
        var layout = StepLayout.Fitting(Chain, available);

        Assert.Equal((width, height), (layout.Width, layout.Height));
        Assert.Equal((width - StepLayout.StepWidth, height - StepLayout.StepHeight), layout.PlaceOf("s7"));
    }
}
