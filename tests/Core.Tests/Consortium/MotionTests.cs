using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Transactions;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

public sealed class MotionTests
{
    private static readonly KvPut Release = new("release/version", null, null, Json("2"));

    private readonly MemberLog _log = new(64 << 20, new MemberPolicy("keys", "release/", [A, B, C], 2), new MemberPolicy("*", "a/", [A], 1));

    [Fact]
    public void PolicyWithWriters_RejectsOtherMembers_InEveryForm()
    {
        var put = new KvPut("a/k", null, null, Json("1"));
        var change = ProposalOpen.Encode(new Transaction([], [put], []));

        AssertRejected(RejectionKind.Policy, _log.Apply(B, put));
        AssertRejected(RejectionKind.Policy, _log.Apply(B, new KvDelete("a/k", null)));
        AssertRejected(RejectionKind.Policy, _log.Apply(B, new LockAcquireAll([new("a/l", LockMode.Shared), new("l", LockMode.Shared)], "o", Hour, 0, null)));
        AssertRejected(RejectionKind.Policy, _log.Apply(B, new Transaction([], [], [put])));
        AssertRejected(RejectionKind.Policy, _log.Apply<CommandResult.Batched>(B, new Batch([put])).Results[0]);
        AssertRejected(RejectionKind.Policy, _log.Apply(B, new ProposalOpen("bob", "s", Json("{}"), change, [], 0, Hour, true)));
        Assert.Null(_log.State.Kv.Get("a/k"));
        _log.Apply<CommandResult.KvWritten>(A, put);
    }

    [Fact]
    public void LongestPrefix_Applies_AndRejectionsAreNotRemembered()
    {
        var put = new KvPut("a/open/k", null, null, Json("1"));
        AssertRejected(RejectionKind.Policy, _log.Apply(B, put, key: "k"));

        _log.Decide(new PolicyPut(new("keys", "a/open/", [], 1)));
        Assert.IsType<CommandResult.KvWritten>(_log.Apply(B, put, key: "k"));

        _log.Decide(new PolicyDelete("keys", "a/open/"));
        AssertRejected(RejectionKind.Policy, _log.Apply(B, put));
    }

