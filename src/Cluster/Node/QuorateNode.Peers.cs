using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node;

/// <summary>Who the other nodes are, where they are, and which of them may talk to this one.</summary>
public sealed partial class QuorateNode
{
    /// <summary>Entries of its own log that a node may not have applied yet and still know who is a member.</summary>
    private const long MaxBehind = 4096;

    private static readonly TimeSpan LeaderLooks = TimeSpan.FromSeconds(3);

    private readonly PeerBook _peers = new();
    private readonly Lock _telling = new();

    private volatile DirectoryIdentity _identity;

    // When it began to take part, by the stopwatch.
    private long _enteredMs;

    // The cluster that the applied state is of: after a restore not this one, until the entry that says so is applied.
    private ClusterId _stateOf = ClusterId.None;

    /// <summary>Says where the other nodes are. May be called at any time; where they turn out to be counts for more.</summary>
    public void SetPeers(IReadOnlyDictionary<NodeId, EndPoint> peers)
    {
        _peers.Configure(peers);
        lock (_gate)
        {
            if (_arrival is { } arrival)
            {
                AskPeers(arrival);
            }
            else if (_host is not null)
            {
                TellPeers();
            }
        }
    }

    /// <summary>One after the other: what was known earlier must not be told later.</summary>
    private void TellPeers()
    {
        lock (_telling)
        {
            var peers = _peers.All();
            _transport?.UpdatePeers(peers);
            _peerChunks?.Update(peers.ToDictionary(peer => peer.Key, peer => peer.Value[0]));
        }
    }

    private bool IsPeer(string name) => _peers.All().ContainsKey(new NodeId(name));

    private PeerCard Card()
    {
        var identity = _identity;

        // A host that has only just begun does not say yet what its log has. One that joined and was started again before it got anything is as new as before.
        var isNew = _log is { Recovered: var log } && (log.IsBlank || (log.HasPromisedNothing && !identity.IsFounder)) && _host is not { Status.LastIndex.Value: > 0 };
        return new PeerCard(identity.Member, identity.ClusterId, AdvertisedAddress(), Region, isNew, identity.Starts, identity.Marks);
    }

    /// <summary>Where others reach this node: what its own entry among the peers says, unless it listens on another port than that.</summary>
    private string AdvertisedAddress()
    {
        var configured = _peers.Configured(Id);
        var port = configured switch { DnsEndPoint dns => dns.Port, IPEndPoint ip => ip.Port, _ => -1 };
        var listensAnywhere = _listen.Address.Equals(IPAddress.Any) || _listen.Address.Equals(IPAddress.IPv6Any);
        return configured is not null && (port == _listen.Port || listensAnywhere) ? Addresses.Show(configured) : listensAnywhere ? "" : _listen.ToString();
    }

    /// <summary>Whether a peer may talk to this node. Called by the transport.</summary>
    private (HandshakeRefusal Why, string Reason)? Refuse(PeerCard card)
    {
        var name = card.Id.Name;
        if (_host is not { } host)
        {
            return (HandshakeRefusal.Unavailable, "this node has not joined a cluster yet");
        }

        if (card.Cluster.IsOther(_identity.ClusterId))
        {
            return (HandshakeRefusal.OtherCluster,
                $"'{name}' belongs to cluster {card.Cluster}, but this node belongs to {_identity.ClusterId}. Check its address or its data directory");
        }

        if (Judge(card, host) is { } verdict)
        {
            return verdict;
        }

        if (!_peers.Note(card))
        {
            return Stranger(name);
        }

        TellPeers();
        KeepAddresses();
        return null;
    }

    private void OnTold(IReadOnlyList<PeerAddress> others)
    {
        _peers.Hear(others);
        TellPeers();
    }

    /// <summary>What a peer said when it connected holds until then. One that nobody else names is no peer any more.</summary>
    private void OnLeft(PeerCard card)
    {
        _peers.Forget(card);
        if (!_peers.Expects(card.Id.Name))
        {
            TellPeers();
        }
    }

