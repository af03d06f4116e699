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
