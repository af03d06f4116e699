using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

/// <summary>A vote is for one change to one state. Names that begin with x need three votes.</summary>
public sealed class VoteBindingTests
{
    private static readonly MemberPolicy Policy = new("*", "x", [], 3);
    private static readonly CounterAdd Add = new("x", 100, null, null, null, null);
    private static readonly QueueEnqueue Enqueue = new("x", [new NewMessage(Json("1"), 0, 0, null, [])]);
    private static readonly DocumentPut Document = new("x", "k", null, "local", Json("1"));
    private static readonly LedgerTransfer Issue = new("t", "bank", "x", 1, null, null);
    private static readonly MemberPut Rename = new(Member(D) with { Organization = "Renamed" });

    private static readonly Dictionary<string, (Command Pending, Command[] Meanwhile)> Overtaken = new()
    {
        ["key"] = (Put("1"), [Put("2")]),
        ["key that is absent again"] = (Put("1"), [Put("2"), new KvDelete("x", null)]),
        ["transaction"] = (new Transaction([], [Put("1"), Add], []), [Add]),
        ["counter"] = (Add, [new CounterSet("x", 5, null, null)]),
        ["cache"] = (new CachePut("x", null, Json("1")), [new CachePut("x", null, Json("2"))]),
        ["document"] = (Document, [Document with { Value = Json("2") }]),
        ["collection"] = (new CollectionDrop("x"), [Document]),
        ["queue"] = (new QueueConfigure("x", QueueSettings.Default), [new QueueConfigure("x", QueueSettings.Default with { MaxDeliveries = 77 })]),
        ["message"] = (Enqueue, [new QueueEnqueue("x", [new NewMessage(Json("2"), 0, 0, null, [])])]),
        ["event"] = (new EventPublish("x", Json("1")), [new EventPublish("x", Json("2"))]),
        ["purge"] = (new QueuePurge("x", MessageState.Ready, null), [Enqueue]),
        ["rate limit"] = (new LimitPut("x", 1, 1000), [new LimitPut("x", 2, 1000)]),
        ["workflow"] = (Define("one"), [Define("two")]),
        ["run"] = (new RunCancel("x", "r"), [new RunStart("x", "r", default, [])]),
        ["routing"] = (new EventRoute([], null), [new EventRoute([new RoutingRule("a", RoutingAction.Drop, null)], null)]),
        ["payee"] = (Issue, [new LedgerAccountDelete("x"), new LedgerAccountPut("x", null, null)]),
        ["meter"] = (new LedgerMeterPut("p", "x", "bank", 1, MeteredAreas.Keys), [new LedgerMeterPut("p", "x", "bank", 2, MeteredAreas.Keys)]),
        ["procedure"] = (new ProcedureDefine("p", "one", [], null, null), [new ProcedureDefine("p", "two", [], null, null)]),
        ["quota"] = (new QuotaSet(2 << 20), [new QuotaSet(3 << 20)]),
        ["retention"] = (new SyncRetain(1, 1), [new SyncRetain(2, 2)]),
        ["policy"] = (new PolicyDelete("*", "x"), [new PolicyPut(Policy with { Required = 4 })]),
        ["replaced key"] = (Rename, [new MemberPut(Member(D) with { VotingKey = KeyOf("new") })]),
        ["removed member"] = (Rename, [new MemberRemove(D)]),
    };

    private readonly MemberLog _log = new(64 << 20, Policy);

    public VoteBindingTests() => Array.ForEach<Command>(
        [
            new CollectionCreate("x", ConflictStrategy.LastWriterWins), new QueueConfigure("x", QueueSettings.Default), Define("zero"),
            new LedgerAccountPut("bank", true, null), new LedgerAccountPut("x", null, null),
        ],
        command => _log.Decide(command));

    public static TheoryData<string> Targets() => new(Overtaken.Keys);

    [Theory]
    [MemberData(nameof(Targets))]
    public void Motion_WhoseTargetChanges_Lapses(string target)
    {
        var (pending, meanwhile) = Overtaken[target];
        var id = _log.Propose(pending, A, B).Id;

        Array.ForEach(meanwhile, command => _log.Decide(command));

        Assert.IsType<ConsortiumResult.Lapsed>(_log.Restored().Consortium.GetMotion(id)!.Outcome);
        Assert.Equal(MotionStatus.Failed, Vote(C, id));
        Assert.Equal(MotionStatus.Pending, _log.Propose(pending, C).Status);
    }