    /// <summary>
    /// What the replicated state says of a peer's data directory. A node that hears no leader may be behind: it refuses nobody, or whoever is to bring it up
    /// to date could be among them. Only that a directory has run on elsewhere stays true, however old the state is that says so.
    /// </summary>
    private (HandshakeRefusal Why, string Reason)? Judge(PeerCard card, RaftHost host)
    {
        var (name, status) = (card.Id.Name, host.Status);
        if (_stateOf.IsOther(_identity.ClusterId))
        {
            return null;
        }

        var known = host.Wanted.FirstOrDefault(node => node.Id == name.Value);
        if (known?.Member == card.Id && !card.Follows(known.Run))
        {
            return (HandshakeRefusal.Copied,
                $"the data directory of '{name}' is an outdated copy{(card.Marks.Count > 1 ? "" : ", or its file 'identity' was lost")}");
        }

        // A newcomer whose state is still from before the leader's own directory was new would wait for that leader for ever.
        if (status.Leader.IsNone || host.LeaderId == card.Id || status.LastIndex - status.AppliedIndex > MaxBehind)
        {
            return null;
        }

        if (known is null)
        {
            return _peers.Expects(name) ? null : Stranger(name);
        }

        var isMember = host.Membership.Contains(card.Id);
        if (known.Retired && !isMember)
        {
            // A new directory waits for the node to be added again.
            return (card.IsNew ? HandshakeRefusal.Unavailable : HandshakeRefusal.Removed, $"'{name}' was removed");
        }

        if (known.Member != card.Id)
        {
            return isMember || card.IsNew ? null : (HandshakeRefusal.Replaced, $"'{name}' has rejoined with another data directory, which replaces this one");
        }

        // The leader has it written down first, so that a directory and a copy of it are never heard in different places.
        return known.Run.Count == 0 || known.Run == card.Run || status.Role == RaftRole.Leader
            ? null
            : (HandshakeRefusal.Unavailable, $"the leader has not yet recorded the restart of '{name}'");
    }

    private static (HandshakeRefusal Why, string Reason) Stranger(NodeId name) =>
        (HandshakeRefusal.UnknownSender, $"node '{name}' is not a member, and has not been added");

    /// <summary>Some refusals are for good: the cluster has gone on without this data directory. Called by the transport.</summary>
    private void OnRefused(HandshakeRefusal refusal, string reason)
    {
        if (refusal is HandshakeRefusal.Removed or HandshakeRefusal.Replaced or HandshakeRefusal.Copied && _host is { Status: var status } host && (refusal == HandshakeRefusal.Copied || IsForsaken(status)))
        {
            if (refusal != HandshakeRefusal.Removed)
            {
                MarkOutdated(reason);
            }

            host.GiveUp(reason);
            _transport?.UpdatePeers(new Dictionary<NodeId, EndPoint>());
        }
    }

    /// <summary>
    /// Whoever refuses may be behind, but a member whom a leader looks for is found within this time. That a directory has run on elsewhere nobody can know
    /// too early.
    /// </summary>
    private bool IsForsaken(NodeStatus status)
    {
        // Only an election clears the leader. A learner starts none, so it still names a leader that is silent.
        var isLearner = status.Role != RaftRole.Leader && !status.Membership.IsVoter(status.Id);
        if (!status.Leader.IsNone && !isLearner)
        {
            return false;
        }

        return Environment.TickCount64 - _enteredMs > LeaderLooks.TotalMilliseconds
            && (status.SinceLeader is not { } heard || heard > LeaderLooks);
    }

    /// <summary>The next start does not even ask.</summary>
    private void MarkOutdated(string reason)
    {
        try
        {
            Remember(identity => identity with { Outdated = reason });
        }
        catch (StorageException)
        {
            // Then it asks again, and is told the same.
        }
    }

    /// <summary>On the applier's thread, which stopping waits for.</summary>
    private void OnWantedChanged(IReadOnlyList<RegisteredNode> wanted, ClusterId cluster)
    {
        _stateOf = cluster;
        if (_identity.ClusterId.IsNone && !cluster.IsNone)
        {
            Remember(identity => identity with { Cluster = cluster.Value });
            _host!.Cluster = cluster;
        }

        _peers.Register(wanted);
        KeepAddresses();
        TellPeers();
        JudgeAgain();
    }

    /// <summary>After a start nothing is applied before a leader is found, who may have moved.</summary>
    private void KeepAddresses()
    {
        if (_peers.Lasting.SequenceEqual(_identity.Peers))
        {
            return;
        }

        try
        {
            Remember(identity => identity with { Peers = _peers.Lasting });
        }
        catch (StorageException)
        {
            // Others may know as well.
        }
    }

    /// <summary>Who was let in while this node could not tell is judged once it can.</summary>
    private void JudgeAgain()
    {
        if (_host is { } host && _transport is { } transport)
        {
            foreach (var card in _peers.Cards.Where(card => card.Id != _identity.Member && Judge(card, host) is { Why: not HandshakeRefusal.Unavailable }))
            {
                transport.Disconnect(card.Id.Name);
            }
        }
    }

    private void OnMembershipChanged(Membership membership)
    {
        _peers.Follow(membership);
        TellPeers();
        JudgeAgain();
    }
}
