namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>Stands between a faulty member's node and the network, and changes or invents messages. It signs only with that member's key.</summary>
internal sealed class Adversary(World world, SimProcess self)
{
    private const int Remembered = 200;

    private readonly List<IMessage> _history = [];
    private readonly List<SignedRecord> _records = [];

    // Of the current height.
    private readonly List<Block> _blocks = [];
    private readonly List<Vote> _prevotes = [];

    // The peers to which a silent member still talks, as a bit mask.
    private readonly int _audience = world.Chance(0.5) ? 0 : world.Random.Next();

    private Hash _proposed;

    private ChainState Chain => self.Node!.Chain;

    private bool IsContesting => world.Scenario.ContestsLocks && !world.IsHealed;

    public void Received(IMessage message)
    {
        Remember(message);
        if (message is Proposal { Vote: var proposed } && !IsContesting && Does(Misbehavior.Equivocate, 0.5))
        {
            // Helps some members to a quorum that the others do not see.
            foreach (var process in world.Processes.Where(_ => world.Chance(0.5)))
            {
                Deliver(process.Key, Sign(proposed with { Kind = VoteKind.Prevote, ValidRound = -1 }));
                Deliver(process.Key, Sign(proposed with { Kind = VoteKind.Precommit, ValidRound = -1 }));
            }
        }

        if (Does(Misbehavior.Replay, 0.1))
        {
            Deliver(world.Pick(world.Processes).Key, world.Pick(_history));
        }

        if (Does(Misbehavior.Forge, 0.03))
        {
            Deliver(world.Pick(world.Processes).Key, Forgery());
        }
    }

    public void Send(IReadOnlyList<PublicKey> recipients, IMessage message)
    {
        Remember(message);
        if (message is Proposal own && own.Vote.Signer == self.Key && own.Vote.Height == Chain.Height)
        {
            message = Tampered(own);
        }

        var second = message is Proposal { Vote: var signed } && signed.Signer == self.Key && signed.Height == Chain.Height && Does(Misbehavior.Equivocate, 0.8)
            ? Propose(signed.Round, OwnBlock())
            : null;
        foreach (var to in recipients)
        {
            Deliver(to, message switch
            {
                Vote { Kind: not VoteKind.Proposal } vote when vote.Signer == self.Key && IsContesting => Contested(vote, to),
                Proposal when second is not null && world.Chance(0.5) => second,
                Vote { Kind: not VoteKind.Proposal } vote when vote.Signer == self.Key && Does(Misbehavior.Equivocate, 0.6) =>
                    Sign(vote with { Block = _blocks.Count > 0 && world.Chance(0.5) ? world.Pick(_blocks).Hash : default }),
                _ => message,
            });
        }
    }

    /// <summary>Prevotes for the round's block toward one member, and votes nil otherwise.</summary>
    private Vote Contested(Vote vote, PublicKey to)
    {
        var isFavored = vote.Kind == VoteKind.Prevote && world.FavoredIn(vote.Height, vote.Round).Key == to;
        return Sign(vote with { Block = isFavored ? _proposed : default });
    }

    private bool Does(Misbehavior misbehavior, double probability) => self.Fault.HasFlag(misbehavior) && world.Chance(probability);

    private void Deliver(PublicKey to, IMessage message)
    {
        if (to != self.Key && (!self.Fault.HasFlag(Misbehavior.Silent) || ((_audience >> world.Processes.FindIndex(process => process.Key == to)) & 1) == 1))
        {
            world.Network.Send(self, to, message, Does(Misbehavior.Delay, 0.7) ? world.Random.Next(world.Config.ProposeTimeoutMs * 6 / 5) : 0);
        }
    }

    private void Remember(IMessage message)
    {
        if (_history.Count < Remembered)
        {
            _history.Add(message);
        }
        else
        {
            _history[world.Random.Next(Remembered)] = message;
        }

        switch (message)
        {
            case SignedRecord record:
                _records.Add(record);
                break;
            case Proposal proposal:
                _blocks.RemoveAll(block => block.Height < Chain.Height);
                _prevotes.RemoveAll(vote => vote.Height < Chain.Height);
                _blocks.Add(proposal.Block);
                _proposed = proposal.Block.Hash;
                break;
            case Vote { Kind: VoteKind.Prevote } vote:
                _prevotes.Add(vote);
                break;
        }
    }

