using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

/// <summary>Member D is hostile, and combines commands that are each allowed.</summary>
public sealed class HostileMemberTests
{
    private readonly MemberLog _log = new(2 << 20, new MemberPolicy("*", "agreed/", [A, B, D], 2), new MemberPolicy("*", "ours/", [A, B], 1));

    [Fact]
    public void FirstProposerWithAFullShare_DoesNotFailTheMotionOfOthers()
    {
        var put = new KvPut("agreed/k", null, null, JsonOf(10_000));
        _log.Apply<CommandResult.KvWritten>(D, new KvPut("d", null, null, JsonOf((int)_log.State.Consortium.ShareOf(2 << 20) - 1000)));
        _log.Decide(new PolicyPut(new("keys", "agreed/", [A, B, D], 3)));
        var id = _log.Propose(put, D, A).Id;
        var replica = _log.Restored();

        Assert.Equal(MotionStatus.Passed, _log.Apply<ConsortiumResult.Voted>(B, new MotionVote(id, true)).Status);
        replica.Apply(_log.Last, [], out _);
        Assert.Equal(A, replica.Consortium.GetMotion(id)!.Proposer);
    }

    [Fact]
    public void FirstProposerThatThePolicyDoesNotList_DoesNotOwnWhatOthersProposed()
    {
        Assert.Equal(MotionStatus.Passed, _log.Propose(new LedgerAccountPut("agreed/treasury", null, null), C, A, B).Status);

        Assert.Equal(A, _log.State.Consortium.AccountOwner("agreed/treasury"));
    }

    [Fact]
    public void Withdrawal_DoesNotEndAnotherMembersHoldWithTheSameNameAndToken()
    {
        // Grants within one entry put the lock's tokens ahead of the log, and shared holders then get the same token.
        var (exclusive, shared) = (Acquire("l", "x"), Acquire("l", "worker") with { Mode = LockMode.Shared });
        _log.Apply(D, new Batch([.. Enumerable.Repeat<Command[]>([exclusive, new LockForceRelease("l")], 50).SelectMany(pair => pair)]));
        _log.Apply(D, shared with { Owner = "keeper" });
        var token = Assert.IsType<CommandResult.LockGranted>(_log.Apply(D, shared, number: 1000)).Hold.Token;
        _log.Apply<CommandResult.LockReleased>(D, new LockRelease("l", "worker", token));
        Assert.Equal(token, _log.Apply<CommandResult.LockGranted>(A, shared).Hold.Token);

        _log.Apply(D, new RequestWithdraw([new RequestId(Client, 1000)]));

        Assert.NotNull(_log.State.Locks.Get("l")!.HoldOf("worker"));
    }

    [Fact]
    public void OwnerNamesOfOtherMembers_DoNotMakeADeadlock_ButARealOneIsFound()
    {
        _log.Apply(B, Acquire("ours/l", "bob"));
        _log.Apply(D, Acquire("d", "alice"));
        _log.Apply<CommandResult.LockQueued>(D, Acquire("d", "bob", waitMs: 5000));
        _log.Apply<CommandResult.LockQueued>(A, Acquire("ours/l", "alice", waitMs: 5000));

        _log.Apply(A, Acquire("1", "a"));
        _log.Apply(B, Acquire("2", "b"));
        _log.Apply(A, Acquire("2", "a", waitMs: 5000));
        _log.Apply<CommandResult.LockDeadlock>(B, Acquire("1", "b", waitMs: 5000));
        Assert.Single(_log.State.Locks.Deadlocks());
    }

    [Fact]
    public void LongDeadlocks_DoNotFillTheQuota()
    {
        const int Owners = 100;
        for (var i = 0; i < Owners; i++)
        {
            _log.Apply(D, Acquire($"{i}", $"{i}"));
            _log.Apply(D, Acquire($"{Math.Max(i - 1, 0)}", $"{i}", waitMs: 5000));
        }

        var closing = Acquire($"{Owners - 1}", "0", waitMs: 5000);
        Assert.Equal(Owners, _log.Apply<CommandResult.LockDeadlock>(D, closing).Cycle.Count);
        Repeat(LockTable.KeptDeadlocks, _ => closing);

        _log.Apply<CommandResult.KvWritten>(A, new KvPut("k", null, null, JsonOf(100_000)));
    }

    [Fact]
    public void QueuesThatDropTheirOldest_DoNotExceedTheShare()
    {
        NewMessage[] messages = [new(Json("1"), 0, 0, null, []), new(JsonOf(100_000), 0, 0, null, [])];
        Repeat(30, i => new QueueConfigure($"q{i}", QueueSettings.Default with { MaxLength = 1, Overflow = QueueOverflow.DropOldest }));

        Repeat(15, i => new QueueEnqueue($"q{i}", messages));
        Repeat(15, i => new Transaction([], [new QueueEnqueue($"q{15 + i}", messages)], []));

        Assert.InRange(_log.State.Consortium.UsageOf(D), 100_000, _log.State.Consortium.ShareOf(2 << 20));
    }

