using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Hosting;

/// <summary>Three real engines with the default timeouts, in simulated time. Slowness must cause no election, and a failure must cause one.</summary>
public sealed class LeaderStabilityTests
{
    private const int TickMs = 10;

    private readonly StubMachine[] _machines;
    private readonly StubMachine _leader;
    private long _nowMs = 1;

    public LeaderStabilityTests()
    {
        NodeId[] ids = [new("a"), new("b"), new("c")];
        _machines = new StubMachine[ids.Length];
        for (var i = 0; i < ids.Length; i++)
        {
            _machines[i] = new StubMachine(ids, i, message => _machines[Array.IndexOf(ids, message.To)].Inbox.Enqueue(message));
        }

        _leader = _machines[0];
        _leader.Node.Campaign();
        Run(100);
    }

    private bool IsFirstTerm => _leader.Node.Role == RaftRole.Leader && _machines.All(machine => machine.Node.Term.Value == 1);

    [Theory]
    [InlineData(4000, true)]
    [InlineData(6000, false)]
    public void SlowFsyncOnAllFollowers_KeepsTheLeader_UntilTheDisksCountAsFailed(int stallMs, bool isKept)
    {
        _machines[1].IsDiskStalled = _machines[2].IsDiskStalled = true;
        Write(bytes: 10);
        Run(stallMs);

        Assert.True(_leader.Node.CommitIndex < _leader.Node.LastIndex);
        Assert.Equal(isKept, IsFirstTerm);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 2)]
    public void PausesThatGrowGradually_KeepTheLeader(int first, int second)
    {
        int[] pausesMs = [150, 500, 900, 900, 900];
        foreach (var pauseMs in pausesMs)
        {
            Write(bytes: 4 << 20);
            _machines[first].IsPaused = _machines[second].IsPaused = true;
            Run(pauseMs);
            _machines[first].IsPaused = _machines[second].IsPaused = false;
            Run(100);
        }

        Assert.True(IsFirstTerm);
    }

    [Theory]
    [InlineData(10, 0, 600)]
    [InlineData(4 << 20, 0, 600)]
    [InlineData(16 << 20, 15_000, 600)]
    public void SilentLeader_IsReplaced(int bytes, int idleMs, int withinMs)
    {
        Write(bytes);
        Run(idleMs);
        _leader.IsPaused = true;
        Run(withinMs);

        Assert.Equal(RaftRole.Leader, _machines[1].Node.Role);
    }

    [Fact]
    public void ClosedConnectionDuringBulkWrites_ElectsImmediately()
    {
        Write(bytes: 4 << 20);
        _leader.IsPaused = true;
        _machines[1].Node.ConnectionLost(_leader.Node.Id);
        _machines[2].Node.ConnectionLost(_leader.Node.Id);
        Run(3 * TickMs);

        Assert.Equal(RaftRole.Leader, _machines[1].Node.Role);
    }

    private void Write(int bytes)
    {
        Assert.Equal(ProposeStatus.Accepted, _leader.Node.Propose(new ReadOnlyMemory<byte>(new byte[bytes])).Status);
        Run(5 * TickMs);
    }

    private void Run(int ms)
    {
        for (var end = _nowMs + ms; _nowMs < end; _nowMs += TickMs)
        {
            var running = Array.FindAll(_machines, machine => !machine.IsPaused);
            Array.ForEach(running, machine => machine.Engine.OnTick(_nowMs, _nowMs * 1000));
            do
            {
                Array.ForEach(running, machine => machine.Work());
            }
            while (running.Any(machine => machine.Inbox.Count > 0));
        }
    }

    /// <summary>Disk and network in memory, without a state machine.</summary>
    private sealed class StubMachine : IEngineWorld, IElectionJitter
    {
        private readonly Queue<SaveJob> _saves = new();
        private readonly int _rank;
        private readonly Action<Message> _send;

        public StubMachine(NodeId[] ids, int rank, Action<Message> send)
        {
            (_rank, _send) = (rank, send);
            var options = new NodeOptions { Id = ids[rank].Value, Listen = new(System.Net.IPAddress.Loopback, 0), DataDirectory = "unused" };
            var config = options.ToHostOptions(ids[rank], ids).Raft with { MaxLogBytes = 1 << 30, MaxUncommittedBytes = 1 << 30 };
            Engine = new RaftEngine(new RaftNode(config, RestoredState.Founding(Membership.Of(ids)), this), this);
        }

        public RaftEngine Engine { get; }

        public RaftNode Node => Engine.Node;

        public Queue<Message> Inbox { get; } = new();

        public bool IsPaused { get; set; }

        public bool IsDiskStalled { get; set; }

        public bool HasRoom => true;

        public LeaseTime? NextDue => null;

        public IReadOnlyList<RegisteredNode> Wanted => [];

        public IReadOnlyList<PeerCard> Connected => [];

        public void Work()
        {
            while (Inbox.TryDequeue(out var message))
            {
                Assert.Null(Engine.OnMessage(message));
            }

            Engine.Drain();
            while (!IsDiskStalled && _saves.TryDequeue(out var job))
            {
                Engine.OnSaved(job);
                Engine.Drain();
            }
        }

        public void Send(Message message) => _send(message);

        public void Save(SaveJob job) => _saves.Enqueue(job);

        public void Apply(IReadOnlyList<Entry> entries)
        {
        }

        public void Restore(SnapshotMeta snapshot) => throw new NotSupportedException();

        public (long NextOffset, bool Complete) StoreChunk(SnapshotChunk chunk) => throw new NotSupportedException();

        public int Next(int min, int max) => _rank == 1 ? min + 1 : max;
    }
}