    [Fact]
    public void PrivatePrefixAndEventRules_CannotBeUsedAgainstAMember()
    {
        var campaign = new ElectionCampaign(ConsortiumTable.PrivatePrefix(A) + "archive", "c", default, Hour, null);
        var route = new EventRoute([new RoutingRule("in", RoutingAction.Forward, "a/out")], null);

        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, campaign));
        _log.Apply<CommandResult.ElectionStanding>(A, campaign);
        AssertRejected(RejectionKind.Policy, _log.Apply(B, route));
        _log.Apply<CommandResult.EventRouted>(A, route);
        AssertRejected(RejectionKind.Policy, _log.Apply(B, new EventPublish("in", Json("1"))));
    }

    [Fact]
    public void PolicyWithAQuorum_NeedsThatManyListedMembers_ForIdenticalBytes()
    {
        var rejected = AssertRejected(RejectionKind.Policy, _log.Apply(A, Release));
        Assert.Equal(("keys:release/", 2), (rejected.Subject, rejected.Required));

        var id = _log.Propose(Release, A, A, D).Id;
        Assert.Equal(MotionStatus.Pending, _log.Propose(Release with { Value = Json("3") }, B).Status);
        Assert.Null(_log.State.Kv.Get(Release.Key));

        var revision = Assert.IsType<CommandResult.KvWritten>(_log.Apply<ConsortiumResult.Voted>(C, new MotionVote(id, true)).Outcome).Revision;
        Assert.Equal(MotionStatus.Passed, _log.Apply<ConsortiumResult.Voted>(B, new MotionVote(id, true)).Status);
        Assert.Equal(revision, _log.State.Kv.Get(Release.Key)!.Revision);
    }

    [Fact]
    public void Governance_NeedsOverTwoThirdsOfTheWeight()
    {
        Fund();
        _log.Decide(new ProcedureDefine("p", "source", [], null, null));
        _log.Decide(new LedgerMeterPut("paid/", "alice", "bob", 1, MeteredAreas.Keys));
        Command[] commands =
        [
            new QuotaSet(1 << 20), new FormatRaise(FormatTable.Newest), new MemberPut(Member("e")), new MemberRemove(D), new PolicyDelete("*", "a/"),
            new PolicyPut(new("keys", "", [D], 1)), new ProcedureDefine("p", "", [], null, null), new ProcedureDelete("p"),
            new LedgerMeterDelete("paid/"), new LedgerAccountPut("mint", true, null),
        ];
        Assert.All(commands, command => AssertRejected(RejectionKind.NeedsSupermajority, _log.Apply(D, command)));

        // Four of six are exactly two thirds.
        _log.Decide(new MemberPut(Member(A, weight: 3)));
        Assert.Equal(MotionStatus.Pending, _log.Propose(new QuotaSet(1 << 20), A, B).Status);
        Assert.Equal(MotionStatus.Passed, _log.Propose(new QuotaSet(1 << 20), C).Status);
        Assert.Equal(1 << 20, _log.State.Quota.Bytes);
    }

    [Fact]
    public void Members_AreAdmittedRekeyedAndRemovedByVote()
    {
        _log.Decide(new MemberPut(Member(D) with { VotingKey = KeyOf("new"), GatewayKeys = [KeyOf("gateway")] }));
        var roster = _log.Events.OfType<MembersChanged>().Single().Roster;
        Assert.Equal([null, D, D], ((string[])[D, "new", "gateway"]).Select(key => roster.OwnerOf(KeyOf(key))?.Name));
        Assert.Equal("key", AssertRejected(RejectionKind.Invalid, _log.Apply(A, MotionPropose.Of(new MemberPut(Member(A) with { Name = "e" }), Hour))).Subject);

        _log.Apply(D, new AccessPut(AccessKind.Account, "dora", [], null));
        var pending = _log.Propose(new QuotaSet(1 << 20), A, D).Id;
        _log.Decide(new MemberRemove(D));
        AssertRejected(RejectionKind.NotAMember, _log.Apply(D, new KvRead("k")));

        _log.Decide(new MemberPut(Member(D)));
        _log.State.LocalMember = D;
        Assert.Empty(_log.State.Access.All(AccessKind.Account));
        Assert.Equal([A], _log.State.Consortium.GetMotion(pending)!.Agreed);
    }

    [Fact]
    public void Motion_IsRejectedWithdrawnOrExpires_ButNotByOneOpponent()
    {
        var id = _log.Propose(new QuotaSet(1 << 20), A).Id;
        Assert.Equal(MotionStatus.Pending, Vote(D, id, false));
        Assert.Equal(MotionStatus.Rejected, Vote(C, id, false));
        Assert.Equal(MotionStatus.Withdrawn, Vote(A, _log.Propose(new QuotaSet(1 << 20), A).Id, false));

        id = _log.Apply<ConsortiumResult.Voted>(D, MotionPropose.Of(new QuotaSet(1 << 20), 1000)).Id;
        _log.Propose(new QuotaSet(1 << 20), A);
        Vote(D, id, false);
        _log.Pass(Hour - 1);
        Assert.Equal(MotionStatus.Pending, _log.State.Consortium.GetMotion(id)!.Status);
        _log.Pass(2);
        Assert.Equal(MotionStatus.Expired, Vote(B, id, true));
    }

    [Fact]
    public void Motions_AreLimitedForEachProposer()
    {
        var opened = Enumerable.Range(0, 100).Count(i => _log.Apply(D, MotionPropose.Of(new QuotaSet((1 << 20) + i), Hour)) is ConsortiumResult.Voted);

        Assert.Equal(Motion.MaxPending, opened);
        _log.Decide(new QuotaSet(2 << 20));
    }

    [Fact]
    public void Ledger_IssuesByVote_AndAMemberSpendsOnlyItsOwnAccounts()
    {
        Fund();

        AssertRejected(RejectionKind.NeedsSupermajority, _log.Apply(A, Transfer("more", "bank", "alice")));
        AssertRejected(RejectionKind.NeedsSupermajority, _log.Apply(A, new LedgerAccountPut("alice", true, null)));
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, new LedgerAccountPut("alice", null, null)));
        Assert.True(_log.Apply<LedgerResult.Transferred>(B, Transfer("issue", "bank", "alice", 100)).Replayed);
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, Transfer("t", "alice", "bob")));
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, new LedgerLink([Transfer("t", "alice", "bob")])));
        _log.Apply<LedgerResult.Transferred>(A, Transfer("t", "alice", "bob") with { TtlMs = Hour });
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, new LedgerPost("t", "alice", null)));
        _log.Apply<LedgerResult.Transferred>(A, new LedgerPost("t", "alice", null));

        _log.Decide(new LedgerMeterPut("paid/", "alice", "bank", 1, MeteredAreas.Keys));
        AssertRejected(RejectionKind.NotOwner, _log.Apply(B, new KvPut("paid/k", null, null, Json("1"))));
        _log.Apply<CommandResult.KvWritten>(A, new KvPut("paid/k", null, null, Json("1")));
        Assert.Equal(100 - 10 - 7, _log.State.Ledger.Get("alice")!.Balance);
    }

    [Fact]
    public void Procedure_CommitsOnceOverAThirdConfirms_WithItsGrants()
    {
        Fund();
        var call = Call(["keys:write:release/", "ledger:write:alice"], Release, Transfer("t", "alice", "bob"));

        var ticket = Assert.IsType<ConsortiumResult.Confirming>(_log.Apply(D, call, key: "k")).Ticket;
        Assert.Equal(MotionStatus.Pending, Vote(D, ticket, true));
        Assert.Equal(MotionStatus.Pending, Vote(C, ticket, false));
        Assert.Null(_log.State.Kv.Get(Release.Key));
        Assert.Equal(MotionStatus.Passed, Vote(B, ticket, true));

        var called = Assert.IsType<ProcedureResult.Called>(_log.Events.OfType<MotionEnded>().Single().Result);
        AssertRejected(RejectionKind.MotionNotFound, _log.Apply(A, new MotionVote(ticket, true)));
        Assert.Equal(called, _log.Apply(D, call, key: "k"));
        Assert.Equal(10, _log.State.Ledger.Get("bob")!.Balance);
    }

    [Fact]
    public void Procedure_IsAuditedOnceWithItsResult_AlsoAfterASnapshot()
    {
        var audit = new AuditContext("dora", "token", "", "", "write", "callProcedure", "procedures/p");
        var ticket = Assert.IsType<ConsortiumResult.Confirming>(_log.Apply(D, new CommandEnvelope(default, Call([]), Audit: audit))).Ticket;
        Assert.Empty(_log.Events.OfType<CommandAudited>());
        var (replica, events) = (_log.Restored(), new List<StateEvent>());

        Vote(A, ticket, true);
        replica.Apply(_log.Last, events, out _);

        var audited = Assert.Single(events.OfType<CommandAudited>());
        Assert.Equal((D, audit), (audited.Member, audited.Context));
        Assert.IsType<ProcedureResult.Called>(audited.Result);
    }

    [Fact]
    public void Procedure_GetsNoRightsBeyondItsGrantsOrItsCaller()
    {
        Fund();

        AssertRejected(RejectionKind.NotGranted, _log.Apply(D, Call(["keys:write:other/", "keys:read:"], Release)));
        AssertRejected(RejectionKind.Policy, _log.Apply(D, Call([], Release)));
        AssertRejected(RejectionKind.NeedsSupermajority, _log.Apply(D, Call(["*:manage:"], Transfer("t", "bank", "bob"))));
        AssertRejected(RejectionKind.Invalid, _log.Apply(D, MotionPropose.Of(Call([]), Hour)));
    }

    [Fact]
    public void Procedure_ThatConflictsOrIsNotConfirmed_IsNotRemembered()
    {
        var call = Call([]) with { Effects = new([new KvCondition("k", KvField.Revision, Relation.Equal, 0)], [], []) };
        _log.Apply(D, call, key: "k");
        _log.Pass(10_001);
        AssertRejected(RejectionKind.NeedsConfirmation, _log.Events.OfType<MotionEnded>().Single().Result);

        var ticket = Assert.IsType<ConsortiumResult.Confirming>(_log.Apply(D, call, key: "k")).Ticket;
        _log.Apply(A, new KvPut("k", null, null, Json("1")));
        Vote(A, ticket, true);

        Assert.IsType<ProcedureResult.Conflict>(_log.Events.OfType<MotionEnded>().Single().Result);
        Assert.NotEqual(ticket, Assert.IsType<ConsortiumResult.Confirming>(_log.Apply(D, call, key: "k")).Ticket);
    }

    [Fact]
    public void StateReports_AgreeWithOverTwoThirds_AndNameTheMemberAndTableThatDiverge()
    {
        var other = new MemberLog();
        other.Pass(0);
        var good = other.State.Freeze().TableDigests();
        other.Apply(null, Release);
        var (hash, bad) = (new byte[StateReport.HashBytes], other.State.Freeze().TableDigests());
        var mark = _log.Apply<CommandResult.StateMarked>(A, new StateMark()).Index;

        _log.Apply<ConsortiumResult.Reported>(D, new StateReport(mark, 6, hash, bad));
        _log.Apply<ConsortiumResult.Reported>(D, new StateReport(mark, 5, hash, good));
        _log.Apply<ConsortiumResult.Reported>(A, new StateReport(mark, 5, hash, good));
        _log.Apply<ConsortiumResult.Reported>(B, new StateReport(mark, 5, hash, good));
        Assert.Equal(mark, _log.Apply<CommandResult.StateMarked>(A, new StateMark()).Index);
        _log.Apply<ConsortiumResult.StateAgreed>(C, new StateReport(mark, 5, hash, good));

        var divergence = _log.Restored().Consortium.Divergences.Single();
        Assert.Equal((D, mark, "Kv"), (divergence.Member, divergence.Mark, divergence.Tables.Single()));

        mark = _log.Apply<CommandResult.StateMarked>(A, new StateMark()).Index;
        Assert.All(Names, member => _log.Apply(member, new StateReport(mark, 5, hash, good)));
        Assert.Empty(_log.State.Consortium.Divergences);
    }

    private static LedgerTransfer Transfer(string id, string from, string to, long amount = 10) => new(id, from, to, amount, null, null);

    private MotionStatus Vote(string member, long id, bool agrees) => _log.Apply<ConsortiumResult.Voted>(member, new MotionVote(id, agrees)).Status;

    private void Fund()
    {
        _log.Decide(new LedgerAccountPut("bank", true, null));
        _log.Apply(A, new LedgerAccountPut("alice", null, null));
        _log.Apply(B, new LedgerAccountPut("bob", null, null));
        Assert.IsType<LedgerResult.Transferred>(_log.Decide(Transfer("issue", "bank", "alice", 100)));
    }

    private ProcedureCommit Call(string[] grants, params Command[] effects)
    {
        var revision = Assert.IsType<ProcedureResult.Defined>(_log.Decide(new ProcedureDefine("p", "source", grants, null, null))).Revision;
        return new("p", Json("{}"), revision, new([], effects, []), [], Json("1"), new(0, 0, 0, 0));
    }
}