    [Fact]
    public void ForcedRelease_LapsesWhenTheLeasePassesToAnother_AlsoAfterASnapshot()
    {
        _log.Apply(D, new LockAcquire("l", "first", LockMode.Exclusive, 1000, 0, null));
        _log.Apply(D, new LockAcquire("l", "second", LockMode.Exclusive, Hour, 60_000, null));
        var id = _log.Propose(new LockForceRelease("l"), A, B).Id;
        _log.Pass(2000);
        var replica = _log.Restored();

        Assert.Equal(MotionStatus.Failed, Vote(C, id));
        replica.Apply(_log.Last, [], out _);
        Assert.NotNull(replica.Locks.Get("l")!.HoldOf("second"));
    }

    [Fact]
    public void Motion_SurvivesRenewalsPaymentsAndUnrelatedWrites()
    {
        var hold = _log.Apply<CommandResult.LockGranted>(D, new LockAcquire("l", "o", LockMode.Exclusive, Hour, 0, null)).Hold;
        var proposal = _log.Apply<ApprovalResult.Stands>(D, new ProposalOpen("dora", "s", Json("{}"), default, ["v"], 1, Hour, true));
        _log.Apply(D, new ElectionCampaign("e", "c", Json("1"), Hour, null));
        Command[] commands = [new LockForceRelease("l"), new ElectionResign("e", "c", null), new ProposalClose(proposal.Id, false), Issue, Enqueue, Document];
        var ids = Array.ConvertAll(commands, command => _log.Propose(command, A, B).Id);

        _log.Pass(100);
        _log.Apply(D, new LockRenew("l", "o", hold.Token, null));
        _log.Apply(D, new ElectionCampaign("e", "c", Json("2"), Hour, null));
        _log.Apply<CommandResult.ElectionStanding>(D, new ElectionProclaim("e", "c", _log.State.Elections.Get("e")!.Leader!.Token, Json("3")));
        _log.Decide(new Transaction([], [Issue with { Id = "other" }, Document with { Key = "other" }], []));

        Assert.All(ids, id => Assert.Equal(MotionStatus.Passed, Vote(C, id)));
    }

    [Fact]
    public void Removal_SurvivesTheMembersChangeOfItsBond()
    {
        _log.Apply(null, new StakeFound(new StakePeriods(1000, 2000), [.. Names.Select(name => new InitialStake(name, 100, 1000))]));
        var id = _log.Propose(new MemberRemove(D), A, B).Id;
        var predicted = _log.State.Consortium.RosterAfter(new StakeUnbond(50), D);

        _log.Apply<StakeResult.Changed>(D, new StakeUnbond(50));

        Assert.Equal(predicted.Members, _log.State.Consortium.Roster.Members);
        Assert.Equal(MotionStatus.Passed, Vote(C, id));
    }

    [Fact]
    public void Retry_WithAKeyOrASequenceNumber_ReturnsTheMotionsOutcome()
    {
        var number = new SessionSequence(_log.Apply<CommandResult.SessionOpened>(B, new SessionOpen(Hour, null)).Session.Id, 1);
        var vote = MotionPropose.Of(Add, Hour);
        var pending = _log.Apply(A, vote, key: "k");
        _log.Apply(B, vote, session: number);
        Assert.Equal([pending, pending], [_log.Apply(A, Add, key: "k"), _log.State.OutcomeOf(number)!.Result]);
        var replica = _log.Restored();

        var passed = Assert.IsType<ConsortiumResult.Voted>(_log.Apply(C, vote, key: "k"));

        replica.Apply(_log.Last, [], out _);
        Assert.Equal(_log.State.Freeze().Hash(), replica.Freeze().Hash());
        Assert.All([_log.Apply(A, Add, key: "k"), _log.Apply(B, Add, session: number), _log.Apply(C, Add, key: "k")], it => Assert.Equal(passed.Outcome, it));
        Assert.Equal(passed, _log.Apply(A, vote, key: "k"));
        Assert.IsType<CommandResult.IdempotencyKeyReused>(_log.Apply(A, Add with { Delta = 1 }, key: "k"));
        Assert.Equal(100, _log.State.Counters.Get("x")!.Value);
    }

