using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

public sealed class OwnershipTests
{
    private static readonly NewMessage Message = new(Json("1"), 0, 0, null, []);

    private readonly MemberLog _log = new();

    [Fact]
    public void Lock_IsUsedOnlyByItsMember_UntilTheHoldEnds()
    {
        var acquire = new LockAcquire("l", "worker", LockMode.Exclusive, 1000, 0, null);
        var token = _log.Apply<CommandResult.LockGranted>(A, acquire).Hold.Token;

        AssertNotOwner(acquire, new LockRelease("l", "worker", token), new LockRenew("l", "worker", token, 1), new LockForceRelease("l"));
        AssertNotOwner(new Transaction([], [new LockRelease("l", "worker", token)], []));
        _log.Apply<CommandResult.LockHeld>(B, acquire with { Owner = "other" });

        _log.Pass(1001);
        token = _log.Apply<CommandResult.LockGranted>(B, acquire).Hold.Token;
        AssertRejected(RejectionKind.NotOwner, _log.Apply(A, new LockRelease("l", "worker", token)));
        _log.Apply<CommandResult.LockForceReleased>(B, new LockForceRelease("l"));
    }

    [Fact]
    public void LockOfAnotherMember_IsForcedBySupermajority()
    {
        _log.Apply(D, new LockAcquire("l", "worker", LockMode.Exclusive, Hour, 0, null));

        Assert.Equal(MotionStatus.Pending, _log.Propose(new LockForceRelease("l"), A, B).Status);
        Assert.IsType<CommandResult.LockForceReleased>(_log.Propose(new LockForceRelease("l"), C).Outcome);
    }

