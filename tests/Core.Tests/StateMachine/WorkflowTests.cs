using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Every command here is followed by a restart from a snapshot.</summary>
public sealed class WorkflowTests
{
    private const int LeaseMs = 1000;

    private Replica _replica = new();

    public WorkflowTests() => Apply(new FormatRaise(FormatTable.Newest));

    private WorkflowRun Run => _replica.State.Workflows.GetRun("w", "r")!;

    [Fact]
    public void Task_OfADeadWorker_ComesAgainWithItsKeyAndAGreaterToken_AndTheLateReportIsRefused()
    {
        Start(Step("a"));
        var first = Take()!;
        Pass(LeaseMs);
        Pass(98);
        Assert.Null(Take());
        Pass(1);
        var second = Take()!;

        Assert.Equal((first.IdempotencyKey, 2, true), (second.IdempotencyKey, second.Attempt, second.Token > first.Token));
        Assert.IsType<WorkflowResult.LeaseLost>(Complete(first));
        Assert.IsType<WorkflowResult.Accepted>(Complete(second));
        Assert.IsType<WorkflowResult.LeaseLost>(Complete(second));
    }

    [Fact]
    public void Lease_IsNotRenewedBeyondTheTimeLimit()
    {
        Start(Step("a") with { TimeoutMs = 1500, MaxAttempts = 1 });
        Apply(new TaskRenew("q", Take()!.Token, 60_000));
        Pass(1498);
        Assert.Equal(RunStatus.Running, Run.Status);
        Pass(1);

        Assert.Equal("a: The attempt's time limit has passed.", Run.Error);
    }

    [Theory]
    [InlineData(500L, null, "The run's time limit has passed.")]
    [InlineData(null, 500L, "a: The step's time limit has passed.")]
    public void Run_WhoseSignalDoesNotCome_FailsAtTheTimeLimit(long? ofRun, long? ofStep, string error)
    {
        Apply(new WorkflowDefine(new("w", [Step("a") with { Kind = StepKind.Signal, TimeoutMs = ofStep }], ofRun, KeepMs: 60_000, 0)));
        Apply(new RunStart("w", "r", default, []));
        Pass(498);
        Assert.Equal(RunStatus.Running, Run.Status);
        Pass(1);

        Assert.Equal((RunStatus.Failed, error), (Run.Status, Run.Error));
    }

    [Fact]
    public void Cancel_WaitsForWhatRuns_ThenUndoesWhatIsDoneOrInDoubt_TheLatestFirst()
    {
        Start([.. "abcd".Select(name => Step($"{name}") with { Compensation = "q" })]);
        var (a, b, c) = (Take()!, Take()!, Take()!);
        Complete(b);
        Apply(new RunCancel("w", "r"));

        Assert.IsType<WorkflowResult.LeaseLost>(Apply(new TaskRenew("q", c.Token, LeaseMs)));
        Complete(a);
        Assert.Null(Take());
        Pass(LeaseMs);
        Assert.Equal(["undo a", "undo b", "undo c"], Drain());
        Assert.Equal(RunStatus.Cancelled, Run.Status);
    }

    [Fact]
    public void Run_WhoseCompensationFails_StaysUntilItIsResumed()
    {
        Start(Step("a") with { Compensation = "q" }, Step("b", 0));
        Complete(Take()!);
        Fail();
        Fail();
        Pass(10 * Run.Workflow.KeepMs);
        Assert.Equal(RunStatus.Stuck, Run.Status);

        Apply(new RunResume("w", "r"));

        Assert.Equal(["undo a"], Drain());
        Assert.IsType<WorkflowResult.Conflict>(Apply(new RunResume("w", "r")));
        Pass(Run.Workflow.KeepMs);
        Assert.Null(Run);
    }

    [Fact]
    public void Resume_GoesOnWithWhatFailed_ByTheDefinitionOfItsStart()
    {
        Start(Step("a"), Step("b", 0), Step("c", 0), Step("d", 1, 2));
        Complete(Take()!);
        Fail();
        Apply(new WorkflowDefine(Run.Workflow with { Steps = [Step("other")] }));
        Apply(new RunResume("w", "r"));

        Assert.Equal(["b", "c", "d"], Drain());
    }

    [Fact]
    public void Worker_ThatDiedWaitingInSeveralLanes_CostsOneAttempt()
    {
        Apply(new TaskTake("q", "dead", LeaseMs, 20_000));
        Apply(new TaskTake("q", "dead", LeaseMs, 20_000));
        Start(Step("a"));
        Pass(LeaseMs);
        Pass(100);

        Assert.Equal(2, Take()!.Attempt);
    }

    [Fact]
    public void Approval_ThatExpires_FailsTheRun_WhichWithdrawsItsOthers()
    {
        var approval = Step("a") with { Kind = StepKind.Approval, Voters = ["x"], Quorum = 1, TimeoutMs = 500 };
        Start(approval, approval with { Name = "b", TimeoutMs = 5000 });
        Pass(500);

        Assert.Equal([ProposalStatus.Expired, ProposalStatus.Withdrawn], _replica.State.Approvals.Proposals().Select(each => each.Proposal!.Status));
        Assert.IsType<ApprovalResult.Conflict>(Apply(new ApprovalVote(Run.Steps[0].Proposal!.Value, "x", Agrees: true)));
        Assert.Equal(RunStatus.Failed, Run.Status);
    }

