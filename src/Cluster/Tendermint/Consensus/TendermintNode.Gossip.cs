using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

// A node sends its own records and votes to every peer, and relays nothing while heights finish quickly. When a height stalls, the node reports what it
// has, and its peers send what it lacks. That gives the gossip that the paper's proof assumes, at no cost to a healthy cluster.
public sealed partial class TendermintNode
{
    /// <summary>A proposer that is further behind cannot propose in time.</summary>
    private const int MaxProposerLag = 3;

    private readonly List<Peer> _peers = [];
    private readonly Dictionary<PublicKey, Peer> _peersByKey = [];
    private PublicKey[] _recipients = [];
    private long _gossipAtMs;
    private long _statusAtMs;
    private bool _reportedVoting = true;

    // The last block request: the position of its peer, its time, and the height after its last block.
    private int _source;
    private long _requestedAtMs;
    private long _requestedUntil;

    /// <summary>Whether an honest member reports a height that is at least two above this node's.</summary>
    public bool IsBehind => Chain.Validators.IncludesHonest(WeightOf(peer => peer.Height > Height + 1));

    /// <summary>The highest height that any peer reports. It may be a lie.</summary>
    public long HighestPeerHeight => _peers.Count == 0 ? 0 : _peers.Max(peer => peer.Height);

    /// <summary>
    /// Whether an honest member, or every peer, has trimmed the next block. The host must then fetch a snapshot and call <see cref="Restore"/>.
    /// </summary>
    public bool NeedsSnapshot =>
        Chain.Validators.IncludesHonest(WeightOf(peer => peer.FirstHeight > Height))
            || (_peers.Count > 0 && _peers.TrueForAll(peer => peer.FirstHeight > Height));

    private bool IsStalled => _executing is null && _nowMs - _activeSinceMs >= _config.RepairMs;

    /// <summary>
    /// Reports a new connection, and resends what the previous one may have lost. A peer that is not admitted can serve blocks, but receives none.
    /// </summary>
    public void Connected(PublicKey key)
    {
        Disconnected(key);
        var peer = _peersByKey[key] = new Peer(key) { Height = Height, HeardAtMs = _nowMs };
        _peers.Add(peer);
        UpdateRecipients();
        Send(peer.Address, Status());
        if (peer.IsAdmitted)
        {
            foreach (var message in _pool.Of(_signer.Key).Concat<IMessage>(_signed.Where(vote => vote.Kind != VoteKind.Proposal)).Concat(_evidence))
            {
                Send(peer.Address, message);
            }
        }
    }

    public void Disconnected(PublicKey key)
    {
        if (_peersByKey.Remove(key, out var peer))
        {
            _peers.Remove(peer);
            UpdateRecipients();
        }
    }

    /// <summary>Each member's connection and votes, in the order of <see cref="ValidatorSet.Members"/>.</summary>
    public IReadOnlyList<ValidatorStatus> Statuses() => [.. Chain.Validators.Members.Select((member, index) =>
    {
        var (isSelf, peer, last) = (member.Key == _signer.Key, FindPresent(member.Key), _lastVotes[member.Key]);
        var missed = Height - 2 - Math.Max(last.Height ?? 0, Math.Max(last.Since, _observedSince) - 1);
        return new ValidatorStatus(
            member, isSelf || peer is not null, isSelf ? MaySign && Divergence is null : peer?.IsVoting == true, isSelf ? Height : peer?.Height, last.Height,
            Math.Max(0, missed), _votes.Current.Prevotes[index] is not null, _votes.Current.Precommits[index] is not null);
    })];

    private void UpdateRecipients()
    {
        _peers.ForEach(peer => peer.IsAdmitted = (Chain.Validators.MemberOf(peer.Key) ?? Chain.NextValidators.MemberOf(peer.Key)) is not null);
        _recipients = [.. _peers.Where(peer => peer.IsAdmitted).Select(peer => peer.Key)];
    }

    private Peer? FindPresent(PublicKey key) => _peersByKey.TryGetValue(key, out var peer) && _nowMs - peer.HeardAtMs < _config.SilenceMs ? peer : null;

    private long WeightOf(Func<Peer, bool> matches) =>
        Chain.Validators.Members.Sum(member => _peersByKey.TryGetValue(member.Key, out var peer) && matches(peer) ? member.Weight : 0);

    /// <summary>After one round for each member, the node always waits: the proposer may be reachable only through relays.</summary>
    private bool IsProposerAbsent() =>
        Round < Chain.Validators.Members.Count && Proposer.Key is var key && key != _signer.Key
        && (FindPresent(key) is not { IsVoting: true } peer || peer.Height < Height - MaxProposerLag);