    [Fact]
    public void VotesVotersAndEmptyValues_DoNotExceedTheShare()
    {
        var (open, empty) = (new ApprovalOpen("dora", "s", Json("{}"), "f", [], 1, Hour), Enumerable.Repeat("", 10_000).ToArray());
        AssertRejected(RejectionKind.Invalid, _log.Apply(D, open with { Voters = empty }));
        AssertRejected(RejectionKind.Invalid, _log.Apply(D, new AccessPut(AccessKind.Role, "r", empty, null)));

        var id = _log.Apply<ApprovalResult.Waits>(D, open).Id;
        Repeat(100, i => new ApprovalVote(id, $"{i}{new string('x', 2000)}", true));

        _log.Apply<CommandResult.QuotaExceeded>(D, new ApprovalVote(id, "last", true));
    }

    [Fact]
    public void GrantsOfLongBatches_AreBounded_AlsoOnARestoredReplica()
    {
        var batch = new Batch([.. Enumerable.Repeat(Acquire("l", "o"), Batch.MaxCommands)]);
        Repeat(10, _ => batch);
        var replica = _log.Restored();
        for (var i = 0; i < 10; i++)
        {
            _log.Apply(D, batch);
            replica.Apply(_log.Last, [], out _);
        }

        Assert.Equal((16, 16), (_log.State.Grants.Count, replica.Grants.Count));
    }

    [Fact]
    public void RetriesOfALongResult_UseTheSignersBudget()
    {
        var log = new MemberLog();
        log.Apply(A, new KvPut("k", null, null, JsonOf(1 << 20)));

        var returned = Enumerable.Range(0, 200).Count(_ => log.Apply(D, new KvRead("k"), key: "same") is CommandResult.KvFound);

        Assert.InRange(returned, 32, 64);
    }

    [Fact]
    public void DefinitionFromBeforeAPolicy_DoesNotReachTheProtectedTaskQueue()
    {
        _log.Apply<WorkflowResult.Defined>(D, Define("old"));
        _log.Decide(new PolicyPut(new("workflows", "deploy", [A], 1)));
        _log.Apply<WorkflowResult.Defined>(A, Define("offered"));

        AssertRejected(RejectionKind.Policy, _log.Apply(D, new RunStart("old", null, default, [])));
        _log.Apply<WorkflowResult.Accepted>(D, new RunStart("offered", null, default, []));

        static WorkflowDefine Define(string name) => new(new Workflow(name, [new("s", StepKind.Task, [], "deploy", null, 1, 0, null, [], 0)], null, Hour, 0));
    }

    [Fact]
    public void DocumentWithInventedRegions_CanBeDeletedAndWrittenAgain()
    {
        _log.Apply(A, new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        Repeat(10, i => new DocumentPut("c", "k", null, $"region{i}", Json("1")));

        _log.Apply<DocumentResult.Deleted>(A, new DocumentDelete("c", "k", null, "local"));
        _log.Apply<DocumentResult.Written>(A, new DocumentPut("c", "k", null, "local", Json("1")));
    }

    [Fact]
    public void ClockOffsetOfAWriter_HasAnAbsoluteValue()
    {
        var (log, entries, roster) = (new Sequencer(), new List<Entry>(), _log.State.Consortium.Roster);
        log.Found(new GenesisState("cluster", 1000, roster.Members, [], 1 << 20, FormatTable.Newest, 1000), entries);
        var record = new Submission(new WriterCard(1, "d", FormatTable.Newest, 0), 0, log.Index, log.Lease, 0, long.MinValue + 1000, false, 0, true, default);

        Assert.True(log.Take(record, D, roster, entries));

        Assert.Equal(1000, Math.Abs(log.Writers.Single().ClockAheadMs));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void CommandsWithChangedBytes_NeverThrow_AndLeaveAStateThatCanBeRestored()
    {
        for (var seed = 0; seed < 2 * Properties.Factor; seed++)
        {
            var (random, log) = (new Random(seed), new MemberLog());
            var commands = new ArbitraryCommands(random, log.State);
            for (var step = 1; step <= 3000; step++)
            {
                var data = CommandCodec.Encode(commands.Envelope());
                for (var changes = random.Next(3); changes > 0; changes--)
                {
                    data[^random.Next(1, data.Length)] = (byte)(random.Next(2) == 0 ? random.Next(12) : random.Next(256));
                }

                var error = Record.Exception(() => log.Append(D, EntryKind.Command, data));
                Assert.True(error is null, error is null ? null : $"seed {seed}, step {step}, {Convert.ToHexString(data)}: {error}");
                log.Pass(random.Next(20));
                if (step % 200 == 0)
                {
                    Assert.Equal(log.State.Freeze().TableDigests(), log.Restored().Freeze().TableDigests());
                }
            }
        }
    }

    private static LockAcquire Acquire(string name, string owner, long waitMs = 0) => new(name, owner, LockMode.Exclusive, Hour, waitMs, null);

    private void Repeat(int count, Func<int, Command> command)
    {
        for (var i = 0; i < count; i++)
        {
            _log.Apply(D, command(i));
        }
    }
}
