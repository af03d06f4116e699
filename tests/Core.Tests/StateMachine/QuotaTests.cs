using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A state that has reached its quota refuses what grows, and nothing else.</summary>
public sealed class QuotaTests
{
    private const int Quota = 1_000_000;
    private const int Large = 50_000;

    private readonly Replica _replica = new();

    private ClusterState State => _replica.State;

    [Fact]
    public void Put_BeyondTheQuota_IsRefusedAndChangesNothing()
    {
        var keys = Fill();

        var refused = Assert.IsType<CommandResult.QuotaExceeded>(Put("more"));

        Assert.Equal((State.Bytes, (long)Quota), (refused.Bytes, refused.Quota));
        Assert.Null(State.Kv.Get("more"));
        Assert.Equal(keys, State.Kv.Count);
        Assert.InRange(State.Bytes, Quota - (2 * Large), Quota);
    }

    [Theory]
    [InlineData(11, 200)]
    [InlineData(12, 118)]
    public void Queues_CountTheirUpkeep_FromFormat12(int format, int admitted)
    {
        _replica.Apply(new FormatRaise(format));
        _replica.Apply(new QuotaSet(Quota));
        var empty = State.Bytes;

        var results = Enumerable.Range(100, 200).Select(i => _replica.Apply(new QueueConfigure($"q{i}", QueueSettings.Default))).ToList();

        Assert.Equal((admitted, 200 - admitted), (State.Queues.Count, results.OfType<CommandResult.QuotaExceeded>().Count()));
        _replica.Apply(new QueueEnqueue("q100", [new NewMessage(new byte[1], 0, 0, null, [])]));
        Assert.Equal(1, State.Queues.Length);
        foreach (var name in State.Queues.Range("").Select(queue => queue.Name).ToList())
        {
            _replica.Apply(new QueueDelete(name));
        }

        Assert.Equal((empty, 0), (State.Bytes, State.Queues.Length));
    }

    [Fact]
    public void Put_WithoutAQuota_IsNeverRefused()
    {
        for (var i = 0; i < 2 * Quota / Large; i++)
        {
            Assert.IsType<CommandResult.KvWritten>(Put($"key{i}"));
        }

        Assert.DoesNotContain(State.Freeze().Records(), record => record.Span[0] == QuotaFormat.QuotaTag);
    }

    [Fact]
    public void Delete_OfOneValue_MakesRoomForAnother()
    {
        Fill();
        Put("more");

        Assert.IsType<CommandResult.KvDeleted>(_replica.Apply(new KvDelete("key0", null)));

        Assert.IsType<CommandResult.KvWritten>(Put("more"));
        Assert.IsType<CommandResult.QuotaExceeded>(Put("yet more"));
    }

    [Fact]
    public void Delete_OfALittle_MakesRoomForAsMuch()
    {
        Fill(last: true);
        Assert.IsType<CommandResult.QuotaExceeded>(_replica.Apply(new KvPut("a", null, null, new byte[1])));

        _replica.Apply(new KvDelete("tiny0", null));

        Assert.IsType<CommandResult.KvWritten>(_replica.Apply(new KvPut("a", null, null, new byte[1])));
    }

    [Fact]
    public void Put_OfAValueOfTheSameSize_GoesThroughHoweverOften()
    {
        Fill();

        for (var i = 0; i < 100; i++)
        {
            Assert.IsType<CommandResult.KvWritten>(Put($"key{i % 10}"));
        }

        Assert.InRange(State.Bytes, 0, Quota + (3 * Large));
    }

    public static TheoryData<string> Growing => ["document", "collection", "message", "queue", "blob", "upload", "transaction", "batch"];

    [Theory]
    [MemberData(nameof(Growing))]
    public void Command_ThatGrows_IsRefused(string kind)
    {
        Prepare();
        Fill(last: true);

        var result = _replica.Apply(kind switch
        {
            "document" => new DocumentPut("docs", "new", null, "", new byte[Large]),
            "collection" => new CollectionCreate("another", ConflictStrategy.Manual),
            "message" => Message(Large),
            "queue" => new QueueConfigure("another", QueueSettings.Default),
            "blob" => new BlobPut("blob", 5, BlobSteps.Digest(1), BlobSteps.Chunks(1, 1), "text/plain"),
            "upload" => new BlobUploadStart("blob", null, "text/plain"),
            "transaction" => new Transaction([], [new KvDelete("small", null), new KvPut("new", null, null, new byte[Large])], []),
            _ => new Batch([new KvPut("new", null, null, new byte[Large])]),
        });

        Assert.IsType<CommandResult.QuotaExceeded>(result is CommandResult.Batched batched ? Assert.Single(batched.Results) : result);
        Assert.NotNull(State.Kv.Get("small"));
    }

