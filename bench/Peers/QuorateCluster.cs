using System.Globalization;
using System.Net;
using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Node.Access;

namespace Quorate.Bench.Peers;

/// <summary>Three <c>quorate-node</c> processes and one gateway process, with default settings.</summary>
internal sealed class QuorateCluster : GatewayPeer, INetworkPeer
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(60);

    private readonly Workspace _workspace;
    private readonly string _prefix;
    private readonly Dictionary<string, int> _ports;
    private readonly Dictionary<string, ChildProcess> _nodes = [];

    /// <param name="prefix">Of the folders, where there are several clusters.</param>
    public QuorateCluster(Workspace workspace, string prefix = "")
    {
        _workspace = workspace;
        _prefix = prefix;
        _ports = FreePort.Next(3).Select((port, i) => (Name: $"n{i + 1}", Port: port)).ToDictionary(node => node.Name, node => node.Port);
    }

    public string[] GatewaySettings { get; init; } = [];

    /// <summary>Whether nodes and gateway speak TLS with each other.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Has a host for each node, and a fourth for the gateway. Null: all run on loopback.</summary>
    public TestNetwork? Network { get; init; }

    public override string Name => _workspace.Named("3 nodes + gateway");

    public override IReadOnlyList<PeerProcess> Processes =>
    [
        .. _nodes.OrderBy(node => node.Key, StringComparer.Ordinal).Select(node => new PeerProcess(node.Key, node.Value.Id, true)),
        new PeerProcess("gateway", Gateway.Id, false),
    ];

    public bool IsTakingSnapshot =>
        _ports.Keys.Any(node => Directory.EnumerateFiles(Path.Combine(_workspace.Folder(_prefix + node), "data", "snapshots"), "taking-*").Any());

    private string Members => string.Join(',', _ports.Select(node => $"{node.Key}={AddressOf(node.Key)}"));

    private string SecretFile => Path.Combine(_workspace.Folder(_prefix + "secret"), "secret");

    private string Program => _workspace.Executable("src/Cluster/Node", "quorate-node");

    private string Certificates => _workspace.Folder(_prefix + "certs");

    public override async Task StartAsync(CancellationToken cancel)
    {
        if (IsEncrypted)
        {
            await LocalServer.RunAsync(Program, "certs", "--out", Certificates, "--nodes", string.Join(',', _ports.Keys), "--gateways", "gateway");
        }

        // A node that listens beyond loopback needs a secret.
        if (Network is not null)
        {
            await File.WriteAllTextAsync(SecretFile, Guid.NewGuid().ToString(), cancel);
        }

        foreach (var node in _ports.Keys)
        {
            StartNode(node);
        }

        Started = new GatewayProcess(_workspace, new Host(Network, _ports.Count + 1), _prefix + "gateway",
        [
            "--members", Members, .. Tls("--Cluster:Tls", "gateway"), .. Secret("--Cluster:SecretFile"),
            .. GatewaySettings,
        ]);
        await Started.AwaitReadyAsync(cancel);
        await Wait.UntilAsync("all nodes are healthy", CatchUpLimit, async attempt =>
        {
            _nodes.Values.ToList().ForEach(node => node.EnsureRuns());
            return AllHealthy(await Gateway.TopologyAsync(attempt));
        }, cancel);
    }

    public async Task<Leadership> LeaderAsync(CancellationToken cancel)
    {
        Leadership leadership = default;
        await Wait.UntilAsync("the cluster has a leader", CatchUpLimit, async attempt =>
        {
            var topology = await Gateway.TopologyAsync(attempt);
            leadership = new Leadership(topology.Leader ?? "", topology.Term);
            return topology.Leader is not null;
        }, cancel);
        return leadership;
    }

    public IReadOnlyList<Func<CancellationToken, Task<bool>>> WritersWithout(string node) =>
    [
        async cancel =>
        {
            await Gateway.PutAsync("failover", cancel);
            return true;
        },
    ];

    public Host HostOf(string node) => new(Network, int.Parse(node[1..], CultureInfo.InvariantCulture));

    public void Kill(string node) => _nodes[node].Kill();

    public void Freeze(string node) => _nodes[node].Freeze();

    public async Task RestartAsync(string node, CancellationToken cancel)
    {
        _nodes[node].Dispose();
        StartNode(node);
        var target = (await Gateway.TopologyAsync(cancel)).Nodes.Max(view => view.CommitIndex);
        await Wait.UntilAsync($"{node} has caught up", CatchUpLimit, async attempt =>
        {
            _nodes[node].EnsureRuns();
            var topology = await Gateway.TopologyAsync(attempt);
            return AllHealthy(topology) && topology.Nodes.Single(view => view.Id == node).AppliedIndex >= target;
        }, cancel);
    }

    /// <summary>A client that talks to the nodes without the gateway between, and has caught up with them.</summary>
    public async Task<ClusterClient> DirectClientAsync(CancellationToken cancel)
    {
        var client = ClusterClient.Connect(
            string.Join(',', _ports.Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Key}={IPAddress.Loopback}:{node.Value}"))),
            new ClusterClientOptions { Timeout = CatchUpLimit },
            new TcpNodeLinkOptions { ClientName = "bench" });

        // Reads wait until it has the state: catching up is not measured.
        await client.ReadAsync(state => state.AppliedIndex, cancel);
        return client;
    }

    public override ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            node.Dispose();
        }

        _nodes.Clear();
        return base.DisposeAsync();
    }

    private static bool AllHealthy(Topology topology) =>
        topology.Leader is not null && topology.Nodes.Count == 3 && topology.Nodes.All(node => node.Condition == NodeConditions.Healthy);

    private string[] Tls(string option, string name) => IsEncrypted ? [option, Path.Combine(Certificates, name)] : [];

    private string[] Secret(string option) => Network is null ? [] : [option, SecretFile];

    private string AddressOf(string node) => $"{HostOf(node).Address}:{_ports[node]}";

    private void StartNode(string node)
    {
        var folder = _workspace.Folder(_prefix + node);
        _nodes[node] = HostOf(node).Start(node, Program, folder, _workspace.EnvironmentOf("node"),
        [
            "--id", node, "--listen", AddressOf(node), "--peers", Members, "--data", Path.Combine(folder, "data"),
            .. Tls("--tls", node), .. Secret("--secret-file"),
        ]);
    }
}
