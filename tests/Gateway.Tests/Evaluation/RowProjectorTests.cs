using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Health;
using static Quorate.Contracts.SystemStates;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>The state that every interface shows for a reading.</summary>
public sealed class RowProjectorTests
{
    private static readonly SystemQueue Mail = new("bull:mail", JobLibraries.BullMq, Ok, 9, null) { System = "shop" };

    [Theory]
    [InlineData(28.0, Growing)]
    [InlineData(-3.0, Draining)]
    [InlineData(0.0, Ok)]
    [InlineData(null, Ok)]
    public void Queue_HasTheStateOfItsTrend_AndIsHealthy(double? growth, string state)
    {
        var row = RowProjector.Project(Mail with { Trend = new(growth, null, null, null) }, [], isCurrent: true);

        Assert.Equal((state, RowSeverities.Healthy), (row.State, row.Severity));
    }

    [Theory]
    [InlineData(Slow, 2.0, Slow)]
    [InlineData(CatchingUp, null, Behind)]
    [InlineData(CatchingUp, 0.0, Behind)]
    [InlineData(CatchingUp, -2.0, CatchingUp)]
    public void Group_IsCatchingUp_OnlyIfItsLagShrinks(string read, double? growth, string state)
    {
        var group = new SystemLag("billing", "group", read, "orders", "records", 1, [new(0, 1, 9)])
        {
            System = "bus",
            Trend = new(growth, null, null, null),
        };

        Assert.Equal(state, RowProjector.Project(group, [], isCurrent: true).State);
    }

    [Theory]
    [InlineData(JobStates.Delayed, FailingJobs)]
    [InlineData(null, Alerting)]
    public void JobQueue_HasFailingJobs_OnlyIfTheyHaveRetriesLeft(string? failingState, string state)
    {
        var verdict = VerdictOn(ProblemKinds.JobsFailed, Mail.Id, failingState, fires: true);

        var row = RowProjector.Project(Mail, [verdict], isCurrent: true);

        Assert.Equal((state, RowSeverities.Warning), (row.State, row.Severity));
    }

    [Theory]
    [InlineData(1, true, Stuck)]
    [InlineData(0, true, Stuck)]
    [InlineData(1, false, Contended)]
    public void Lock_IsStuck_OnceItsAlertFires(int waiters, bool fires, string state)
    {
        var held = SystemLock.Of("report", "lock", ["r1"], waiters, null) with { System = SystemView.Own };

        var row = RowProjector.Project(held, [VerdictOn(ProblemKinds.LockAwaited, "report", null, fires)], isCurrent: true);

        Assert.Equal(state, row.State);
    }

    [Fact]
    public void RowThatIsNotCurrent_IsUnknown_AndKeepsItsLastState()
    {
        var row = RowProjector.Project(Mail with { Trend = new(28, null, null, null) }, [], isCurrent: false);

        Assert.Equal((Unknown, RowSeverities.Unknown, Growing), (row.State, row.Severity, row.LastState));
    }

    [Fact]
    public void RowThatWasNotRead_HasItsAlertInItsLastState()
    {
        var verdict = VerdictOn(ProblemKinds.JobsUnattended, Mail.Id, null, fires: true);

        var row = RowProjector.Project(Mail with { State = Unknown, LastState = Ok }, [verdict], isCurrent: false);

        Assert.Equal((Unknown, Alerting), (row.State, row.LastState));
    }

    private static Verdict VerdictOn(string kind, string subject, string? detail, bool fires)
    {
        var problem = new HealthProblem(kind, ProblemSeverities.Warning, subject, default, 1, detail, "", "");
        return new(kind, problem.Completed(), fires, IsDated: true);
    }
}