    [Fact]
    public void Retry_OfAMergedDefinition_JoinsItsPendingMotion()
    {
        var merge = new ConditionalChange(0, new LimitPut("x", 1, 1000)) { IsMerge = true };

        var pending = Assert.IsType<ConsortiumResult.Voted>(_log.Apply(A, MotionPropose.Of(merge, Hour), key: "k"));

        Assert.Equal(pending, _log.Apply(A, merge, key: "k"));
    }

    [Fact]
    public void Retry_AfterTheMotionHasEnded_DoesNotVoteAgain()
    {
        _log.Propose(Add, D);
        _log.Apply(A, MotionPropose.Of(Add, Hour), key: "orphaned");
        _log.Apply(A, MotionPropose.Of(Put("1"), Hour), key: "late");

        _log.Decide(Put("2"));
        _log.Decide(new MemberRemove(D));

        Assert.Equal(MotionStatus.Failed, Assert.IsType<ConsortiumResult.Voted>(_log.Apply(A, Put("1"), key: "late")).Status);
        Assert.Equal(MotionStatus.Withdrawn, Assert.IsType<ConsortiumResult.Voted>(_log.Apply(A, Add, key: "orphaned")).Status);
    }

    [Theory]
    [InlineData(11, 200)]
    [InlineData(12, 100)]
    public void Write_ThatEveryMemberSends_IsAppliedOnce(int format, long value)
    {
        var log = new MemberLog(format, 64 << 20, [Policy with { Required = 2 }]);

        Array.ForEach([A, B, C, D], member => log.Apply(member, MotionPropose.Of(Add, Hour)));

        Assert.Equal(value, log.State.Counters.Get("x")!.Value);
    }

    [Fact]
    public void LateWrite_IsRecognizedOnce_UntilItsMotionWouldHaveExpired()
    {
        var vote = MotionPropose.Of(Add, Hour);
        var late = new ConsortiumResult.Late(_log.Propose(Add, A, B, C).Id);
        _log.Decide(Put("1"));

        Assert.Equal(late, _log.Apply(D, vote, key: "k"));
        Assert.Equal(late, _log.Apply(D, Add, key: "k"));
        var replica = _log.Restored();
        Assert.Equal(MotionStatus.Pending, _log.Propose(Add, D).Status);
        replica.Apply(_log.Last, [], out _);
        Assert.Equal(_log.State.Freeze().Hash(), replica.Freeze().Hash());

        _log.Pass(2 * Hour);
        Assert.Equal(MotionStatus.Pending, _log.Propose(Put("1"), D).Status);
    }

    [Fact]
    public void PendingWrites_LeaveRoomForAChangeOfTheCluster()
    {
        Assert.All(Enumerable.Range(0, Motion.MaxPending), i => _log.Propose(Put($"{i}"), A));

        AssertRejected(RejectionKind.LimitReached, _log.Apply(A, MotionPropose.Of(Add, Hour)));
        _log.Decide(new MemberRemove(D));
    }

    [Fact]
    public void Format7_KeepsItsRule_AndItsPendingMotionsEndWithIt()
    {
        var log = new MemberLog(format: 7, 64 << 20, [Policy]);
        var id = log.Propose(Put("1"), A, B).Id;
        log.Decide(Put("2"));
        Assert.Equal(MotionStatus.Pending, log.State.Consortium.GetMotion(id)!.Status);

        log.Decide(new FormatRaise(8));

        Assert.Equal(new ConsortiumResult.Lapsed("format"), log.State.Consortium.GetMotion(id)!.Outcome);
    }

    private static KvPut Put(string value) => new("x", null, null, Json(value));

    private static WorkflowDefine Define(string step) => new(new Workflow("x", [new(step, StepKind.Signal, [], "", null, 1, 0, null, [], 0)], null, Hour, 0));

    private MotionStatus Vote(string member, long id) => _log.Apply<ConsortiumResult.Voted>(member, new MotionVote(id, true)).Status;
}
