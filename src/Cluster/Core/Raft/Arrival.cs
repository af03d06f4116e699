namespace Quorate.Core.Raft;

/// <summary>How far a node has come on its way into a cluster.</summary>
public enum ArrivalStage : byte
{
    /// <summary>It knows of no cluster.</summary>
    Empty = 1,

    /// <summary>It has stored whom the cluster is to be founded with, and neither votes nor acknowledges anything yet.</summary>
    Agreed = 2,

    /// <summary>It belongs to a cluster that exists.</summary>
    Member = 3,
}

/// <summary>What nodes tell each other before they know whether they belong together.</summary>
/// <param name="Name">The sender.</param>
/// <param name="Incarnation">Of its data directory.</param>
/// <param name="Peers">Whom its configuration names, itself included; sorted.</param>
/// <param name="Founding">What it has agreed to, or its cluster was founded with; null when it knows none.</param>
/// <param name="Cluster">The cluster of a member.</param>
/// <param name="Voters">The voters of a member's cluster, by name.</param>
/// <param name="HasLeader">Whether a member hears a leader.</param>
public sealed record Introduction(
    string Name, string Incarnation, ArrivalStage Stage, IReadOnlyList<string> Peers, Founding? Founding, ClusterId Cluster, IReadOnlyList<string> Voters,
    bool HasLeader = false);

/// <summary>What a node with an empty data directory is to do next.</summary>
public abstract record ArrivalStep
{
    /// <summary>Nothing, until somebody says something new.</summary>
    /// <param name="Reason">Whom or what for, as the end of a sentence; null when the others are only about to follow.</param>
    public sealed record Wait(string? Reason) : ArrivalStep;

    /// <summary>Store the founding, then say so.</summary>
    public sealed record Agree(Founding Founding) : ArrivalStep;

    /// <summary>Take part as a founder.</summary>
    public sealed record Found(Founding Founding) : ArrivalStep;

    /// <summary>Take part as a newcomer, with the incarnation in the id, and wait to be let in.</summary>
    public sealed record Join(ClusterId Cluster) : ArrivalStep;
}

/// <summary>
/// Decides what becomes of a node whose data directory is empty. That proves nothing: the cluster may be new, or the node may have lost a
/// disk with votes and acknowledged writes on it. So
/// <code>
///   somebody belongs to a cluster ─▶ founded with this very directory? ─ yes ─▶ Found
///                                                                       └ no ──▶ Join, once it has a leader
///   everybody named is empty too  ─▶ Agree ─▶ everybody has agreed to the same ─▶ Found
///   anything else                 ─▶ Wait
/// </code>
/// At most one founding ever begins. Whoever begins has heard each founder say that it stored that founding; having begun is for good, and a
/// founder moves on to another founding only when one of the directories has been replaced, which none that was replaced can undo.
/// </summary>
public sealed class Arrival
{
    private readonly string _name;
    private readonly string _incarnation;
    private readonly IReadOnlyList<string> _peers;
    private readonly SortedDictionary<string, Introduction> _heard = new(StringComparer.Ordinal);

    /// <param name="peers">Whom the cluster is founded with, this node included; empty: it only ever joins.</param>
    /// <param name="agreed">The founding that the directory holds from an earlier start.</param>
    public Arrival(string name, string incarnation, IEnumerable<string> peers, Founding? agreed)
    {
        _name = name;
        _incarnation = incarnation;
        _peers = [.. peers.Order(StringComparer.Ordinal)];
        Agreed = agreed;
    }

    /// <summary>The founding that is stored.</summary>
    public Founding? Agreed { get; private set; }

    public Introduction Introduction =>
        new(_name, _incarnation, Agreed is null ? ArrivalStage.Empty : ArrivalStage.Agreed, _peers, Agreed, ClusterId.None, []);

    /// <summary>Takes what another node last said of itself.</summary>
    public void Hear(Introduction other)
    {
        if (other.Name != _name)
        {
            _heard[other.Name] = other;
        }
    }

    /// <summary>A node does not answer any more: what it said of its cluster may no longer be so.</summary>
    public void Lose(string name)
    {
        if (_heard.TryGetValue(name, out var other) && other.Stage == ArrivalStage.Member)
        {
            _heard.Remove(name);
        }
    }

    /// <summary>The founding of the last <see cref="ArrivalStep.Agree"/> is durable.</summary>
    public void Stored(Founding founding) => Agreed = founding;

    public ArrivalStep Next()
    {
        var members = _heard.Values.Where(other => other.Stage == ArrivalStage.Member).ToList();
        if (members.FirstOrDefault(other => other.Founding?.Founders.Contains(new Founder(_name, _incarnation)) == true) is { } founder)
        {
            return new ArrivalStep.Found(founder.Founding!);
        }

        if (members.FirstOrDefault(other => other.HasLeader) is { } led)
        {
            return new ArrivalStep.Join(led.Cluster);
        }

        if (members.Count > 0)
        {
            // Joining a cluster that may never have a leader again would only bind this directory to it.
            return new ArrivalStep.Wait(LostVoters(members[0]) ?? $"the cluster of {members[0].Name} to elect a leader");
        }

        if (_peers.Count == 0)
        {
            return new ArrivalStep.Wait("any member of the cluster to respond");
        }

        var missing = _peers.Where(peer => peer != _name && !_heard.ContainsKey(peer)).ToList();
        if (missing.Count > 0)
        {
            return new ArrivalStep.Wait($"{string.Join(", ", missing)} to report whether a cluster already exists");
        }

        if (_heard.Values.FirstOrDefault(other => _peers.Contains(other.Name) && !other.Peers.SequenceEqual(_peers)) is { } odd)
        {
            return new ArrivalStep.Wait($"all nodes to have the same --peers: {odd.Name} has {Named(odd.Peers)}, and this node has {Named(_peers)}");
        }

        var founding = Founding.Of(_peers.Select(peer => new Founder(peer, peer == _name ? _incarnation : _heard[peer].Incarnation)));
        if (!founding.Equals(Agreed))
        {
            return new ArrivalStep.Agree(founding);
        }

        return _peers.All(peer => peer == _name || founding.Equals(_heard[peer].Founding))
            ? new ArrivalStep.Found(founding)
            : new ArrivalStep.Wait(null);
    }

    /// <summary>A cluster of which a majority of the voters is empty can never elect a leader again.</summary>
    private string? LostVoters(Introduction member)
    {
        var lost = member.Voters.Where(voter => voter == _name || (_heard.TryGetValue(voter, out var other) && other.Stage != ArrivalStage.Member)).ToList();
        return lost.Count > member.Voters.Count / 2
            ? $"an operator: {Named(lost)} lost their data and are a majority of the {member.Voters.Count} voters, so {member.Name} cannot elect a leader. "
                + $"Force a new cluster from the data of {member.Name} (quorate-node refound), or restore a backup"
            : null;
    }

    private static string Named(IEnumerable<string> names) => string.Join(", ", names);
}
