using Quorate.Core.Raft;

namespace Quorate.Core.Tests.Raft.Harness;

/// <summary>A cluster with a leader and the default timing, whose nodes share one stopwatch and can be frozen.</summary>
internal sealed class TimedCluster
{
    private const int TickMs = 10;

    private readonly RaftCluster _cluster = new();
    private readonly SimNode[] _nodes;
    private long _nowMs = 1_000_000;

    public TimedCluster(int voters = 3, bool hasLeaseReads = false)
    {
        var ids = Enumerable.Range(1, voters).Select(number => new NodeId($"n{number}")).ToArray();
        _nodes = [.. ids.Select(id => _cluster.Add(
            new RaftConfig { Id = id, MaxGraceTicks = 75, LeaseReads = hasLeaseReads },
            RestoredState.Founding(Membership.Of(ids))))];
        for (var i = 0; i < voters; i++)
        {
            // Distinct timeouts avoid split votes.
            _nodes[i].JitterTicks = 5 * i;
        }

        Pass(2000);
    }

    /// <summary>The leader of the highest term.</summary>
    public SimNode Leader => _cluster.Live.Where(node => node.Raft!.Role == RaftRole.Leader).MaxBy(node => node.Raft!.Term)!;

    public SimNode[] Followers => [.. _cluster.Live.Where(node => node != Leader)];

    public ElectionCause LastCause { get; private set; }

    public int AppendsInFlight => _cluster.Network.InFlight.Count(message => message is AppendRequest);

    public void Act(SimNode node, Action<RaftNode> act) => _cluster.Act(node, act);

    /// <summary>Proposes an entry, which stays in flight until time passes.</summary>
    public void Write(int bytes) => Act(Leader, raft => raft.Propose(new byte[bytes]));

    public void Tick(SimNode node) => Act(node, raft =>
    {
        raft.ObserveTime(_nowMs, _nowMs * 1000);
        raft.Tick();
    });

    public void Stop(SimNode node)
    {
        _cluster.Crash(node);
        foreach (var other in _cluster.Live)
        {
            Act(other, raft => raft.ConnectionLost(node.Id));
        }
    }

    public void Pass(int ms, params SimNode[] frozen)
    {
        for (var passed = 0; passed < ms; passed += TickMs)
        {
            _nowMs += TickMs;
            foreach (var node in _cluster.Live.Except(frozen))
            {
                Tick(node);
            }

            DeliverExcept(message => Array.Exists(frozen, node => node.Id == message.To));
        }
    }

    /// <summary>All nodes run, but the messages of one stay in flight.</summary>
    public void PassWithoutMessagesOf(SimNode sender, int ms)
    {
        for (var passed = 0; passed < ms; passed += TickMs)
        {
            _nowMs += TickMs;
            foreach (var node in _cluster.Live)
            {
                Tick(node);
            }

            DeliverExcept(message => message.From == sender.Id);
        }
    }

    /// <summary>Freezes the nodes, and then gives the cluster time to exchange heartbeats.</summary>
    public void Freeze(int ms, params SimNode[] frozen)
    {
        Pass(ms, frozen);
        Pass(100);
    }

    /// <returns>The milliseconds until another node leads.</returns>
    public int FreezeLeaderUntilReplaced()
    {
        var former = Leader;
        var ms = 0;
        while (Leader == former && ms < 10_000)
        {
            Pass(TickMs, former);
            ms += TickMs;
        }

        return ms;
    }

    private void DeliverExcept(Predicate<Message> isHeld)
    {
        var inFlight = _cluster.Network.InFlight;
        var position = 0;
        while (position < inFlight.Count)
        {
            var message = inFlight[position];
            if (isHeld(message))
            {
                position++;
                continue;
            }

            NoteCause(message);
            _cluster.Deliver(position);
        }
    }

    private void NoteCause(Message message)
    {
        var start = (message as AppendRequest)?.Entries.LastOrDefault(entry => entry.Kind == EntryKind.TermStart);
        if (start is not null)
        {
            LastCause = RaftDataCodec.DecodeTermStart(start.Data).Cause;
        }
    }
}