    private StatusMessage Status() => new(
        Height, Round, _executing is null ? ValidRound : -1, Math.Max(FirstHeight, 1), TakesPart && Divergence is null && Height >= (_restored?.Height ?? 0),
        _executing is null ? _votes.Current.Fingerprints() : default, _pool.HighestSequences());

    private void Gossip()
    {
        if (Divergence is not null)
        {
            return;
        }

        if (IsStalled || _nowMs >= _statusAtMs || TakesPart != _reportedVoting)
        {
            (_statusAtMs, _reportedVoting) = (_nowMs + _config.HeartbeatMs, TakesPart);
            Send([.. _peers.Select(peer => peer.Key)], Status());
        }

        // The second condition replaces a faulty peer that serves just fast enough to avoid the first.
        if (_executing is null && (_nowMs - Math.Max(_enteredAtMs, _requestedAtMs) >= _config.RepairMs
            || (_requestedUntil > Height && _nowMs - _requestedAtMs >= _config.HeartbeatMs)))
        {
            RequestBlocks(minLead: 1);
        }
    }

    /// <summary>Requests blocks from the next peer in turn that reports having them. A peer that lied costs one timeout.</summary>
    private void RequestBlocks(int minLead)
    {
        _requestedUntil = 0;
        for (var tried = 0; tried < _peers.Count; tried++)
        {
            var peer = _peers[_source = (_source + 1) % _peers.Count];
            if (peer.Height >= Height + minLead && peer.FirstHeight <= Height)
            {
                (_requestedAtMs, _requestedUntil) = (_nowMs, Math.Min(peer.Height, Height + BlockRange.MaxCount));
                Send(peer.Address, new BlockRequest(Height));
                return;
            }
        }
    }

    private void OnBlockRequest(Peer peer, BlockRequest request)
    {
        if (peer.IsAdmitted && request.From >= FirstHeight && request.From < Height && (request.From >= peer.ServedUntil || _nowMs >= peer.ServeAgainAtMs)
            && !_serve.Exists(range => range.To == peer.Key))
        {
            (peer.ServedUntil, peer.ServeAgainAtMs) = (Math.Min(Height, request.From + BlockRange.MaxCount), _nowMs + (_config.RepairMs / 2));
            _serve.Add(new BlockRange(peer.Key, request.From, (int)(peer.ServedUntil - request.From)));
        }
    }

    private void OnStatus(Peer peer, StatusMessage status)
    {
        (peer.Height, peer.FirstHeight, peer.IsVoting) = (status.Height, status.FirstHeight, status.IsVoting);
        peer.FirstStatus ??= status;
        if (!peer.IsAdmitted || _nowMs < peer.RepairAtMs || Math.Abs(status.Height - Height) > 1 || !_rules.Relays)
        {
            return;
        }

        peer.RepairAtMs = _nowMs + (_config.RepairMs / 2);
        _pool.Fill(each => IsOverdue(each.SinceMs) && !status.HasPending(each.Record)).ForEach(record => Send(peer.Address, record));
        if (IsStalled && status.Height == Height && status.Votes.Length == VoteBook.Kinds * Chain.Validators.Members.Count)
        {
            RelayVotes(peer, status);
        }
    }

    private void RelayVotes(Peer peer, StatusMessage status)
    {
        var round = _votes.Find(status.Round);
        for (var i = 0; round is not null && i < status.Votes.Length; i++)
        {
            var theirs = status.Votes.Span[i];
            if (round.At(i) is not { } vote || theirs == RoundVotes.Fingerprint(vote) || !IsOverdue(round.HeldSinceMs(i)))
            {
                continue;
            }

            if (theirs == 0 && vote.Kind == VoteKind.Proposal)
            {
                RelayBlock(peer, round.Proposal);
            }
            else if (theirs == 0 || !IsConvicted(vote.Signer))
            {
                Send(peer.Address, vote);
            }
        }

        if (status.ValidRound < ValidRound && IsOverdue(_validSinceMs))
        {
            RelayBlock(peer, _valid);
        }

        if (status.Round < Round && IsOverdue(_votes.RoundSinceMs))
        {
            foreach (var vote in _votes.RoundProof().Where(vote => vote.Round > status.Round))
            {
                Send(peer.Address, vote);
            }
        }
    }

    /// <summary>A message that this node has only just received is probably still on its way to the peer, too.</summary>
    private bool IsOverdue(long heldSinceMs) => _nowMs - heldSinceMs >= _config.RepairMs;

    /// <summary>A block is large, so its relays have a lower rate.</summary>
    private void RelayBlock(Peer peer, IMessage? message)
    {
        if (message is not null && _nowMs >= peer.RelayBlockAtMs)
        {
            peer.RelayBlockAtMs = _nowMs + (2 * _config.RepairMs);
            Send(peer.Address, message);
        }
    }
}