    [Fact]
    public void Proposal_CommittedAndForgottenBeforeItsStep_Counts()
    {
        var id = ((ApprovalResult.Stands)Apply(new ProposalOpen("p", "s", default, default, ["x"], 1, 500, CommitsByItself: true))).Id;
        Apply(new WorkflowDefine(new("w", [Step("a"), Step("b", 0) with { Kind = StepKind.Proposal }], null, 60_000, 0)));
        Apply(new RunStart("w", "r", default, [new("b", id)]));
        Apply(new ApprovalVote(id, "x", Agrees: true));
        Pass(ApprovalTable.KeepMs);
        Drain();

        Assert.Equal((null, RunStatus.Completed), (_replica.State.Approvals.GetProposal(id), Run.Status));
    }

    [Fact]
    public void Worker_WithSteps_ReceivesOnlyThose_AndTheOthersUseNoAttempt()
    {
        Start(Step("new"), Step("old") with { Compensation = "q" }, Step("other"));

        Assert.Equal("old", (TakeOnly(0, "other", "old") as WorkflowResult.Taken)?.Step);
        Assert.IsType<WorkflowResult.NoTask>(TakeOnly(0, "old", "unknown"));
        Assert.Equal([("new", 1), ("other", 1)], _replica.State.Workflows.BacklogsOf("q").Select(each => (each.Step, each.Tasks)));
        Assert.Equal(("new", 1), Take() is { } task ? (task.Step, task.Attempt) : default);
    }

    [Fact]
    public void WaitingWorkers_EachReceiveATask_WhicheverBecomesReadyFirst()
    {
        TakeOnly(60_000, "none");
        TakeOnly(60_000, "b", "a");
        TakeOnly(60_000, "b");
        Apply(new TaskTake("q", "all", LeaseMs, 60_000));

        Start(Step("a"), Step("b"), Step("c"));

        Assert.Equal(["b+a", "b", "all"], Run.Steps.Select(step => step.History[^1].Detail));
        Assert.Equal("none", Assert.Single(_replica.State.Workflows.Claims("q"), claim => !claim.IsLease).Worker);
    }

    [Fact]
    public void ReplacedDefinition_IsNotRestored_UnlessThatIsAskedFor_AndCanBeStarted()
    {
        var first = new WorkflowDefine(new("w", [Step("a")], null, KeepMs: 60_000, 0));
        var second = new WorkflowDefine(first.Workflow with { Steps = [Step("a"), Step("b", 0)], TimeoutMs = 9000 });
        var merged = new WorkflowDefine(first.Workflow with { TimeoutMs = 9000 });

        Assert.Equal([1, 2, 1, 1, 2], new[] { first, second, first, merged, second }.Select(VersionOf));
        Assert.IsType<WorkflowResult.Invalid>(Apply(new RunStart("w", "r", default, []) { Version = 3 }));
        Apply(new RunStart("w", "r", default, []) { Version = 1 });
        Assert.Equal(["a"], Drain());
        Assert.Equal([3, 2], new[] { first with { MayRevert = true }, second }.Select(VersionOf));

        Apply(new WorkflowDelete("w"));
        Assert.Equal([1, 2], new[] { second, first }.Select(VersionOf));
    }

    [Fact]
    public void ReplacedDefinitions_AreRetainedUpToTheirLimit()
    {
        for (var number = 0; number < WorkflowTable.KeptVersions + 2; number++)
        {
            Apply(new WorkflowDefine(new("w", [Step($"s{number}")], null, KeepMs: 60_000, 0)));
        }

        Assert.Null(_replica.State.Workflows.Get("w", 1));
        Assert.Equal("s1", _replica.State.Workflows.Get("w", 2)?.Steps[0].Name);
    }

    private long VersionOf(WorkflowDefine define) => Assert.IsType<WorkflowResult.Defined>(Apply(define)).Version;

    private CommandResult TakeOnly(long waitMs, params string[] steps) =>
        Apply(new TaskTake("q", string.Join('+', steps), LeaseMs, waitMs) { Steps = steps });

    private static WorkflowStep Step(string name, params int[] after) => new(name, StepKind.Task, after, "q", null, MaxAttempts: 2, DelayMs: 100, null, [], 0);

    private CommandResult Apply(Command command)
    {
        var result = _replica.Apply(command);
        _replica = _replica.Restarted();
        WorkflowSteps.Check(_replica.State);
        return result;
    }

    private void Start(params WorkflowStep[] steps)
    {
        Apply(new WorkflowDefine(new("w", steps, null, KeepMs: 60_000, 0)));
        Apply(new RunStart("w", "r", default, []));
    }

    private void Pass(long ms)
    {
        // What ends in a millisecond has ended in the next.
        _replica.Advance(ms + 1);
        _replica.Clock();
    }

    private WorkflowResult.Taken? Take() => Apply(new TaskTake("q", "worker", LeaseMs, 0)) as WorkflowResult.Taken;

    private CommandResult Complete(WorkflowResult.Taken task) => Apply(new TaskComplete("q", task.Token, default));

    private void Fail() => Apply(new TaskFail("q", Take()!.Token, "no", Retry: false, HadEffect: false));

    private List<string> Drain()
    {
        var done = new List<string>();
        while (Take() is { } task)
        {
            done.Add(task.Compensates ? $"undo {task.Step}" : task.Step);
            Complete(task);
        }

        return done;
    }
}
