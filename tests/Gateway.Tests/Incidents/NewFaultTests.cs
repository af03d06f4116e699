using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>New faults beside old ones, in systems without the option <c>dormant</c>.</summary>
[Trait("Category", "Slow")]
public sealed class NewFaultTests : PastTestBase
{
    [Fact]
    public async Task OldFailures_HideNoNewOnes_AndAreNotCountedWithThem()
    {
        Queues.AddRange(new SimulatedPast(Now).Failed);
        var trimming = Add(new SimulatedQueue("trimming") { Keeps = 100 }.Fail(100, Now.AddDays(-20)));
        var clean = Add(new SimulatedQueue("clean"));

        var onAttach = await RunAsync(60);
        Assert.Equal(20, onAttach.Count);
        Assert.Equal(26, onAttach[0].Group!.Size);
        Assert.Contains("has 90 failed jobs, the last 20 days ago.", Assert.Single(Round.Chat));

        var alerted = Queues.First(queue => onAttach.Exists(alert => alert.Problem.Subject == $"jobs/{queue.Name}"));
        var unalerted = Queues.First(queue => !onAttach.Exists(alert => alert.Problem.Subject == $"jobs/{queue.Name}"));
        (SimulatedQueue Queue, int Count, string Text)[] waves =
        [
            (alerted, 300, "has 390 failed jobs, after 300 new failures within 1 minute."),
            (trimming, 300, "has 100 failed jobs, after at least 100 new failures within 1 minute."),
            (clean, 12, "has 12 failed jobs."),
            (unalerted, 1, "has 91 failed jobs, after 1 new failure within 1 minute."),
        ];
        foreach (var (queue, count, text) in waves)
        {
            var pages = Round.Paged.Select(each => each.Key).Distinct().Count();
            queue.Fail(count, Now);

            var sent = Assert.Single(await RunAsync(60));
            Assert.Equal($"Job queue '{queue.Name}' in jobs {text}", sent.Problem.Message);
            Assert.Equal(1, sent.Group!.Size);
            Assert.Contains(text, Round.Chat[^1]);
            Assert.Equal(pages + 1, Round.Paged.Select(each => each.Key).Distinct().Count());
            var incident = OpenIncidents.Single(each => each.Incident.Id == sent.IncidentId);
            Assert.Equal(Math.Min(count, queue.Keeps), Assert.Single(incident.Alerts).Problem.Failures!.NewCount);
        }

        var late = OpenIncidents.SelectMany(each => each.Alerts)
            .Single(alert => alert.Problem.Subject == $"jobs/{unalerted.Name}");
        Assert.Equal(late.Problem.Failures!.NewSince, late.Problem.Since);
        var renewed = OpenIncidents.SelectMany(each => each.Alerts)
            .Single(alert => alert.Problem.Subject == $"jobs/{alerted.Name}");
        Assert.Equal(
            $"A wave of failures began in 'jobs/{alerted.Name}'.", IncidentEntries.Of(renewed).Last().Event.Message);

        Round.Restart();
        Assert.Empty(await RunAsync(40));
        Assert.Empty(await ReplaceGatewayAsync());
    }

    [Fact]
    public async Task Burst_IsOneMessageWithItsSize_AndNoGatewayRepeatsItsRest()
    {
        Queues.AddRange(Enumerable.Range(0, 70).Select(i => new SimulatedQueue($"q{i}")));
        await RunAsync(10);
        foreach (var queue in Queues.Take(60))
        {
            queue.Fail(50, Now).Fill(5, Now).Workers = 0;
        }

        Assert.Equal(20, (await RunAsync(40)).Count);
        Assert.Contains("59 more objects have the same problem", Assert.Single(Round.Chat));
        Assert.All(OpenIncidents, each => Assert.Single(
            Round.PagerSummaries, text => text.EndsWith(each.Alerts[0].Problem.Message, StringComparison.Ordinal)));
        Assert.Equal(20, (await RunAsync(70)).Count);

        Round.Restart();
        Assert.Empty(await RunAsync(100));
        Assert.Empty(await ReplaceGatewayAsync());

        // A smaller problem of another queue, and another wave of a queue without an alert.
        Queues[65].Fill(1, Now).Workers = 0;
        var alerted = OpenIncidents.Select(each => each.Alerts[0].Problem.Target.Name).ToList();
        var covered = Queues.First(queue => !alerted.Contains(queue.Name));
        covered.Fail(40, Now);
        Assert.Equal(
            [(ProblemKinds.JobsFailed, $"jobs/{covered.Name}"), (ProblemKinds.JobsUnattended, "jobs/q65")],
            (await RunAsync(100)).Select(alert => (alert.Rule, alert.Problem.Subject!)));

        Queues.Clear();
        await RunAsync(100);
        var notes = RecordBudget.ProblemNotes.Prefix;
        Assert.Empty(Round.Cluster.Cluster.Peek(state => state.GatewayRecords.Range(notes).ToList()));
    }

