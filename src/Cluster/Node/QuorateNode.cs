using Quorate.Node.Blobs;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Node;

/// <summary>
/// One node: log, snapshots, transport and Raft put together. It can be stopped and started again in the same process, as if its
/// machine had been switched off and on.
/// </summary>
public sealed partial class QuorateNode : IDisposable
{
    /// <summary>Half of the time that Docker allows for a stop.</summary>
    private static readonly TimeSpan StopSnapshotLimit = TimeSpan.FromSeconds(5);

    private readonly NodeOptions _options;
    private readonly ILogger _logger;
    private readonly LatencyWindow _fsync = new();
    private readonly Lock _gate = new();

    private SnapshotPolicy _policy = new();
    private IPEndPoint _listen;
    private TcpTransport? _transport;
    private WriteAheadLog? _log;
    private SnapshotStore? _snapshots;
    private volatile RaftHost? _host;
    private PeerChunks? _peerChunks;
    private volatile NodeBlobs? _blobs;

    public QuorateNode(NodeOptions options, ILogger logger)
    {
        _options = options;
        _logger = logger;
        _listen = options.Listen;
        Id = new NodeId(options.Id);
        _identity = new DirectoryIdentity(options.Id, "");
    }

    /// <summary>The node's name; at Raft its data directory's incarnation may belong to the id.</summary>
    public NodeId Id { get; }

    public string Region => _options.Region;

    internal TlsFiles? Tls => _options.Tls;

    /// <summary>Where the node listens. Known after the first <see cref="Start"/>, and the same after every later one.</summary>
    public IPEndPoint EndPoint => _listen;

    public string Address => _listen.ToString();

    /// <summary>Null while the node is stopped, and until it is certain which cluster it belongs to.</summary>
    public RaftHost? Host => _host;

    /// <summary>The content of blobs; null while there is no <see cref="Host"/>.</summary>
    public NodeBlobs? Blobs => _blobs;

    public bool IsRunning => _transport is not null;

    public bool IsIsolated => _transport?.IsIsolated ?? false;

    /// <summary>The connections to the other nodes; empty while stopped.</summary>
    public IReadOnlyList<LinkState> Links => _transport?.Links ?? [];

    /// <summary>Role, term or leader changed; null: the node stopped. Called on the node's own threads.</summary>
    public event Action<NodeStatus?>? StatusChanged;

    /// <summary>The node has given up, and why. Called on the node's own threads.</summary>
    public event Action<string>? Failed;

    /// <summary>Serves the connections of clients. To be set before <see cref="Start"/>.</summary>
    public Action<ClientConnection>? ClientConnected { get; set; }

    /// <summary>Whether the connection on which this node sends to a peer is open.</summary>
    public bool IsConnectedTo(NodeId peer) => _transport?.IsConnectedTo(peer) ?? false;

    /// <summary>Opens the data directory, recovers, listens and takes part, as soon as it is certain in which cluster.</summary>
    /// <exception cref="StorageException">The data directory cannot be used.</exception>
    /// <exception cref="TransportException">The address cannot be listened on.</exception>
    public void Start()
    {
        lock (_gate)
        {
            if (IsRunning)
            {
                return;
            }

            try
            {
                StartParts();
            }
            catch
            {
                StopParts();
                throw;
            }
        }
    }

