using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

// A node cannot know whether its disk is an older copy, whose signing state lacks votes that the key has signed. So it joins in two steps:
//
// 1. It reaches the heights that members, which form a quorum with it, reported after its start. Peers report without signing, so all can restart together.
// 2. If it may have signed more than it remembers, it sits out that height and the next. If the others cannot decide without it, they relay its old votes
//    as in any stalled height. The node adopts those votes, and continues after them.
public sealed partial class TendermintNode
{
    private bool _hasJoined;
    private long? _sitsOutUntilHeight;
    private long _sitsOutSinceMs;

    /// <summary>Whether the node still waits before its first signature; see <see cref="TendermintConfig.CatchesUpBeforeSigning"/>.</summary>
    public bool IsJoining => _config.CatchesUpBeforeSigning && !_hasJoined;

    /// <summary>The first vote of this key that the node received while joining, and that is later than its saved state. It proves an older copy.</summary>
    public Vote? ForgottenVote { get; private set; }

    private bool SitsOut => IsJoining && _sitsOutUntilHeight is not null;

    private bool TryJoin()
    {
        if (!IsJoining || Chain.Validators.IndexOf(_signer.Key) is not (>= 0 and var own))
        {
            return false;
        }

        if (_sitsOutUntilHeight is null)
        {
            if (!Chain.Validators.IsQuorum(Chain.Validators.Members[own].Weight + WeightOf(peer => peer.FirstStatus?.Height <= Height)))
            {
                return false;
            }

            var isInDoubt = ForgottenVote is not null || Height > _restored?.Height + 1 || _peers.Exists(peer => SuggestsForgottenVote(peer, own));
            (_sitsOutUntilHeight, _sitsOutSinceMs) = (isInDoubt ? Height + 2 : Height, _nowMs);
        }

        _hasJoined = Height >= _sitsOutUntilHeight || (!IsBehind && _nowMs - Math.Max(_sitsOutSinceMs, _enteredAtMs) >= _config.SilenceMs);
        if (_hasJoined && ForgottenVote is not null && ValidRound > _lockedRound)
        {
            // The key may have locked on the valid block.
            (_lockedRound, _lockedBlock) = (ValidRound, _valid!.Block.Hash);
        }

        return _hasJoined;
    }

    /// <summary>A status is unsigned, so it only delays the node.</summary>
    private bool SuggestsForgottenVote(Peer peer, int own) =>
        peer.FirstStatus is { } status && status.Height >= Height && status.Votes.Length == VoteBook.Kinds * Chain.Validators.Members.Count
        && (status.Round > Round
            || (status.Votes.Span.Slice(own * VoteBook.Kinds, VoteBook.Kinds).LastIndexOfAnyExcept((byte)0) is >= 0 and var kind
                && IsAfterSavedState(status.Height, status.Round, (VoteKind)kind)));

    private void NoteIfForgotten(Vote verified)
    {
        if (IsJoining && verified.Signer == _signer.Key && IsAfterSavedState(verified.Height, verified.Round, verified.Kind))
        {
            ForgottenVote ??= verified;
        }
    }

    private bool IsAfterSavedState(long height, int round, VoteKind kind) =>
        _restored is not { Signed: [.., var last] } || (height, round, kind).CompareTo((last.Height, last.Round, last.Kind)) > 0;

    /// <summary>Treats a vote of this key that a peer has relayed as if the node had just signed it.</summary>
    private bool TryAdopt()
    {
        if (ForgottenVote is null || Height >= _sitsOutUntilHeight)
        {
            return false;
        }

        var own = Chain.Validators.IndexOf(_signer.Key);
        var vote = _votes.Rounds.Where(round => round.Round >= Round).SelectMany(round => Enum.GetValues<VoteKind>().Select(kind => round[kind][own]))
            .FirstOrDefault(each => each is not null && !_signed.Exists(signed => (signed.Round, signed.Kind) == (each.Round, each.Kind)));
        if (vote is null)
        {
            return false;
        }

        if (vote.Round > Round)
        {
            StartRound(vote.Round);
        }

        if (vote is { Kind: VoteKind.Precommit, Block.IsZero: false })
        {
            (_lockedRound, _lockedBlock) = (vote.Round, vote.Block);
        }

        _signed.Add(vote);
        _step = (RoundStep)Math.Max((int)_step, (int)vote.Kind);
        return true;
    }
}
