using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>The production state machine and chain of a cluster, with Ed25519 signatures. There is no consensus: each command is one block.</summary>
internal sealed class TestChain : IVerifier, IDisposable
{
    private const long EpochMs = 1_700_000_000_000;

    private readonly Dictionary<PublicKey, PeerKey> _keys = [];
    private readonly List<ValidatorChange> _changes = [];
    private ChainState _chain;
    private ReadOnlyMemory<byte>[] _leaves = [];
    private long _elapsedMs;

    public TestChain(string name, long quotaBytes = Genesis.DefaultQuotaBytes, StakePeriods? stake = null, params MemberPolicy[] policies)
    {
        Name = name;
        var members = "abcd".Select(member => new GenesisMember($"{member}", "org", NewKey().Id.ToString()) { Stake = stake is null ? 0 : 100 });
        Genesis = new Genesis(name, EpochMs, members, policies, quotaBytes, stake: stake);
        (_chain, Verifier) = (ChainState.Genesis(Genesis.Hash, Genesis.Validators), new ChainVerifier(Genesis.Hash, this));
        var entries = new List<Entry>();
        new Sequencer().Found(Genesis.State, entries);
        entries.ForEach(entry => State.Apply(entry, [], out _));
    }

    public string Name { get; }

    public Genesis Genesis { get; }

    public ClusterState State { get; private set; } = new();

    /// <summary>A replica that applies the same entries, and never restarts.</summary>
    public ClusterState? Twin { get; set; }

    public IChainVerifier Verifier { get; set; }

    public StateRules Rules { get; set; } = StateRules.Right;

    /// <summary>The members that commit the next header.</summary>
    public ValidatorSet Validators => _chain.Validators;

    public ClusterLink Link(string name) => State.ClusterLinks.Get(name)!;

    public long Balance(string account) => State.Ledger.Get(account)!.Balance;

    public CommandResult Apply(Command command, string member = "a")
    {
        var header = Block.Create(_chain, []).Header;
        if (header.NextValidators != header.Validators)
        {
            _changes.Add(new(Sign(header, _chain.Validators), _chain.NextValidators));
        }

        var data = CommandCodec.Encode(new CommandEnvelope(default, command));
        var time = HlcTimestamp.After(State.Time, State.Time.UnixMs + _elapsedMs);
        var entry = new Entry(State.AppliedTerm, State.AppliedIndex.Next, time, EntryKind.Command, data)
        {
            OwnLease = State.Lease.AddMs(_elapsedMs + 1),
            Signer = member,
        };
        if (Twin is not null)
        {
            ApplyTo(Twin);
        }

        var result = ApplyTo(State);
        _elapsedMs = 0;
        _leaves = [ResultLeaf.OfCommand(entry.Index.Value, time.UnixMs, member, data, result), ResultLeaf.OfState(1, 1, 1, new byte[32])];
        _chain = _chain.After(header, RootOf(_leaves), Genesis.ValidatorsOf(State.Consortium.Roster));
        return result;

        CommandResult ApplyTo(ClusterState state)
        {
            state.Rules = Rules;
            state.Consortium.BeginBlock(header.Height, Verifier);
            return state.Apply(entry, [], out _);
        }
    }

    /// <summary>Proposes a motion until it ends.</summary>
    /// <returns>Its outcome, or the rejection of the proposal.</returns>
    public CommandResult Decide(Command command) => State.Consortium.Roster.Members
        .Select(member => Apply(MotionPropose.Of(command, ttlMs: 60_000), member.Name))
        .Select(result => result is ConsortiumResult.Voted voted ? voted.Outcome : result).First(result => result is not null)!;

    /// <summary>The next command has the later time.</summary>
    public void Pass(long ms) => _elapsedMs += ms;

    public void Restart() => State = StateSnapshot.Read(State.Freeze().Records());

    public void ReplaceKey(string member) =>
        Decide(new MemberPut(new(member, "org", Weight: 1, Convert.ToHexStringLower(NewKey().Id.PublicKey), [])));

    /// <summary>The receipt of the last command.</summary>
    public Receipt LastReceipt() => Receipt.Create(_changes, ResultProof.Create(_leaves, 0, Sign(Block.Create(_chain, []).Header, Validators)));

    /// <summary>The receipt of a result that never occurred, at the height of <see cref="LastReceipt"/>.</summary>
    public Receipt Forge(CommandResult result, Func<Header, SignedHeader>? sign = null)
    {
        ReadOnlyMemory<byte>[] leaves = [ResultLeaf.OfCommand(State.AppliedIndex.Value, State.Time.UnixMs, "a", [], result)];
        var header = Block.Create(_chain, []).Header with { Results = RootOf(leaves) };
        return Receipt.Create(_changes, ResultProof.Create(leaves, 0, sign is null ? Sign(header, Validators) : sign(header)));
    }

    /// <summary>The steps of a relay on the sending cluster.</summary>
    public byte[] Prove(string link, long afterHeight)
    {
        var statement = (ClusterLinkResult.Statement)Apply(new ClusterLinkPoll(link));
        return ClusterLinkProof.OfStatement(Genesis, LastReceipt(), statement, afterHeight);
    }

    public CommandResult RelayTo(TestChain peer, string link) => peer.Apply(new ClusterLinkSubmit(link, Prove(link, peer.Link(link).Trust.Height)));

    /// <param name="signers">By default all members.</param>
    public SignedHeader Sign(Header header, ValidatorSet members, IEnumerable<Validator>? signers = null)
    {
        var hash = header.ComputeHash();
        var votes = (signers ?? members.Members).Select(member =>
            new Vote(VoteKind.Precommit, header.Height, 0, hash, member.Key).Sign(header.Cluster, new Signer(_keys[member.Key])));
        return new(header, new(VoteKind.Precommit, header.Height, 0, hash, [.. votes.Select(vote => new VoteSignature(vote.Signer, vote.Signature))]));
    }

    public PeerKey NewKey()
    {
        var key = PeerKey.FromSeed(Hash.Of(new ByteWriter().String(Name).VarInt(_keys.Count).WrittenSpan).ToArray());
        return _keys[new PublicKey(key.Id.PublicKey)] = key;
    }

    public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        PeerId.FromPublicKey(key.ToArray()).Verify(message, signature);

    public void Dispose() => _keys.Values.ToList().ForEach(key => key.Dispose());

    private static Hash RootOf(ReadOnlyMemory<byte>[] leaves) => Merkle.Root([.. leaves.Select(leaf => Merkle.Leaf(leaf.Span))]);

    private sealed class Signer(PeerKey key) : ISigner
    {
        public PublicKey Key => new(key.Id.PublicKey);

        public byte[] Sign(ReadOnlySpan<byte> message) => key.Sign(message);
    }
}
