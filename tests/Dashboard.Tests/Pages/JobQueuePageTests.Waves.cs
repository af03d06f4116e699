namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The page that the link of an incident opens.</summary>
public partial class JobQueuePageTests
{
    [Fact]
    public void DelayedJobs_OfAWave_AreListedAndRun_WithoutTheOthers()
    {
        const string Since = "failedSince=2026-03-01T14%3A03%3A20.0000000Z";
        var path = $"{Routes.OfSystem("shop", "jobs", Queue)}?state=delayed&{Since}&limit=50";
        Gateway.Answer("GET", path, new JobPage([Job("1")], null, 1, [SystemActions.RunJobs]));
        AnswerAction(SystemActions.RunJobs);
        var page = Show($"/queues/jobs?system=shop&queue=bull%3Amail&view=delayed&{Since}");
        Find(page, "job-row");

        var request = Confirm(page, "jobs-run-jobs", SystemActions.RunJobs);

        Assert.Equal((JobStates.Delayed, Now), (request.State, request.FailedSince));
    }
}
