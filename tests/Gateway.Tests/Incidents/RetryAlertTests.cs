using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>The notifications about jobs that keep failing although they have retries left.</summary>
[Trait("Category", "Slow")]
public sealed class RetryAlertTests : PastTestBase
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(90, false)]
    [InlineData(90, true)]
    public async Task Wave_IsSentOnce_AlsoBesideOldFailuresAndAcrossARestart(int failed, bool isDormant)
    {
        Dormant = isDormant ? TimeSpan.FromDays(1) : null;
        var queue = Add(new SimulatedQueue("mail"));
        if (failed > 0)
        {
            queue.Fail(failed, Now.AddDays(-20));
        }

        await RunAsync(120, step: 5);
        queue.Retrying = Outage(120, "SMTP is down");
        var began = Now;
        var sent = Assert.Single(await RunAsync(200, step: 5));
        Assert.StartsWith("Job queue 'mail' in jobs has 120 failing jobs with retries left", sent.Problem.Message);
        Assert.Equal(began, sent.Problem.Failures!.NewSince);

        Round.Restart();
        Assert.Empty(await RunAsync(120, step: 5));

        queue.Retrying = _ => [];
        var ended = await RunAsync(400, step: 5);
        Assert.Equal(failed == 0 || isDormant ? 1 : 0, ended.Count);
        Assert.All(ended, alert => Assert.StartsWith("None of the failing jobs waited for a retry", alert.Ending!.Message));

        queue.Retrying = Outage(20, "SMTP is down");
        Assert.Equal(20, Assert.Single(await RunAsync(200, step: 5)).Problem.Value);
    }

    [Theory]
    [InlineData(10, "Bad address")]
    [InlineData(1, "SMTP is down")]
    public async Task SurgeOrNewError_IsSentAgain_UnderAnOpenAlert(int rate, string error)
    {
        var usual = Stream(every: 4, "Bad address");
        var queue = Add(new SimulatedQueue("mail") { Retrying = usual });
        Assert.Single(await RunAsync(900, step: 5));

        var began = Now;
        var outage = Stream(every: 3.0 / rate, error);
        queue.Retrying = now => usual(now).Where(job => job.FirstAt < began).Concat(outage(now));
        var sent = Assert.Single(await RunAsync(300, step: 5));

        Assert.InRange(sent.Problem.Failures!.NewSince!.Value, began.AddSeconds(-5), began.AddSeconds(5));
        Assert.Empty(await RunAsync(600, step: 5));
    }

    [Theory]
    [InlineData("""{"expression": "job_queue.failed > 100"}""")]
    [InlineData("""{"forMs": 3600000}""")]
    [InlineData("""{"enabled": false}""")]
    public async Task TunedRule_StaysQuiet(string change)
    {
        await PutRuleAsync(ProblemKinds.JobsFailed, change);
        await RunAsync(5);
        Add(new SimulatedQueue("mail").Fail(90, Now.AddDays(-20))).Retrying = Outage(60, "SMTP is down");

        Assert.Empty(await RunAsync(300, step: 5));
    }

    /// <summary>The job fails again every 30 seconds.</summary>
    private static FailingJob JobOf(string id, DateTimeOffset firstAt, DateTimeOffset now, string error)
    {
        var retries = (int)(now - firstAt).TotalSeconds / 30;
        return new(id, 1 + retries, firstAt.AddSeconds(30 * retries)) { FirstAt = firstAt, State = JobStates.Delayed, Error = error };
    }

    private Func<DateTimeOffset, IEnumerable<FailingJob>> Outage(int jobs, string error)
    {
        var began = Now;
        return now => Enumerable.Range(0, jobs).Select(id => JobOf($"{began.Ticks} {id}", began, now, error));
    }

    /// <param name="every">The seconds between two new jobs that fail.</param>
    private Func<DateTimeOffset, IEnumerable<FailingJob>> Stream(double every, string error)
    {
        var began = Now;
        return now => Enumerable.Range(0, (int)((now - began).TotalSeconds / every))
            .Select(id => JobOf($"{began.Ticks} {id}", began.AddSeconds(id * every), now, error))
            .Where(job => now - job.FirstAt <= RetryWave.Window);
    }
}
