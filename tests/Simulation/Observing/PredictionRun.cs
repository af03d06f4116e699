using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Node.Health;
using Quorate.Node.Hosting;
using Quorate.Simulation.Nodes;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Observing;

/// <summary>
/// Tests "If stopped". A cluster under a steady load gets lasting faults. When their effect is 5 seconds old, a node is
/// stopped, and the writes are compared with the prediction for that node.
/// </summary>
internal sealed class PredictionRun : IProposalSender
{
    private const long WriteInterval = 50 * Duration.Millisecond;
    private const int ValueBytes = 1000;
    private const long BytesPerSecond = ValueBytes * Duration.Second / WriteInterval;
    private const int Keys = 60;
    private const long EffectAge = 5 * Duration.Second;

    /// <summary>Writes continue if each commits within the time for which a gateway waits.</summary>
    private const long WriteTimeout = 5 * Duration.Second;

    private readonly SeededRandom _random;
    private readonly World _world;
    private readonly SimObserver _observer;
    private readonly List<string> _faults = [];
    private readonly SortedSet<string> _conditions = [];
    private readonly Queue<(LogIndex Index, long At)> _proposed = new();
    private long _writes;
    private long _newestCommittedAt;
    private long _changedAt;

    private PredictionRun(long seed)
    {
        _random = new SeededRandom((ulong)seed);
        var swarm = new Swarm
        {
            Founders = seed % 2 == 0 ? 3 : 5,
            DelayMin = 200,
            DelayMean = 300,
            FsyncMean = 1_000,
            SnapshotEvery = 60,
            KeepEntries = 20,
            ChunkBytes = 8_000,
            MaxAppendEntries = 64,
            MaxInflightAppends = 64,
        };
        _world = new World(_random.Fork(), swarm, traceLines: null);

        // No node restarts by itself.
        _world.Core = new HashSet<NodeId>();
        _world.LeaderElected = _ => _changedAt = _world.Time.Now;
        _observer = new SimObserver(_world) { Assessed = CheckStates };
    }

    private SimNode? Leader => _world.Nodes.Where(node => node.Process?.Raft.Role == RaftRole.Leader)
        .MaxBy(node => node.Process!.Raft.Term);

    public static Prediction Run(long seed) => new PredictionRun(seed).Predict();

    public void OnRefused(long number, ProposeStatus status)
    {
    }

    public void OnReadIndex(long number, LogIndex? index)
    {
    }

    private Prediction Predict()
    {
        _world.Nodes.ForEach(node => node.Start());
        Write();
        RunFor(4 * Duration.Second);
        for (var left = _random.Between(1, _world.Nodes.Count - 1); left > 0; left--)
        {
            AddFault();
            _changedAt = _world.Time.Now;
            RunFor(_random.Between(0, 700) * Duration.Millisecond);
        }

        // A throttled link has no effect until a leader sends over it. Elections that never end are an effect too.
        var latest = _world.Time.Now + (2 * EffectAge);
        while (_world.Time.Now < Math.Min(_changedAt + EffectAge, latest))
        {
            RunFor(WriteInterval);
        }

        var running = _observer.Assessment.Nodes.Where(node => node.Status is not null).ToList();
        var leader = running.Find(node => node.Node == _observer.Assessment.Leader?.Id);
        var stopped = leader is not null && _random.Chance(0.5) ? leader : _random.Pick(running);
        var effect = _observer.Assessment.Outlook().IfStopped(stopped).Effect;
        var states = string.Join(", ", _observer.Assessment.Nodes.Select(node => $"{node.Id} {node.Condition}"));
        var story = $"{string.Join("; ", _faults)}. Leader {leader?.Id}; {states}. Stopped {stopped.Id}.";
        _world[stopped.Node].Crash(power: _random.Chance(0.3));
        return new Prediction(effect, WritesContinue(), _conditions, story);
    }

    private bool WritesContinue()
    {
        var stoppedAt = _world.Time.Now;
        while (_world.Time.Now < stoppedAt + (3 * WriteTimeout))
        {
            RunFor(WriteInterval);
            if (_world.Time.Now - Math.Max(_newestCommittedAt, stoppedAt) > WriteTimeout)
            {
                return false;
            }
        }

        return true;
    }

