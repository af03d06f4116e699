using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Core.Tests.StateMachine.Formats;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

public sealed class DeclarationTests
{
    /// <summary>Commands about nodes, regions, read replicas and blobs, and those that only a withdrawal or the sequencer may issue.</summary>
    private static readonly Type[] Unsupported =
    [
        typeof(NodeRegister), typeof(NodeRetire), typeof(NodeArrive), typeof(ClusterRefound), typeof(ConsortiumFound), typeof(RegionCommand),
        typeof(ExchangeCommand), typeof(BlobCommand), typeof(ReplicaCommand), typeof(FollowerReport), typeof(FollowerPin), typeof(FollowerLeave),
        typeof(LockCancelWait), typeof(LockGiveBack), typeof(QueueCancelWait), typeof(TaskCancelWait), typeof(BarrierCancelWait),
        typeof(StakeFound),
    ];

    private static readonly (Command Command, string Field)[] Invalid =
    [
        (new KvPut("", null, null, Json("1")), "name"),
        (new KvPut(new string('k', 600), null, null, Json("1")), "name"),
        (new KvPut("k", -5, null, Json("1")), "ttlMs"),
        (new KvPut("k", null, null, Json("1, \"admin\": true")), "value"),
        (new KvPut("k", null, null, new byte[] { (byte)'"', 0xFF, (byte)'"' }), "value"),
        (new KvPut("k", null, null, Json(new string('[', 100) + new string(']', 100))), "value"),
        (new LockAcquire("l", "o", LockMode.Exclusive, null, 0, null), "ttlMs"),
        (new LockAcquire("l", "o", LockMode.Exclusive, long.MaxValue, 0, null), "ttlMs"),
        (new LockAcquire("l", "o", LockMode.Exclusive, 1000, 600_001, null), "waitMs"),
        (new SessionOpen(long.MaxValue, null), "ttlMs"),
        (new ElectionCampaign("e", "c", JsonOf(5000), 1000, null), "value"),
        (new BarrierEnter("b", "p", 0, 0, 1000, null), "parties"),
        (new QueueDequeue("q", "c", int.MaxValue, null, 0), "max"),
        (new EventPublish("system.leader", Json("1")), "topic"),
        (new EventPublish("topic", JsonOf(5 << 20)), "payload"),
        (new RunStart("w", "a\0b", default, []), "id"),
        (new Transaction([], [new KvRead("k")], [new KvPut("k", null, null, Json("{"))]), "value"),
    ];

    internal static bool IsSupported(Type command) => !Unsupported.Any(command.IsAssignableTo);

    [Fact]
    public void EveryCommand_DeclaresWhatItTouches_OrIsListedAndRejected()
    {
        var log = new MemberLog();

        var rejected = Samples.TypesOf<Command>().Where(type =>
            log.Apply(A, (Command)Samples.Make(type, "sample")) is ConsortiumResult.Rejected { Kind: RejectionKind.Unsupported }).ToList();

        Assert.Equal(Samples.TypesOf<Command>().Where(type => !IsSupported(type)), rejected);
    }

    [Fact]
    public void UnsupportedCommand_InABatchOrAMotion_IsRejected()
    {
        var (log, refound) = (new MemberLog(), new ClusterRefound(new ClusterId("other"), []));

        var results = log.Apply<CommandResult.Batched>(A, new Batch([refound, new SessionOpen(1000, null), new KvPut("k", null, null, Json("1"))])).Results;

        AssertRejected(RejectionKind.Unsupported, results[0]);
        AssertRejected(RejectionKind.Invalid, results[1]);
        Assert.IsType<CommandResult.KvWritten>(results[2]);
        AssertRejected(RejectionKind.Unsupported, log.Apply(A, MotionPropose.Of(refound, Hour)));
        AssertRejected(RejectionKind.Unsupported, log.Apply(A, new AccessPut(AccessKind.Password, "x", ["x", "hash"], null)));
    }

    [Fact]
    public void CommandBeyondTheLimitsOfTheApi_IsRejectedWithItsField()
    {
        var log = new MemberLog();

        Assert.All(Invalid, each => Assert.Equal(each.Field, AssertRejected(RejectionKind.Invalid, log.Apply(A, each.Command)).Subject));
    }

    [Fact]
    public void CommandOfANonMember_IsRejected() =>
        AssertRejected(RejectionKind.NotAMember, new MemberLog().Apply("stranger", new KvPut("k", null, null, Json("1"))));

    [Fact]
    public void UndecodableCommand_HasAResultWithoutText() =>
        Assert.Equal(new CommandResult.Malformed(""), new MemberLog().Append(A, EntryKind.Command, new byte[] { 0, 1, 2 }));

    [Fact]
    public void ShortCommandsWithLongResults_ExhaustOnlyTheSignersBudget()
    {
        var log = new MemberLog();
        log.Apply(A, new KvPut("k", null, null, JsonOf(1 << 20)));
        var hold = log.Apply<CommandResult.LockGranted>(D, new LockAcquire("l", "o", LockMode.Exclusive, Hour, 0, null)).Hold;
        Command[] reads = [.. Enumerable.Repeat(new KvRead("k"), 1000)];

        log.Apply<CommandResult.WorkExceeded>(D, new Transaction([], reads, []));
        var results = log.Apply<CommandResult.Batched>(D, new Batch(reads[..32])).Results;

        Assert.InRange(results.Count(result => result is CommandResult.KvFound), 16, 31);
        AssertRejected(RejectionKind.LimitReached, log.Apply(D, new KvRead("k")));
        log.Apply<CommandResult.LockRenewed>(D, new LockRenew("l", "o", hold.Token, null));
        log.Apply<CommandResult.KvFound>(A, new KvRead("k"));
        log.Pass(100);
        log.Apply<CommandResult.KvFound>(D, new KvRead("k"));
    }
}
