using System.Text;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.Tests.StateMachine;

public sealed class JsonByValueTests
{
    private static readonly byte[] Written = Utf8("""{"b":1, "a":"x"}""");
    private static readonly byte[] Reformatted = Utf8("""{ "a": "\u0078", "b": 1.0 }""");

    private readonly Replica _replica = new();

    [Theory]
    [InlineData("""{"a":{"y":[1,{"q":1,"p":2}],"x":null},"b":"é"}""", """ { "\u0062":"\u00e9", "a":{"x":null,"y":[1.0,{"p":2,"q":1}]} } """, true)]
    [InlineData("[100,0.05,0,-12.5]", "[1e+2,5E-2,-0.0e7,-1250e-2]", true)]
    [InlineData("9007199254740993", "9007199254740992", false)]
    [InlineData("1", "10", false)]
    [InlineData("1.01", "1.1", false)]
    [InlineData("1", "-1", false)]
    [InlineData("1", "\"1\"", false)]
    [InlineData("1e99999999999", "1e99999999998", false)]
    [InlineData("true", "false", false)]
    [InlineData("[1,2]", "[2,1]", false)]
    [InlineData("[[1],2]", "[[1,2]]", false)]
    [InlineData("""{"a":1,"b":2}""", """{"a":2,"b":1}""", false)]
    [InlineData("""{"a":1,"a":2}""", """{"a":2,"a":1}""", false)]
    [InlineData("""{"a":null}""", "{}", false)]
    [InlineData("1 2", "1", false)]
    [InlineData("", " ", false)]
    [InlineData("\"\\ud800\"", "\"\\ud801\"", false)]
    public void Equal_ComparesValues(string left, string right, bool expected) => Assert.Equal(expected, JsonValues.Equal(Utf8(left), Utf8(right)));

    [Theory]
    [InlineData(6, false)]
    [InlineData(7, true)]
    public void Condition_IgnoresMemberOrderAndNumberNotation_FromFormat7(int format, bool holds)
    {
        _replica.Apply(new FormatRaise(format));
        _replica.Apply(Put(Written));

        Assert.Equal((holds, !holds), (Holds(equal: true), Holds(equal: false)));

        bool Holds(bool equal) =>
            Assert.IsType<CommandResult.TransactionDone>(_replica.Apply(new Transaction([new KvValueCondition("k", equal, Reformatted)], [], []))).Succeeded;
    }

    [Fact]
    public void Retry_OfAnyCommandWithAnEqualValue_GetsTheFirstResult()
    {
        _replica.Apply(new FormatRaise(FormatTable.Newest));
        Func<byte[], Command>[] commands =
        [
            Put,
            value => new Batch([Put(value)]),
            value => new Transaction([new KvValueCondition("k", true, value)], [Put(value)], []),
            value => new CachePut("k", null, value),
            value => new DocumentPut("c", "k", null, "eu", value),
            value => new EventPublish("t", value),
            value => new ElectionCampaign("e", "me", value, 1000, null),
            value => new QueueEnqueue("q", [new NewMessage(value, 0, 0, null, [])]),
            value => new RunStart("w", "r", value, []),
            value => new RunSignal("w", "r", "s", value),
            value => new TaskComplete("q", 1, value),
            value => new ProposalOpen("a", "s", value, CommandCodec.Body(new Transaction([], [Put(value)], [])), ["b"], 1, 1000, false),
        ];

        Assert.All(commands, (make, index) =>
        {
            var first = Replica.Bytes(_replica.Apply(make(Written), key: $"{index}"));
            Assert.Equal(first, Replica.Bytes(_replica.Apply(make(Reformatted), key: $"{index}")));
            Assert.IsType<CommandResult.IdempotencyKeyReused>(_replica.Apply(make(Utf8("""{"b":2,"a":"x"}""")), key: $"{index}"));
        });
    }

    [Fact]
    public void Retry_OfAWriteFromBeforeFormat7_GetsTheFirstResult()
    {
        _replica.Apply(new FormatRaise(6));
        var first = Replica.Bytes(_replica.Apply(Put(Written), key: "once"));
        Assert.IsType<CommandResult.IdempotencyKeyReused>(_replica.Apply(Put(Reformatted), key: "once"));

        _replica.Apply(new FormatRaise(7));

        Assert.Equal(first, Replica.Bytes(_replica.Apply(Put(Written), key: "once")));
    }

    private static KvPut Put(byte[] value) => new("k", null, null, value);

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
