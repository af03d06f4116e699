using Quorate.Core.Clocks;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Markers;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.Tests.Consortium;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>
/// An idempotency key, a transfer id and a deduplication id last for their stated time, under any load.
/// </summary>
public sealed class UsedIdTests
{
    private const long Quota = 200_000;

    private static readonly KvPut Put = new("k", null, null, "1"u8.ToArray());
    private static readonly GatewayMemo Memo = new(default, default);

    private Replica _replica = new();

    [Theory]
    [InlineData(11, 2)]
    [InlineData(12, 1)]
    public void Retry_AfterLargeResultsEvictedItsOwn_IsNotAppliedAgain(int format, long version)
    {
        _replica.Apply(new FormatRaise(format));
        _replica.Apply(Put, key: "first");
        var large = new GatewayMemo(default, new byte[1_000_000]);
        for (var i = 0; i < 72; i++)
        {
            _replica.Apply(large, key: $"large{i}");
        }

        _replica.Advance(10 * RetryTable.GuaranteedMs);
        _replica = _replica.Restarted();

        Assert.Equal(version == 1, _replica.Apply(Put, key: "first") is CommandResult.ResultUnavailable);
        Assert.IsType<CommandResult.IdempotencyKeyReused>(_replica.Apply(Memo, key: "first"));
        Assert.Equal(version, _replica.State.Kv.Get("k")!.Version);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(72)]
    public void Retry_WithAnotherCommand_IsRecognizedByItsRequest_AlsoAfterAnEviction(int largeResults)
    {
        _replica.Apply(new FormatRaise(12));
        Send(Put, "first", digest: 1);
        _replica.Apply(Put, key: "without digest");
        for (var i = 0; i < largeResults; i++)
        {
            _replica.Apply(new GatewayMemo(default, new byte[1_000_000]), key: $"large{i}");
        }

        _replica = _replica.Restarted();

        Assert.IsType<CommandResult.ResultUnavailable>(Send(Memo, "first", digest: 1));
        Assert.IsType<CommandResult.IdempotencyKeyReused>(Send(Memo, "first", digest: 2));
        Assert.IsNotType<CommandResult.IdempotencyKeyReused>(Send(Put, "without digest", digest: 3));
        Assert.Equal(2, _replica.State.Kv.Get("k")!.Version);

        CommandResult Send(Command command, string key, long digest)
        {
            var envelope = new CommandEnvelope(default, command, IdempotencyKey: key) { RequestDigest = digest };
            return _replica.Append(Core.Raft.EntryKind.Command, CommandCodec.Encode(envelope));
        }
    }

    [Fact]
    public void FullTable_RefusesNewKeys_UntilTheOldestHaveHadTheirTime()
    {
        Start();
        var (count, full) = Fill(i => _replica.Apply(Memo, key: $"{i}"));
        Assert.InRange(full.RetryAfterMs, RetryTable.GuaranteedMs - 1000, RetryTable.GuaranteedMs + 1000);
        Assert.IsType<CommandResult.KvWritten>(_replica.Apply(Put));

        _replica.Advance(RetryTable.GuaranteedMs - 1000);
        var restarted = _replica.Restarted();
        Assert.Equal(_replica.State.Freeze().Hash(), restarted.State.Freeze().Hash());
        Assert.IsType<CommandResult.DeduplicationFull>(restarted.Apply(Put, key: "new"));
        Assert.All(Enumerable.Range(0, count), i => Assert.True(restarted.State.Retries.Knows($"{i}")));

        restarted.Advance(2000);
        Assert.IsType<CommandResult.KvWritten>(restarted.Apply(Put, key: "new"));
        Assert.False(restarted.State.Retries.Knows("0"));
    }

    [Fact]
    public void FullTable_StillTakesTheReleaseOfALock()
    {
        Start();
        var acquire = new LockAcquire("l", "a", LockMode.Exclusive, 600_000, 0, null);
        var held = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(acquire));
        Fill(i => _replica.Apply(Memo, key: $"{i}"));

        var released = _replica.Apply(new LockRelease("l", "a", held.Hold.Token), key: "release");

