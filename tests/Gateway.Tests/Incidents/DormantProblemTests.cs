namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Systems with the option <c>dormant</c>.</summary>
[Trait("Category", "Slow")]
public sealed class DormantProblemTests : PastTestBase
{
    private const int Hour = 3600;

    public DormantProblemTests() => Dormant = TimeSpan.FromDays(1);

    [Fact]
    public async Task Past_IsDormantAtTheFirstPoll_UntilThereIsActivity()
    {
        var past = new SimulatedPast(Now);
        Queues.AddRange([.. past.Failed, .. past.Obsolete]);
        Groups.AddRange(past.Abandoned);

        await RunAsync(1);
        Assert.Equal(25 + 22 + 22, Evaluation.Dormant.Count(problem => problem.IsQuiet));
        past.Abandoned[0].End += 10;
        Assert.Empty(await RunAsync(600, step: 5));
        Assert.Empty(Evaluation.View.Items);

        past.Failed[0].Fail(1, Now);
        past.Obsolete[0].Fill(1, Now);
        past.Abandoned[1].Committed++;
        Assert.Equal(
            ["events/abandoned-1/old", "jobs/failed-0", "jobs/obsolete-0"],
            (await RunAsync(600, step: 5)).Select(alert => alert.Problem.Subject).Distinct().Order());
    }

    [Fact]
    public async Task SettingTheOption_EndsTheOldIncidents_ButNotAnOutageThatAGatewaySawBegin()
    {
        Dormant = null;
        Add(new SimulatedQueue("obsolete") { Workers = 0 }.Fill(100, Now.AddDays(-20)));
        var live = Add(new SimulatedQueue("live"));
        var backfill = Add(new SimulatedGroup("backfill") { Members = 1, NextAt = Now.AddDays(-3) });
        await RunAsync(60, step: 5);
        live.Fill(1, Now).Workers = 0;
        backfill.End = 100;
        backfill.Members = 0;
        Assert.Equal(3, (await RunAsync(600, step: 5)).Count);
        Assert.False(Assert.Single(Evaluation.Dormant).IsQuiet);

        Dormant = TimeSpan.FromDays(1);
        var ended = Assert.Single(await RunAsync(60));
        Assert.Equal(("jobs/obsolete", AlertEndings.Dormant), (ended.Problem.Subject, ended.Ending!.Code));

        Assert.Equal(ended.Ending, Round.Incidents.Single(each => each.Incident.End is not null).Incident.Ending);
        Assert.Empty(await ReplaceGatewayAsync());
        Assert.Empty(await RunAsync(72 * Hour, step: Hour));
        Assert.Equal(2, OpenIncidents.Count());
    }

    [Fact]
    public async Task UnknownAge_IsNotDormant_UntilGatewaysHaveObservedADay_AndStaysSoAfterARestart()
    {
        var group = Add(new SimulatedGroup("undated") { End = 100 });
        Assert.Single(await RunAsync(600, step: 5));
        await RunAsync(12 * Hour, step: Hour);
        Round.Restart();
        Assert.Empty(await RunAsync(11 * Hour, step: Hour));

        var ended = await RunAsync(2 * Hour, step: 300);
        Assert.Equal(AlertEndings.Dormant, Assert.Single(ended).Ending!.Code);
        Assert.Empty(await ReplaceGatewayAsync());
        Assert.Empty(await RunAsync(600, step: 5));

        group.Committed++;
        Round.Restart();
        Assert.Single(await RunAsync(600, step: 5));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(600)]
    public async Task CommitThatAGatewayObserved_OutweighsOldRecords_AfterARestart(int secondsBeforeRestart)
    {
        Dormant = null;
        var group = Add(new SimulatedGroup("abandoned") { End = 100, NextAt = Now.AddDays(-3) });
        Assert.Single(await RunAsync(600, step: 5));
        group.Committed++;
        await RunAsync(secondsBeforeRestart, step: 5);
        Round.Restart();
        await RunAsync(600, step: 5);

        Dormant = TimeSpan.FromDays(1);
        Assert.Empty(await RunAsync(23 * Hour, step: Hour));
        Assert.Equal(AlertEndings.Dormant, Assert.Single(await RunAsync(3 * Hour, step: 600)).Ending!.Code);
    }

