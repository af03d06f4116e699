using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>
/// Tendermint (Buchman, Kwon and Milosevic, arXiv 1807.04938) as a function from inputs to outputs. It never awaits, reads no clock and draws no random
/// number. Messages, records and the time go in, and <see cref="TakeReady"/> returns what to save, send and execute.
/// </summary>
/// <remarks>
/// Not thread-safe; one host loop owns it. A node whose key does not vote follows the chain in the same way. The duties are in separate files:
/// <list type="bullet">
/// <item>Rounds: Algorithm 1 of the paper. Comments cite its lines.</item>
/// <item>Admission: checks of votes, proposals and certificates, and evidence of double signing.</item>
/// <item>Records: submitting and validating records.</item>
/// <item>Gossip: peers, relaying, and catching up with certified blocks.</item>
/// <item>Joining: when a node that has started may sign.</item>
/// </list>
/// </remarks>
public sealed partial class TendermintNode
{
    private readonly TendermintConfig _config;
    private readonly SafetyRules _rules;
    private readonly ISigner _signer;
    private readonly IVerifier _verifier;
    private readonly List<Outgoing> _sendAtOnce = [];
    private readonly List<Outgoing> _sendAfterSave = [];
    private readonly List<BlockRange> _serve = [];
    private readonly List<Evidence> _newEvidence = [];

    // The state from before the restart. It applies when the chain reaches its height.
    private readonly SigningState? _restored;

    private long _nowMs;
    private long _enteredAtMs;
    private SigningState? _save;
    private CertifiedBlock? _decided;
    private Block? _executing;

    /// <param name="chain">The state after the last executed block.</param>
    /// <param name="saved">The last <see cref="Ready.Save"/>. Null only if this key has never signed a vote.</param>
    /// <param name="nowMs">The time on a monotonic clock.</param>
    public TendermintNode(TendermintConfig config, ChainState chain, SigningState? saved, ISigner signer, IVerifier verifier, long nowMs)
    {
        config.Validate();
        (_config, _rules, _signer, _verifier, Chain) = (config, config.Rules, signer, verifier, chain);
        (_restored, _nowMs, _gossipAtMs, _statusAtMs, _requestedAtMs) = (_rules.Restored(saved), nowMs, nowMs, nowMs, nowMs);
        _votes = new VoteBook(chain.Height, chain.Validators, _rules);
        ChangeMembers();
        Enter(chain);
    }

    /// <summary>The state after the last executed block.</summary>
    public ChainState Chain { get; private set; }

    /// <summary>The lowest height that is not decided.</summary>
    public long Height => Chain.Height + (_executing is null ? 0 : 1);

    public int Round => _executing is null ? _votes.Round : 0;

    public RoundStep CurrentStep => _executing is null ? _step : RoundStep.Propose;

    public Validator Proposer => (_executing is null ? Chain.Validators : Chain.NextValidators).Proposer(Height, Round);

    /// <summary>Whether the node votes and proposes when its key is a voting key. Otherwise it only submits and follows.</summary>
    public bool IsVoting { get; set; } = true;

    /// <summary>The oldest block that the host can serve. The host keeps it current.</summary>
    public long FirstHeight { get; set; } = 1;

    /// <summary>Once this is set, the node does nothing until <see cref="Restore"/>.</summary>
    public Divergence? Divergence { get; private set; }

    /// <summary>When the host must call <see cref="Tick"/> and <see cref="TakeReady"/> again, if no other input arrives.</summary>
    public long WakeAtMs => Math.Min(Math.Min(_gossipAtMs, Upcoming(_proposeTimeoutMs)), Math.Min(Upcoming(_prevoteTimeoutMs), Upcoming(_precommitTimeoutMs)));

    private bool IsAgreeing => _executing is null && Divergence is null;

    /// <summary>Sets the time. The host calls it before each batch of inputs.</summary>
    public void Tick(long nowMs) => _nowMs = Math.Max(_nowMs, nowMs);

    /// <summary>Takes a message. Messages from a peer that is not <see cref="Connected"/> are ignored.</summary>
    /// <param name="from">The key with which the transport authenticated the sender.</param>
    public void Step(PublicKey from, IMessage message)
    {
        if (Divergence is null && _peersByKey.TryGetValue(from, out var peer))
        {
            peer.HeardAtMs = _nowMs;
            Receive(peer, message);
        }
    }