    [Fact]
    public async Task Problem_ThatAnotherGatewayHasSeenEnd_IsNotRaisedFromAnOlderReading()
    {
        var queue = Add(new SimulatedQueue("mail").Fail(1, Now));
        await RunAsync(25);
        Round.Join();
        await RunAsync(1);

        queue.Remove(DateTimeOffset.MinValue);

        Assert.NotNull(Assert.Single(await RunAsync(90)).ResolvedAt);
    }

    [Fact]
    public async Task StoppedGroup_StaysStopped_AndSendsNothingMore_AfterARestart()
    {
        var group = Add(new SimulatedGroup("billing") { Members = 1 });
        for (var commit = 0; commit < 8; commit++)
        {
            group.End = ++group.Committed;
            await RunAsync(60, step: 10);
        }

        group.Members = 0;
        group.End += 400;
        group.NextAt = Now;
        Assert.Single(await RunAsync(360, step: 5));
        Round.Restart();

        for (var minute = 0; minute < 8; minute++)
        {
            Assert.Empty(await RunAsync(60, step: 5));
            Assert.Contains("has stopped", Assert.Single(Evaluation.Verdicts).Problem.Message);
        }
    }

    [Fact]
    public async Task AtTheLimitOfOpenAlerts_TheOldestMakesRoom_AndPeopleReadNoResolution()
    {
        var first = Add(new SimulatedQueue("first").Fail(500, Now));
        await RunAsync(30, step: 3);
        for (var burst = 0; burst < AlertAdmission.MaxOpen / 20; burst++)
        {
            Queues.AddRange(Enumerable.Range(0, 20).Select(i => new SimulatedQueue($"q{burst}-{i}").Fail(9, Now)));
            await RunAsync(30, step: 15);
        }

        await RunAsync(20, step: 5);
        Add(new SimulatedQueue("last").Fail(1, Now));

        Assert.Contains(await RunAsync(60, step: 10), alert => alert is { Problem.Subject: "jobs/last", ResolvedAt: null });
        Assert.Equal(AlertAdmission.MaxOpen, OpenIncidents.Count());
        var displaced = Round.Posted.FindAll(alert => alert.ResolvedAt is not null);
        Assert.Equal([AlertEndings.Displaced, AlertEndings.Displaced], displaced.Select(alert => alert.Ending!.Code));
        Assert.Equal($"jobs/{first.Name}", displaced[0].Problem.Subject);
        Assert.DoesNotContain(Round.Chat, text => text.StartsWith("[resolved]", StringComparison.Ordinal));
        Assert.InRange(Round.Cluster.Cluster.Peek(state => state.GatewayRecords.Bytes), 1, RecordBudget.Reserve);
        var incidentBytes = Round.Store.All.Sum(stored => IncidentStore.JsonOf(stored.Incident).Length);
        Assert.InRange(incidentBytes, 1, RecordBudget.Incidents.MaxBytes);
    }

