using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Health;

internal enum LinkQuality
{
    Unmeasured,
    Up,

    /// <summary>A round trip takes so long that the two nodes could not complete an election.</summary>
    Slow,
    Down,
}

/// <summary>What one set of reports shows, without any memory of earlier ones.</summary>
internal sealed class ClusterEvidence
{
    /// <summary>Four probes. A link that carries nothing for so long is down.</summary>
    public static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(2);

    /// <summary>A frozen node keeps its connection to the gateway for a while, but this is 7 missing reports.</summary>
    private static readonly TimeSpan MaxReportAge = TimeSpan.FromSeconds(1.5);

    /// <summary>The share of the election timeout that a round trip may take. The rest is left for the disks.</summary>
    private const double MaxRoundTripShare = 0.8;

    private readonly IReadOnlyList<NodeReport> _reports;
    private readonly IReadOnlyList<NodeId> _busy;
    private readonly Dictionary<NodeId, NodeStatus> _statuses = [];
    private readonly TimeSpan _raftSilenceLimit;

    /// <param name="electionTimeout">The longest. It limits the silence between nodes that send no probes.</param>
    /// <param name="busy">The nodes that have long been applying one entry.</param>
    public ClusterEvidence(IReadOnlyList<NodeReport> reports, TimeSpan electionTimeout, IReadOnlyList<NodeId> busy)
    {
        _reports = reports;
        _busy = busy;
        _raftSilenceLimit = electionTimeout > SilenceLimit ? electionTimeout : SilenceLimit;
        foreach (var report in reports)
        {
            if (report.Status is { Failure: null } status && !IsFrozen(report))
            {
                _statuses[report.Id] = status;
            }
        }

        Claimant = Newest(status => status.Role == RaftRole.Leader);
        var newest = Claimant ?? Newest(_ => true);
        Membership = newest?.Membership ?? Membership.Of(reports.Select(report => report.Id));
        ReplacedVoters = newest?.Observations?.ReplacedVoters ?? [];
        Leader = Claimant is not null && HasMajority(Supports) ? Claimant : null;
        LeaderId = Leader?.Id ?? FollowedLeader();
    }

    /// <summary>The status of the leader, if it responds and has a quorum.</summary>
    public NodeStatus? Leader { get; }

    /// <summary>The leader, also if only its followers respond; null without a quorum.</summary>
    public NodeId? LeaderId { get; }

    public Membership Membership { get; }

    /// <summary>They count towards the size of a majority, although they cannot vote.</summary>
    public IReadOnlyList<NodeId> ReplacedVoters { get; }

    public int Voters => Membership.Voters.Count + ReplacedVoters.Count;

    /// <summary>The node that claims to lead the highest term.</summary>
    private NodeStatus? Claimant { get; }

    /// <returns>Null unless the node responds.</returns>
    public NodeStatus? StatusOf(NodeId node) => _statuses.GetValueOrDefault(node);

    public bool IsVoter(NodeId node) => Membership.IsVoter(node) || ReplacedVoters.Contains(node);

    /// <summary>What <paramref name="to"/> receives from <paramref name="from"/>; null if it does not report that.</summary>
    public PeerContact? Contact(NodeId from, NodeId to) => StatusOf(to)?.Observations?.ContactWith(from);

    /// <summary>Whether the node does not respond, but a peer receives from it.</summary>
    public bool IsHeardOnly(NodeId node) =>
        StatusOf(node) is null && _statuses.Keys.Any(peer => Carries(node, peer) == true);

    /// <summary>Whether the node itself has reported its shutdown or its failure.</summary>
    public bool HasEnded(NodeId node) => _reports.Any(report => report.Id == node && report.Status?.Failure is not null);

    /// <summary>The gateway's own lack of contact does not show that a node is down.</summary>
    public bool IsDown(NodeId node)
    {
        if (StatusOf(node) is not null)
        {
            return false;
        }

        if (HasEnded(node) || _reports.Any(report => report.Id == node && !report.IsRemote))
        {
            return true;
        }

        return !IsHeardOnly(node) && _statuses.Keys.Any(peer => Carries(node, peer) == false);
    }

    /// <summary>Whether one direction between two nodes is known to be down.</summary>
    public bool AreSeparated(NodeId one, NodeId other) => Carries(one, other) == false || Carries(other, one) == false;

    /// <summary>The time since any peer received from the node; null if none that reports ever has.</summary>
    public TimeSpan? SilenceOf(NodeId node) => _statuses.Keys
        .Select(peer => Contact(node, peer))
        .Where(contact => contact is { HasReceived: true })
        .Min(contact => contact?.Silence);

