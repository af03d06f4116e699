using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Core.StateMachine.Barriers;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Terms;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.StateMachine;

/// <summary>The parts of the state.</summary>
public sealed partial class ClusterState
{
    // In the order of their records in a snapshot, over which the hash of the state is taken: a new table comes last.
    private readonly StateTable[] _tables;

    public ClusterState()
    {
        Regions = new RegionTable(Outbox);
        Blobs = new BlobTable(Sync);
        Documents = new DocumentTable(Sync, Regions, Blobs);
        Regions.Conflicts.OnChanged = Documents.Changes.Changed;
        Regions.Conflicts.CurrentRules = () => Formats.Rules;
        BlobExchange = new BlobExchange(Blobs, Documents, Regions);
        Regions.Conflicts.OnBlobsHeld = (conflict, isHeld) => Blobs.Hold(conflict.Id, isHeld ? conflict.Versions : null);
        RegionRecovery = new RegionRecovery(Regions, Documents, Outbox, Coordinator, Nodes);
        SourceCopy = new SourceCopy(Sync, Documents, Blobs);
        Events = new EventTable(GatewayRecords);
        Queues.CurrentRules = () => Formats.Rules;
        Grants = new GrantTable(Elections);
        Locks.TermOf = name => Elections.Get(name)?.Leader;
        Elections.HolderOf = name => Locks.Get(name)?.Holds is [var first, ..] ? first.Owner : null;
        Locks.NewestTermToken = name => Elections.Get(name)?.NewestToken ?? 0;
        Elections.NewestLockToken = name => Locks.Get(name)?.NewestToken ?? 0;
        Ledger.Journal.OnEvictedEarly = transfer => Ledger.MarkEvicted(transfer, Formats.Version);
        Workflows = new WorkflowTable(Approvals);
        Consortium = new ConsortiumTable(this);
        ClusterLinks = new ClusterLinkTable(this);
        _unowned = (Access, GatewayRecords, Retries);
        _tables =
        [
            Terms, Nodes, Quota, Sessions, Retries, Grants, Locks, Queues, Elections, Events, Documents, Sync, Blobs, Regions, Outbox, Inbox, Coordinator, Kv, Cache,
            Formats, Counters, Limits, Barriers, Access, Approvals, GatewayRecords, Workflows, Ledger, Procedures, Consortium,
            ClusterLinks,
        ];
    }

    public KvTable Kv { get; } = new();

    public CacheTable Cache { get; } = new();

    public LockTable Locks { get; } = new();

    public QueueTable Queues { get; } = new();

    public ElectionTable Elections { get; } = new();

    public BarrierTable Barriers { get; } = new();

    public AccessTable Access { get; private set; } = new();

    public ApprovalTable Approvals { get; } = new();

    public GatewayRecordTable GatewayRecords { get; private set; } = new();

    public WorkflowTable Workflows { get; }

    public ProcedureTable Procedures { get; } = new();

    public ConsortiumTable Consortium { get; }

    public ClusterLinkTable ClusterLinks { get; }

    public EventTable Events { get; }

    public DocumentTable Documents { get; }

    public SyncTable Sync { get; } = new();

    public BlobTable Blobs { get; }

    public RegionTable Regions { get; }

    public Outbox Outbox { get; } = new();

    public Inbox Inbox { get; } = new();

    public CoordinatorTable Coordinator { get; } = new();

    public SessionTable Sessions { get; } = new();

    public RetryTable Retries { get; private set; } = new();

    public GrantTable Grants { get; }

    public TermTable Terms { get; } = new();

    public NodeTable Nodes { get; } = new();

    public QuotaTable Quota { get; } = new();

    public FormatTable Formats { get; } = new();

    public CounterTable Counters { get; } = new();

    public LedgerTable Ledger { get; } = new();

    public LimitTable Limits { get; } = new();

    /// <summary>On a follower: what it has of its source.</summary>
    public SourceCopy SourceCopy { get; }

    internal BlobExchange BlobExchange { get; }

    internal RegionRecovery RegionRecovery { get; }

    internal ReadOnlySpan<StateTable> Tables => _tables;
}
