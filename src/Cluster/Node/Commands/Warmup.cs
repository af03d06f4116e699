using Quorate.Core.Clocks;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Clients;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Commands;

/// <summary>
/// Runs a failover among three nodes in memory before the real node starts: one leads, is lost, and another takes over and
/// commits a write. The runtime compiles code when it is first used, and for most processes the first election they win is the
/// one after a crash, when every millisecond is one without a leader. Nothing of it is kept.
/// </summary>
internal static class Warmup
{
    private const int MaxMessages = 1_000;

    private static readonly NodeId[] Ids = [new("a"), new("b"), new("c")];

    /// <returns>Whether it came to its end: the successor leads and has applied the write.</returns>
    public static bool Run()
    {
        var network = new Queue<Message>();
        var nodes = Ids.ToDictionary(id => id, id => new MemoryNode(id, network));
        var (successor, lost) = (nodes[Ids[0]], nodes[Ids[2]]);
        lost.Engine.Node.Campaign();
        Exchange(nodes, network);

        nodes.Remove(Ids[2]);
        foreach (var node in nodes.Values)
        {
            node.Engine.Node.ConnectionLost(Ids[2]);
        }

        Exchange(nodes, network);
        successor.Take(new ClientRequest.Propose(successor.Engine.Node.Term, 1, CommandCodec.Encode(new CommandEnvelope(default, new KvPut("key", null, null, new byte[1])))));
        successor.Take(new ClientRequest.ReadIndex(2));
        Exchange(nodes, network);
        var isReported = RaftHost.Named(successor.Engine.Node.Members).Count > 0 && RaftHost.Named(successor.RoundTrips).Count > 0;
        return successor.Engine.Node.Role == RaftRole.Leader && successor.HasKey && isReported;
    }

    private static void Exchange(Dictionary<NodeId, MemoryNode> nodes, Queue<Message> network)
    {
        foreach (var node in nodes.Values)
        {
            node.Engine.OnTick(unixMs: 1, stopwatchUs: 1);
        }

        for (var i = 0; i < MaxMessages; i++)
        {
            foreach (var node in nodes.Values)
            {
                node.Drain();
            }

            if (!network.TryDequeue(out var message))
            {
                return;
            }

            if (nodes.TryGetValue(message.To, out var receiver))
            {
                receiver.RoundTrips.OnReceived(message);
                receiver.Engine.OnMessage(message);
            }
        }
    }

    /// <summary>A node whose disk and network are memory.</summary>
    private sealed class MemoryNode : IEngineWorld, IProposalSender, IElectionJitter
    {
        private readonly Queue<Message> _network;
        private readonly Queue<SaveJob> _saves = new();
        private readonly ClusterState _state = new();
        private readonly ByteWriter _writer = new();

        public MemoryNode(NodeId id, Queue<Message> network)
        {
            _network = network;
            Engine = new RaftEngine(new RaftNode(new RaftConfig { Id = id }, RestoredState.Founding(Membership.Of(Ids)), this), this);
        }

        public RaftEngine Engine { get; }

        public RoundTrips RoundTrips { get; } = new(TimeProvider.System);

        public bool HasKey => _state.Kv.Count > 0;

        public bool HasRoom => true;

        public LeaseTime? NextDue => _state.NextDue;

        public StateFill Fill => new(Bytes: 0, Quota: 0, Format: 1, _state.AppliedTerm);

        public IReadOnlyList<RegisteredNode> Wanted { get; } = [.. Ids.Select(id => new RegisteredNode(id.Value, id.Value, "", Voter: true, Retired: false))];

        public IReadOnlyList<PeerCard> Connected { get; } = [.. Ids.Select(id => PeerCard.Of(id) with { Address = id.Value })];

        public void Take(ClientRequest request)
        {
            _writer.Clear();
            ClientRequestCodec.Write(_writer, request);
            switch (ClientRequestCodec.Read(_writer.WrittenMemory[FrameReader.PrefixSize..]))
            {
                case ClientRequest.Propose propose:
                    Engine.OnProposal(new Proposal(propose.Term, propose.Command, propose.Number, this));
                    break;
                case ClientRequest.ReadIndex read:
                    Engine.OnRead(new ReadRequest(read.Number, this), ticksLate: 0);
                    break;
            }
        }

        public void Drain()
        {
            Engine.Drain();
            while (_saves.TryDequeue(out var saved))
            {
                Engine.OnSaved(saved);
                Engine.Drain();
            }
        }

        public void Send(Message message)
        {
            RoundTrips.OnSent(message);
            _writer.Clear();
            MessageCodec.Write(_writer, message);
            _network.Enqueue(MessageCodec.Read(_writer.ToArray()));
        }

        public void Save(SaveJob job) => _saves.Enqueue(job);

        public void Apply(IReadOnlyList<Entry> entries)
        {
            foreach (var entry in entries)
            {
                _state.Apply(entry, [], out _);
            }

            Answer(new ClientReply.Entries(1, entries));
        }

        public void OnRefused(long number, ProposeStatus status) => Answer(new ClientReply.Refused(number, status));

        public void OnReadIndex(long number, LogIndex? index) => Answer(new ClientReply.ReadIndexAnswer(number, index));

        public void Restore(SnapshotMeta snapshot) => throw new NotSupportedException();

        public (long NextOffset, bool Complete) StoreChunk(SnapshotChunk chunk) => throw new NotSupportedException();

        public int Next(int min, int max) => max;

        private void Answer(ClientReply reply)
        {
            _writer.Clear();
            ClientReplyCodec.Write(_writer, reply);
        }
    }
}
