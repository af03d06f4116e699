using System.Text.Json;

namespace Quorate.EndToEnd.Harness;

/// <summary>
/// Three node processes and a gateway without fault injection. Every connection passes a <see cref="Relay"/>, so
/// faults come from outside the product.
/// </summary>
internal sealed class RelayedCluster : IAsyncDisposable
{
    /// <summary>Stands for the gateway, as the origin of a link.</summary>
    public const string FromGateway = "gateway";

    public static readonly string[] Ids = ["n1", "n2", "n3"];

    private readonly TempDirectory _data = new();
    private readonly Dictionary<string, int> _ports = Ids.ToDictionary(id => id, _ => FreePort.Next());
    private readonly Dictionary<(string From, string To), Relay> _relays = [];
    private readonly Dictionary<string, LocalServer> _nodes = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _load = Task.CompletedTask;

    private RelayedCluster()
    {
        foreach (var from in Ids.Append(FromGateway))
        {
            foreach (var to in Ids.Where(to => to != from))
            {
                _relays[(from, to)] = new Relay(_ports[to]);
            }
        }
    }

    public Gateway Gateway { get; private set; } = null!;

    public IEnumerable<Relay> NodeLinks => _relays.Where(link => link.Key.From != FromGateway).Select(link => link.Value);

    public Relay this[string from, string to] => _relays[(from, to)];

    /// <param name="assembly">The program of the nodes; null for this version.</param>
    public static async Task<RelayedCluster> StartAsync(string? assembly = null)
    {
        var cluster = new RelayedCluster();
        foreach (var id in Ids)
        {
            await cluster.StartNodeAsync(id, assembly);
        }

        cluster.Gateway = await Gateway.StartAsync("--members", cluster.PeersOf(FromGateway));
        await cluster.UntilAsync(topology => topology is { HealthyVoters: 3, FaultTolerance: 1 }, "all nodes are healthy");
        return cluster;
    }

    /// <summary>The leader, and then the followers.</summary>
    public async Task<(string Leader, string First, string Second)> RolesAsync()
    {
        var leader = await Gateway.LeaderAsync();
        var followers = Ids.Where(id => id != leader).ToList();
        return (leader, followers[0], followers[1]);
    }

    public Task UntilAsync(Func<Topology, bool> condition, string what) =>
        Deadlines.EventuallyAsync(async () => condition(await Gateway.Client.GetClusterAsync()), what);

    public void Kill(string id) => _nodes[id].Kill();

    public void EmptyDisk(string id) => Directory.Delete(Path.Combine(_data.Path, id), recursive: true);

    public async Task StartNodeAsync(string id, string? assembly = null)
    {
        if (_nodes.Remove(id, out var earlier))
        {
            await earlier.DisposeAsync();
        }

        string[] command =
        [
            .. TestPrograms.CommandOf(assembly ?? Paths.NodeAssembly),
            "--id", id, "--listen", $"127.0.0.1:{_ports[id]}", "--peers", PeersOf(id),
            "--data", Path.Combine(_data.Path, id), "--heartbeat-ms", "100", "--election-ms", "1000-1500",
        ];
        _nodes[id] = new LocalServer(command[0], _ports[id], command[1..]);
        await _nodes[id].StartAgainAsync();
    }

    /// <summary>Writes 2 kB ten times a second until the end of the test, whether or not the writes commit.</summary>
    public void StartLoad() => _load = Task.Run(async () =>
    {
        var value = JsonSerializer.SerializeToElement(new string('x', 2000));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            _ = Gateway.Client.PutKeyAsync("load", value, cancellation: _stop.Token)
                .ContinueWith(write => write.Exception, TaskScheduler.Default);
        }
    });

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Gateway.DisposeAsync();
        foreach (var node in _nodes.Values)
        {
            await node.DisposeAsync();
        }

        foreach (var relay in _relays.Values)
        {
            relay.Dispose();
        }

        _stop.Dispose();
        _data.Dispose();
    }

    /// <summary>
    /// A node advertises its own entry, and its peers would use that address to bypass the relays. So the entry names a
    /// loopback address on which nothing listens.
    /// </summary>
    private string PeersOf(string from) => string.Join(
        ',', Ids.Select(to => to == from ? $"{to}=127.0.0.2:{_ports[to]}" : $"{to}=127.0.0.1:{this[from, to].Port}"));
}