    /// <summary>Reports that <see cref="Ready.Decided"/> is durable and executed, which starts the next height.</summary>
    /// <param name="results">The Merkle root of the block's results.</param>
    /// <param name="members">The members in the replicated state after the block. They vote from <paramref name="height"/> + 2.</param>
    /// <exception cref="InvalidOperationException">The block was not decided.</exception>
    public void Executed(long height, Hash results, ValidatorSet members)
    {
        // A snapshot can overtake a block that is being executed.
        if (height >= Chain.Height)
        {
            Enter(_executing is { } block && block.Height == height
                ? Chain.After(block.Hash, results, members)
                : throw new InvalidOperationException($"Block {height} is not decided."));
        }
    }

    /// <summary>Continues from a snapshot that the host has verified and installed.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The snapshot is not ahead. Repeating a height could sign a vote twice.</exception>
    public void Restore(ChainState chain)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(chain.Height, Chain.Height);
        (Divergence, _decided, _observedSince) = (null, null, chain.Height);
        _skipped.AddRange(_pool.Remove(_ => true).Where(record => record.Signer == _signer.Key));
        Enter(chain);
    }

    /// <summary>Applies the rules to all inputs so far, and returns the resulting work once.</summary>
    public Ready TakeReady()
    {
        ApplyRules();
        if (_nowMs >= _gossipAtMs)
        {
            _gossipAtMs = _nowMs + _config.RepairMs;
            Gossip();
        }

        if (_save is null && _decided is null && _sendAtOnce.Count + _sendAfterSave.Count + _serve.Count + _newEvidence.Count == 0)
        {
            return Ready.Nothing;
        }

        var ready = new Ready
        {
            SendAtOnce = Drain(_sendAtOnce),
            Save = _save,
            SendAfterSave = Drain(_sendAfterSave),
            Decided = _decided,
            Serve = Drain(_serve),
            Evidence = Drain(_newEvidence),
        };
        (_save, _decided) = (null, null);
        return ready;
    }

    private static T[] Drain<T>(List<T> list)
    {
        var items = list.ToArray();
        list.Clear();
        return items;
    }

    private long Upcoming(long? timeoutMs) => timeoutMs > _nowMs && IsAgreeing ? timeoutMs.Value : long.MaxValue;

    /// <summary>Lines 52 to 54: starts a height.</summary>
    private void Enter(ChainState chain)
    {
        var membersChanged = chain.Validators != Chain.Validators || chain.NextValidators != Chain.NextValidators;
        (Chain, _executing, _enteredAtMs, _activeSinceMs) = (chain, null, _nowMs, null);
        (_previousVotes, _votes) = (_votes, new VoteBook(chain.Height, chain.Validators, _rules));
        (_lockedRound, _lockedBlock, _valid) = (-1, default, null);
        if (membersChanged)
        {
            ChangeMembers();
        }

        StartRound(0);
        if (_restored?.Height == chain.Height)
        {
            Resume(_restored);
        }

        _skipped.RemoveAll(record => Submit(record.Payload) || chain.Validators.MemberOf(record.Signer) is null);
        if (_requestedUntil == chain.Height)
        {
            RequestBlocks(minLead: 2);
        }

        foreach (var peer in _peers)
        {
            while (peer.TakeDeferred(chain.Height) is { } message)
            {
                Receive(peer, message);
            }
        }
    }

    private void ChangeMembers()
    {
        _pool.Retain(Chain.Validators);
        _evidence.RemoveAll(each => Chain.Validators.IndexOf(each.Signer) < 0);
        _lastVotes = Chain.Validators.Members.ToDictionary(member => member.Key, member => _lastVotes.GetValueOrDefault(member.Key, (Chain.Height, null)));
        UpdateRecipients();
    }

    /// <summary>Votes wait for the save even when they are only relayed, because one of them may be this node's own.</summary>
    private void Send(IReadOnlyList<PublicKey> to, IMessage message)
    {
        if (to.Count > 0)
        {
            (message is SignedRecord or StatusMessage or BlockRequest || !_rules.SavesBeforeSending ? _sendAtOnce : _sendAfterSave)
                .Add(new Outgoing(to, message));
        }
    }
}