    private Proposal Tampered(Proposal honest)
    {
        var round = honest.Vote.Round;
        if (round > 0 && (Does(Misbehavior.Replay, 0.8) || Does(Misbehavior.Equivocate, 0.5)) && OldestPrevoted(round) is var (block, prevotes))
        {
            return Propose(round, block, prevotes.Round, prevotes);
        }

        if (_records.Count > 0 && Does(Misbehavior.Replay, 0.5))
        {
            return Propose(round, Block.Create(Chain, [world.Pick(_records), world.Pick(_records), .. honest.Block.Records]));
        }

        return !Does(Misbehavior.Forge, 0.7) ? honest : world.Random.Next(3) switch
        {
            0 when !IsContesting => Propose(round, Block.Create(Chain with { Results = Hash.Of("wrong"u8) }, honest.Block.Records)),
            1 when !IsContesting => Propose(round, Block.Create(Chain, [ForgedRecord()])),
            _ => Propose(round, OwnBlock(), validRound: round - 1),
        };
    }

    /// <summary>The earliest block of this height that a quorum has prevoted for, counting a vote of this member that it may never have sent.</summary>
    private (Block, QuorumCertificate)? OldestPrevoted(int beforeRound)
    {
        foreach (var votes in _prevotes.Where(vote => vote.Height == Chain.Height && vote.Round < beforeRound).GroupBy(vote => (vote.Round, vote.Block))
            .OrderBy(all => all.Key.Round))
        {
            if (_blocks.Find(block => block.Hash == votes.Key.Block) is { } block)
            {
                var certificate = Certificate([.. votes.Prepend(Sign(votes.First())).DistinctBy(vote => vote.Signer)]);
                if (Chain.Validators.IsQuorum(certificate.WeightIn(Chain.Validators)))
                {
                    return (block, certificate);
                }
            }
        }

        return null;
    }

    private IMessage Forgery()
    {
        var (node, block, members) = (self.Node!, OwnBlock(), Chain.Validators.Members);
        var precommit = Sign(new Vote(VoteKind.Precommit, Chain.Height, node.Round, block.Hash, self.Key));
        var framed = precommit with { Signer = world.Pick(members).Key };
        return world.Random.Next(9) switch
        {
            0 => new CertifiedBlock(block, Certificate([.. members.Select(_ => precommit)])),
            1 => new CertifiedBlock(block, Certificate([.. members.Select(member => precommit with { Signer = member.Key })])),
            2 when OldestPrevoted(int.MaxValue) is var (prevoted, prevotes) => new CertifiedBlock(prevoted, prevotes),
            3 => Sign(precommit with { Round = node.Round + world.Random.Next(1, 1000) }),
            4 => Sign(precommit with { Height = Chain.Height + world.Random.Next(1, 100) }),
            5 => new StatusMessage(Chain.Height + world.Random.Next(1000), world.Random.Next(5), -1, world.Random.Next(1, 1000), true,
                new byte[3 * members.Count], []),
            6 => new Evidence(framed, framed with { Block = default }),
            7 => ForgedRecord(),
            _ => Propose(node.Round, block),
        };
    }

    private static QuorumCertificate Certificate(Vote[] votes) =>
        new(votes[0].Kind, votes[0].Height, votes[0].Round, votes[0].Block, [.. votes.Select(vote => new VoteSignature(vote.Signer, vote.Signature))]);

    private Block OwnBlock() => Block.Create(Chain, [SignedRecord.Sign(World.Cluster, 1, BitConverter.GetBytes(world.Random.Next()), self.Signer)]);

    private SignedRecord ForgedRecord() =>
        SignedRecord.Sign(World.Cluster, long.MaxValue / 4, new byte[1], new Impostor(world.Pick([.. world.Honest]).Key, self.Signer));

    private Proposal Propose(int round, Block block, int validRound = -1, QuorumCertificate? justification = null)
    {
        _blocks.Add(block);
        return new Proposal(Sign(new Vote(VoteKind.Proposal, Chain.Height, round, block.Hash, self.Key) { ValidRound = validRound }), block, justification);
    }

    private Vote Sign(Vote vote) => (vote with { Signer = self.Key }).Sign(World.Cluster, self.Signer);

    private sealed record Impostor(PublicKey Key, ISigner Own) : ISigner
    {
        public byte[] Sign(ReadOnlySpan<byte> message) => Own.Sign(message);
    }
}