    [Theory]
    [InlineData("""{"expression": "job_queue.failed > 50"}""")]
    [InlineData("""{"enabled": false}""")]
    public async Task RestoredRule_DoesNotRepeatAWaveThatHasEnded(string change)
    {
        var queue = Add(new SimulatedQueue("mail"));
        await RunAsync(10);
        queue.Fail(30, Now);
        Assert.Equal(2, (await RunAsync(600, step: 5)).Count);

        await PutRuleAsync(ProblemKinds.JobsFailed, change);
        await RunAsync(60);
        await PutRuleAsync(ProblemKinds.JobsFailed, """{"expression": "job_queue.failed > 0", "enabled": true}""");

        Assert.Empty(await RunAsync(60));
    }

    [Fact]
    public async Task WeeklyConsumer_WithItsOverride_AlertsOnceItMissesARun()
    {
        var route = Routes.AlertOverride(ProblemKinds.ReaderStuck, AlertOverrideMatches.OneObject, "events/weekly");
        (await Round.Cluster.Api.PutAsync(route, $$"""{"forMs":{{8 * 24 * Hour * 1000L}}}""")).Ok();
        var group = Add(new SimulatedGroup("weekly"));
        for (var week = 0; week < 4; week++)
        {
            await FillAsync(7 * 24 * Hour);
            group.Committed = group.End;
        }

        await FillAsync(12 * Hour);
        Round.Restart();
        await FillAsync(3 * 24 * Hour);
        Assert.Empty(OpenIncidents);

        var sent = await FillAsync(14 * 24 * Hour);
        Assert.Contains(sent, alert => alert is { Rule: ProblemKinds.ReaderStuck, ResolvedAt: null });
        Assert.Single(OpenIncidents);

        Task<List<AlertView>> FillAsync(int seconds)
        {
            group.NextAt = group.End == group.Committed ? Now : group.NextAt;
            group.End += 100;
            return RunAsync(seconds, step: 2 * Hour);
        }
    }

    [Fact]
    public async Task CriticalProblem_IsNeverDormant()
    {
        await PutRuleAsync(ProblemKinds.JobsFailed, """{"severity": "critical"}""");
        Add(new SimulatedQueue("mail").Fail(90, Now.AddDays(-20)));

        Assert.Single(await RunAsync(900, step: 5));
        Assert.Empty(Evaluation.Dormant);
    }

    [Fact]
    public async Task Wave_EndsOnceFailuresHaveStopped_AndOnlyAnotherWaveReturns()
    {
        var queue = Add(new SimulatedQueue("mail").Fail(90, Now.AddDays(-20)));
        await RunAsync(10);
        queue.Fail(300, Now);
        Assert.Single(await RunAsync(240, step: 2));

        var ended = Assert.Single(await RunAsync(180, step: 2));
        Assert.Equal(AlertEndings.FailuresStopped, ended.Ending!.Code);
        Assert.EndsWith("390 failed jobs remain.", ended.Ending.Message);
        Assert.Equal(300, ended.Problem.Failures!.NewCount);
        Round.Restart();
        Assert.Empty(await RunAsync(60));
        Assert.Empty(await ReplaceGatewayAsync());

        var began = Now;
        queue.Fail(12, began);
        Assert.Equal(12, Assert.Single(await RunAsync(60)).Problem.Failures!.NewCount);
        queue.Remove(began);
        Assert.NotNull(Assert.Single(await RunAsync(400, step: 2)).ResolvedAt);

        await RunAsync(25 * Hour, step: Hour);
        Assert.Equal("jobs/mail", Assert.Single(Evaluation.Dormant).Problem.Subject);
    }

    [Fact]
    public async Task FailuresOfToday_AreReportedOnce_AlthoughTheyHaveStopped()
    {
        Add(new SimulatedQueue("mail").Fail(7, Now.AddHours(-3)));

        var sent = await RunAsync(900, step: 5);

        Assert.Equal([AlertStates.Firing, AlertStates.Resolved], sent.Select(alert => alert.State));
        Assert.EndsWith("has 7 failed jobs, the last 3 hours ago.", sent[0].Problem.Message);
        Assert.EndsWith("had 7 failed jobs.", sent[1].Problem.Message);
    }
}
