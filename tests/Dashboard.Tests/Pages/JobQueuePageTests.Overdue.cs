using Quorate.Dashboard.Components.Pages.Jobs;
using Quorate.Dashboard.Components.Pages.Queues;

namespace Quorate.Dashboard.Tests.Pages;

public partial class JobQueuePageTests
{
    [Fact]
    public void OverdueJobsAndLimits_AreOnTheRowAndThePage()
    {
        _jobs = BullMq with
        {
            Overdue = 4,
            OldestOverdueAt = Now.AddMinutes(-9),
            RateLimitMax = 100,
            RateLimitDurationMs = 60_000,
            ThrottledUntil = Now.AddSeconds(20),
            GlobalConcurrency = 5,
        };
        AnswerJobs("state=delayed", null, Job("1") with { RunAt = Now.AddMinutes(-9) });
        Attach(Supported);
        Assert.Matches("^4 · 9.min", Find(Open<QueuesPage>("/queues"), "row-overdue").TextContent.Trim());

        var page = Open<JobQueuePage>(Failed.Replace("view=failed", "view=delayed", StringComparison.Ordinal));

        Assert.Equal("4", Find(page, "jobs-overdue").TextContent);
        Assert.Matches("^9.min", Find(page, "jobs-overdue-age").TextContent.Trim());
        Assert.Matches("^100 per 1.min", Find(page, "jobs-rate-limit").TextContent);
        Assert.Equal("5", Find(page, "jobs-concurrency").TextContent);
        Assert.Contains("rate limited", Find(page, "jobs-throttled").TextContent, StringComparison.Ordinal);
        Assert.Matches("^due for 9.min", Find(page, "countdown").TextContent);
    }
}
