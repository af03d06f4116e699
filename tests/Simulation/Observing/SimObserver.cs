using Quorate.Core.Raft;
using Quorate.Node.Health;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;
using Quorate.Simulation.Nodes;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Observing;

/// <summary>
/// The probes of the nodes, their reports, and a gateway's assessment of them, at the intervals of production.
/// The assessment receives only the reports.
/// </summary>
internal sealed class SimObserver
{
    private const long AssessInterval = 100 * Duration.Millisecond;
    private const long ReportInterval = 200 * Duration.Millisecond;
    private const long IdleCheckInterval = 250 * Duration.Millisecond;
    private const int ProbeBytes = 24;

    /// <summary>A gateway closes the connection to a node that is silent for so long.</summary>
    private static readonly TimeSpan ConnectionTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(500);

    private readonly World _world;
    private readonly Dictionary<NodeId, Agent> _agents = [];

    public SimObserver(World world)
    {
        _world = world;
        world.Network.Delivered = (from, to) => AtReceiver(from, to, meter => meter.OnBytes(Now, partialBytes: 0));
        Assess();
    }

    public ClusterAssessment Assessment { get; private set; } = ClusterAssessment.None;

    /// <summary>Called after each assessment, with the reports that it was made from.</summary>
    public Action<IReadOnlyList<NodeReport>> Assessed { get; set; } = _ => { };

    private TimeSpan Now => TimeSpan.FromMicroseconds(_world.Time.Now + 1);

    private void Assess()
    {
        foreach (var node in _world.Nodes)
        {
            Follow(node);
        }

        var reports = _world.Nodes.ConvertAll(node => ReportOf(node.Id));
        Assessment = Assessment.Next(reports, ElectionTimeout, Now);
        Assessed(reports);
        _world.Time.After(AssessInterval, Assess);
    }

    private NodeReport ReportOf(NodeId node)
    {
        var agent = _agents.GetValueOrDefault(node);
        var age = Now - agent?.ReportedAt;
        return age < ConnectionTimeout ? new(node, agent!.Status, age.Value) : new(node, null);
    }

    /// <summary>Closes the connections of a process that has ended, and starts the loops of a new one.</summary>
    private void Follow(SimNode node)
    {
        if (_agents.GetValueOrDefault(node.Id)?.Process == node.Process)
        {
            return;
        }

        _agents.Remove(node.Id);
        foreach (var peer in _agents.Values.Where(peer => !_world.Network.IsBlocked(node.Id, peer.Process.Id)))
        {
            peer.Meters[node.Id].OnDisconnected();
        }

        if (node.Process is { } process)
        {
            var peers = _world.Nodes.Where(peer => peer != node).Select(peer => peer.Id);
            var agent = new Agent(process, peers.ToDictionary(peer => peer, peer => new ContactMeter(peer, Now)));
            _agents[node.Id] = agent;
            Repeat(process, IdleCheckInterval, () => SendProbes(agent));
            Repeat(process, ReportInterval, () => Report(agent, node));
        }
    }

    private static void Repeat(SimProcess process, long interval, Action action) => process.Schedule(interval, () =>
    {
        action();
        Repeat(process, interval, action);
    });

    private void SendProbes(Agent agent)
    {
        foreach (var peer in _world.Nodes.Where(peer => peer.Id != agent.Process.Id))
        {
            SendProbe(agent, peer.Id);
        }
    }

    private void SendProbe(Agent sender, NodeId to)
    {
        var from = sender.Process.Id;
        if (sender.Meters[to].TakeProbe(Now) is not { } probe)
        {
            return;
        }

        _world.Network.SendFrame(from, to, ProbeBytes, () => AtReceiver(from, to, meter =>
        {
            meter.OnBytes(Now, partialBytes: 0);
            if (meter.OnProbe(probe, Now))
            {
                SendProbe(_agents[to], from);
            }
        }));
    }

    /// <summary>A frozen process reads its connections only when it continues.</summary>
    private void AtReceiver(NodeId from, NodeId to, Action<ContactMeter> receive)
    {
        if (!_agents.TryGetValue(to, out var receiver) || !_agents.TryGetValue(from, out var sender))
        {
            return;
        }

        _world[to].Run(receiver.Process, () =>
        {
            if (receiver.Senders.GetValueOrDefault(from) != sender)
            {
                receiver.Senders[from] = sender;
                receiver.Meters[from].OnConnected(Now);
            }

            receive(receiver.Meters[from]);
        });
    }

    private void Report(Agent agent, SimNode node)
    {
        var raft = agent.Process.Raft;
        var observed = NodeObservations.Of(raft, node.Options.Raft, node.Snapshots.LengthOf);
        agent.ReportedAt = Now;
        agent.Status = new NodeStatus(
            node.Id, raft.Role, raft.Term, raft.Leader.Name, raft.VotedFor.Name, raft.CommitIndex,
            agent.Process.AppliedIndex, raft.LastIndex, raft.Snapshot.Index, raft.Membership.Named(),
            raft.SinceLeader,
            RaftHost.Named(RaftHost.CurrentMembers(raft)), RoundTrips: [], StartedAt: default, Fsync: default, 0, 0, 0,
            agent.Process.HasRoom, Failure: null, Mark: null)
        {
            Observations = observed with { Contacts = [.. agent.Meters.Values.Select(meter => meter.Read(Now))] },
        };
    }

    private sealed class Agent(SimProcess process, Dictionary<NodeId, ContactMeter> meters)
    {
        public SimProcess Process => process;

        public Dictionary<NodeId, ContactMeter> Meters => meters;

        /// <summary>The process of each peer whose connection is open.</summary>
        public Dictionary<NodeId, Agent> Senders { get; } = [];

        public NodeStatus? Status { get; set; }

        public TimeSpan? ReportedAt { get; set; }
    }
}
