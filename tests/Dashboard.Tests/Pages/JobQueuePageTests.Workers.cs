using Quorate.Dashboard.Components.Pages.Queues;

namespace Quorate.Dashboard.Tests.Pages;

public partial class JobQueuePageTests
{
    [Theory]
    [InlineData(JobObstacles.LongJobs, "long jobs")]
    [InlineData(JobObstacles.UrgentQueue, "urgent queue")]
    public void BusyWorkers_AreOnTheRowAndThePage(string work, string words)
    {
        _jobs = BullMq with { WorkersBusyWith = work };
        Attach(Supported);
        Assert.Contains(words, Find(Open<QueuesPage>("/queues"), "row-note").TextContent);

        Assert.Contains(words, Find(Show(Failed), "jobs-busy").TextContent);
    }

    [Fact]
    public void ReservedTasks_Wait_SoTheirQueueIsNotUnused()
    {
        _jobs = Celery with { Ready = 0, Reserved = 8, Workers = 0, Actions = [SystemActions.RemoveQueue] };
        Attach(Supported);
        Assert.Equal("8 reserved", Find(Open<QueuesPage>("/queues"), "row-note").TextContent);

        var page = Show(Failed);

        Assert.Contains("Reserved jobs are waiting", Find(page, "jobs-no-worker").TextContent);
        Assert.Empty(All(page, "act-remove-queue"));
    }

    [Fact]
    public void Panel_ShowsTheStateAndProgressOfATask()
    {
        var details = new Dictionary<string, string> { ["state"] = "UPLOADING", ["progress"] = "7 of 9" };
        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed", Job("1") with { Details = details });

        var page = Show($"{Failed}&job=1");

        Eventually(page, () => Assert.Matches(@"state\s*UPLOADING\s*progress\s*7 of 9", Find(page, "job-panel").TextContent));
    }

    [Fact]
    public void Errors_ThatAreExpected_AreMarked()
    {
        var item = new AlertOverrideView(ProblemKinds.JobsFailed, AlertOverrideMatches.Prefix, "shop/") { ExpectedErrors = ["<img <*>"] };
        var rule = new AlertRuleView(ProblemKinds.JobsFailed, "", 0, "warning", "", true, true) { Overrides = [item] };
        Gateway.List(Routes.AlertRules, () => new[] { rule });

        var page = Show(Failed);

        Assert.Equal("smtp", Find(page, "job-error-expected").Closest("li")!.GetAttribute("data-key"));
        Assert.Single(All(page, "job-error-expected"));
        Assert.Equal("<img <*>", Find(page, "override-expected-error").TextContent);
    }
}
