using System.Text;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.Tests.Consortium;

namespace Quorate.Core.Tests.StateMachine;

public sealed class WorkLimitTests
{
    private const int MiB = 1 << 20;

    private static readonly byte[] Large = MemberLog.JsonOf(MiB);
    private static readonly byte[] One = "1"u8.ToArray();
    private static readonly KvPut Marker = new("marker", null, null, One);
    private static readonly CommandResult.WorkExceeded Exceeded = new(32 * MiB);

    private static readonly Dictionary<string, Command> Excessive = new()
    {
        ["conditions"] = new Transaction(Repeat(new KvValueCondition("large", Equal: false, One), 8), [Marker], []),
        ["reads"] = new Transaction([], [Marker, .. Repeat(new KvRead("large"), 33)], []),
        ["reads of else"] = new Transaction([], [Marker], Repeat(new KvRead("large"), 33)),
        ["reads of its own write"] = new Transaction([], [Marker, Put("new"), .. Repeat(new KvRead("new"), 33)], []),
        ["batched reads"] = BatchOf(new KvRead("large"), 33),
        ["stale puts"] = BatchOf(new KvPut("large", null, 0, One), 33),
        ["stale deletes"] = BatchOf(new KvDelete("large", 1), 33),
        ["stale documents"] = BatchOf(new DocumentPut("c", "large", DocumentTable.Absent, "eu", One), 33),
        ["dequeues"] = BatchOf(new QueueDequeue("q", "c", 4, null, 0), 9),
        ["forwarded copies"] = new EventPublish("fan", Large),
        ["forwarded operations"] = BatchOf(new EventPublish("fan", One), 999),
    };

    public static TheoryData<string> Cases => [.. Excessive.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Command_BeyondTheLimit_IsRefusedAndChangesNothing(string name)
    {
        var replica = Filled(FormatTable.Newest);

        Assert.Equal(Exceeded, replica.Apply(Excessive[name], key: "retry"));

        Assert.Null(replica.State.Kv.Get(Marker.Key));
        Assert.Equal(0, replica.State.Queues.Get("q")!.InFlight);
        Assert.Equal(0, replica.State.Events.LastSequence);
        Assert.Equal(Exceeded, replica.State.Retries.Get("retry")!.Result);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Command_InFormat11_IsKeptOutOfTheLogButReplays(string name)
    {
        var replica = Filled(11);
        Assert.Equal(Exceeded, replica.State.WouldRefuseWork(Excessive[name], null, "retry"));

        Assert.IsNotType<CommandResult.WorkExceeded>(replica.Apply(Excessive[name], key: "retry"));

        Assert.Null(replica.State.WouldRefuseWork(Excessive[name], null, "retry"));
    }

    [Fact]
    public void Commands_WithinTheLimit_AreApplied()
    {
        var replica = Filled(FormatTable.Newest);
        var revision = replica.State.Kv.Get("large")!.Revision;
        Command[] commands =
        [
            new Transaction([], Repeat(new KvRead("large"), 32), Repeat(new KvRead("large"), 32)),
            new Transaction(Repeat(new KvValueCondition("large", Equal: false, One), 7), [], []),
            new Batch([Put("other"), .. Repeat(new KvRead("marker"), 999)]),
            new Batch(Repeat(new KvPut("large", null, revision, One), 1000)),
            new Batch(Repeat(new QueueDequeue("q", "c", 1, null, 0), 31)),
            new Batch(Repeat(new QueueDequeue("q", "c", 1000, null, 0), 1000)),
        ];

        Assert.All(commands, command => Assert.IsNotType<CommandResult.WorkExceeded>(replica.Apply(command)));
    }

    [Fact]
    public void Batch_ThatReturnsAndReceivesOneMessageRepeatedly_CountsEachDelivery()
    {
        var replica = Filled(FormatTable.Newest);
        replica.Apply(new QueueConfigure("empty", QueueSettings.Default));
        Command[] round = [new QueueDequeue("empty", "c", 1, null, 0), new QueueNack("empty", [new Receipt(1, 2)], 0)];

        var result = replica.Apply(new Batch([Enqueue("empty"), .. Repeat(round, 40).SelectMany(each => each)]));

        Assert.Equal(Exceeded, result);
    }

    [Fact]
    public void Value_LargerThanTheLimit_CanBeRead()
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(FormatTable.Newest));
        replica.Apply(new KvPut("huge", null, null, new byte[33 * MiB]));

        Assert.IsType<CommandResult.TransactionDone>(replica.Apply(new Transaction([], [new KvRead("huge")], [])));
    }

    [Theory]
    [InlineData("conditions")]
    [InlineData("reads")]
    [InlineData("batched reads")]
    [InlineData("stale puts")]
    public void Member_GetsTheSameRefusal(string name)
    {
        var log = new MemberLog();
        log.Apply(MemberLog.A, Put("large"));

        Assert.Equal(Exceeded, log.Apply(MemberLog.A, Excessive[name]));
    }

    [Fact]
    public void Member_InFormat11_GetsTheRefusalOfThatFormat()
    {
        var log = new MemberLog(11, 64 * MiB, []);
        log.Apply(MemberLog.A, Put("large"));

        var rejected = MemberLog.AssertRejected(RejectionKind.Invalid, log.Apply(MemberLog.A, Excessive["reads"]));

        Assert.Equal("operations", rejected.Subject);
        Assert.IsType<CommandResult.Batched>(log.Apply(MemberLog.A, Excessive["batched reads"]));
    }

    [Fact]
    public void Comparison_WithAShortValue_DoesNotCopyTheLongOne()
    {
        var members = Enumerable.Range(0, 70_000).Select(i => $"\"k{i}\":1");
        var json = Encoding.UTF8.GetBytes($"{{{string.Join(',', members)}}}");
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.False(JsonValues.Equal(json, "{\"k0\":1}"u8));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, json.Length / 10);
    }

    [Fact]
    public void RememberedResult_CountsItsValuesWithoutCopyingThem()
    {
        var result = new CommandResult.KvFound(new KvItem("k", Large, 1, 1, 1, default, null));
        var writer = new ByteWriter { IsMeasuring = true };

        Assert.Equal(Replica.Bytes(result).Length, ResultCodec.Measure(writer, result));
        Assert.InRange(writer.Length, 0, 100);
    }

    private static T[] Repeat<T>(T item, int count) => [.. Enumerable.Repeat(item, count)];

    private static Batch BatchOf(Command command, int count) => new([Marker, .. Repeat(command, count)]);

    private static KvPut Put(string key) => new(key, null, null, Large);

    private static QueueEnqueue Enqueue(string queue) => new(queue, [new NewMessage(Large, 0, 0, null, [])]);

    private static Replica Filled(int format)
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(format));
        replica.Apply(Put("large"));
        replica.Apply(new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        replica.Apply(new DocumentPut("c", "large", null, "eu", Large));
        replica.Apply(new QueueConfigure("q", QueueSettings.Default));
        replica.Apply(new Batch(Repeat(Enqueue("q"), 34)));
        var rules = Enumerable.Range(0, 40).Select(i => new RoutingRule("fan", RoutingAction.Forward, $"copy{i}"));
        replica.Apply(new EventRoute([.. rules], null));
        return replica;
    }
}