    /// <summary>
    /// Prepares a clean stop: takes a snapshot if that shortens the next start. The node continues to serve. The task completes within 5 seconds and
    /// never fails. <see cref="Stop"/> abandons an unfinished snapshot, and the log still has its entries.
    /// </summary>
    public async Task SnapshotBeforeStopAsync()
    {
        if (_host is { } host)
        {
            await host.SnapshotBeforeStopAsync().WaitAsync(StopSnapshotLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Stops at once: what was not durable is lost, as in a crash.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            if (!IsRunning)
            {
                return;
            }

            StopParts();
        }

        StatusChanged?.Invoke(null);
    }

    /// <summary>For fault injection: cuts the node off from the other nodes, both ways, or lets it back.</summary>
    public void SetIsolated(bool isolated)
    {
        lock (_gate)
        {
            _transport?.SetIsolated(isolated);
        }
    }

    public void Dispose() => Stop();

    private void StartParts()
    {
        var data = new DataLayout(_options.DataDirectory);
        PrivateFiles.Claim(_options.DataDirectory);
        _policy = _options.Memory.Fit(_options.Snapshots).On(DiskFiles.Instance.FreeBytes(_options.DataDirectory));
        OpenLog(data);
        _snapshots = new SnapshotStore(data.Snapshots, GroupId.Default, _logger);
        _identity = DirectoryIdentity.Start(_options.DataDirectory, _options.Id, !_log!.Recovered.IsBlank, _snapshots.Latest is not null);
        OwnDirectory(true);
        if (_identity.IsRefounding)
        {
            var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            Refounding.Run(_log, _snapshots, _identity.Member, _identity.ClusterId, nowMs, _options.Format);
            _log.Dispose();
            OpenLog(data);
            Remember(identity => identity with { IsRefounding = false });
        }

        _peerChunks = new PeerChunks(_options.ToLinkOptions());
        _transport = new TcpTransport(
            _options.ToTransportOptions() with { Listen = _listen },
            new TransportHandlers
            {
                Received = message => _host?.Receive(message),
                Receiving = peer => _host?.HearPartOfMessage(peer),
                Drained = () => _host?.Work(),
                PeerDisconnected = peer => _host?.ConnectionLost(peer),
                Left = OnLeft,
                ClientConnected = ClientConnected,
                ChunksConnected = connection => _blobs?.Serve(connection),
                Card = Card,
                Others = () => _peers.Connected,
                Told = OnTold,
                Refuse = Refuse,
                Refused = OnRefused,
                Introduced = OnIntroduced,
            },
            _logger);
        _transport.Listen();
        _listen = _transport.LocalEndPoint;
        if (_identity.IsMember)
        {
            // Before anybody is let in: who connects is to find the peer table filled and somebody to serve it.
            Enter();
            _transport.Accept();
        }
        else
        {
            _transport.Accept();
            Arrive();
        }
    }

    private void OpenLog(DataLayout data) => _log = WriteAheadLog.Open(
        data.Log,
        new WalOptions
        {
            Node = Id,
            Flushed = _fsync.Add,
            KeepFree = () => (_snapshots?.LatestBytes ?? 0) + _policy.EveryBytes,
            LoadFrom = SnapshotStore.NewestIndexIn(data.Snapshots),
        },
        _logger);

    /// <summary>Takes part in the cluster that the data directory belongs to. Only with the gate held.</summary>
    private void Enter()
    {
        var (data, transport, peers) = (new DataLayout(_options.DataDirectory), _transport!, _peerChunks!);
        var founders = _identity.IsFounder ? _identity.Founding?.Founders.Select(founder => new NodeId(founder.Name)) : null;
        var options = _options.ToHostOptions(_identity.Member, [.. founders ?? []]) with
        {
            Snapshots = _policy,
            ClientGrace = ClientConnected is null ? TimeSpan.Zero : _options.ClientGrace,
        };
        var host = new RaftHost(
            options, _log!, _snapshots!, _fsync, message => transport.TrySend(message), transport.Flush, () => _peers.Cards, _logger)
        {
            ReadContacts = transport.ReadContacts,
        };
        host.Cluster = _identity.ClusterId;
        if (!_identity.IsMember)
        {
            Remember(identity => identity with { IsMember = true });
        }

        host.WantedChanged += OnWantedChanged;
        host.MembershipChanged += OnMembershipChanged;
        host.StatusChanged += OnStatusChanged;
        host.Disbelieved += (peer, claim) => transport.Refuse(peer.Name, claim);
        _peers.Register(host.Wanted);
        _peers.Follow(host.Membership);
        _peers.Hear(_identity.Peers.Select(peer => new PeerAddress(new NodeId(peer.Key), peer.Value)));
        _peers.Note(Card());
        _enteredMs = Environment.TickCount64;
        _host = host;
        host.Start();
        TellPeers();
        _blobs = new NodeBlobs(
            Id.Value, new ChunkStore(data.Chunks), host, _options.Blobs, () => transport.IsIsolated ? [] : peers.All, name => transport.IsIsolated && IsPeer(name), _logger);
        StatusChanged?.Invoke(host.Status);
    }

    private void OnStatusChanged(NodeStatus status)
    {
        if (!status.Leader.IsNone)
        {
            JudgeAgain();
        }

        StatusChanged?.Invoke(status);
        if (status.Failure is { } failure)
        {
            Failed?.Invoke(failure);
        }
    }

    private void StopParts()
    {
        _arrival = null;
        var host = _host;
        _host = null;
        var blobs = _blobs;
        _blobs = null;
        _transport?.Dispose();
        blobs?.Dispose();
        _peerChunks?.Dispose();
        host?.Dispose();
        OwnDirectory(false);
        _snapshots?.Dispose();
        _log?.Dispose();
        (_transport, _snapshots, _log, _peerChunks) = (null, null, null, null);
    }
}
