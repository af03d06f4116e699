using System.Text;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>
/// The production sequencer and state machine of one process, with a client that writes keys, takes locks and votes on the change of members.
/// </summary>
internal sealed class Replica
{
    public const long EpochMs = 1_700_000_000_000;
    public const int MaxSkewMs = 30;

    private const int ResendMs = 1000;
    private const int HashInterval = 16;

    private readonly World _world;
    private readonly SimProcess _self;
    private readonly HostileClient? _hostile;
    private readonly StakeClient? _stake;
    private readonly SharingClient? _sharing;
    private readonly ChainVerifier _verifier;
    private readonly int _skewMs;
    private readonly List<Entry> _entries = [];
    private readonly List<StateEvent> _events = [];
    private readonly ByteWriter _results = new();
    private LogPeer _peer;
    private (Roster Roster, ValidatorSet Validators)? _members;
    private long _requests;
    private long _requestAtMs;
    private long _sendAtMs;
    private long? _recoveryRequest;
    private bool _hasVoted;

    public Replica(World world, SimProcess self)
    {
        (_world, _self, _skewMs) = (world, self, world.Random.Next(-MaxSkewMs, MaxSkewMs));
        _hostile = (self.Fault & (Misbehavior.LieAboutTime | Misbehavior.HostileCommands)) == 0 ? null : new HostileClient(world, self);
        _stake = world.Scenario.Stake is null ? null : new StakeClient(world, self);
        _sharing = world.Scenario.Shares ? new SharingClient(world, self) : null;
        _verifier = new ChainVerifier(World.Cluster, world.Mutation == Mutation.EvidenceNotVerified ? new FakeAcceptingVerifier() : new FakeVerifier());
        State.Rules = new MutatedStateRules(world.Mutation);
        _peer = NewPeer();
        _peer.Found(world.Application.Genesis, Now, _entries);
        ApplyEntries();
    }

    public ClusterState State { get; } = new() { TellsWhoActs = false };

    /// <summary>Whether a write that began after the network healed has succeeded.</summary>
    public bool HasWritten { get; private set; }

    public long WriterId => _peer.Card.Id;

    private TimeSpan Now => TimeSpan.FromMilliseconds(_world.Now);

    /// <summary>Keeps the state, as a snapshot would, and loses the requests in flight.</summary>
    public void Restart()
    {
        var log = Sequencer.Decode(_peer.Log.Encode());
        (_peer, _sendAtMs, _recoveryRequest, _hasVoted) = (NewPeer(), 0, null, false);
        _peer.Restore(log, Now);
    }

    /// <summary>Submits the next record if one is due, and returns when to call again.</summary>
    public long Write(TendermintNode node)
    {
        if (_world.Now >= _requestAtMs)
        {
            _requestAtMs = _world.Now + (_hostile?.Hurries == true ? 60 : _world.Random.Next(250 * _world.Scenario.Weights.Length));
            Request();
            foreach (var (command, key) in _sharing?.Next(State) ?? [])
            {
                Propose(command, key);
            }

            if (_stake is not null)
            {
                Propose(_stake.NextCommand(State, node.Height));
            }
        }

        foreach (var report in _stake?.Reports(node) ?? [])
        {
            Propose(report);
        }

        if (_world.Now >= _sendAtMs)
        {
            var idleMs = (long)Math.Ceiling(_peer.Idle(Now, State.NextDue).TotalMilliseconds);
            _sendAtMs = _world.Now + (idleMs > 0 ? idleMs : ResendMs);
            if (idleMs <= 0)
            {
                var record = _peer.Next(Now, EpochMs + _world.Now + _skewMs);
                node.Submit(_hostile?.Falsify(record, node) ?? record);
            }
        }

        return Math.Min(_requestAtMs, _sendAtMs);
    }

    public (Hash Results, ValidatorSet Members) Execute(Block block, ValidatorSet validators)
    {
        var signers = State.Consortium.Roster;
        State.Consortium.BeginBlock(block.Height, _verifier);
        _results.Clear();
        foreach (var record in block.Records)
        {
            var own = _peer.Read(record.Payload, validators.MemberOf(record.Signer)!.Name, signers, Now, _entries);
            _sendAtMs = own is not null || _peer.UnderWay is null ? 0 : _sendAtMs;
            ApplyEntries();
        }

        if (block.Height % HashInterval == 0)
        {
            _results.String(State.Freeze().Hash()).Bytes(_peer.Log.Encode());
        }

        if (State.Consortium.Roster is var roster && roster != _members?.Roster)
        {
            _members = (roster, Genesis.ValidatorsOf(roster));
        }

        return (Hash.Of(_results.WrittenSpan), _members!.Value.Validators);
    }

    private LogPeer NewPeer() =>
        new(new WriterCard(_world.Random.NextInt64(), "sim", FormatTable.Newest, 0), partBytes: _sharing is null ? 4096 : 256 << 10) { Member = _self.Member };

    private void Request()
    {
        var write = new KvPut(ConsortiumTable.PrivatePrefix(_self.Member) + "key", null, null, Encoding.ASCII.GetBytes($"{_world.Now}"));
        if (_hostile is not null)
        {
            Propose(_hostile.NextCommand(State) ?? write);
        }
        else if (_world.IsHealed && _recoveryRequest is null)
        {
            _recoveryRequest = Propose(write);
        }
        else if (_self.IsHonest && _world.Chance(0.5))
        {
            var (name, ttlMs) = ($"lock/{WriterId}/{_requests}", _world.Random.Next(100, 800));
            _world.Application.Requested(name, ttlMs);
            Propose(new LockAcquire(name, Owner: name, LockMode.Exclusive, ttlMs, WaitMs: 0, Session: null));
        }
        else
        {
            Propose(write);
        }

        if (_self.IsHonest && !_hasVoted && _world.Application.PendingChange(State.Consortium.Roster) is { } change)
        {
            _hasVoted = true;
            Propose(MotionPropose.Of(change, ttlMs: 600_000));
        }
    }

    private long Propose(Command command, string? key = null)
    {
        _peer.Propose(++_requests, CommandCodec.Encode(new CommandEnvelope(new RequestId(WriterId, _requests), command, IdempotencyKey: key)));
        _sendAtMs = _peer.UnderWay is null ? 0 : _sendAtMs;
        return _requests;
    }

    private void ApplyEntries()
    {
        foreach (var entry in _entries)
        {
            var result = State.Apply(entry, _events, out var request);
            _results.VarInt(entry.Lease.Ms).VarInt(entry.Time.UnixMs).VarInt(_events.Count).Item(result, ResultCodec.Write);
            _events.Clear();
            HasWritten |= result is CommandResult.KvWritten && entry.Signer == _self.Member && request.Client == WriterId && request.Number == _recoveryRequest;
            if (_self.IsHonest)
            {
                _world.Application.Applied(entry, result, State);
            }
        }

        _entries.Clear();
    }
}
