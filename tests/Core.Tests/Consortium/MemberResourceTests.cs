using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

/// <summary>Member D cannot spend the resources of member A.</summary>
public sealed class MemberResourceTests
{
    private const long Quota = 1 << 20;

    private static readonly WorkflowStep Signal = new("s", StepKind.Signal, [], "", null, 1, 0, null, [], 0);

    private readonly MemberLog _log = new(Quota, new MemberPolicy("keys", "agreed/", [], 3));

    private ConsortiumTable Table => _log.State.Consortium;

    [Theory]
    [InlineData(7, false)]
    [InlineData(8, false)]
    [InlineData(8, true)]
    public void TransferIds_SurviveAnotherMembersFlood_UntilTheyExpire(int formatOfThePayment, bool floodsWithAGrant)
    {
        var log = new MemberLog(formatOfThePayment, Quota, []);
        LedgerTransfer issue = new("issue", "bank", "alice", 10_000, null, null), payment = new("pay", "alice", "dora", 5000, null, null);
        log.Decide(new LedgerAccountPut("bank", true, null));
        log.Apply(A, new LedgerAccountPut("alice", null, null));
        log.Apply(D, new LedgerAccountPut("dora", null, null));
        log.Propose(issue, D, A, B);
        log.Apply<LedgerResult.Transferred>(A, payment);
        log.Decide(new FormatRaise(8));
        var revision = Assert.IsType<ProcedureResult.Defined>(log.Decide(new ProcedureDefine("p", "source", ["ledger:write:"], null, null))).Revision;

        for (var i = 0; i < 1000; i++)
        {
            var transfer = new LedgerTransfer($"{i}", floodsWithAGrant ? "alice" : "dora", "bank", 1, null, new string('€', 256));
            var call = new ProcedureCommit("p", Json("{}"), revision, new([], [transfer], []), [], Json("1"), new(0, 0, 0, 0));
            _ = floodsWithAGrant ? log.Apply(B, new MotionVote(log.Apply<ConsortiumResult.Confirming>(D, call).Ticket, true)) : log.Apply(D, transfer);
        }

        Assert.Null(log.State.Ledger.GetTransfer("0"));
        Assert.All([issue, payment], transfer => Assert.True(log.Apply<LedgerResult.Transferred>(A, transfer).Replayed));
        Assert.NotNull(log.Restored().Ledger.GetTransfer(payment.Id));
        log.Pass(LedgerJournal.KeptMs + 1);
        Assert.Null(log.State.Ledger.GetTransfer(payment.Id));
    }

    [Fact]
    public void Signals_FillTheSendersShare_UntilTheRunsAreEvicted()
    {
        var usage = Start(Signal, runs: 10);

        var results = Enumerable.Range(0, 10).Select(i => _log.Apply(D, new RunSignal("w", $"{i}", "s", JsonOf(60_000)))).ToList();

        Assert.Equal(7, results.Count(result => result is CommandResult.QuotaExceeded));
        Assert.Equal((usage, Table.UsageOf(D)), (Table.UsageOf(A), _log.Restored().Consortium.UsageOf(D)));
        _log.Pass(Hour + 1);
        Assert.Equal(0, Table.UsageOf(D));
    }

    [Fact]
    public void WorkerNamesErrorsAndOutputs_AreChargedToTheWorker()
    {
        var (text, usage) = (new string('x', 2000), Start(Signal with { Kind = StepKind.Task, Queue = "q", MaxAttempts = 2, DelayMs = 100 }));
        var first = _log.Apply<WorkflowResult.Taken>(D, new TaskTake("q", text, Hour, 0));
        _log.Apply<WorkflowResult.Accepted>(D, new TaskFail("q", first.Token, text, true, false));
        _log.Apply<WorkflowResult.Waiting>(D, new TaskTake("q", text, Hour, 5000));
        _log.Pass(200);

        var second = Assert.IsType<WorkflowResult.Taken>(_log.Events.OfType<TaskWaitEnded>().Single().Result);
        _log.Apply<WorkflowResult.Accepted>(D, new TaskComplete("q", second.Token, JsonOf(60_000)));

        // The run's own timer made two transitions.
        Assert.Equal(usage + 128, Table.UsageOf(A));
        Assert.InRange(Table.UsageOf(D), 70_000, 73_000);
    }

    [Fact]
    public void ResumedApproval_IsChargedToTheMemberThatResumes()
    {
        var usage = Start(Signal with { Kind = StepKind.Approval, Voters = ["v"], Quorum = 1, TimeoutMs = 100 });

        for (var i = 0; i < 20; i++)
        {
            _log.Pass(200);
            _log.Apply<WorkflowResult.Accepted>(D, new RunResume("w", "0"));
        }

        Assert.InRange(Table.UsageOf(A), 1, usage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PastTerms_AreChargedToTheirLeaders(bool resigns)
    {
        _log.Apply(A, new ElectionCampaign("e", "a", default, Hour, null));
        _log.Apply(A, new ElectionResign("e", "a", null));
        var usage = Table.UsageOf(A);

        _log.Apply(D, new ElectionCampaign("e", "d", JsonOf(4000), 100, null));
        _ = resigns ? _log.Apply(D, new ElectionResign("e", "d", null)) : null;
        _log.Pass(1000);

        Assert.Equal(usage, Table.UsageOf(A));
        Assert.InRange(Table.UsageOf(D), 4000, 5000);
    }

    [Fact]
    public void Proposer_ThatWithdrawsItsVote_IsNotCharged()
    {
        var id = _log.Propose(new KvPut("agreed/k", null, null, JsonOf(10_000)), A).Id;

        Assert.All([D, A, B, C], member => _log.Apply(member, new MotionVote(id, Agrees: member != A)));

        Assert.Equal((MotionStatus.Passed, D, 0), (Table.GetMotion(id)!.Status, Table.GetMotion(id)!.Proposer, Table.UsageOf(A)));
    }

    /// <returns>The usage of the starter.</returns>
    private long Start(WorkflowStep step, int runs = 1)
    {
        _log.Apply<WorkflowResult.Defined>(A, new WorkflowDefine(new Workflow("w", [step], null, Hour, 0)));
        Assert.All(Enumerable.Range(0, runs), i => _log.Apply<WorkflowResult.Accepted>(A, new RunStart("w", $"{i}", Json("{}"), [])));
        return Table.UsageOf(A);
    }
}