    [Theory]
    [InlineData(false, int.MaxValue)]
    [InlineData(true, 10)]
    public async Task Trickle_NotifiesOnce_AndFiftyTimesItsRateOnceMore_AcrossGateways(bool isDormant, int keeps)
    {
        Dormant = isDormant ? TimeSpan.FromDays(1) : null;
        var queue = Add(new SimulatedQueue("mail") { Keeps = keeps });
        var sent = await TrickleAsync(20);
        Round.Restart();
        sent.AddRange(await TrickleAsync(5));
        sent.AddRange(await ReplaceGatewayAsync());
        sent.AddRange(await TrickleAsync(5));
        Assert.Single(sent);

        Assert.NotNull(Assert.Single(await SurgeAsync(10)).Problem.RenewedAt);
        sent = await SurgeAsync(20);
        Round.Restart();
        sent.AddRange(await SurgeAsync(20));
        Round.Join();
        sent.AddRange(await SurgeAsync(10));
        Round.Leave();
        sent.AddRange(await SurgeAsync(20));
        sent.AddRange(await TrickleAsync(10));
        Assert.Empty(sent);

        Task<List<AlertView>> TrickleAsync(int failures) => FailAsync(failures, seconds: 300, step: 15);

        Task<List<AlertView>> SurgeAsync(int failures) => FailAsync(failures, seconds: 6, step: 1);

        async Task<List<AlertView>> FailAsync(int failures, int seconds, int step)
        {
            List<AlertView> posted = [];
            for (var failure = 0; failure < failures; failure++)
            {
                queue.Fail(1, Now);
                posted.AddRange(await RunAsync(seconds, step));
            }

            return posted;
        }
    }

    [Theory]
    [InlineData("""{"expression": "job_queue.failed > 500"}""")]
    [InlineData("""{"forMs": 600000}""")]
    [InlineData("""{"enabled": false}""")]
    public async Task RaisedOrDisabledRule_GetsNoNoiseFromAWave(string change)
    {
        await PutRuleAsync(ProblemKinds.JobsFailed, change);
        var queue = Add(new SimulatedQueue("mail").Fail(600, Now.AddDays(-20)));
        await RunAsync(700, step: 10);

        queue.Fail(300, Now);

        Assert.Empty(await RunAsync(300, step: 3));
    }

    [Fact]
    public async Task Silence_CoversAWave_ButAnAcknowledgementDoesNot()
    {
        var silenced = Add(new SimulatedQueue("silenced").Fail(90, Now.AddDays(-20)));
        var acknowledged = Add(new SimulatedQueue("acknowledged").Fail(90, Now.AddDays(-20)));
        var alert = (await RunAsync(10)).Single(each => each.Problem.Subject == "jobs/acknowledged");
        Round.Service<PendingAlertChanges>().Acknowledge(alert, "ann");
        await Round.Service<AlertLedger>().SynchronizeAsync(default);
        const string Silence = """{"rule": "jobs_failed", "subject": "jobs/silenced", "forMs": 604800000}""";
        (await Round.Cluster.Api.PostAsync(Routes.Silences, Silence)).Ok();

        silenced.Fail(300, Now);
        acknowledged.Fail(300, Now);

        Assert.Equal(alert.Id, Assert.Single(await RunAsync(60)).Id);
        Assert.All(Round.Service<AlertKeeper>().Open(), each => Assert.Null(each.AcknowledgedBy));
    }

    [Fact]
    public async Task ReplicaThatFailedLongAgo_HidesNoOtherFailure_ButARestartIsNone()
    {
        Members.Add(Replica("r1", SystemStates.Unreachable));
        Members.Add(Replica("r2", SystemStates.Ok));
        Assert.Single(await RunAsync(300, step: 5));

        Members[1] = Replica("r2", SystemStates.Unreachable);
        Assert.Empty(await RunAsync(90, step: 5));
        Members[1] = Replica("r2", SystemStates.Ok);
        Assert.Empty(await RunAsync(200, step: 5));

        Members[1] = Replica("r2", SystemStates.Unreachable);
        Assert.Contains("2 unhealthy members", Assert.Single(await RunAsync(400, step: 5)).Problem.Message);

        static SystemMember Replica(string name, string state) => new(name, "replica", state, name);
    }

    [Fact]
    public async Task History_PrefersANewProblem_ToHundredsOfOlderAndLargerOnes()
    {
        Queues.AddRange(Enumerable.Range(0, 350).Select(i => new SimulatedQueue($"q{i}") { Workers = 0 }.Fill(100, Now)));
        await RunAsync(120, step: 20);

        Add(new SimulatedQueue("new") { Workers = 0 }.Fill(1, Now));
        await RunAsync(20, step: 20);

        Assert.Contains(AlertSeries.Choose(Evaluation.Verdicts), verdict => verdict.Problem.Subject == "jobs/new");
    }
}
