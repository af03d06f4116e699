using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>
/// The verified votes of one height. Memory is bounded: the book keeps the rounds from <see cref="PastRounds"/> before the current one to the next one,
/// and beyond those only the latest vote of each member.
/// </summary>
internal sealed class VoteBook(long height, ValidatorSet validators, SafetyRules rules)
{
    public const int Kinds = 3;
    private const int PastRounds = 3;

    private readonly Vote?[] _latest = new Vote?[validators.Members.Count];
    private int _highestRound;

    public long Height => height;

    public ValidatorSet Validators => validators;

    public int Round { get; private set; }

    public long RoundSinceMs { get; private set; }

    public List<RoundVotes> Rounds { get; } = [];

    public RoundVotes Current => Open(Round);

    public bool Keeps(int round) => round >= Round - PastRounds && round <= Round + 1;

    public RoundVotes? Find(int round)
    {
        foreach (var each in Rounds)
        {
            if (each.Round == round)
            {
                return each;
            }
        }

        return null;
    }

    /// <summary>The vote that the member at <paramref name="index"/> is known to have signed in the same step.</summary>
    public Vote? Find(Vote vote, int index) =>
        Find(vote.Round)?[vote.Kind][index] ?? (_latest[index] is { } latest && latest.Round == vote.Round && latest.Kind == vote.Kind ? latest : null);

    /// <summary>Whether <see cref="Add"/> would keep a vote that is not yet known.</summary>
    public bool HasRoomFor(Vote vote, int index) => Keeps(vote.Round) || vote.Round > (_latest[index]?.Round ?? -1);

    /// <summary>Only the first vote of a member in a step counts. A quorum that needs the second one arrives as a certificate.</summary>
    public void Add(Vote vote, int index, long nowMs)
    {
        if (Keeps(vote.Round))
        {
            Open(vote.Round)[vote.Kind].Add(vote, index, nowMs);
        }

        if (vote.Kind != VoteKind.Proposal && vote.Round > (_latest[index]?.Round ?? -1))
        {
            (_latest[index], _highestRound) = (vote, Math.Max(_highestRound, vote.Round));
        }
    }

    public void MoveTo(int round, long nowMs)
    {
        (Round, RoundSinceMs) = (round, nowMs);
        Rounds.RemoveAll(each => !Keeps(each.Round));
        for (var i = 0; i < _latest.Length; i++)
        {
            if (_latest[i] is { } vote)
            {
                Add(vote, i, nowMs);
            }
        }
    }

    /// <summary>Line 55: the highest later round that an honest member must have reached. A vote counts for every round up to its own.</summary>
    public int? RoundToSkipTo()
    {
        if (_highestRound <= Round)
        {
            return null;
        }

        var weight = 0L;
        foreach (var vote in _latest.OfType<Vote>().Where(vote => vote.Round > Round).OrderByDescending(vote => vote.Round))
        {
            if (rules.SkipsRound(validators, weight += validators.MemberOf(vote.Signer)!.Weight))
            {
                return vote.Round;
            }
        }

        return null;
    }

    /// <summary>Votes that bring a member from any earlier round to the current one, by line 55 or line 47.</summary>
    public Vote[] RoundProof() => Round == 0 ? [] : [.. _latest.OfType<Vote>().Union(Find(Round - 1)?.Precommits.Votes ?? [])];

    private RoundVotes Open(int round)
    {
        if (Find(round) is not { } votes)
        {
            Rounds.Add(votes = new RoundVotes(round, validators, rules));
        }

        return votes;
    }
}

/// <summary>The proposal and the votes of one round.</summary>
internal sealed class RoundVotes(int round, ValidatorSet validators, SafetyRules rules)
{
    private readonly VoteSet[] _sets = [new(validators, rules), new(validators, rules), new(validators, rules)];

    public int Round => round;

    public Proposal? Proposal { get; set; }

    public VoteSet Prevotes => this[VoteKind.Prevote];

    public VoteSet Precommits => this[VoteKind.Precommit];

    public VoteSet this[VoteKind kind] => _sets[(int)kind];

    /// <summary>0 for no vote. Other values usually differ between blocks, so that peers notice when a member told them different things.</summary>
    public static byte Fingerprint(Vote? vote) => vote is null ? (byte)0 : vote.Block.IsZero ? (byte)1 : Math.Max((byte)2, vote.Block.FirstByte);

    /// <summary>The vote at a position of <see cref="Fingerprints"/>.</summary>
    public Vote? At(int position) => _sets[position % VoteBook.Kinds][position / VoteBook.Kinds];

    public long HeldSinceMs(int position) => _sets[position % VoteBook.Kinds].HeldSinceMs[position / VoteBook.Kinds];

    public byte[] Fingerprints()
    {
        var prints = new byte[VoteBook.Kinds * validators.Members.Count];
        for (var i = 0; i < prints.Length; i++)
        {
            // A restarted proposer knows its signature, but has lost the block.
            prints[i] = i % VoteBook.Kinds == (int)VoteKind.Proposal && Proposal is null ? (byte)0 : Fingerprint(At(i));
        }

        return prints;
    }
}

/// <summary>The votes of one kind in one round.</summary>
internal sealed class VoteSet(ValidatorSet validators, SafetyRules rules)
{
    private readonly Vote?[] _votes = new Vote?[validators.Members.Count];
    private int _count;

    public long[] HeldSinceMs { get; } = new long[validators.Members.Count];

    public long Weight { get; private set; }

    /// <summary>Whether a quorum has voted, for any blocks.</summary>
    public bool HasQuorum => rules.IsQuorum(validators, Weight, _count);

    /// <summary>The block for which a quorum has voted; zero for nil.</summary>
    public Hash? Majority { get; private set; }

    public IEnumerable<Vote> Votes => _votes.OfType<Vote>();

    public Vote? this[int index] => _votes[index];

    public void Add(Vote vote, int index, long nowMs)
    {
        if (_votes[index] is not null)
        {
            return;
        }

        (_votes[index], HeldSinceMs[index], _count, Weight) = (vote, nowMs, _count + 1, Weight + validators.Members[index].Weight);
        if (Majority is null && HasQuorum)
        {
            var (weight, count) = (0L, 0);
            for (var i = 0; i < _votes.Length; i++)
            {
                if (_votes[i]?.Block == vote.Block)
                {
                    (weight, count) = (weight + validators.Members[i].Weight, count + 1);
                }
            }

            Majority = rules.IsQuorum(validators, weight, count) ? vote.Block : null;
        }
    }

    /// <summary>The votes for <see cref="Majority"/>, which is the hash of <paramref name="block"/>.</summary>
    public CertifiedBlock Certify(Block block)
    {
        var (signatures, last) = (new List<VoteSignature>(_count), default(Vote));
        foreach (var vote in _votes)
        {
            if (vote is not null && vote.Block == block.Hash)
            {
                signatures.Add(new VoteSignature(vote.Signer, vote.Signature));
                last = vote;
            }
        }

        return new CertifiedBlock(block, new QuorumCertificate(last!.Kind, last.Height, last.Round, block.Hash, signatures));
    }
}