    [Fact]
    public void Transaction_ThatDeletesAsMuchAsItAdds_GoesThrough()
    {
        Fill(last: true);

        Assert.IsType<CommandResult.TransactionDone>(_replica.Apply(
            new Transaction([], [new KvDelete("key0", null), new KvPut("new0", null, null, new byte[Large])], [])));
    }

    [Fact]
    public void Command_ThatShrinksOrKeeps_GoesThrough()
    {
        Prepare();
        Fill(last: true);
        var hold = State.Locks.Get("held")!.Holds[0];

        var delivered = Assert.IsType<QueueResult.Delivered>(_replica.Apply(new QueueDequeue("queue", "me", 1, null, 0)));
        Assert.IsType<QueueResult.Settled>(_replica.Apply(new QueueAck("queue", [delivered.Messages[0].Receipt])));
        Assert.IsType<CommandResult.LockRenewed>(_replica.Apply(new LockRenew("held", "me", hold.Token, null)));
        Assert.IsType<CommandResult.LockReleased>(_replica.Apply(new LockRelease("held", "me", hold.Token)));
        Assert.IsType<DocumentResult.Deleted>(_replica.Apply(new DocumentDelete("docs", "old", null, "")));
        Assert.IsType<CommandResult.EventPublished>(_replica.Apply(new EventPublish("topic", new byte[Large])));
        Assert.IsType<CommandResult.CacheWritten>(_replica.Apply(new CachePut("cached", null, new byte[Large])));
        Assert.IsType<QueueResult.Deleted>(_replica.Apply(new QueueDelete("queue")));
    }

    [Fact]
    public void Leases_InAFullState_AreStillGiven()
    {
        Fill(last: true);

        Assert.IsType<CommandResult.SessionOpened>(_replica.Apply(new SessionOpen(1000, null)));
        Assert.IsType<CommandResult.LockGranted>(_replica.Apply(new LockAcquire("lock", "me", LockMode.Exclusive, 1000, 0, null)));
        Assert.IsType<CommandResult.ElectionStanding>(_replica.Apply(new ElectionCampaign("election", "me", "1"u8.ToArray(), 1000, null)));
    }

    [Fact]
    public void Write_RefusedForWantOfRoom_IsAskedAnewUnderItsKey()
    {
        Fill();
        Assert.IsType<CommandResult.QuotaExceeded>(_replica.Apply(new KvPut("more", null, null, new byte[Large]), key: "retry"));
        _replica.Apply(new KvDelete("key0", null));

        Assert.IsType<CommandResult.KvWritten>(_replica.Apply(new KvPut("more", null, null, new byte[Large]), key: "retry"));
    }

    [Fact]
    public void Level_NearFullAndRoomAgain_IsToldOnceEach()
    {
        var told = new List<QuotaLevel>();
        _replica.Apply(new QuotaSet(Quota));
        for (var i = 0; i < 30; i++)
        {
            Put($"key{i}");
            Collect();
        }

        for (var i = 0; i < 30; i++)
        {
            _replica.Apply(new KvDelete($"key{i}", null));
            Collect();
        }

        Assert.Equal([QuotaLevel.Near, QuotaLevel.Full, QuotaLevel.Near, QuotaLevel.Room], told);

        void Collect() => told.AddRange(_replica.Events.OfType<StateEvent.QuotaMoved>().Select(moved => moved.Level));
    }

    [Fact]
    public void Quota_Raised_MakesRoomAtOnce()
    {
        Fill();
        Put("more");
        Assert.Equal(QuotaLevel.Full, State.Quota.Level);

        _replica.Apply(new QuotaSet(2 * Quota));

        Assert.Equal(QuotaLevel.Room, State.Quota.Level);
        Assert.IsType<CommandResult.KvWritten>(Put("more"));
    }

    [Fact]
    public void Answers_OfASession_DoNotOutgrowTheState()
    {
        _replica.Apply(new QuotaSet(Quota));
        var session = Assert.IsType<CommandResult.SessionOpened>(_replica.Apply(new SessionOpen(1000, null))).Session.Id;
        Put("key");

        for (var i = 1; i < 100; i++)
        {
            // Refused with the value that is there, which is kept for a retry.
            _replica.Apply(new KvPut("key", null, Expected: 1, new byte[1]), new SessionSequence(session, i));
        }

        Assert.InRange(State.Bytes, 0, Quota);
        Assert.IsType<CommandResult.KvDeleted>(_replica.Apply(new KvDelete("key", null), new SessionSequence(session, 100)));
    }

