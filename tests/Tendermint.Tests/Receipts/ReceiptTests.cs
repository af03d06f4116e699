using Quorate.Core.StateMachine;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Tests.Receipts;

/// <summary>Members a, b, c and d found the cluster. Block 10 admits e, and block 20 removes a and b. A wait spans the second change.</summary>
public sealed class ReceiptTests
{
    private static readonly Genesis Origin = GenesisOf("trade");
    private static readonly ValidatorSet First = Origin.Validators, Second = SetOf("abcde"), Third = SetOf("cde");
    private static readonly byte[] Acquire = [1, 2, 3];

    private static readonly ReadOnlyMemory<byte>[] Queued =
    [
        ResultLeaf.OfCommand(40, 1000, "a", [9], new CommandResult.KvWritten(40, true)),
        ResultLeaf.OfCommand(41, 1000, "b", Acquire, new CommandResult.LockQueued(41, 1)),
        ResultLeaf.OfState(42, 7, 100, new byte[32]),
    ];

    private static readonly ReadOnlyMemory<byte>[] Ended = [Queued[0], ResultLeaf.OfWaitEnd(90, 2000, 41, new CommandResult.LockWaitCancelled()), Queued[2]];

    private static readonly ValidatorChange[] Changes = [new(Signed(10, First, Second, "abc"), Second), new(Signed(20, Second, Third, "bcde"), Third)];

    private static readonly Receipt Whole = Receipt.Create(Changes, ProofOf(Ended, 1, 30, Third, "cde"), Acquire, ProofOf(Queued, 1, 15, Second, "abce"));

    [Fact]
    public void EndOfAWait_ProvesTheMemberTheCommandAndTheOutcome()
    {
        var proved = Verify(Receipt.Parse(Whole.ToJson()));

        var end = Assert.IsType<WaitEndLeaf>(proved.Leaf);
        Assert.Equal((90, 2000, "b"), (end.Index, end.UnixMs, proved.Request!.Member));
        Assert.IsType<CommandResult.LockWaitCancelled>(end.Outcome.Result);
        Assert.Equal(Acquire, proved.Command!.Value.ToArray());
        Assert.Equal(["c", "d", "e"], proved.Signers.Select(member => member.Name));
    }

