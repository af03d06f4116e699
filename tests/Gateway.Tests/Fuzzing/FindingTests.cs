using System.Text;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Fuzz;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Tests.Fuzzing;

/// <summary>Inputs that once escaped a parser as an unexpected exception, or exceeded its memory bound. Each must be rejected with a typed error.</summary>
public sealed class FindingTests
{
    [Fact]
    public void JsonBody_WithALongNameOverALongList_IsRejectedInLinearMemory() => AssertRejected(
        "key-body", Encoding.UTF8.GetBytes($$"""{"{{new string('n', 20_000)}}":[{{string.Join(',', new int[10_000])}}],"value":1,"value":2}"""));

    [Theory]
    [InlineData("key-body", """{"v\udc00":1}""")]
    [InlineData("enqueue-body", """{"messages":[{"body":1,"\udc00ty":3}]}""")]
    [InlineData("batch-body", """{"operations\udc00p":[]}""")]
    [InlineData("transaction-body", """{"c\udc00":[]}""")]
    [InlineData("document-body", """{"v\udc00":1}""")]
    [InlineData("conflict-body", """{"st\udc00":"lww"}""")]
    public void JsonBody_WithHalfASurrogatePairInAName_IsRejected(string name, string body) => AssertRejected(name, Encoding.UTF8.GetBytes(body));

    [Fact]
    public void LogSegment_ThatPutsThePreviousEndInsideAHeader_IsCorrupt()
    {
        var first = new SegmentHeader(GroupId.Default, new("n1"), 1, 7, PreviousEnd: 0, 1, default, new(default, NodeId.None, default), null, 0);

        AssertRejected("segments", Parts.Join([Part(first), Part(first with { Sequence = 2, PreviousEnd = 16 })]));

        static byte[] Part(SegmentHeader header) => [0, .. header.Encode().AsSpan(16, header.Encode()[8])];
    }

    [Theory]
    [InlineData("640101")]
    [InlineData("6601610162")]
    public void SnapshotRecord_AboutAMissingSessionOrUpload_IsCorrupt(string record)
    {
        byte[][] empty = [.. new ClusterState().Freeze().Records().Select(each => each.ToArray())];

        AssertRejected("snapshot-records", Parts.Join([empty[0], Convert.FromHexString(record), empty[^1]]));
    }

    [Fact]
    public void Sequencer_WithAWriterListedTwice_IsCorrupt()
    {
        var sequencer = new Sequencer();
        sequencer.Take(new(new(1, "a", 6, 0), 1, default, default, 0, 0, false, 0, true, new byte[1]), []);
        sequencer.Take(new(new(long.MaxValue, "b", 6, 0), 1, default, default, 0, 0, false, 0, true, new byte[1]), []);
        var bytes = sequencer.Encode();
        BitConverter.GetBytes(1L).CopyTo(bytes, bytes.AsSpan().IndexOf(BitConverter.GetBytes(long.MaxValue)));

        AssertRejected("sequencer", bytes);
    }

    private static void AssertRejected(string name, byte[] input)
    {
        var parser = Parser.All.Single(each => each.Name == name);
        parser.WarmUp();
        Assert.False(parser.Check(input));
    }
}
