using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Hosting;

/// <summary>A node can win an election while it is still applying its log, for example right after its disk was replaced.</summary>
public sealed class NewLeaderTests
{
    private static readonly NodeId Former = NodeId.Of("n1", "old");
    private static readonly NodeId Present = NodeId.Of("n1", "new");

    [Fact]
    public void A_leader_changes_no_member_until_it_has_applied_an_entry_of_its_term()
    {
        var leader = new FakeWorld(Membership.Of([Present])) { Wanted = [Registered(Former)], Connected = [PeerCard.Of(Present) with { Address = "host:1" }] };
        var last = leader.Node.LastIndex;

        leader.Tick(appliedTerm: Term.Zero);

        Assert.Equal(Membership.Of([Present]), leader.Node.Membership);
        Assert.Equal(last, leader.Node.LastIndex);

        leader.Wanted = [Registered(Present), Registered(new NodeId("n2"))];
        leader.Tick(leader.Node.Term);

        Assert.Equal([new NodeId("n2")], leader.Node.Membership.Learners);
    }

    [Fact]
    public void A_leader_removes_a_replaced_directory_that_is_still_a_learner()
    {
        var leader = new FakeWorld(new Membership([Present], [], [Former])) { Wanted = [Registered(Present)] };

        leader.Tick(leader.Node.Term);

        Assert.Equal(Membership.Of([Present]), leader.Node.Membership);
    }

    private static RegisteredNode Registered(NodeId id) => new(id.Name.Value, "host:1", "here", Voter: true, Retired: false, id.Incarnation);

    /// <summary>The only voter. Its disk is instant, and the test decides what it has applied.</summary>
    private sealed class FakeWorld : IEngineWorld, IElectionJitter
    {
        private readonly Queue<SaveJob> _saves = new();
        private readonly RaftEngine _engine;

        public FakeWorld(Membership membership)
        {
            _engine = new RaftEngine(new RaftNode(new RaftConfig { Id = Present }, RestoredState.Founding(membership), this), this);
            Node.Campaign();
            Drain();
            Assert.Equal((RaftRole.Leader, Node.LastIndex), (Node.Role, Node.CommitIndex));
        }

        public RaftNode Node => _engine.Node;

        public bool HasRoom => true;

        public LeaseTime? NextDue => null;

        public IReadOnlyList<RegisteredNode> Wanted { get; set; } = [];

        public IReadOnlyList<PeerCard> Connected { get; init; } = [];

        public StateFill Fill { get; private set; }

        public void Tick(Term appliedTerm)
        {
            Fill = new StateFill(Bytes: 0, Quota: 0, FormatTable.Newest, appliedTerm);
            _engine.OnTick(unixMs: 1, stopwatchUs: 1);
            Drain();
        }

        public void Save(SaveJob job) => _saves.Enqueue(job);

        public void Send(Message message)
        {
        }

        public void Apply(IReadOnlyList<Entry> entries)
        {
        }

        public void Restore(SnapshotMeta snapshot) => throw new NotSupportedException();

        public (long NextOffset, bool Complete) StoreChunk(SnapshotChunk chunk) => throw new NotSupportedException();

        public int Next(int min, int max) => min;

        private void Drain()
        {
            _engine.Drain();
            while (_saves.TryDequeue(out var saved))
            {
                _engine.OnSaved(saved);
                _engine.Drain();
            }
        }
    }
}
