using System.Net;
using Quorate.Core.Raft;
using Quorate.Node;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;
using Quorate.Node.Transport;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Nodes inside the gateway's process, as real as anywhere else: each has a data directory, a listener on loopback and threads of
/// its own, and they talk to each other over TCP.
/// </summary>
public sealed class EmbeddedCluster : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ClusterOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly EmbeddedRoster _roster;
    private readonly NodeLogs _logs = new();
    private volatile IReadOnlyList<QuorateNode> _nodes;

    /// <param name="options">With <see cref="ClusterOptions.EmbeddedNodes"/> above 0.</param>
    public EmbeddedCluster(ClusterOptions options, ILoggerFactory loggers)
    {
        _options = options;
        _loggers = loggers;
        _roster = EmbeddedRoster.Open(options.DataDirectory, options.EmbeddedNodes);
        _nodes = [.. _roster.Nodes.Select(Create)];
    }

    public IReadOnlyList<QuorateNode> Nodes => _nodes;

    public bool BeganAlone => _roster.Founders.Count == 1;

    public QuorateNode? Find(string id) => _nodes.FirstOrDefault(node => node.Id.Value == id);

    public IReadOnlyList<INodeLink> CreateLinks() => [.. _nodes.Select(node => new InProcessNodeLink(node))];

    public INodeLink CreateLink(string id) => new InProcessNodeLink(Find(id)!);

    /// <exception cref="StartupException">A data directory cannot be used, or no port can be had.</exception>
    public void Start()
    {
        foreach (var node in _nodes)
        {
            Start(node);
        }

        TellPeers();
        if (_nodes is [{ Host: { Membership.Voters.Count: 1 } only }])
        {
            // There is no other leader that it could hear from within an election timeout.
            _ = only.AskAsync(raft => raft.CampaignAtStart());
        }
    }

    /// <inheritdoc cref="EmbeddedRoster.IsAlias"/>
    internal bool IsAlias(string id) => _roster.IsAlias(id);

    /// <summary>Starts one more node, empty, which waits to be made a member.</summary>
    /// <exception cref="StartupException">Its data directory cannot be used.</exception>
    public QuorateNode Add(string id)
    {
        lock (_gate)
        {
            if (Find(id) is { } existing)
            {
                return existing;
            }

            var node = Create(id);
            Start(node);
            _nodes = [.. _nodes, node];
            TellPeers();
            return node;
        }
    }

    /// <summary>Stops a node that has left. Its data is kept under another name: what it knew may still be wanted.</summary>
    public void Remove(string id)
    {
        lock (_gate)
        {
            if (Find(id) is not { } node)
            {
                return;
            }

            _nodes = [.. _nodes.Where(other => other != node)];
            node.Dispose();
            _roster.Leave(id);
            TellPeers();
        }
    }

    public void Dispose()
    {
        _logs.Ended = true;

        // Otherwise the followers would see the leader's connections close, and record an election after its loss.
        foreach (var node in _nodes)
        {
            node.Host?.Halt();
        }

        foreach (var node in _nodes)
        {
            node.Dispose();
        }
    }

    private QuorateNode Create(string id) => new(
        new NodeOptions
        {
            Id = id,
            Listen = new IPEndPoint(IPAddress.Loopback, 0), // A port chosen in advance could be taken before the node binds it.
            Founders = _roster.Founders.Contains(id) ? _roster.Founders : [],
            DataDirectory = _roster.DirectoryOf(id),
            Region = _options.Region,
            HeartbeatMs = _options.HeartbeatMs,
            ElectionTimeoutMinMs = _options.ElectionMinMs,
            ElectionTimeoutMaxMs = _options.ElectionMaxMs,
            Secret = _options.Secret,
            LeaseReads = _options.LeaseReads,
            Memory = MemoryPlan.Of(_options.Copies),
            QuotaBytes = _options.QuotaBytes,
            Format = _options.Format,
        },
        new NodeLogger(_logs, _loggers.CreateLogger(_options.Region == ClusterOptions.LocalRegion ? $"Quorate.Node.{id}" : $"Quorate.Node.{_options.Region}.{id}")));

    private static void Start(QuorateNode node)
    {
        try
        {
            node.Start();
        }
        catch (Exception error) when (error is StorageException or TransportException)
        {
            throw new StartupException(error.Message);
        }
    }

    private void TellPeers()
    {
        var peers = _nodes.ToDictionary(node => node.Id, node => (EndPoint)node.EndPoint);
        foreach (var node in _nodes)
        {
            node.SetPeers(peers);
        }
    }

    private sealed class NodeLogs
    {
        public bool Ended { get; set; }
    }

    /// <summary>Falls silent when all nodes stop: that each misses the others is no news.</summary>
    private sealed class NodeLogger(NodeLogs logs, ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => !logs.Ended && inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            inner.Log(logLevel, eventId, state, exception, formatter);
    }
}
