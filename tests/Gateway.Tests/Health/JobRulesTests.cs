using System.Text.Json;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Systems;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Health;

/// <summary>The built-in alerts of job queues, over a series of polls that are 30 seconds apart.</summary>
public sealed class JobRulesTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(30);
    private static readonly JobQueueView Idle = new(JobLibraries.BullMq, "mail", Ready: 0, Delayed: 0, Active: 0, Failed: 0, IsPaused: false, Workers: 1);
    private static readonly JobQueueView Celery = new(JobLibraries.Celery, "mail", Ready: 0, Delayed: 0, null, null, null, null);

    private readonly SystemTracker _tracker = new();
    private readonly HealthJudge _judge = new();
    private readonly List<AlertView> _open = [];
    private DateTimeOffset _now = Start;
    private JobRules.Facts? _facts;
    private FailureTimes? _failures;

    [Fact]
    public void FailedJobs_FireImmediately_AndResolveWhenNoneIsLeft()
    {
        var problem = Assert.Single(Poll(1, _ => Idle with { Failed = 1200 }));

        Assert.Equal((ProblemKinds.JobsFailed, "shop/bull:a/b", 1200, SystemFacets.Queues), (problem.Kind, problem.Subject, problem.Value, problem.Facet));
        Assert.Equal("""quorate_system_jobs{source="bull:a/b",state="failed",system="shop"}""", problem.Target.Chart);
        Assert.Empty(Poll(1, _ => Idle));
    }

    [Fact]
    public void Failures_AfterAClockWasAhead_AreANewWave()
    {
        var misdated = Start.AddYears(1);
        _now = misdated;
        _failures = FailureTimes.Of([misdated]);
        Poll(1, _ => Idle with { Failed = 1 });

        _now = Start;
        _failures = FailureTimes.Of([misdated, Start, Start]);
        var problem = Assert.Single(Poll(1, _ => Idle with { Failed = 3 }));

        Assert.Equal((Start, 2), (problem.Failures?.NewSince, problem.Failures?.NewCount));
    }

    [Fact]
    public void Json_HasTheKindOfTheRule_ItsObjectAndItsEvidence()
    {
        var problem = Assert.Single(Poll(1, _ => Idle with { Failed = 1 }));
        var view = new ProblemsView(Start, [problem], [new(problem.Kind, problem.Severity, 1)]);

        var json = JsonSerializer.SerializeToElement(view, ContractJson.Options);

        Assert.All(
            (JsonElement[])[json.GetProperty("items")[0], json.GetProperty("counts")[0]],
            each => Assert.Equal("jobs_failed", each.GetProperty("kind").GetString()));
        Assert.Equal(new(ProblemObjectTypes.JobQueue, "shop", "bull:a/b") { Row = "shop/bull:a/b" }, problem.Object);
        Assert.Equal(1, problem.Evidence.Jobs!.Failed);
        var read = json.Deserialize<ProblemsView>(ContractJson.Options)!;
        Assert.Equal((problem, view.Counts[0]), (read.Items[0], read.Counts[0]));
    }

    [Fact]
    public void ReadyJobsWithoutAWorker_FireAfterAMinute_AsOneProblem()
    {
        Assert.Empty(Poll(2, _ => Idle with { Ready = 5, Workers = 0 }));

        Assert.Equal("Job queue 'bull:a/b' in shop has 5 ready jobs but no worker.", Assert.Single(Poll(1, _ => Idle with { Ready = 5, Workers = 0 })).Message);
        Assert.Equal(ProblemKinds.JobsUnattended, Assert.Single(Poll(60, poll => Idle with { Ready = 5 + poll, Workers = 0 })).Kind);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void QueueWithoutAWorker_IsNoProblem_WhileItIsEmpty(bool isPaused) => Assert.Empty(Poll(60, _ => Idle with { IsPaused = isPaused, Workers = 0 }));

    [Fact]
    public void PausedQueueWithABacklog_IsOneProblem() => Assert.Equal(
        "Job queue 'bull:a/b' in shop is paused and has 5 ready jobs.",
        Assert.Single(Poll(60, _ => Idle with { Ready = 5, IsPaused = true, Workers = 0 })).Message);

    [Theory]
    [InlineData(0, false, 3, ProblemKinds.JobsUnattended, "has 200 overdue jobs but no worker.")]
    [InlineData(1, true, 3, ProblemKinds.JobsPaused, "is paused and has 200 overdue jobs.")]
    [InlineData(1, false, 15, ProblemKinds.JobsBehind, "it has 200 overdue jobs. The oldest has been due for 7 minutes.")]
    public void OverdueJobs_AreWaiting(int workers, bool isPaused, int polls, string kind, string ending)
    {
        Poll(1, _ => Idle);
        var dueAt = _now.AddSeconds(-20);
        var jobs = Idle with { Delayed = 200, Overdue = 200, OldestOverdueAt = dueAt, Workers = workers, IsPaused = isPaused };

        Assert.Empty(Poll(polls - 1, _ => jobs));
        var problem = Assert.Single(Poll(1, _ => jobs));

        Assert.Equal((kind, 200, dueAt), (problem.Kind, problem.Value, problem.Since));
        Assert.EndsWith(ending, problem.Message);
    }

    /// <summary>Bull delays the jobs that exceed its rate limit.</summary>
    [Fact]
    public void OverdueJobs_ThatDrain_RaiseNoProblem()
    {
        Poll(1, _ => Idle);
        var jobs = Idle with { OldestOverdueAt = _now };

        Assert.Empty(Poll(20, poll => jobs with { Delayed = 400 - (15 * poll), Overdue = 400 - (15 * poll) }));
    }

    /// <summary>The second poll misses 80 jobs that wait for a retry.</summary>
    [Fact]
    public void Backlog_WithAnEarlySetback_RaisesNoProblemInItsLastMinutes()
    {
        for (var ready = 700; ready > 0; ready -= 33)
        {
            Assert.Empty(Poll(1, _ => Idle with { Ready = ready == 667 ? ready - 80 : ready }, _now - Start));
        }
    }

    [Fact]
    public void Backlog_BeginsWithTheWaitOfItsOldestJob()
    {
        Poll(2, _ => Idle);

        Assert.Equal(Start + PollInterval, Assert.Single(Poll(16, _ => Idle with { Ready = 5 }, TimeSpan.FromDays(1))).Since);
    }

    [Fact]
    public void ValuesThatAreNotAvailable_RaiseNoProblem() => Assert.Empty(Poll(60, poll => Celery with { Ready = 1000 - poll }));

    [Fact]
    public void QueueWithoutRecordedWorkers_IsBehind_WhenItsJobsDoNotDecrease()
    {
        var problem = Assert.Single(Poll(20, _ => Celery with { Ready = 5 }));

        Assert.Equal(ProblemKinds.JobsBehind, problem.Kind);
        Assert.EndsWith("Their number has not decreased for more than 9 minutes. The number of workers is not available.", problem.Message);
        Assert.Empty(Poll(1, _ => Celery with { Ready = 4 }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Growth_FiresAfterTenMinutes_AndResolvesWhenTheQueueShrinks(bool isPaused)
    {
        var queue = Idle with { IsPaused = isPaused };

        Assert.Empty(Kinds(20, poll => 100 + poll));
        Assert.Equal(ProblemKinds.JobsGrowing, Assert.Single(Kinds(5, poll => 120 + poll)));
        Assert.Empty(Kinds(2, poll => 114 - (10 * poll)));

        IEnumerable<string> Kinds(int times, Func<int, int> ready) => Poll(times, poll => queue with { Ready = ready(poll) }, oldest: TimeSpan.FromSeconds(5))
            .Select(problem => problem.Kind).Except([ProblemKinds.JobsPaused]);
    }

    [Fact]
    public void Outage_KeepsTheKnownProblems_AndRaisesNoNewOnes()
    {
        Poll(1, _ => Celery with { Ready = 5, Failed = 1 });

        Assert.Equal(ProblemKinds.JobsFailed, Assert.Single(Poll(60, _ => Celery with { Ready = 5 }, state: SystemStates.Unknown)).Kind);
    }

    [Fact]
    public void FailedTasks_ThatAreNoLongerWatched_EndWithoutAClaimOfRecovery()
    {
        var watched = Celery with { States = [JobStates.Ready, JobStates.Failed] };
        _open.Add(UnknownRuleTests.Firing(ProblemKinds.JobsFailed, "shop/bull:a/b", Start));

        var problem = Assert.Single(Poll(1, _ => watched));
        Assert.Empty(Poll(1, _ => Celery with { States = [JobStates.Ready] }));
        Assert.Equal(AlertEndings.Unobserved, _facts!.EndingOf(problem)!.Code);
    }

    [Fact]
    public void Restart_KeepsAnAlertOnWaitingJobs_UntilTheyDecrease()
    {
        _open.Add(UnknownRuleTests.Firing(ProblemKinds.JobsBehind, "shop/bull:a/b", Start.AddMinutes(-3)));

        Assert.Equal(ProblemKinds.JobsBehind, Assert.Single(Poll(1, _ => Celery with { Ready = 5 })).Kind);
        Assert.Empty(Poll(2, _ => Celery with { Ready = 4 }));
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(true, 5, false)]
    [InlineData(false, 0, false)]
    public void Restart_KeepsAnAlertOnAStalledGroup_UntilItProgresses(bool isKnown, long progress, bool isKept)
    {
        _open.Add(UnknownRuleTests.Firing(ProblemKinds.ReaderStuck, isKnown ? "shop/billing/orders" : "other", Start.AddMinutes(-3)));
        _tracker.Assess(Group(0), Start);
        var picture = _tracker.Poll(Polls.ReadingOf(Start.AddSeconds(5), Group(progress)), "shop");

        var problems = _judge.Judge(new(Start, new SystemFacts(picture)) { Open = _open }).View.Items;

        Assert.Equal(isKept, problems.Any(problem => problem.Kind == ProblemKinds.ReaderStuck));

        static ReaderObservation Group(long position) =>
            new("billing", "group", "orders", "records", 1, [new(0, position, 100, Start.AddMinutes(-4))]);
    }

    [Theory]
    [InlineData(7L)]
    [InlineData(null)]
    public void JobsBehind_IsKept_WhileTheAgeOrTheCountIsUnknown(long? ready)
    {
        _open.Add(UnknownRuleTests.Firing(ProblemKinds.JobsBehind, "shop/bull:a/b", Start));
        Poll(2, poll => Idle with { Ready = 9 - poll }, oldest: TimeSpan.FromHours(3));

        var problems = Poll(2, _ => Idle with { Ready = ready });

        Assert.Contains(problems, problem => problem.Kind == ProblemKinds.JobsBehind);
        Assert.Empty(Poll(1, _ => Idle));
    }

    [Fact]
    public void JobsUnattended_IsKept_WhileTheWorkersAreUnknown_UntilAJobIsTaken()
    {
        _open.Add(UnknownRuleTests.Firing(ProblemKinds.JobsUnattended, "shop/bull:a/b", Start));
        Poll(3, _ => Celery with { Ready = 5, Workers = 0 });

        Assert.Contains(Poll(2, _ => Celery with { Ready = 5 }), each => each.Kind == ProblemKinds.JobsUnattended);
        Assert.Empty(Poll(1, _ => Celery with { Ready = 4 }));
    }

    /// <returns>The problems after the last poll.</returns>
    private IReadOnlyList<HealthProblem> Poll(int times, Func<int, JobQueueView> read, TimeSpan? oldest = null, string state = SystemStates.Ok)
    {
        IReadOnlyList<HealthProblem> problems = [];
        for (var poll = 0; poll < times; poll++, _now += PollInterval)
        {
            var jobs = read(poll);
            var counts = new SystemQueue("bull:a/b", jobs.Library, state, jobs.Ready, _now - oldest) { Jobs = jobs };
            var reading = Polls.ReadingOf(_now, new QueueObservation(counts) { FailureTimes = _failures });
            _facts = new(new(_tracker.Poll(reading, "shop") with { FirstReadAt = null }));
            problems = ProblemWords.Checked(_judge.Judge(new(_now, _facts) { Open = _open }).View.Items);
        }

        return problems;
    }
}
