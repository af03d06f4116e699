using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The evidence in an incident about a job queue.</summary>
public partial class IncidentRepairTests
{
    [Theory]
    [InlineData(JobStates.Delayed, "failing-run-jobs")]
    [InlineData(JobStates.Retrying, "failing-retry-jobs failing-kill-jobs")]
    [InlineData(JobStates.Ready, "")]
    public void JobsWithRetriesLeft_HaveTheirCountErrorsChartAndRepairs(string state, string repairs)
    {
        string[] actions = [SystemActions.RetryJobs, SystemActions.RunJobs, SystemActions.KillJobs];
        ListQueue(new(JobLibraries.BullMq, "mail", 0, 160, 0, 0, false, 1) { Actions = actions }, actions);
        var alert = IncidentExamples.Alert(ProblemKinds.JobsFailed, "shop/bull:mail");
        var began = alert.Problem.Since.AddMinutes(-2);
        var wave = new RecentFailures(Examples.Now, HasStopped: false) { NewSince = began };
        alert = alert with
        {
            Problem = (alert.Problem with { Detail = state, Value = 120, Failures = wave }).Completed(),
            Errors = [new("HTTP <*>", 120) { Example = "HTTP 503", ExampleJob = "7" }],
        };

        var page = Show(alert);

        Assert.Contains("HTTP 503", Find(page, "incident-job-error").TextContent, StringComparison.Ordinal);
        Assert.Equal(["failing", "first-failure", "workers"], FiguresOf(page));
        Assert.Equal("120", Find(page, "incident-figure").TextContent);
        Assert.Equal(repairs, string.Join(' ', Repairs(page)));
        Assert.Contains($"state=\"{state}\"", IncidentPlaces.SeriesOf(alert), StringComparison.Ordinal);
        Assert.Equal(began, alert.Problem.BeganAt);
    }

    [Fact]
    public void Backlog_ShowsItsRateLimit_AlsoBetweenTwoThrottles()
    {
        ListQueue(new(JobLibraries.BullMq, "mail", 80, 0, 0, 0, false, 1) { RateLimitMax = 2, RateLimitDurationMs = 60_000 });

        var page = Show(IncidentExamples.Alert(ProblemKinds.JobsBehind, "shop/bull:mail"));

        Assert.Equal(["ready", "rate-limit", "workers"], FiguresOf(page));
    }

    [Fact]
    public void OverdueJobs_AreTheEvidenceOfAQueueWithoutReadyJobs()
    {
        ListQueue(new(JobLibraries.Rq, "mail", 0, 9, 0, 0, false, 1) { Overdue = 7, OldestOverdueAt = Examples.Now });
        var alert = IncidentExamples.Alert(ProblemKinds.JobsBehind, "shop/bull:mail") with
        {
            Evidence = new(Examples.Now, [new("ready", 0, "jobs", null, null), new("overdue", 7, "jobs", null, null)]),
        };

        var page = Show(alert);

        Assert.Matches("(?s)7 jobs are overdue.*--with-scheduler", Find(page, "jobs-overdue-notice").TextContent);
        Assert.Equal(["overdue", "overdue-since", "workers"], FiguresOf(page));
        Assert.StartsWith(JobCharts.Overdue + "{", IncidentPlaces.SeriesOf(alert), StringComparison.Ordinal);
    }
}