    [Fact]
    public void Answers_OfManySmallWrites_GiveWayAndTheirNumbersAreTooOld()
    {
        const int Writes = 1000;
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new QuotaSet(1_000_000));
        var sessions = Enumerable.Range(0, 6).Select(_ => ((CommandResult.SessionOpened)_replica.Apply(new SessionOpen(60_000, null))).Session.Id).ToList();

        foreach (var session in sessions)
        {
            for (var i = 1; i <= Writes; i++)
            {
                Assert.IsAssignableFrom<CounterResult>(_replica.Apply(new CounterAdd("count", 1, null, null, null, null), new SessionSequence(session, i)));
            }
        }

        Assert.InRange(State.Bytes, 0, 800_000);
        var restarted = _replica.Restarted();
        foreach (var replica in (Replica[])[_replica, restarted])
        {
            var before = replica.State.Counters.Get("count");
            Assert.IsType<CommandResult.SequenceTooOld>(replica.Apply(new CounterAdd("count", 1, null, null, null, null), new SessionSequence(sessions[0], 1)));
            Assert.IsAssignableFrom<CounterResult>(replica.Apply(new CounterAdd("count", 1, null, null, null, null), new SessionSequence(sessions[0], Writes)));
            Assert.Equal(before, replica.State.Counters.Get("count"));

            // What makes room, and what prolongs, is always taken.
            Assert.IsType<CommandResult.Batched>(replica.Apply(new Batch([new LockRelease("none", "me", 1)]), new SessionSequence(sessions[0], Writes + 1)));
        }
    }

    [Fact]
    public void Answers_LongOnesOfManySessions_KeepNobodyFromDeleting()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        _replica.Apply(new QuotaSet(Quota));
        Put("key");
        var sessions = Enumerable.Range(0, 20).Select(_ => ((CommandResult.SessionOpened)_replica.Apply(new SessionOpen(60_000, null))).Session.Id).ToList();

        // Refused with the value that is there, which is kept for a retry.
        var results = sessions.Select(session => _replica.Apply(new KvPut("key", null, Expected: 1, new byte[1]), new SessionSequence(session, 1))).ToList();

        Assert.All(results, result => Assert.IsType<CommandResult.KvMismatch>(result));
        Assert.InRange(State.Bytes, 0, Quota);
        Assert.IsType<CommandResult.KvMismatch>(_replica.Apply(new KvPut("key", null, Expected: 1, new byte[1]), new SessionSequence(sessions[0], 1)));
        Assert.IsType<CommandResult.SequenceTooOld>(_replica.Apply(new KvPut("key", null, Expected: 1, new byte[1]), new SessionSequence(sessions[^1], 1)));
        Assert.IsType<CommandResult.TransactionDone>(_replica.Apply(new Transaction([], [new KvDelete("key", null)], []), new SessionSequence(sessions[^1], 2)));
    }

    private CommandResult Put(string key) => _replica.Apply(new KvPut(key, null, null, new byte[Large]));

    private static QueueEnqueue Message(int size) => new("queue", [new NewMessage(new byte[size], 0, 0, null, [])]);

    private void Prepare()
    {
        _replica.Apply(new CollectionCreate("docs", ConflictStrategy.LastWriterWins));
        _replica.Apply(new DocumentPut("docs", "old", null, "", new byte[Large]));
        _replica.Apply(new QueueConfigure("queue", QueueSettings.Default));
        _replica.Apply(Message(5));
        _replica.Apply(new LockAcquire("held", "me", LockMode.Exclusive, 1000, 0, null));
    }

    /// <summary>Sets the quota and writes large values until one is refused.</summary>
    /// <param name="last">Small ones as well.</param>
    private int Fill(bool last = false)
    {
        _replica.Apply(new QuotaSet(Quota));
        _replica.Apply(new KvPut("small", null, null, new byte[1]));
        var count = 0;
        while (Put($"key{count}") is CommandResult.KvWritten)
        {
            Assert.InRange(++count, 1, Quota / Large);
        }

        for (var i = 0; last && i < Quota && _replica.Apply(new KvPut($"tiny{i}", null, null, new byte[1])) is CommandResult.KvWritten; i++)
        {
        }

        return count + 1;
    }
}