    /// <summary>The longer silence of the two directions; null if neither node reports it.</summary>
    public TimeSpan? SilenceBetween(NodeId one, NodeId other) =>
        new[] { Contact(one, other)?.Silence, Contact(other, one)?.Silence }.Max();

    /// <summary>The round trip between two nodes, as either of them measures it.</summary>
    public TimeSpan? RoundTrip(NodeId from, NodeId to) => Contact(to, from)?.RoundTrip ?? Contact(from, to)?.RoundTrip;

    public LinkQuality Link(NodeId from, NodeId to) => Carries(from, to) switch
    {
        true => IsSlow(from, to) ? LinkQuality.Slow : LinkQuality.Up,
        false => LinkQuality.Down,
        null => IsDown(from) || IsDown(to) ? LinkQuality.Down : LinkQuality.Unmeasured,
    };

    /// <returns>Null without evidence.</returns>
    private bool? Carries(NodeId from, NodeId to)
    {
        if (Contact(from, to) is { } contact)
        {
            if (!contact.HasReceived && contact.Silence < SilenceLimit)
            {
                // The receiver has just started, or has just learned of the sender.
                return null;
            }

            // A leader applies entries on the thread that reads a follower's connection, and reads nothing meanwhile.
            var carries = contact.IsConnected && contact.Silence < SilenceLimit;
            return !carries && _busy.Contains(to) ? null : carries;
        }

        if (Contact(to, from) is { IsConnected: true } reverse && reverse.SinceEcho < SilenceLimit)
        {
            // The receiver has confirmed the sender's probes.
            return true;
        }

        return CarriesRaft(from, to);
    }

    /// <summary>Without a report of the probes, only the leader and its followers know of their contact.</summary>
    private bool? CarriesRaft(NodeId from, NodeId to)
    {
        var receiver = StatusOf(to);
        if (receiver?.Leader == from && receiver.SinceLeader < _raftSilenceLimit)
        {
            return true;
        }

        if (Claimant is not { } leader || (leader.Id != from && leader.Id != to))
        {
            return null;
        }

        var follower = leader.Id == from ? to : from;
        if (leader.Members.Any(member => member.Id == follower && member.RecentlyActive))
        {
            return true;
        }

        return receiver is null ? null : false;
    }

    private bool IsSlow(NodeId from, NodeId to)
    {
        var timeout = (StatusOf(from) ?? StatusOf(to))?.Observations?.ElectionTimeout;
        return RoundTrip(from, to) > timeout * MaxRoundTripShare;
    }

    /// <summary>
    /// An old report can also be queued behind entries. The node is frozen only if its peers confirm that.
    /// </summary>
    private bool IsFrozen(NodeReport report)
    {
        if (report.Age < MaxReportAge)
        {
            return false;
        }

        var contacts = _reports.Where(peer => peer.Age < MaxReportAge)
            .Select(peer => peer.Status?.Observations?.ContactWith(report.Id))
            .Where(contact => contact is { HasReceived: true })
            .ToList();
        return contacts.Count > 0 && contacts.TrueForAll(contact => contact?.Silence >= SilenceLimit);
    }

    /// <summary>A leader without a quorum steps down by itself. Evidence against a voter only anticipates that.</summary>
    private bool Supports(NodeId voter)
    {
        var leader = Claimant!;
        var status = StatusOf(voter);
        if (voter == leader.Id || (status?.Leader == leader.Id && status.SinceLeader < SilenceLimit))
        {
            return true;
        }

        return !(status?.Term > leader.Term) && !IsDown(voter) && Carries(voter, leader.Id) != false;
    }

    private bool HasMajority(Func<NodeId, bool> counts) =>
        Membership.HasQuorum(counts) && Membership.Voters.Count(counts) > Voters / 2;

    /// <summary>A leader that does not respond still sends heartbeats only while it has a quorum.</summary>
    private NodeId? FollowedLeader()
    {
        var follower = Newest(status => !status.Leader.IsNone && status.SinceLeader < _raftSilenceLimit);
        return follower is not null && IsHeardOnly(follower.Leader) ? follower.Leader : null;
    }

    private NodeStatus? Newest(Func<NodeStatus, bool> includes) => _reports
        .Select(report => StatusOf(report.Id))
        .Where(status => status is not null && includes(status))
        .MaxBy(status => status!.Term.Value);
}
