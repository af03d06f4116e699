using Quorate.Core.Raft;
using Quorate.Node.Health;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Health;

/// <summary>
/// Reports that a test writes, and their assessment every 100 ms. The nodes are n1, n2 and so on, and n1 leads.
/// The simulation and the relays of e2e/ cover the reports of real nodes.
/// </summary>
internal sealed class ScriptedCluster
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(250);

    private readonly List<string> _ids;
    private readonly Dictionary<(string From, string To), TimeSpan> _cutAt = [];

    public ScriptedCluster(int nodes = 3)
    {
        _ids = [.. Enumerable.Range(1, nodes).Select(number => $"n{number}")];
        Positions = _ids.ToDictionary(id => id, _ => 10L);
    }

    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);

    public ClusterAssessment Assessment { get; private set; } = ClusterAssessment.None;

    public Dictionary<string, long> Positions { get; }

    /// <summary>The nodes whose reports do not reach the gateway.</summary>
    public HashSet<string> Silent { get; } = [];

    /// <summary>The nodes that report their shutdown.</summary>
    public HashSet<string> Ending { get; } = [];

    /// <summary>The entries that the leader appends in each step.</summary>
    public int Writes { get; set; }

    /// <summary>The entries up to this index have 100 kB, and later ones 100 bytes.</summary>
    public long LastLargeEntry { get; set; }

    /// <summary>The most entries that a node receives in each step. Other nodes keep up.</summary>
    public Dictionary<string, int> Rates { get; } = [];

    /// <summary>The last entry that a node applies. Other nodes apply all that they have.</summary>
    public Dictionary<string, long> Applied { get; } = [];

    public NodeAssessment this[string id] => Assessment.Nodes.Single(node => node.Id == id);

    public LinkQuality Link(string from, string to) =>
        Assessment.Links.Single(link => link.From.Value == from && link.To.Value == to).Quality;

    public string IfStopped(string id) => Assessment.Outlook().IfStopped(this[id]).Effect;

    public void Cut(string from, string to) => _cutAt.TryAdd((from, to), Now);

    public void Isolate(string id)
    {
        foreach (var peer in _ids.Where(peer => peer != id))
        {
            Cut(id, peer);
            Cut(peer, id);
        }
    }

    public void Heal() => _cutAt.Clear();

    /// <returns>The conditions through which the node passes.</returns>
    public List<string> Run(double seconds, string watched = "n2")
    {
        List<string> conditions = [];
        for (var end = Now + TimeSpan.FromSeconds(seconds); Now < end;)
        {
            Now += Step;
            Replicate();
            Assessment = Assessment.Next(_ids.ConvertAll(ReportOf), 2 * ElectionTimeout, Now);
            if (conditions.LastOrDefault() != this[watched].Condition)
            {
                conditions.Add(this[watched].Condition);
            }
        }

        return conditions;
    }

    private void Replicate()
    {
        Positions["n1"] += Writes;
        foreach (var id in _ids.Skip(1).Where(HearsLeader))
        {
            Positions[id] = Math.Min(Positions["n1"], Positions[id] + Rates.GetValueOrDefault(id, int.MaxValue));
        }
    }

    private bool HearsLeader(string id) => !_cutAt.ContainsKey(("n1", id));

    private TimeSpan Silence(string from, string to) => Now - _cutAt.GetValueOrDefault((from, to), Now);

    private NodeReport ReportOf(string id)
    {
        if (Silent.Contains(id))
        {
            return new(new(id), null);
        }

        var isLeader = id == "n1";
        var index = new LogIndex(Positions[id]);
        var applied = new LogIndex(Applied.GetValueOrDefault(id, index.Value));
        var members = isLeader ? _ids.ConvertAll(ProgressOf) : [];
        var contacts = _ids.Where(peer => peer != id).Select(peer => ContactOf(peer, id));
        var status = new NodeStatus(
            new(id), isLeader ? RaftRole.Leader : RaftRole.Follower, new Term(1), new("n1"), new("n1"), index, applied,
            index, default, Membership.Of(_ids.Select(each => new NodeId(each))), Silence("n1", id), members, [],
            default, default, 0, 0, 0, HasRoom: true, Ending.Contains(id) ? NodeStatus.ShuttingDown : null, Mark: null)
        {
            Observations = new(ElectionTimeout, index, [], [])
            {
                Contacts = [.. contacts],
                AppendedBytes = (100 * index.Value) + (100_000 * Math.Min(index.Value, LastLargeEntry)),
            },
        };
        return new(new(id), status);
    }

    private MemberProgress ProgressOf(string id)
    {
        var isActive = Silence(id, "n1") < 2 * ElectionTimeout && Silence("n1", id) < 2 * ElectionTimeout;
        var match = new LogIndex(Positions[id]);
        return new(new(id), ProgressState.Replicate, match, match, 0, isActive, new(0, HasRoom: true, 0));
    }

    private PeerContact ContactOf(string from, string to) => new(
        new(from), IsConnected: true, HasReceived: true, Silence(from, to), PartialBytes: 0,
        TimeSpan.FromMilliseconds(1), SinceEcho: Silence(to, from));
}