    [Fact]
    public void Session_IsUsedOnlyByItsMember()
    {
        var id = _log.Apply<CommandResult.SessionOpened>(A, new SessionOpen(Hour, null)).Session.Id;
        var put = new KvPut("k", null, null, Json("1"));

        AssertNotOwner(new SessionClose(id), new SessionKeepAlive(id), new KvPutInSession(put, id), new LockAcquire("l", "o", LockMode.Shared, null, 0, id));
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, put, session: new(id, 1)));
        Assert.IsType<CommandResult.KvWritten>(_log.Apply(A, put, session: new(id, 1)));
        _log.Apply<CommandResult.SessionClosed>(A, new SessionClose(id));
    }

    [Fact]
    public void DeliveryToAWaitingConsumer_BelongsToItsMember_AlsoWithinTheProducersBatch()
    {
        _log.Apply(A, new QueueConfigure("q", QueueSettings.Default));
        _log.Apply<QueueResult.Waiting>(A, new QueueDequeue("q", "anonymous", 1, 1000, 5000));
        Receipt[] receipts = [new(Message: 1, Delivery: 2)];

        var results = _log.Apply<CommandResult.Batched>(B, new Batch([new QueueEnqueue("q", [Message]), new QueueAck("q", receipts)])).Results;

        AssertRejected(RejectionKind.NotOwner, results[1]);
        AssertNotOwner(
            new QueueNack("q", receipts, 0), new QueueGiveBack("q", receipts), new QueueExtend("q", receipts, 1), new QueueDelete("q"),
            new QueuePurge("q", MessageState.InFlight, null), new QueueRequeue("q", MessageState.InFlight, [1], null));

        // After its timeout, another member gets the message under the same consumer name, and the first receipt is merely stale.
        _log.Pass(1001);
        var again = _log.Apply<QueueResult.Delivered>(B, new QueueDequeue("q", "anonymous", 1, null, 0)).Messages.Single();
        Assert.Equal(0, _log.Apply<QueueResult.Settled>(A, new QueueAck("q", receipts)).Count);
        Assert.Equal(1, _log.Apply<QueueResult.Settled>(B, new QueueAck("q", [again.Receipt])).Count);
    }

    [Fact]
    public void Task_IsReportedOnlyByItsMember()
    {
        _log.Apply(B, Define(new WorkflowStep("s", StepKind.Task, [], "tasks", null, 1, 0, null, [], 0)));
        _log.Apply<WorkflowResult.Waiting>(A, new TaskTake("tasks", "worker", Hour, 5000));
        _log.Apply(B, new RunStart("w", "r", default, []));
        var token = Assert.IsType<WorkflowResult.Taken>(_log.Events.OfType<IWaitEnded>().Single().Result).Token;

        AssertNotOwner(
            new TaskComplete("tasks", token, default), new TaskFail("tasks", token, "", false, false), new TaskRenew("tasks", token, 1),
            new TaskGiveBack("tasks", token, false));
        Assert.Equal(RunStatus.Completed, _log.Apply<WorkflowResult.Accepted>(A, new TaskComplete("tasks", token, default)).Status);
    }

    [Fact]
    public void CandidacyPartyAndPermits_AreUsedOnlyByTheirMember()
    {
        var (campaign, enter) = (new ElectionCampaign("e", "c", default, Hour, null), new BarrierEnter("b", "p", 2, 5000, Hour, null));
        var token = _log.Apply<CommandResult.ElectionStanding>(A, campaign).Token!.Value;
        _log.Apply(A, enter);
        _log.Apply(A, new LimitPut("r", 10, 60_000));
        var block = _log.Apply<LimitResult.Taken>(A, new LimitTake("r", "", 0, 0, 0, 5, 5, 0)).Block;

        AssertNotOwner(
            campaign, new ElectionRenew("e", "c", token), new ElectionProclaim("e", "c", token, Json("1")), new ElectionResign("e", "c", null), enter,
            new BarrierLeave("b", "p"), new BarrierBreak("b", Delete: true), new LimitTake("r", "", block, 0, 0, 0, 0, 0));
        _log.Apply<BarrierResult.Opened>(B, enter with { Party = "q" });
        Assert.Equal(10, _log.Apply<LimitResult.Taken>(A, new LimitTake("r", "", block, 0, 0, 0, 0, 0)).Free);
    }

    [Fact]
    public void Withdrawal_AffectsOnlyTheSignersRequests_BeforeAndAfterThem()
    {
        var withdraw = new RequestWithdraw([new RequestId(Client, 1000)]);

        _log.Apply(B, withdraw);
        Assert.IsType<CommandResult.LockGranted>(_log.Apply(A, new LockAcquire("l", "o", LockMode.Exclusive, Hour, 0, null), number: 1000));
        _log.Apply(C, withdraw);
        Assert.Single(_log.State.Locks.Get("l")!.Holds);

        _log.Apply(A, withdraw);
        Assert.Empty(_log.State.Locks.Range(""));
    }

    [Fact]
    public void IdempotencyKeys_AreSeparateForEachMember_AndAreNotEvictedByOthers()
    {
        var (log, put) = (new MemberLog(quota: 1 << 20), new KvPut("k", null, null, Json("1")));
        var first = log.Apply(A, put, key: "same");

        Assert.NotEqual(first, log.Apply(B, put, key: "same"));
        for (var i = 0; i < 4000; i++)
        {
            log.Apply(B, put, key: $"flood{i}");
        }

        Assert.Equal(first, log.Apply(A, put, key: "same"));
    }

    [Fact]
    public void RememberedWait_BecomesItsGrant_WhenAnotherMemberReleases()
    {
        var token = _log.Apply<CommandResult.LockGranted>(B, new LockAcquire("l", "first", LockMode.Exclusive, Hour, 0, null)).Hold.Token;
        var acquire = new LockAcquire("l", "second", LockMode.Exclusive, Hour, 5000, null);
        Assert.IsType<CommandResult.LockQueued>(_log.Apply(A, acquire, key: "k"));

        _log.Apply(B, new LockRelease("l", "first", token));

        Assert.Equal(1, Assert.IsType<CommandResult.LockGranted>(_log.Apply(A, acquire, key: "k")).Hold.Count);
    }

    [Fact]
    public void AccountsRecordsAndApprovals_AreSeparateForEachMember_AlsoAfterARestore()
    {
        _log.Apply(A, new AccessPut(AccessKind.Account, "alice", ["viewer"], null));
        _log.Apply(A, new GatewayRecordPut("silence", Json("1"), -1));
        var id = _log.Apply<ApprovalResult.Waits>(A, new ApprovalOpen("alice", "DELETE /x", Json("{}"), "f", [], 1, Hour)).Id;

        _log.Apply(B, new AccessPut(AccessKind.Account, "alice", ["admin"], null));
        Assert.Equal(B, _log.Events.OfType<AccessChanged>().Single().Member);
        _log.Apply(B, new GatewayRecordPut("silence", default, -1));
        _log.Apply<ApprovalResult.NotFound>(B, new ApprovalVote(id, "bob", Agrees: true));

        var state = _log.Restored();
        state.LocalMember = A;
        Assert.Equal(["viewer"], state.Access.Get(AccessKind.Account, "alice")!.Values);
        Assert.NotNull(state.GatewayRecords.Get("silence"));
        Assert.False(state.Approvals.All().Single().IsGiven);
        state.LocalMember = C;
        Assert.Empty(state.Access.All(AccessKind.Account));
        Assert.Empty(state.Approvals.All());
    }

    [Fact]
    public void AuditEvent_NamesTheSigner()
    {
        var audit = new AuditContext("alice", "", "", "", "", "", "");

        _log.Apply(B, new CommandEnvelope(default, new AuditReport([new AuditNote(0, audit, "denied", null, 1)]), Audit: audit));

        Assert.Equal([B, B], _log.Events.OfType<AuditEvent>().Select(each => each.Member));
    }

    [Fact]
    public void Proposal_CountsEachVoterOnlyFromThatVotersMember()
    {
        var change = ProposalOpen.Encode(new Transaction([], [new KvPut("k", null, null, Json("1"))], []));
        var id = _log.Apply<ApprovalResult.Stands>(A, new ProposalOpen("alice", "s", Json("{}"), change, ["alice", "b::bob"], 2, Hour, true)).Id;

        _log.Apply<ApprovalResult.NoVote>(B, new ApprovalVote(id, "alice", true));
        _log.Apply<ApprovalResult.NoVote>(A, new ApprovalVote(id, "b::bob", true));
        _log.Apply<ApprovalResult.NoVote>(C, new ApprovalVote(id, "bob", true));
        AssertNotOwner(new ProposalClose(id, Commits: false));

        _log.Apply(A, new ApprovalVote(id, "alice", true));
        Assert.Equal(ProposalStatus.Committed, _log.Apply<ApprovalResult.Stands>(B, new ApprovalVote(id, "bob", true)).Status);
        Assert.NotNull(_log.State.Kv.Get("k"));
    }

    [Fact]
    public void ApprovalStep_HasTheVotersOfTheMemberThatDefinedIt()
    {
        _log.Apply(A, Define(new WorkflowStep("s", StepKind.Approval, [], "", null, 1, 0, Hour, ["alice"], 1)));
        _log.Apply(B, new RunStart("w", "r", default, []));
        var vote = new ApprovalVote(_log.State.Approvals.Proposals().Single().Id, "alice", true);

        _log.Apply<ApprovalResult.NoVote>(B, vote);
        _log.Apply(A, vote);

        Assert.Equal(RunStatus.Completed, _log.State.Workflows.GetRun("w", "r")!.Status);
        Assert.Equal(A, _log.Restored().Workflows.GetRun("w", "r")!.Workflow.Member);
    }

    [Theory]
    [InlineData("keys")]
    [InlineData("messages")]
    [InlineData("documents")]
    [InlineData("sessions")]
    [InlineData("runs")]
    [InlineData("consumers")]
    public void MemberThatFillsItsShare_LeavesTheOthersTheirs(string filler)
    {
        const long Quota = 2 << 20;
        var (log, value) = (new MemberLog(Quota), JsonOf(2000));
        log.Apply(A, new QueueConfigure("q", QueueSettings.Default));
        log.Apply(A, new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        log.Apply(A, Define(new WorkflowStep("s", StepKind.Approval, [], "", null, 1, 0, Hour, ["alice"], 1)));

        var accepted = Enumerable.Range(0, 5000).TakeWhile(i => log.Apply(D, filler switch
        {
            "keys" => new KvPut($"d{i}", null, null, value),
            "messages" => new Transaction([], [new QueueEnqueue("q", [Message with { Body = value }])], []),
            "documents" => new DocumentPut("c", $"d{i}", null, "local", value),
            "sessions" => new SessionOpen(Hour, null),
            "runs" => new RunStart("w", null, value, []),
            _ => new QueueDequeue("q", $"{i}{new string('x', 1000)}", 1, null, 0),
        }) is not CommandResult.QuotaExceeded).Count();

        var share = log.State.Consortium.ShareOf(Quota);
        Assert.InRange(accepted, 1, 4999);
        Assert.InRange(log.State.Consortium.UsageOf(D), share * 9 / 10, share * 13 / 10);
        Assert.All([A, B, C], member => Assert.IsType<CommandResult.KvWritten>(log.Apply(member, new KvPut(member, null, null, JsonOf((int)share - 14_000)))));
    }

    [Fact]
    public void LongResultsOfASession_AreNotKeptBeyondTheShare()
    {
        var log = new MemberLog(quota: 2 << 20);
        log.Apply(A, new KvPut("k", null, null, JsonOf(100_000)));
        var session = log.Apply<CommandResult.SessionOpened>(D, new SessionOpen(Hour, null)).Session.Id;

        for (var count = 30; count > 0; count--)
        {
            log.Apply(D, new Batch([.. Enumerable.Repeat(new KvRead("k"), count)]), session: new(session, 31 - count));
            log.Pass(100);
        }

        Assert.InRange(log.State.Sessions.Size, 100_000, log.State.Consortium.ShareOf(2 << 20));
    }

    [Fact]
    public void Producer_IsNoLongerCharged_ForWhatWasConsumedOrExpired()
    {
        _log.Apply(B, new QueueConfigure("q", QueueSettings.Default));
        _log.Apply(A, new QueueEnqueue("q", [Message with { DelayMs = 100 }]));
        var message = _log.State.Consortium.UsageOf(A);
        _log.Apply(A, new KvPut("k", 100, null, JsonOf(1000)));

        _log.Pass(300);
        Assert.Equal(message, _log.State.Consortium.UsageOf(A));
        _log.Apply(B, new QueueAck("q", [_log.Apply<QueueResult.Delivered>(B, new QueueDequeue("q", "c", 1, null, 0)).Messages[0].Receipt]));

        Assert.Equal(0, _log.State.Consortium.UsageOf(A));
    }

    [Fact]
    public void Collections_AreLimitedForEachMember()
    {
        var created = Enumerable.Range(0, 1000)
            .Count(i => _log.Apply(D, new CollectionCreate($"d{i}", ConflictStrategy.Fork)) is DocumentResult.CollectionReady);

        Assert.Equal(DocumentTable.MaxCollections / 4, created);
        _log.Apply<DocumentResult.CollectionReady>(A, new CollectionCreate("a", ConflictStrategy.Fork));
    }

    private static WorkflowDefine Define(WorkflowStep step) => new(new Workflow("w", [step], null, Hour, 0));

    private void AssertNotOwner(params Command[] commands) =>
        Assert.All(commands, command => Assert.Equal([A], AssertRejected(RejectionKind.NotOwner, _log.Apply(B, command)).Members));
}
