namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>The host of one <see cref="TendermintNode"/>: it performs the work of each <see cref="Ready"/> on a simulated disk and network.</summary>
internal sealed class SimProcess
{
    private const int KeptBlocks = 4;

    private readonly World _world;
    private readonly Adversary? _adversary;
    private PublicKey[] _connected = [];

    // The disk.
    private List<CertifiedBlock> _blocks = [];
    private SigningState? _saved;
    private ChainState? _chain;
    private long _firstHeight = 1;

    private long _busyUntilMs;
    private long _wakeAtMs;
    private bool _isSaving;

    public SimProcess(World world, int id, string member, FakeSigner signer, Misbehavior fault)
    {
        (_world, Id, Member, Signer, Fault) = (world, id, member, signer, fault);
        _adversary = fault is Misbehavior.None or Misbehavior.Twin ? null : new Adversary(world, this);
    }

    public int Id { get; }

    public string Member { get; }

    public FakeSigner Signer { get; }

    public PublicKey Key => Signer.Key;

    public Misbehavior Fault { get; }

    public bool IsHonest => Fault == Misbehavior.None;

    /// <summary>Null while the process is down.</summary>
    public TendermintNode? Node { get; private set; }

    public bool IsUp => Node is not null;

    public Replica Replica { get; private set; } = null!;

    public void Start()
    {
        if (IsUp)
        {
            return;
        }

        _chain ??= Replay();
        var honestKeys = _world.Honest.Select(process => process.Key).ToArray();
        var config = Fault.HasFlag(Misbehavior.Censor) ? _world.Config with { Censors = record => honestKeys.Contains(record.Signer) } : _world.Config;
        var saved = _saved is null ? null : SigningState.Decode(_saved.Encode());

        // The wait is for older copies only. Most seeds omit it, so that it cannot mask a fault of the saved state.
        config = config with { CatchesUpBeforeSigning = saved is not null && _world.Scenario.Seed % 3 == 0 };
        Node = new TendermintNode(config, ChainState.Decode(_chain.Encode()), saved, Signer, new FakeVerifier(), _world.Now) { FirstHeight = _firstHeight };
        (_connected, _isSaving, _busyUntilMs, _wakeAtMs) = ([], false, 0, long.MaxValue);
        Replica.Restart();
        _world.Log($"{this} starts");
        _world.Network.UpdateConnections();
    }

    public void Crash(int downMs)
    {
        if (IsUp)
        {
            _world.Log($"{this} crashes");
            _world.Count("crashes");
            Node = null;
            _world.Network.UpdateConnections();
            _world.After(downMs, Start);
        }
    }

    /// <summary>Leaves the signing state ahead of the block store. The block must exist elsewhere, or the cluster could not recover it.</summary>
    public void LoseLastBlock()
    {
        if (_blocks.Count > _firstHeight && _world.Honest.All(process => process._blocks.Count >= _blocks.Count))
        {
            _blocks.RemoveAt(_blocks.Count - 1);
            _chain = null;
        }
    }

    public void Pause(int durationMs) => _busyUntilMs = _world.Now + durationMs;

    public void Abstain(int durationMs)
    {
        if (Node is { } node)
        {
            node.IsVoting = false;
            _world.After(durationMs, () => node.IsVoting = true);
        }
    }

    public void Repair()
    {
        Start();
        Node!.IsVoting = true;
    }

    public void Connect(PublicKey[] peers)
    {
        if (Node is not { } node)
        {
            return;
        }

        node.Tick(_world.Now);
        Array.ForEach([.. _connected.Except(peers)], node.Disconnected);
        Array.ForEach([.. peers.Except(_connected)], node.Connected);
        _connected = peers;
        WakeAt(_world.Now);
    }

    public void Receive(SimProcess from, IMessage message)
    {
        if (Node is { } node)
        {
            _world.Trace?.WriteLine($"{_world.Now,6} {from.Id} -> {Id} {Describe(message)}");
            node.Tick(_world.Now);
            node.Step(from.Key, message);
            _adversary?.Received(message);
            Work();
        }
    }

    public override string ToString() =>
        $"{Id}:{Member}" + (Node is { } node ? $" at {node.Height}/{node.Round}/{node.CurrentStep} with {node.PendingRecords} pending" : " (down)");

