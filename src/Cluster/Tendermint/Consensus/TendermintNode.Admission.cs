using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

// Signature checks dominate the cost of a height. A signature is checked only if the message can change the state, and never again while it is in the book.
public sealed partial class TendermintNode
{
    /// <summary>How long a peer is ignored after it sent an invalid signature. An honest peer relays only what it has verified.</summary>
    private const int MuteMs = 1000;

    private readonly List<Evidence> _evidence = [];
    private long _oldestEvidenceHeight;
    private VoteBook? _previousVotes;

    // For each voting key: the first height at which this node observed it, and its last vote.
    private Dictionary<PublicKey, (long Since, long? Height)> _lastVotes = [];
    private long _observedSince;

    /// <summary>The first proof of double signing against each current voting key.</summary>
    public IReadOnlyList<Evidence> Evidence => _evidence;

    /// <summary>Discards evidence for lower heights, now and later. An expired proof against a key would otherwise mask every new one.</summary>
    public void ExpireEvidence(long oldestHeight)
    {
        _oldestEvidenceHeight = oldestHeight;
        _evidence.RemoveAll(each => each.First.Height < oldestHeight);
    }

    private void Receive(Peer peer, IMessage message)
    {
        if (_nowMs < peer.MutedUntilMs)
        {
            return;
        }

        switch (message)
        {
            case Vote vote:
                OnVote(peer, vote);
                break;
            case Proposal proposal when IsDue(peer, proposal.Vote.Height, proposal):
                OnProposal(peer, proposal);
                break;
            case CertifiedBlock certified when IsDue(peer, certified.Block.Height, certified):
                OnCertifiedBlock(peer, certified);
                break;
            case SignedRecord record:
                OnRecord(peer, record);
                break;
            case StatusMessage status:
                OnStatus(peer, status);
                break;
            case BlockRequest request:
                OnBlockRequest(peer, request);
                break;
            case Evidence evidence when evidence.First.Height >= _oldestEvidenceHeight && !IsConvicted(evidence.Signer):
                if (Trusts(peer, evidence.IsValid(Chain.Cluster, _verifier)))
                {
                    Convict(evidence);
                }

                break;
        }
    }

    /// <summary>Whether a message is for the height that is being agreed. One for a later height is deferred.</summary>
    private bool IsDue(Peer peer, long height, IMessage message)
    {
        if (height > Chain.Height && height <= Height + BlockRange.MaxCount)
        {
            peer.Defer(height, message);
        }

        return height == Chain.Height && IsAgreeing;
    }

    private void OnVote(Peer peer, Vote vote)
    {
        if (vote.Signer == peer.Key)
        {
            // The transport has authenticated the sender, which suffices for reporting. The last votes of a height then need no signature check.
            peer.Height = Math.Max(peer.Height, vote.Height);
            NoteVote(vote.Signer, Math.Min(vote.Height, Height));
        }

        var isDue = IsDue(peer, vote.Height, vote);
        var book = vote.Height == _votes.Height ? _votes : vote.Height == _previousVotes?.Height ? _previousVotes : null;
        if (book?.Validators.IndexOf(vote.Signer) is not (>= 0 and var index))
        {
            return;
        }

        var isUseful = book.Find(vote, index) is { } known
            ? known.ConflictsWith(vote) && !IsConvicted(vote.Signer)
            : isDue && vote.Kind != VoteKind.Proposal && book.HasRoomFor(vote, index);
        if (isUseful)
        {
            Admit(peer, vote, book);
        }
    }

    private void OnProposal(Peer peer, Proposal proposal)
    {
        var (vote, block, justification) = proposal;
        if (vote.Kind != VoteKind.Proposal || vote.Block != block.Hash || vote.ValidRound >= vote.Round || !_votes.Keeps(vote.Round)
            || vote.Signer != Chain.Validators.Proposer(vote.Height, vote.Round).Key)
        {
            return;
        }

        if (_votes.Find(vote.Round)?.Proposal is not null)
        {
            OnVote(peer, vote);
            return;
        }

        // A relay could have damaged the justification, so the message is dropped and the proposer is not blamed.
        var isJustified = vote.ValidRound < 0
            ? justification is null
            : _rules.IsJustified(justification is { Kind: VoteKind.Prevote } && justification.Round == vote.ValidRound && Admit(peer, justification, block));
        if (isJustified && Admit(peer, vote, _votes))
        {
            _votes.Find(vote.Round)!.Proposal = proposal;
        }
    }

    private void OnCertifiedBlock(Peer peer, CertifiedBlock certified)
    {
        var (block, certificate) = certified;
        if (_rules.Decides(certificate.Kind))
        {
            if (Admit(peer, certificate, block))
            {
                Decide(certified);
            }
        }
        else if (certificate.Kind == VoteKind.Prevote && certificate.Round > ValidRound && Chain.Mismatch(block.Header) is null
            && Admit(peer, certificate, block))
        {
            (_valid, _validSinceMs) = (certified, _nowMs);
        }
    }

    /// <summary>Whether a quorum signed the certificate for this block. It is valid even if a signer sent this node a different vote.</summary>
    private bool Admit(Peer peer, QuorumCertificate certificate, Block block) =>
        certificate.Height == Chain.Height && certificate.Block == block.Hash
        && _rules.IsQuorum(Chain.Validators, _rules.WeightOf(certificate, Chain.Validators), certificate.Signatures.Count)
        && certificate.Votes.All(vote => Admit(peer, vote, _votes));

    /// <summary>Verifies a vote and adds it to the book.</summary>
    private bool Admit(Peer peer, Vote vote, VoteBook book)
    {
        var index = book.Validators.IndexOf(vote.Signer);
        if (index < 0)
        {
            return false;
        }

        var known = book.Find(vote, index);
        if (known?.IsCopyOf(vote) != true && !Trusts(peer, _rules.IsSigned(vote, Chain.Cluster, _verifier)))
        {
            return false;
        }

        if (known?.ConflictsWith(vote) == true && !IsConvicted(vote.Signer))
        {
            Convict(new Evidence(known, vote));
        }

        book.Add(vote, index, _nowMs);
        NoteIfForgotten(vote);
        NoteVote(vote.Signer, vote.Height);
        return true;
    }

    /// <summary>Adds a vote that this node signed or saved.</summary>
    private void Count(Vote vote)
    {
        if (Chain.Validators.IndexOf(vote.Signer) is >= 0 and var index)
        {
            _votes.Add(vote, index, _nowMs);
            NoteVote(vote.Signer, vote.Height);
        }
    }

    private void NoteVote(PublicKey signer, long height)
    {
        if (_lastVotes.TryGetValue(signer, out var last) && height > (last.Height ?? 0))
        {
            _lastVotes[signer] = (last.Since, height);
        }
    }

    private bool Trusts(Peer peer, bool isSigned)
    {
        peer.MutedUntilMs = isSigned ? peer.MutedUntilMs : _nowMs + MuteMs;
        return isSigned;
    }

    /// <summary>A key that has left the set counts as convicted, because no evidence is kept against it.</summary>
    private bool IsConvicted(PublicKey signer) => Chain.Validators.IndexOf(signer) < 0 || _evidence.Exists(each => each.Signer == signer);

    private void Convict(Evidence evidence)
    {
        _evidence.Add(evidence);
        _newEvidence.Add(evidence);
        Send(_recipients, evidence);
    }
}
