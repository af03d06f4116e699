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
        queue.Retries = WaveOf(120);
        var sent = Assert.Single(await RunAsync(200, step: 5));
        Assert.StartsWith("Job queue 'mail' in jobs has 120 failing jobs with retries left", sent.Problem.Message);

        queue.Retries = null;
        queue.AreRetriesUnknown = true;
        Round.Restart();
        Assert.Empty(await RunAsync(60, step: 5));
        queue.Retries = WaveOf(130);
        queue.AreRetriesUnknown = false;
        Assert.Empty(await RunAsync(60, step: 5));

        queue.Retries = null;
        var ended = await RunAsync(400, step: 5);
        Assert.Equal(failed == 0 || isDormant ? 1 : 0, ended.Count);
        Assert.All(ended, alert => Assert.StartsWith("The jobs had stopped failing.", alert.Ending!.Message));

        queue.Retries = WaveOf(20);
        Assert.Equal(20, Assert.Single(await RunAsync(120, step: 5)).Problem.Value);
    }

    [Theory]
    [InlineData("""{"expression": "job_queue.failed > 100"}""")]
    [InlineData("""{"forMs": 3600000}""")]
    [InlineData("""{"enabled": false}""")]
    public async Task TunedRule_StaysQuiet(string change)
    {
        await PutRuleAsync(ProblemKinds.JobsFailed, change);
        await RunAsync(5);
        Add(new SimulatedQueue("mail").Fail(90, Now.AddDays(-20))).Retries = WaveOf(60);

        Assert.Empty(await RunAsync(300, step: 5));
    }

    private RetryWave WaveOf(int jobs) => new(Now.AddSeconds(-70), Now, jobs, JobStates.Delayed, []);
}