    [Theory]
    [InlineData(2, "abcd", 0)]
    [InlineData(10, "abcd", 0)]
    [InlineData(11, "abcde", 1)]
    [InlineData(20, "abcde", 1)]
    [InlineData(21, "cde", 2)]
    public void EachHeight_IsProvedByItsOwnMembersOnly(long height, string members, int changes)
    {
        var receipt = Receipt.Create(Changes, ProofOf(Queued, 2, height, SetOf(members), members));

        Assert.Equal(changes, receipt.Changes.Count);
        Assert.Equal(new StateLeaf(42, 7, 100, default), Verify(receipt).Leaf);
        Assert.All(
            new[] { "abcd", "abcde", "cde" }.Where(other => other != members),
            other => Rejects("No proved change", receipt with { Result = ProofOf(Queued, 2, height, SetOf(other), other) }));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void EveryBit_IsChecked()
    {
        var bytes = Whole.Encode();
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            var altered = bytes.ToArray();
            altered[bit / 8] ^= (byte)(1 << (bit % 8));
            var error = Record.Exception(() => Verify(Receipt.Decode(altered)));
            Assert.True(error is FormatException or InvalidReceiptException, $"Bit {bit}: {error?.ToString() ?? "accepted"}");
        }

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Throws<FormatException>(() => Receipt.Decode(bytes.AsMemory(0, length))));
        Assert.Throws<FormatException>(() => Receipt.Decode((byte[])[.. bytes, 0]));
        Assert.Throws<FormatException>(() => Receipt.Decode((byte[])[0x82, 0, .. bytes[1..]]));
    }

    [Theory]
    [InlineData("ab")]
    [InlineData("aab")]
    [InlineData("abe")]
    [InlineData("")]
    public void WithoutAQuorum_NothingIsProved(string signers)
    {
        Rejects("lacks valid signatures", Receipt.Create([], ProofOf(Queued, 0, 5, First, signers)));
        Rejects("lacks valid signatures", Whole with { Changes = [new(Signed(10, First, Second, signers), Second), Changes[1]] });
    }

    [Fact]
    public void Prevotes_AreNotACommit() =>
        Rejects("lacks valid signatures", Whole with { Changes = [new(Signed(10, First, Second, "abcd", kind: VoteKind.Prevote), Second), Changes[1]] });

    [Fact]
    public void Changes_MustBeCompleteOrderedAndAnnounced()
    {
        Rejects("No proved change", Whole with { Changes = [Changes[1]] });
        Rejects("No proved change", Whole with { Changes = [Changes[0]] });
        Rejects("out of order", Whole with { Changes = [Changes[0], .. Changes] });
        Rejects("out of order", Whole with { Changes = [Changes[0], new(Signed(9, Second, Third, "bcde"), Third)] });
        Rejects("out of order", Whole with { Changes = [.. Changes, new(Signed(30, Third, First, "cde"), First)] });
        Rejects("does not announce", Whole with { Changes = [Changes[0] with { Next = Third }] });
        Rejects("No proved change", Whole with { Changes = [new(Signed(10, Third, Third, "cde"), Third)] });
    }

    [Fact]
    public void GenuineParts_CannotBeRecombined()
    {
        Rejects("waiting request", Whole with { Request = ProofOf(Queued, 0, 15, Second, "abce"), Command = (byte[])[9] });
        Rejects("waiting request", Whole with { Result = ProofOf(Ended, 0, 30, Third, "cde") });
        Rejects("receipt's command", Whole with { Command = (byte[])[9] });
        Rejects("receipt's command", Whole with { Request = null });
        Rejects("not among", Whole with { Result = Whole.Result with { Leaf = Ended[0] } });
        Rejects("not among", Whole with { Request = Whole.Request! with { Header = Whole.Result.Header } });
    }

    [Fact]
    public void AnotherClusterWithTheSameKeys_ProvesNothing() =>
        Assert.Contains("another cluster", Assert.Throws<InvalidReceiptException>(() => Whole.Verify(GenesisOf("staging"), new FakeKey('a'))).Message);

    [Theory]
    [InlineData("""{"version":1}""", "'proof' is missing")]
    [InlineData("""{"version":2,"proof":""}""", "'version' must be 1")]
    [InlineData("""{"version":1,"proof":"*"}""", "'proof' is corrupt")]
    [InlineData("""{"version":1,"proof":"AAAA"}""", "'proof' is corrupt")]
    [InlineData("", "The file is empty")]
    public void InvalidFile_NamesTheField(string json, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => Receipt.Parse(json)).Message);

    private static VerifiedReceipt Verify(Receipt receipt) => receipt.Verify(Origin, new FakeKey('a'));

    private static void Rejects(string cause, Receipt receipt) => Assert.Contains(cause, Assert.Throws<InvalidReceiptException>(() => Verify(receipt)).Message);

    private static Genesis GenesisOf(string name) => new(name, 0, "abcd".Select(it => new GenesisMember($"{it}", "org", PeerIdText.Of(new FakeKey(it).Key))));

    private static ValidatorSet SetOf(string names) => new(names.Select(name => new Validator($"{name}", new FakeKey(name).Key, 1)));

    private static ResultProof ProofOf(ReadOnlyMemory<byte>[] leaves, int position, long height, ValidatorSet members, string signers) =>
        ResultProof.Create(leaves, position, Signed(height, members, members, signers, Merkle.Root([.. leaves.Select(leaf => Merkle.Leaf(leaf.Span))])));

    private static SignedHeader Signed(
        long height, ValidatorSet members, ValidatorSet next, string signers, Hash results = default, VoteKind kind = VoteKind.Precommit)
    {
        var header = new Header(Origin.Hash, height, Hash.Of("previous"u8), Hash.Of("records"u8), results, members.Hash, next.Hash);
        var votes = signers.Select(name => new FakeKey(name)).Select(key => new Vote(kind, height, 0, header.ComputeHash(), key.Key).Sign(Origin.Hash, key));
        return new(header, new QuorumCertificate(kind, height, 0, header.ComputeHash(), [.. votes.Select(it => new VoteSignature(it.Signer, it.Signature))]));
    }

    /// <summary>A signature is the hash of the public key and the message.</summary>
    private sealed class FakeKey(char name) : ISigner, IVerifier
    {
        public PublicKey Key { get; } = new(Hash.Of([(byte)name]).ToArray());

        public byte[] Sign(ReadOnlySpan<byte> message) => Hash.Of([.. Key.ToArray(), .. message]).ToArray();

        public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            signature.SequenceEqual(Hash.Of([.. key.ToArray(), .. message]).ToArray());
    }
}
