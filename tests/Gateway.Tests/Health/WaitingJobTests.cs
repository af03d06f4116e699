using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs;
using static Quorate.Gateway.Tests.Health.JudgedSystem;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Which jobs count as waiting, and what explains their wait.</summary>
public sealed class WaitingJobTests
{
    [Theory]
    [InlineData(1, ProblemKinds.JobsBehind, 480, "10 reserved jobs. The oldest has waited 7 minutes.")]
    [InlineData(0, ProblemKinds.JobsUnattended, 120, "10 reserved jobs but no worker.")]
    public void ReservedTasks_Wait(int workers, string kind, int within, string words)
    {
        var jobs = Jobs(ready: 0, active: 4 * workers) with { Workers = workers, Reserved = 10 };

        var system = new JudgedSystem().Play(-60, 900, 30, second =>
            [second < 0 ? Queue("mail", Jobs(0, 0)) : Queue("mail", jobs) with { ReservedSince = Start }]);

        var (second, problem) = Assert.Single(system.Fired);
        Assert.Equal(kind, problem.Kind);
        Assert.InRange(second, 0, within);
        Assert.EndsWith(words, problem.Message);
    }

    [Fact]
    public void ReservedTasks_ThatKeepChanging_DoNotWait()
    {
        var jobs = Jobs(ready: 0, active: 4) with { Reserved = 12 };

        var system = new JudgedSystem().Play(0, 1800, 30, second => [Queue("mail", jobs) with { ReservedSince = Start.AddSeconds(second) }]);

        Assert.Empty(system.Fired);
    }

    [Theory]
    [InlineData(1500, 1800)]
    [InlineData(9999, 3960)]
    public void LongJobs_HaveGrace_WhileTheyMakeProgress_ForAnHour(int hangsAt, int within)
    {
        var system = new JudgedSystem().Play(0, 1200, 30, Observe);
        Assert.Equal(JobObstacles.LongJobs, system.Row<SystemQueue>().Jobs!.WorkersBusyWith);

        system.Play(1230, 4500, 30, Observe);

        Assert.InRange(Assert.Single(system.Fired).Second, within - 90, within);

        object[] Observe(int second) =>
            [Queue("mail", Jobs(ready: 1, active: 1)) with { ProgressedAt = Start.AddSeconds(Math.Min(second, hangsAt)) }];
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(0, true)]
    public void Queue_HasGrace_WhileAMoreUrgentOneDrains(int importedPerSecond, bool fires)
    {
        var system = new JudgedSystem().Play(0, 900, 30, second =>
        [
            Queue("import", Jobs(ready: 10_000 - (importedPerSecond * second), active: 5)),
            Queue("mail", Jobs(ready: 1 + (second / 5), active: 0)) with { UrgentQueues = ["import"] },
        ]);

        Assert.Equal(fires, system.Fired.Exists(each => each.Problem.Subject == "s/mail"));
        Assert.Equal(fires ? null : JobObstacles.UrgentQueue, system.Row<SystemQueue>("mail").Jobs!.WorkersBusyWith);
    }

    [Theory]
    [InlineData(0, JobObstacles.NeedsScheduler)]
    [InlineData(7, JobObstacles.NoJobTaken)]
    public void RqScheduler_IsBlamedOnlyIfReadyJobsAreTaken(int ready, string obstacle)
    {
        var jobs = Jobs(ready, active: 0) with { Library = JobLibraries.Rq, Overdue = 3, OldestOverdueAt = Start };

        var system = new JudgedSystem().Play(0, 600, 30, _ => [Queue("mail", jobs)]);

        Assert.Equal(obstacle, Assert.Single(system.Fired).Problem.Evidence.Jobs!.Obstacle);
    }

    [Fact]
    public void Queue_IsOutranked_OnlyIfEachWorkerServesAnotherFirst()
    {
        var served = new ServedQueues([["import", "mail", "low"], ["mail", "low", "mail"]]);

        Assert.Null(served.MoreUrgentThan("mail", "rq:"));
        Assert.Equal(["rq:import", "rq:mail"], served.MoreUrgentThan("low", "rq:")!.Order());
        Assert.Equal(2, served.WorkersOf("mail"));
    }

    private static JobQueueView Jobs(int ready, int active) => new(JobLibraries.Celery, "", ready, 0, active, 0, false, Workers: 1);

    private static QueueObservation Queue(string name, JobQueueView jobs) =>
        new(new(name, jobs.Library, SystemStates.Ok, jobs.Ready, jobs.Ready > 0 ? Start : null) { Jobs = jobs });
}