        Assert.IsNotType<CommandResult.DeduplicationFull>(released);
        Assert.IsType<CommandResult.LockGranted>(_replica.Apply(acquire with { Owner = "b" }));
    }

    [Fact]
    public void WaitingRequest_KeepsItsResult_AndItsKeyOutlastsTwiceItsWait()
    {
        const long WaitMs = 600_000;
        Start();
        var acquire = new LockAcquire("l", "b", LockMode.Exclusive, 10 * WaitMs, WaitMs, null);
        var held = Assert.IsType<CommandResult.LockGranted>(_replica.Apply(acquire with { Owner = "a" }));
        var queued = Assert.IsType<CommandResult.LockQueued>(_replica.Apply(acquire, key: "wait"));
        Fill(i => _replica.Apply(Memo, key: $"a{i}"));
        Assert.Equal(queued, _replica.Apply(acquire, key: "wait"));

        _replica.Apply(new LockRelease("l", "a", held.Hold.Token));
        for (var round = 0; round < 2; round++)
        {
            _replica.Advance(WaitMs);
            Fill(i => _replica.Apply(Memo, key: $"{round}/{i}"));
        }

        Assert.IsType<CommandResult.ResultUnavailable>(_replica.Apply(acquire, key: "wait"));
    }

    [Fact]
    public void EvictedTransfer_IsNotAppliedAgainForSevenDays_AndFullIdsLeaveRoomForOtherWrites()
    {
        Start();
        _replica.Apply(new LedgerAccountPut("bank", IsIssuer: true, null));
        _replica.Apply(new LedgerAccountPut("a", IsIssuer: false, null));
        var (count, _) = Fill(i => _replica.Apply(new LedgerLink([Transfer($"{i}"), Transfer($"{i}b")])));
        _replica.Advance(LedgerJournal.KeptMs - 10_000);
        _replica = _replica.Restarted();

        Assert.Null(_replica.State.Ledger.GetTransfer("0"));
        Assert.IsType<LedgerResult.AlreadyApplied>(_replica.Apply(Transfer("0")));
        Assert.IsType<LedgerResult.IdReused>(_replica.Apply(Transfer("0") with { Amount = 2 }));
        var purchase = new Transaction([], [Put, Transfer("new")], []);
        var refused = Assert.IsType<CommandResult.TransactionRefused>(_replica.Apply(purchase, key: "purchase"));
        Assert.IsType<CommandResult.DeduplicationFull>(refused.Refusal);
        Assert.IsType<CommandResult.KvWritten>(_replica.Apply(Put));
        Assert.Equal(2 * count, _replica.State.Ledger.Get("a")!.Balance);

        _replica.Advance(20_000);
        Assert.IsType<CommandResult.TransactionDone>(_replica.Apply(purchase, key: "purchase"));
    }

    [Fact]
    public void Member_ThatFillsItsTables_LosesNoId_AndBlocksNoOtherMember()
    {
        var log = new MemberLog(FormatTable.Newest, 1 << 20, []);
        log.Decide(new LedgerAccountPut("bank", true, null));
        foreach (var member in (string[])[MemberLog.A, MemberLog.D])
        {
            log.Apply(member, new LedgerAccountPut(member, null, null));
            log.Propose(new LedgerTransfer($"to-{member}", "bank", member, 100_000, null, null), "a", "b", "c");
        }

        var payment = new LedgerTransfer("0", MemberLog.D, "bank", 1, null, null);
        Fill(i => log.Apply(MemberLog.D, payment with { Id = $"{i}" }));
        Fill(i => log.Apply(MemberLog.D, Memo, key: $"{i}"));

        var balance = log.State.Ledger.Get(MemberLog.D)!.Balance;
        Assert.IsNotType<CommandResult.DeduplicationFull>(log.Apply(MemberLog.D, payment));
        Assert.Equal(balance, log.State.Ledger.Get(MemberLog.D)!.Balance);
        Assert.IsType<CommandResult.ResultUnavailable>(log.Apply(MemberLog.D, Memo, key: "0"));
        Assert.IsType<LedgerResult.Transferred>(
            log.Apply(MemberLog.A, payment with { Id = "a", From = MemberLog.A }, key: "0"));
        Assert.Equal(log.State.Freeze().Hash(), log.Restored().Freeze().Hash());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Queue_WithAllItsDeduplicationIds_RefusesNewOnes()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new QueueConfigure("q", QueueSettings.Default));
        var queue = _replica.State.Queues.Get("q")!;
        for (var i = 0; i < MessageQueue.MaxDedupIds; i++)
        {
            queue.Restore(new DedupEntry($"{i:D7}", i, _replica.State.Lease.AddMs(1000 + i)));
        }

        Assert.IsType<CommandResult.DeduplicationFull>(_replica.Apply(Enqueue("new")));
        Assert.True(Assert.IsType<QueueResult.Enqueued>(_replica.Apply(Enqueue("0000000"))).Messages[0].Duplicate);
        _replica.Advance(1010);
        Assert.False(Assert.IsType<QueueResult.Enqueued>(_replica.Apply(Enqueue("new"))).Messages[0].Duplicate);

        static QueueEnqueue Enqueue(string id) => new("q", [new NewMessage("1"u8.ToArray(), 0, 0, id, [])]);
    }

    [Fact]
    public void MarkerSet_FindsExactlyItsMarkers_WhileItGrowsAndShrinks()
    {
        var markers = Enumerable.Range(0, 100 * MarkerSet.PageSize).Select(i => Marker.Of($"{i}", (uint)i)).ToList();
        var set = new MarkerSet();
        markers.ForEach(marker => set.Add(marker, default(LeaseTime)));
        while (set.Count > 0)
        {
            for (var i = 0; i < 20; i++)
            {
                set.RemoveOldestPage();
            }

            var expected = markers.Skip(markers.Count - set.Count).Select(marker => (Marker?)marker);
            Assert.True(expected.SequenceEqual(markers.Select(set.Find).Where(found => found is not null)));
        }
    }

    private static LedgerTransfer Transfer(string id) => new(id, "bank", "a", 1, null, null);

    /// <returns>The number of writes that were accepted, and the refusal of the next.</returns>
    private static (int Count, CommandResult.DeduplicationFull Full) Fill(Func<int, CommandResult> write)
    {
        for (var i = 0; i < 20_000; i++)
        {
            if (write(i) is CommandResult.DeduplicationFull full)
            {
                return (i, full);
            }
        }

        throw new InvalidOperationException("The table never became full.");
    }

    private void Start()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new QuotaSet(Quota));
    }
}
