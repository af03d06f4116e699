using Quorate.Byzantine.Storage;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;
using Quorate.Node.Access;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Engine;

/// <summary>Applies blocks to the gateway's mirror, and derives from it what the next header must contain. The consensus thread owns it.</summary>
internal sealed class BlockExecutor
{
    private readonly Genesis _genesis;
    private readonly LogLink _link;
    private readonly BlockLog _log;
    private readonly InitialState _initial;
    private readonly ChainVerifier _verifier;
    private readonly int _format;
    private readonly Dictionary<PublicKey, string> _owners = [];
    private readonly List<long> _marks = [];
    private readonly Dictionary<long, (long Index, ConsortiumResult.StateAgreed Result)> _agreements = [];
    private volatile ValidatorChange[] _changes = [];
    private ValidatorSet _members;

    /// <param name="format">The newest log format that this process supports.</param>
    public BlockExecutor(Genesis genesis, LogLink link, BlockLog log, InitialState initial, IVerifier verifier, int format)
    {
        (_genesis, _link, _log, _initial, _format, _members) = (genesis, link, log, initial, format, genesis.Validators);
        Chain = ChainState.Genesis(genesis.Hash, genesis.Validators);
        _verifier = new ChainVerifier(genesis.Hash, verifier);
        link.Cluster.Applied += Record;
    }

    public ChainState Chain { get; private set; }

    /// <summary>The members in the state. The chain follows a change two heights later.</summary>
    public Roster? Roster { get; private set; }

    /// <summary>The results of the last block.</summary>
    public BlockResults Results { get; private set; } = new();

    /// <summary>The last entry of the last block.</summary>
    public long Index { get; private set; }

    /// <summary>The first entry of the last block.</summary>
    public long FirstIndex { get; private set; }

    /// <summary>The entries of the last block that asked for a snapshot.</summary>
    public IReadOnlyList<long> Marks => _marks;

    /// <summary>Every change of members since the genesis. Any thread may read it.</summary>
    public IReadOnlyList<ValidatorChange> Changes => _changes;

    /// <summary>For fault injection: adds a result that no other member computes.</summary>
    public bool Diverges { get; set; }

    /// <summary>The member that owns a key in the current state.</summary>
    public string? OwnerOf(PublicKey key) => _owners.GetValueOrDefault(key);

    /// <param name="snapshot">Null starts from the genesis.</param>
    public void Restore(LoadedSnapshot? snapshot)
    {
        if (snapshot is null && _genesis.Backup is null)
        {
            _link.Found(_genesis.State);
        }
        else
        {
            var (log, state) = snapshot is null ? _initial.Load() : (snapshot.Log, snapshot.State);
            _link.Restore(log, state);
        }

        Chain = snapshot?.Chain ?? ChainState.Genesis(_genesis.Hash, _genesis.Validators);
        _changes = [.. snapshot?.Source.Certificate.Changes ?? []];
        BeginBlock();
        ReadState();
    }

    /// <summary>Certificates for the snapshots that the last block agreed on. The next block's header completes them.</summary>
    public IEnumerable<(ConsortiumResult.StateAgreed Agreed, Receipt Certificate)> Certificates(CertifiedBlock next) =>
        from agreement in _agreements.Values
        let proof = BlockResults.Prove(Results.Encoded, new ReceiptId(agreement.Index), new SignedHeader(next.Block.Header, next.Certificate))
        select (agreement.Result, Receipt.Create(_changes, proof));

    /// <summary>Executes a block whose header continues <see cref="Chain"/>.</summary>
    public void Execute(CertifiedBlock certified)
    {
        var block = certified.Block;
        if (block.Header.NextValidators != block.Header.Validators && !(_changes.LastOrDefault()?.Announcement.Header.Height >= block.Height))
        {
            _changes = [.. _changes, new ValidatorChange(new SignedHeader(block.Header, certified.Certificate), Chain.NextValidators)];
        }

        BeginBlock();
        _link.Cluster.Peek(state => state.Consortium.BeginBlock(block.Height, _verifier));
        _log.Deliver([.. block.Records.Select(record => new LogRecord(block.Height, record.Payload) { Member = OwnerOf(record.Signer) })]);
        ReadState();
        if (Diverges)
        {
            Results.Add("", ResultLeaf.OfCommand(Index, 0, "", [], new CommandResult.Done()));
        }

        Chain = Chain.After(block.Header, Results.Root, _members);
    }

    private void BeginBlock()
    {
        (Results, FirstIndex) = (new BlockResults(), Index + 1);
        _marks.Clear();
        _agreements.Clear();
    }

    private void ReadState()
    {
        (Index, var roster, var format) = _link.Cluster.Peek(state => (state.AppliedIndex.Value, state.Consortium.Roster, state.Formats.Version));
        if (format > _format)
        {
            throw new NotSupportedException($"The log format is {format}, but this process supports only up to {_format}. Upgrade it.");
        }

        if (!ReferenceEquals(roster, Roster))
        {
            Roster = roster;
            _members = Genesis.ValidatorsOf(roster);
            _owners.Clear();
            foreach (var (key, name) in _members.Members.SelectMany(member => member.GatewayKeys.Append(member.Key), (member, key) => (key, member.Name)))
            {
                _owners[key] = name;
            }
        }
    }

    private void Record(AppliedEntry applied)
    {
        var (entry, member) = (applied.Entry, applied.Entry.Signer ?? "");
        if (entry.Kind == EntryKind.Command)
        {
            Results.Add(member, ResultLeaf.OfCommand(entry.Index.Value, entry.Time.UnixMs, member, entry.Data.Span, applied.Result));
        }

        if (applied.Result is ConsortiumResult.StateAgreed agreed)
        {
            _agreements.TryAdd(agreed.Mark, (entry.Index.Value, agreed));
        }

        for (var i = 0; i < applied.Events.Count; i++)
        {
            if (applied.Events[i] is IWaitEnded ended)
            {
                Results.Add(member, ResultLeaf.OfWaitEnd(entry.Index.Value, entry.Time.UnixMs, ended.Ticket, ended.Result));
            }
            else if (applied.Events[i] is StateEvent.Marked marked)
            {
                _marks.Add(marked.Index);
            }
        }
    }
}
