namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>
/// Checks the honest processes against a global view of every signed vote. Besides forks, it checks the rules from which the paper derives
/// agreement, because a broken rule leads to a fork only in rare schedules. It counts weights itself, and does not use the node's arithmetic.
/// </summary>
internal sealed class ProtocolWatch(World world)
{
    private readonly FakeVerifier _verifier = new();
    private readonly Dictionary<(long Height, int Round, VoteKind Kind), List<Vote>> _signed = [];
    private readonly Dictionary<(PublicKey Signer, long Height), List<Vote>> _sent = [];
    private readonly List<Hash> _decided = [];
    private readonly List<(Hash Results, ValidatorSet Members)> _executed = [];

    public long Height => _decided.Count;

    /// <summary>The members in the state after block h vote from h+2.</summary>
    public ValidatorSet ValidatorsAt(long height) => height <= 2 ? world.Genesis.Validators : _executed[(int)height - 3].Members;

    public PublicKey? FirstProposerAt(long height) => ListOf(_signed, (height, 0, VoteKind.Proposal)).FirstOrDefault()?.Signer;

    public void Signed(Vote vote) => ListOf(_signed, (vote.Height, vote.Round, vote.Kind)).Add(vote);

    public void Sent(SimProcess process, IMessage message)
    {
        if (!process.IsHonest || (message as Vote ?? (message as Proposal)?.Vote) is not { } vote || vote.Signer != process.Key)
        {
            return;
        }

        var earlier = ListOf(_sent, (vote.Signer, vote.Height));
        if (earlier.Find(each => each.Round == vote.Round && each.Kind == vote.Kind) is { } same)
        {
            Require(same.Block == vote.Block, Invariant.NoDoubleSigning, process, vote, "contradicts an earlier vote");
            return;
        }

        earlier.Add(vote);
        Require(vote.Round == 0 || HasQuorum(vote.Height, vote.Round - 1, VoteKind.Precommit, null), Invariant.RoundFollowsPrecommits, process, vote,
            "is too early");
        if (vote is { Kind: VoteKind.Precommit, Block.IsZero: false })
        {
            Require(HasQuorum(vote.Height, vote.Round, VoteKind.Prevote, vote.Block), Invariant.PrecommitFollowsPrevotes, process, vote, "lacks prevotes");
        }

        if (vote is { Kind: VoteKind.Prevote, Block.IsZero: false, Round: > 0 }
            && earlier.Where(each => each is { Kind: VoteKind.Precommit, Block.IsZero: false } && each.Round < vote.Round)
                .MaxBy(each => each.Round) is { } locked)
        {
            world.Count(locked.Block == vote.Block ? "prevotes for a locked block" : "locks released");
            var isReleased = Enumerable.Range(locked.Round, vote.Round - locked.Round)
                .Any(round => HasQuorum(vote.Height, round, VoteKind.Prevote, vote.Block));
            Require(isReleased, Invariant.LockIsKept, process, vote, $"breaks the lock of round {locked.Round}");
        }
    }

    public void Stepped(SimProcess process, Ready ready)
    {
        if (process.IsHonest && process.Node!.Divergence is { } divergence)
        {
            var invariant = divergence.Field == nameof(Header.Previous) ? Invariant.NoFork : Invariant.SameResults;
            throw new SimulationFailure(invariant, $"{process} differs in {divergence.Field}");
        }

        for (var i = 0; process.IsHonest && i < ready.Evidence.Count; i++)
        {
            var evidence = ready.Evidence[i];
            world.Count("evidence");
            var isJust = evidence.IsValid(World.Cluster, _verifier) && world.Honest.All(honest => honest.Key != evidence.Signer);
            SimulationFailure.Unless(isJust, Invariant.NoDoubleSigning, $"{process} has evidence that is invalid or names an honest member");
        }
    }

    public void Decided(SimProcess process, CertifiedBlock decided)
    {
        var (block, commit) = decided;
        if (!process.IsHonest)
        {
            return;
        }

        if (block.Height <= Height)
        {
            SimulationFailure.Unless(_decided[(int)block.Height - 1] == block.Hash, Invariant.NoFork, $"{process} decided another block {block.Height}");
            return;
        }

        _decided.Add(block.Hash);
        world.Count("heights with several rounds", commit.Round > 0 ? 1 : 0);
        var isProved = HasQuorum(block.Height, commit.Round, VoteKind.Precommit, block.Hash)
            && commit.Commits(block.Header, ValidatorsAt(block.Height), _verifier);
        SimulationFailure.Unless(isProved, Invariant.CommitIsProved, $"{process} decided block {block.Height} without precommits of a quorum");
        var isAuthentic = block.Records
            .All(record => ValidatorsAt(block.Height).MemberOf(record.Signer) is not null && record.IsSigned(World.Cluster, _verifier));
        SimulationFailure.Unless(isAuthentic, Invariant.RecordsAreAuthentic, $"block {block.Height} contains a forged record");
    }

    public void Executed(SimProcess process, long height, Hash results, ValidatorSet members)
    {
        if (process.IsHonest && height > _executed.Count)
        {
            world.Count("changes of members", members.Hash == ValidatorsAt(height + 1).Hash ? 0 : 1);
            _executed.Add((results, members));
        }
        else if (process.IsHonest && _executed[(int)height - 1] is var first && (first.Results != results || first.Members.Hash != members.Hash))
        {
            throw new SimulationFailure(Invariant.SameResults, $"{process} has other results for block {height}");
        }
    }

    private static List<Vote> ListOf<TKey>(Dictionary<TKey, List<Vote>> lists, TKey key)
        where TKey : notnull => lists.TryGetValue(key, out var list) ? list : lists[key] = [];

    private static void Require(bool condition, Invariant invariant, SimProcess process, Vote vote, string complaint)
    {
        if (!condition)
        {
            throw new SimulationFailure(invariant, $"the {vote.Kind} of {process.Member} at {vote.Height}/{vote.Round} {complaint}");
        }
    }

    /// <param name="block">Null counts votes for any block.</param>
    private bool HasQuorum(long height, int round, VoteKind kind, Hash? block)
    {
        var (validators, votes, voters, weight) = (ValidatorsAt(height), ListOf(_signed, (height, round, kind)), 0, 0L);
        foreach (var vote in votes)
        {
            if ((block ?? vote.Block) == vote.Block && validators.IndexOf(vote.Signer) is >= 0 and var index && (voters & (1 << index)) == 0)
            {
                (voters, weight) = (voters | (1 << index), weight + validators.Members[index].Weight);
            }
        }

        return 3 * weight > 2 * validators.TotalWeight;
    }
}
