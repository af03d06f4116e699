using Quorate.Dashboard.Components.Pages.Jobs;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The user presses Enter before the preview has arrived.</summary>
public partial class JobQueuePageTests
{
    private readonly TaskCompletionSource _previewed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private int Executions => Gateway.Requests.Count(request => request.Asked.Contains("/actions/"));

    [Fact]
    public void EarlyEnter_ForOneJob_RunsOnce_WithThePreview()
    {
        var page = SubmitEarly("job-retry-jobs", SystemActions.RetryJobs);
        Submit(page, "confirm-dialog");
        Assert.Contains("runs as soon as", Find(page, "confirm-early").TextContent);

        _previewed.SetResult();

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Contains("preview-1", Gateway.Requests.Single(request => request.Asked.Contains("/actions/")).Body);
    }

    [Theory]
    [InlineData("error-retry-jobs", SystemActions.RetryJobs)]
    [InlineData("job-delete-jobs", SystemActions.DeleteJobs)]
    public void EarlyEnter_ForABulkOrDestructiveAction_AsksToConfirmAgain(string button, string action)
    {
        var page = SubmitEarly(button, action);
        Assert.Contains("confirm again", Find(page, "confirm-early").TextContent);

        _previewed.SetResult();

        Find(page, "act-preview");
        Assert.Equal(0, Executions);
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Equal(1, Executions));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void EarlyEnter_ForAPreviewWithAWarning_AsksToConfirmAgain(bool hasConsequence)
    {
        var plain = new SystemPreview("preview-1", [new("1", "failed", "ready")]);
        var warning = hasConsequence
            ? plain with { Consequences = ["No workers."] } : plain with { Skipped = [new("2", "Gone.")] };
        var page = SubmitEarly("job-retry-jobs", SystemActions.RetryJobs, warning);

        _previewed.SetResult();

        Find(page, "act-preview");
        Eventually(page, () => Assert.Contains("confirm again", Find(page, "confirm-early").TextContent));
        Assert.Equal(0, Executions);
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Equal(1, Executions));
    }

    [Fact]
    public void EarlyEnter_FollowedByAnEdit_IsWithdrawn()
    {
        var page = SubmitEarly("job-retry-jobs", SystemActions.RetryJobs);

        Type(page, "confirm-reason", "another reason");
        _previewed.SetResult();

        Find(page, "act-preview");
        Assert.Contains("confirm again", Find(page, "confirm-early").TextContent);
        Assert.Equal(0, Executions);
    }

    private IRenderedComponent<JobQueuePage> SubmitEarly(string button, string action, SystemPreview? preview = null)
    {
        AnswerAction(action);
        if (preview is not null)
        {
            Gateway.Answer("POST", Routes.OfSystem("shop", "previews", action, Queue), preview);
        }

        Gateway.Answer("GET", $"{Routes.OfSystem("shop", "jobs", Queue, "1")}?state=failed", Job("1"));
        Gateway.Delay = asked => asked.Contains("/previews/") ? _previewed.Task : Task.CompletedTask;
        var page = Show($"{Failed}&job=1");
        Eventually(page, () => Assert.False(Find(page, button).HasAttribute("disabled")));
        Press(page, button);
        Type(page, "confirm-reason", "the mail server is back");
        Submit(page, "confirm-dialog");
        return page;
    }
}
