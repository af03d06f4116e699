using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

// Algorithm 1. Each "upon" rule is a condition on the state, so the order in which messages arrive does not matter. A timeout is a deadline that its rule
// sets the first time that it applies. ADR 30 lists the differences from the paper.
public sealed partial class TendermintNode
{
    // This node's own votes in the current round.
    private readonly List<Vote> _signed = [];

    private VoteBook _votes;
    private RoundStep _step;
    private int _lockedRound;
    private Hash _lockedBlock;

    // The paper's validValue and validRound, with the prevotes that prove them.
    private CertifiedBlock? _valid;
    private long _validSinceMs;

    // When this height first had something to decide. An idle height has no timeouts, and so produces no block.
    private long? _activeSinceMs;
    private long? _proposeTimeoutMs;
    private long? _prevoteTimeoutMs;
    private long? _precommitTimeoutMs;

    private int ValidRound => _valid?.Certificate.Round ?? -1;

    /// <summary>Below the restored height, the node has forgotten what it signed.</summary>
    private bool MaySign => TakesPart && Chain.Height >= (_restored?.Height ?? 0) && Chain.Validators.IndexOf(_signer.Key) >= 0;

    private bool TakesPart => IsVoting && !SitsOut;

    private void ApplyRules()
    {
        while (IsAgreeing && (TryDecide() || TrySkipRound() || TryUpdateValid() || TryActivate() || TryJoin()
            || (MaySign && !IsJoining && (TryAdopt() || TrySign())) || TryNextRound()))
        {
        }
    }

    /// <summary>Lines 11 to 13.</summary>
    private void StartRound(int round)
    {
        _votes.MoveTo(round, _nowMs);
        _signed.Clear();
        (_step, _proposeTimeoutMs, _prevoteTimeoutMs, _precommitTimeoutMs) = (RoundStep.Propose, null, null, null);
    }

    private void Resume(SigningState saved)
    {
        StartRound(saved.Round);
        (_lockedRound, _lockedBlock, _valid, _validSinceMs) = (saved.LockedRound, saved.LockedBlock, saved.Valid, _nowMs);
        foreach (var vote in saved.Signed.Concat(saved.RoundProof).Concat(saved.Valid?.Certificate.Votes ?? []))
        {
            Count(vote);
        }

        _signed.AddRange(saved.Signed);
        _step = (RoundStep)saved.Signed.Select(vote => (int)vote.Kind).DefaultIfEmpty().Max();
    }

    /// <summary>Line 21, delayed in round 0 until there is a record, or a sign that other members have one.</summary>
    private bool TryActivate()
    {
        var current = _votes.Current;
        if (_proposeTimeoutMs is not null || !(_pool.Count > 0 || current.Round > 0 || _signed.Count > 0 || current.Proposal is not null
            || Chain.Validators.IncludesHonest(Math.Max(current.Prevotes.Weight, current.Precommits.Weight))))
        {
            return false;
        }

        _activeSinceMs ??= _nowMs;
        _proposeTimeoutMs = Deadline(_config.ProposeTimeoutMs);
        return true;
    }

    private bool TrySign() => _proposeTimeoutMs is not null && _step switch
    {
        RoundStep.Propose => TryPropose() || TryPrevote(),
        RoundStep.Prevote => TryPrecommit(),
        _ => false,
    };

    /// <summary>Lines 14 to 19. Only a later round proposes an empty block, which ends a height whose records were lost.</summary>
    private bool TryPropose()
    {
        if (_signed.Count > 0 || ValidRound >= Round || Proposer.Key != _signer.Key)
        {
            return false;
        }

        var block = _valid?.Block ?? Block.Create(Chain, _pool.Fill(each => _config.Censors?.Invoke(each.Record) != true));
        if (block.Records.Count == 0 && Round == 0 && _pool.Count == 0)
        {
            return false;
        }

        var proposal = new Proposal(Sign(VoteKind.Proposal, block.Hash, ValidRound), block, _valid?.Certificate);
        _votes.Current.Proposal = proposal;
        Send(_recipients, proposal);
        return true;
    }

