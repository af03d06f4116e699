using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests;

/// <summary>Nodes with equal weights on a network without latency or loss, for tests that control each step.</summary>
internal sealed class Harness
{
    public static readonly Hash Cluster = Hash.Of("test"u8);

    public Harness(int size = 4)
    {
        Signers = [.. Enumerable.Range(0, size).Select(number => new FakeSigner(number))];
        Members = new ValidatorSet(Signers.Select((signer, i) => new Validator($"m{i}", signer.Key, 1)));
        Genesis = ChainState.Genesis(Cluster, Members);
        Verifiers = [.. Signers.Select(_ => new FakeVerifier())];
        Blocks = [.. Signers.Select(_ => new List<CertifiedBlock>())];
        Nodes = [.. Signers.Select((_, i) => Create(i))];
    }

    public FakeSigner[] Signers { get; }

    public FakeVerifier[] Verifiers { get; }

    public TendermintNode[] Nodes { get; }

    public List<CertifiedBlock>[] Blocks { get; }

    public ChainState Genesis { get; }

    /// <summary>What every node's state reports as the members after it executes a block.</summary>
    public ValidatorSet Members { get; set; }

    public List<(int From, int To, IMessage Message)> Delivered { get; } = [];

    public Func<int, int, IMessage, bool> Drops { get; set; } = (_, _, _) => false;

    public long Now { get; private set; }

    public static IEnumerable<IMessage> MessagesOf(Ready ready) => ready.SendAtOnce.Concat(ready.SendAfterSave).Select(each => each.Message);

    /// <summary>A node at the first height that is connected to all other keys.</summary>
    public TendermintNode Create(int index, SigningState? saved = null, TendermintConfig? config = null)
    {
        var node = new TendermintNode(config ?? new(), Genesis, saved, Signers[index], Verifiers[index], Now);
        Array.ForEach([.. Signers.Where(signer => signer != Signers[index]).Select(signer => signer.Key)], node.Connected);
        return node;
    }

    public Vote VoteOf(int signer, VoteKind kind, Block? block, int round = 0, long height = 1) =>
        new Vote(kind, height, round, block?.Hash ?? default, Signers[signer].Key).Sign(Cluster, Signers[signer]);

    public SignedRecord RecordOf(int signer, long sequence, int bytes = 1) => SignedRecord.Sign(Cluster, sequence, new byte[bytes], Signers[signer]);

    public Block BlockOf(long sequence) => Block.Create(Genesis, [RecordOf(0, sequence)]);

    /// <summary>The proposal of the member whose turn the round is at the first height.</summary>
    public Proposal ProposalOf(Block block, int round = 0) => new(VoteOf(round % Signers.Length, VoteKind.Proposal, block, round), block, null);

    public QuorumCertificate CertificateOf(VoteKind kind, Block block, params int[] signers) =>
        new(kind, block.Height, 0, block.Hash, [.. signers.Select(i => new VoteSignature(Signers[i].Key, VoteOf(i, kind, block, 0, block.Height).Signature))]);

    public void Commit(int submitter, int blocks = 1)
    {
        for (var i = 0; i < blocks; i++)
        {
            Assert.True(Nodes[submitter].Submit(new byte[1]));
            Settle();
        }
    }

    public void Advance(int durationMs)
    {
        for (var end = Now + durationMs; Now < end;)
        {
            Now += 10;
            Array.ForEach(Nodes, node => node.Tick(Now));
            Settle();
        }
    }

    /// <summary>Exchanges messages until no node has work. No time passes.</summary>
    public void Settle()
    {
        for (var passes = 0; Enumerable.Range(0, Nodes.Length).Count(Work) > 0; passes++)
        {
            Assert.True(passes < 10_000, "the nodes never become idle");
        }
    }

    private bool Work(int from)
    {
        var ready = Nodes[from].TakeReady();
        if (ready.Decided is { } decided)
        {
            Blocks[from].Add(decided);
            Nodes[from].Executed(decided.Block.Height, Hash.Of(decided.Block.Hash.ToArray()), Members);
        }

        var served = ready.Serve.SelectMany(range => Blocks[from].GetRange((int)range.From - 1, range.Count).Select(block => new Outgoing([range.To], block)));
        foreach (var (keys, message) in ready.SendAtOnce.Concat(ready.SendAfterSave).Concat(served))
        {
            foreach (var to in Enumerable.Range(0, Nodes.Length).Where(to => keys.Contains(Signers[to].Key) && !Drops(from, to, message)))
            {
                Delivered.Add((from, to, message));
                Nodes[to].Step(Signers[from].Key, MessageCodec.Decode(MessageCodec.Encode(message)));
            }
        }

        return ready != Ready.Nothing;
    }
}