    private static string Describe(IMessage message) => message switch
    {
        Vote it => $"{it.Kind} {it.Height}/{it.Round} for {it.Block.ToString()[..6]} by {it.Signer.ToString()[..4]}",
        Proposal it => $"{Describe(it.Vote)} with its block, valid round {it.Vote.ValidRound}",
        CertifiedBlock it => $"block {it.Block.Hash.ToString()[..6]} with {it.Certificate.Kind}s of {it.Certificate.Height}/{it.Certificate.Round}",
        SignedRecord it => $"record {it.Sequence:x} by {it.Signer.ToString()[..4]}",
        StatusMessage it => $"status {it.Height}/{it.Round}, valid round {it.ValidRound}, votes {Convert.ToHexString(it.Votes.Span)}",
        Evidence it => $"evidence against {it.Signer.ToString()[..4]}",
        _ => message.ToString()!,
    };

    private void WakeAt(long timeMs)
    {
        if (timeMs >= _wakeAtMs)
        {
            return;
        }

        _wakeAtMs = timeMs;
        _world.After(timeMs - _world.Now, () =>
        {
            if (_wakeAtMs == timeMs)
            {
                _wakeAtMs = long.MaxValue;
                Work();
            }
        });
    }

    private void Work()
    {
        if (Node is not { } node || _isSaving)
        {
            return;
        }

        if (_world.Now < _busyUntilMs)
        {
            WakeAt(_busyUntilMs);
            return;
        }

        node.Tick(_world.Now);
        if (_world.Scenario.TrimsBlocks && node.NeedsSnapshot)
        {
            InstallSnapshot(node);
        }

        var writeAtMs = Replica.Write(node);
        var ready = node.TakeReady();
        Send(ready.SendAtOnce);
        _world.Protocol.Stepped(this, ready);
        if (ready.Save is null && ready.Decided is null)
        {
            Finish(node, ready);
            WakeAt(Math.Min(node.WakeAtMs, writeAtMs));
            return;
        }

        _isSaving = true;
        _world.After(_world.Random.Next(3), () =>
        {
            if (Node == node && !CrashesHere())
            {
                (_saved, _isSaving) = (ready.Save ?? _saved, false);
                Finish(node, ready);
                _ = CrashesHere();
                Work();
            }
        });
    }

    private bool CrashesHere()
    {
        if (!_world.IsHealed && _world.Chance(_world.Scenario.CrashAtSave / 2))
        {
            Crash(_world.Random.Next(1, 30));
        }

        return !IsUp;
    }

    private void Finish(TendermintNode node, Ready ready)
    {
        Send(ready.SendAfterSave);
        if (ready.Decided is { } decided)
        {
            _world.Log($"{this} decided {Describe(decided)}");
            _world.Protocol.Decided(this, decided);
            _blocks.Add(decided);
            var (results, members) = Replica.Execute(decided.Block, node.Chain.Validators);
            _world.Protocol.Executed(this, decided.Block.Height, results, members);
            node.Tick(_world.Now);
            node.Executed(decided.Block.Height, results, members);
            _chain = node.Chain;
            node.FirstHeight = _firstHeight = _world.Scenario.TrimsBlocks ? Math.Max(_firstHeight, node.Height - KeptBlocks) : 1;
        }

        foreach (var (to, from, count) in ready.Serve)
        {
            _world.Count("blocks served", count);
            Send([.. _blocks.GetRange((int)from - 1, count).Select(block => new Outgoing([to], block))]);
        }
    }

    private void Send(IReadOnlyList<Outgoing> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            var (recipients, message) = messages[i];
            if (_adversary is not null)
            {
                _adversary.Send(recipients, message);
                continue;
            }

            _world.Protocol.Sent(this, message);
            for (var j = 0; j < recipients.Count; j++)
            {
                _world.Network.Send(this, recipients[j], message);
            }
        }
    }

    /// <summary>Copies the state of an honest peer. Verifying a snapshot is the task of the real host, and is not simulated.</summary>
    private void InstallSnapshot(TendermintNode node)
    {
        if (_world.Honest.Where(peer => _world.Network.Reaches(this, peer)).MaxBy(peer => peer._blocks.Count) is { } source
            && source._blocks.Count > _blocks.Count)
        {
            _world.Count("snapshots installed");
            _blocks = [.. source._blocks];
            node.Restore(_chain = Replay());
            node.FirstHeight = _firstHeight = _chain.Height;
            Replica.Restart();
        }
    }

    private ChainState Replay()
    {
        var chain = _world.Genesis;
        Replica = new Replica(_world, this);
        foreach (var (block, _) in _blocks)
        {
            var (results, members) = Replica.Execute(block, chain.Validators);
            chain = chain.After(block.Header, results, members);
        }

        return chain;
    }
}