    /// <summary>Lines 22 to 33, and 57 to 60. Admission has checked the prevotes that justify a repeated proposal.</summary>
    private bool TryPrevote()
    {
        var proposal = _votes.Current.Proposal;
        if (proposal is null && _nowMs < _proposeTimeoutMs && !IsProposerAbsent())
        {
            return false;
        }

        var accepts = proposal is not null && (_lockedBlock == proposal.Block.Hash || _rules.Unlocks(_lockedRound, proposal.Vote.ValidRound))
            && IsValid(proposal);
        _step = RoundStep.Prevote;
        Send(_recipients, Sign(VoteKind.Prevote, accepts ? proposal!.Block.Hash : default));
        return true;
    }

    /// <summary>Lines 34 to 41, 44 to 46, and 61 to 64.</summary>
    private bool TryPrecommit()
    {
        var prevotes = _votes.Current.Prevotes;
        if (ValidRound == Round)
        {
            (_lockedRound, _lockedBlock) = (Round, _valid!.Block.Hash);
        }
        else if (prevotes.Majority is not { IsZero: true } && !(prevotes.HasQuorum && _nowMs >= (_prevoteTimeoutMs ??= Deadline(_config.VoteTimeoutMs))))
        {
            return false;
        }

        _step = RoundStep.Precommit;
        Send(_recipients, Sign(VoteKind.Precommit, _lockedRound == Round ? _lockedBlock : default));
        return true;
    }

    /// <summary>Lines 42 and 43, also for a quorum that completes after its round has ended.</summary>
    private bool TryUpdateValid()
    {
        foreach (var round in _votes.Rounds)
        {
            if (round.Round > ValidRound && FindBlock(round.Prevotes.Majority) is { } block && Chain.Mismatch(block.Header) is null)
            {
                (_valid, _validSinceMs) = (round.Prevotes.Certify(block), _nowMs);
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Lines 47, 48, and 65 to 67. The timeout lets every member learn of a lock before the next proposal. After a quorum of nil prevotes,
    /// no member can have locked in this round, so the wait is skipped.
    /// </summary>
    private bool TryNextRound()
    {
        var current = _votes.Current;
        if (!current.Precommits.HasQuorum
            || (current.Prevotes.Majority is not { IsZero: true } && _nowMs < (_precommitTimeoutMs ??= Deadline(_config.VoteTimeoutMs))))
        {
            return false;
        }

        StartRound(Round + 1);
        return true;
    }

    /// <summary>Lines 55 and 56.</summary>
    private bool TrySkipRound()
    {
        if (_votes.RoundToSkipTo() is not { } round)
        {
            return false;
        }

        StartRound(round);
        return true;
    }

    /// <summary>Lines 49 to 51.</summary>
    private bool TryDecide()
    {
        foreach (var round in _votes.Rounds)
        {
            if (FindBlock(round.Precommits.Majority) is { } block)
            {
                Decide(round.Precommits.Certify(block));
                return true;
            }
        }

        return false;
    }

    /// <summary>Honest members of the quorum have checked the records, so only the header is compared with this node's state.</summary>
    private void Decide(CertifiedBlock certified)
    {
        if (Chain.Mismatch(certified.Block.Header) is { } field)
        {
            Divergence = new Divergence(certified, field);
            return;
        }

        (_decided, _executing) = (certified, certified.Block);
        _skipped.AddRange(_pool.Remove(certified.Block, _signer.Key));
    }

    private Block? FindBlock(Hash? hash)
    {
        if (hash is not { IsZero: false })
        {
            return null;
        }

        foreach (var round in _votes.Rounds)
        {
            if (round.Proposal?.Block.Hash == hash)
            {
                return round.Proposal!.Block;
            }
        }

        return _valid?.Block.Hash == hash ? _valid!.Block : null;
    }

    private long Deadline(int timeoutMs) => _nowMs + timeoutMs + ((long)Round * _config.TimeoutStepMs);

    /// <summary>The only place that signs a vote. Every vote is therefore saved, together with the lock.</summary>
    private Vote Sign(VoteKind kind, Hash block, int validRound = -1)
    {
        var vote = new Vote(kind, Height, Round, block, _signer.Key) { ValidRound = validRound }.Sign(Chain.Cluster, _signer);
        _signed.Add(vote);
        Count(vote);
        _save = new SigningState(Height, Round)
        {
            Signed = [.. _signed],
            LockedRound = _lockedRound,
            LockedBlock = _lockedBlock,
            Valid = _valid,
            RoundProof = _votes.RoundProof(),
        };
        return vote;
    }
}
