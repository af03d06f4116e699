using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Tests.Receipts;

public sealed class ResultLeafTests
{
    /// <summary>Members that encode a leaf differently compute different roots, and stop.</summary>
    [Fact]
    public void Encodings_NeverChange()
    {
        Assert.Equal($"01ac0205016d{Hash.Of("c"u8)}010101", Convert.ToHexStringLower(ResultLeaf.OfCommand(300, 5, "m", "c"u8, new CommandResult.Done())));
        Assert.Equal("02ac020507010101", Convert.ToHexStringLower(ResultLeaf.OfWaitEnd(300, 5, 7, new CommandResult.Done())));
        Assert.Equal($"03ac020509{Hash.Of("s"u8)}", Convert.ToHexStringLower(ResultLeaf.OfState(300, 5, 9, Hash.Of("s"u8).ToArray())));
    }

    [Fact]
    public void IdOf_NamesTheEntryAndTheWait()
    {
        Assert.Equal((300, null), ResultLeaf.IdOf(ResultLeaf.OfCommand(300, 5, "m", "c"u8, new CommandResult.Done())));
        Assert.Equal((long.MaxValue, long.MaxValue), ResultLeaf.IdOf(ResultLeaf.OfWaitEnd(long.MaxValue, -1, long.MaxValue, new CommandResult.Done())));
        Assert.Null(ResultLeaf.IdOf(ResultLeaf.OfState(300, 5, 9, new byte[32])));
    }

    [Fact]
    public void Leaves_ContainNoMessages()
    {
        Assert.Equal(LeavesWith("one wording"), LeavesWith("another"));

        static byte[][] LeavesWith(string message)
        {
            CommandResult malformed = new CommandResult.Malformed(message);
            CommandResult[] results =
            [
                malformed, new WorkflowResult.Invalid("steps", message), new WorkflowResult.Conflict(message), new CommandResult.Batched([malformed]),
                new CommandResult.TransactionDone(1, true, [malformed]),
                new ConsortiumResult.Voted(1, MotionStatus.Failed, new CommandResult.TransactionRefused(true, 0, malformed)),
            ];
            return Array.ConvertAll(results, result => ResultLeaf.OfCommand(1, 1, "m", "c"u8, result));
        }
    }

    [Fact]
    public void LongResult_IsBoundByItsDigest()
    {
        var (leaf, other) = (LeafOf(LeafOutcome.MaxBytes), LeafOf(LeafOutcome.MaxBytes + 1));

        Assert.InRange(leaf.Length, 0, 100);
        Assert.NotEqual(leaf, other);
        Assert.Null(Assert.IsType<CommandLeaf>(ResultLeaf.Decode(leaf)).Outcome.Result);
        Assert.IsType<CommandResult.KvFound>(Assert.IsType<CommandLeaf>(ResultLeaf.Decode(LeafOf(1000))).Outcome.Result);

        static byte[] LeafOf(int length) =>
            ResultLeaf.OfCommand(1, 1, "m", "c"u8, new CommandResult.KvFound(new KvItem("k", new byte[length], 1, 1, 1, default, null)));
    }
}