    private void AddFault()
    {
        var one = _random.Pick(_world.Nodes);
        var other = _random.Pick(_world.Nodes.FindAll(node => node != one));
        switch (_random.Below(7))
        {
            case 0:
                _world.Network.Block(one.Id, other.Id);
                _faults.Add($"{one.Id} to {other.Id} is cut");
                break;
            case 1:
                _world.Network.Block(one.Id, other.Id);
                _world.Network.Block(other.Id, one.Id);
                _faults.Add($"{one.Id} and {other.Id} are cut");
                break;
            case 2:
                var delayMs = _random.Pick([40, 120, 300, 700, 1_500, 4_200]);
                _world.Network.Shape(one.Id, other.Id, delayMs * Duration.Millisecond, bytesPerSecond: null);
                _faults.Add($"{one.Id} to {other.Id} takes {delayMs} ms");
                break;
            case 3:
                Throttle(one, _random.Pick([0.05, 0.35, 0.6]));
                break;
            case 4 when _world.Nodes.Count(node => node.IsUp && !node.IsPaused) > 2:
                one.Pause(3600 * Duration.Second);
                _faults.Add($"{one.Id} is frozen");
                break;
            case 5 when one.IsUp && !one.IsPaused:
                RestartBehindSnapshot(one);
                break;
            default:
                CutInbound(one);
                break;
        }
    }

    private void Throttle(SimNode node, double shareOfLoad)
    {
        foreach (var peer in _world.Nodes.Where(peer => peer != node))
        {
            _world.Network.Shape(peer.Id, node.Id, delay: 0, (long)(shareOfLoad * BytesPerSecond));
        }

        _faults.Add($"{node.Id} receives {shareOfLoad} of the load");
    }

    private void CutInbound(SimNode node)
    {
        foreach (var peer in _world.Nodes.Where(peer => peer != node))
        {
            _world.Network.Block(peer.Id, node.Id);
        }

        _faults.Add($"{node.Id} receives nothing");
    }

    private void RestartBehindSnapshot(SimNode node)
    {
        node.Crash(power: false);
        RunFor(7 * Duration.Second);
        Throttle(node, _random.Pick([0.3, 1.6, 4]));
        node.Start();
        _faults.Add($"{node.Id} restarts and needs a snapshot");
    }

    /// <summary>The load does not wait for its writes, so it stays the same whatever happens to the cluster.</summary>
    private void Write()
    {
        while (_proposed.TryPeek(out var oldest) && oldest.Index <= _world.Check.HighestCommit)
        {
            _newestCommittedAt = Math.Max(_newestCommittedAt, _proposed.Dequeue().At);
        }

        if (Leader is { IsPaused: false, Process: { } process })
        {
            var put = new KvPut($"k{_writes++ % Keys}", null, null, new byte[ValueBytes]);
            process.Propose(
                new Proposal(process.Raft.Term, CommandCodec.Encode(new CommandEnvelope(default, put)), 0, this));
            _proposed.Enqueue((process.Raft.LastIndex.Next, _world.Time.Now));
        }

        _world.Time.After(WriteInterval, Write);
    }

    private void CheckStates(IReadOnlyList<NodeReport> reports)
    {
        foreach (var (report, node) in reports.Zip(_observer.Assessment.Nodes))
        {
            _conditions.Add(node.Lag.Snapshot is { ReceivedBytes: > 0 } ? Prediction.Snapshot : node.Condition);
            var responds = report.Status is not null && report.Age < TimeSpan.FromSeconds(1);
            SimulationFailure.Unless(
                !responds || node.Condition is not (NodeConditions.Down or NodeConditions.NotReachable),
                Invariant.Progress,
                $"{node.Id} responds, but is {node.Condition}");
        }
    }

    private void RunFor(long duration)
    {
        var end = _world.Time.Now + duration;
        while (_world.Time.TryStep(end))
        {
        }
    }
}

/// <param name="Effect">What "If stopped" said.</param>
/// <param name="Conditions">The conditions that occurred in the run.</param>
/// <param name="Story">The faults and the states, for the message of a failed test.</param>
internal sealed record Prediction(string Effect, bool DidWritesContinue, IReadOnlySet<string> Conditions, string Story)
{
    /// <summary>Stands among the conditions for a snapshot in transfer.</summary>
    public const string Snapshot = "snapshot";

    public bool IsFalse => Effect is StopEffects.WritesContinue or StopEffects.Election && !DidWritesContinue;
}
