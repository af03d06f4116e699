using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node;
using Quorate.Node.Access;
using Quorate.Node.Replication;
using Quorate.Node.Tests.Access;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.ReadReplicas;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>
/// The gateway on Kestrel as it runs, console included, before three nodes that talk over TCP and keep their logs in a temporary directory.
/// Shared by the tests of <see cref="ClusterCollection"/>; tests that break nodes start one of their own.
/// </summary>
public sealed class ClusterFixture : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>Tests of failover pass <see cref="TestTiming.ProductionElections"/>.</summary>
    internal const string LongElections = "--Cluster:ElectionTimeoutMs=3000-4000";

    private readonly string[] _settings;
    private readonly string _secret = Guid.NewGuid().ToString();
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-gateway-").FullName;
    private JoinedGateways _joined = new();
    private WebApplication _app = null!;
    private ClusterFixture? _nodesOf;
    private Action<IServiceCollection>? _replace;

    public ClusterFixture()
        : this([])
    {
    }

    private ClusterFixture(string[] settings) => _settings = settings;

    public ApiClient Api { get; private set; } = null!;

    public Uri Address { get; private set; } = null!;

    /// <summary>An administrator's; null where nobody signs in.</summary>
    public string? Token => Service<OwnToken>().Value;

    /// <summary>Otherwise a failed monitoring round fails the test, although the gateway survives it.</summary>
    internal bool ExpectsFailedRounds { get; set; }

    internal ClusterClient Cluster => _app.Services.GetRequiredService<ClusterClient>();

    internal T Service<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    internal IReadOnlyList<QuorateNode> Nodes => _app.Services.GetRequiredService<EmbeddedCluster>().Nodes;

    internal string DataOf(QuorateNode node) => Path.Combine(_directory, node.Id.Value);

    /// <summary>Waits for the end of an election, which a pause of the machine can cause at any time.</summary>
    internal QuorateNode Leader
    {
        get
        {
            var leader = Cluster.Leader;
            Assert.True(SpinWait.SpinUntil(() => (leader ??= Cluster.Leader) is not null, Eventually.Deadline), "The cluster has no leader.");
            return Nodes.Single(node => node.Id == leader!.Value.Link.Id);
        }
    }

    internal FollowerWorker FollowerCopy(string id) => _app.Services.GetRequiredService<EmbeddedFollowers>().Find(id)!;

    internal IEnumerable<QuorateNode> Followers => Nodes.Except([Leader]);

    internal IReadOnlyList<Endpoint> Endpoints => _app.Services.GetRequiredService<EndpointDataSource>().Endpoints;

    /// <summary>Starts a cluster that the test has for itself.</summary>
    /// <param name="settings">As on the command line: <c>--Gateway:MaxPayloadBytes=2048</c>. Nobody signs in, unless they say so.</param>
    public static Task<ClusterFixture> StartAsync(params string[] settings) => StartAsync(replace: null, settings);

    /// <param name="replace">Registers services in place of the gateway's own.</param>
    public static async Task<ClusterFixture> StartAsync(Action<IServiceCollection>? replace, params string[] settings)
    {
        var fixture = new ClusterFixture(settings) { _replace = replace };
        await fixture.InitializeAsync();
        return fixture;
    }

    /// <summary>Another gateway, without nodes of its own, before the nodes of the first. It is to be disposed of before the first.</summary>
    public static Task<ClusterFixture> JoinAsync(ClusterFixture first, params string[] settings) => JoinAsync(first, null, settings);

    /// <param name="replace">Registers services in place of the gateway's own.</param>
    public static async Task<ClusterFixture> JoinAsync(ClusterFixture first, Action<IServiceCollection>? replace, params string[] settings)
    {
        var members = string.Join(',', first.Nodes.Select(node => $"{node.Id}={node.Address}"));
        var fixture = new ClusterFixture([$"--Cluster:Members={members}", $"--Cluster:Secret={first._secret}", .. settings]) { _nodesOf = first, _replace = replace };
        fixture._joined = first._joined;
        await fixture.InitializeAsync();
        return fixture;
    }

    public async Task InitializeAsync()
    {
        string[] own = [$"--Cluster:DataDirectory={_directory}", $"--Cluster:Secret={_secret}", "--Auth:Mode=None"];
        var builder = GatewayApplication.CreateBuilder(
            ["--urls=http://127.0.0.1:0", .. own, .. TestTiming.WithDefaults(_settings, LongElections)]);
        ErrorLog.ReplaceConsole(builder.Logging);
        var links = _nodesOf?.Service<EmbeddedCluster>().CreateLinks();
        if (links is not null)
        {
            builder.Services.AddSingleton(links);
        }

        builder.Services.AddSingleton<IStartupFilter>(_joined);
        GatewayProbe.AddTo(builder.Services);
        _replace?.Invoke(builder.Services);
        _app = builder.BuildGateway();
        _app.Services.GetRequiredService<RegionSet>().Start();
        await _app.StartAsync();
        StartElections(_app.Services);
        var addresses = _app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses;
        Service<OwnAddress>().Set(addresses);
        Address = Service<OwnAddress>().Url;
        var asks = GatewayConfiguration.AsksWhoItIs(_app.Configuration);

        // Each region elects its leader and raises its log format independently. Until then it rejects newer commands.
        await Eventually.HoldsAsync(() => (Token is not null || !asks) && Service<RegionSet>().Served.All(region =>
            region.Cluster.Leader is not null && region.Cluster.Peek(state => state.Formats.Version == FormatTable.Newest || state.Consortium.IsFounded)));

        // The topology is a snapshot, which may still be from before the election.
        await Eventually.HoldsAsync(() => !Service<ClusterOptions>().IsAllInOne
            || Service<ITopologySource>().Current is { HasQuorum: true } topology && topology.HealthyVoters == topology.Voters);
        Api = new ApiClient(Address, token: Token);

        // A test replaces the links in order to hold this gateway back, so no write waits for it.
        if (links is null || links == Service<IReadOnlyList<INodeLink>>())
        {
            _joined.Add(Cluster);
        }
    }

    /// <summary>
    /// Call this before a step that tests a deadline, such as taking the quorum away or freezing an attached system.
    /// Otherwise each request that times out takes 30 seconds.
    /// </summary>
    internal void UseProductionTimeout() => Service<Deadlines>().MinimumMs = 0;

    internal void UseLongTimeout() => Service<Deadlines>().MinimumMs = TestTiming.MinDeadlineMs;

    /// <summary>Starts the first elections, which would otherwise wait for the long election timeout.</summary>
    internal static void StartElections(IServiceProvider gateway)
    {
        foreach (var region in gateway.GetRequiredService<RegionSet>().Served)
        {
            if (region.Embedded is { Nodes.Count: > 1 } embedded)
            {
                FirstElection.Start(embedded.Nodes);
            }
        }
    }

    /// <summary>Ends the process, as far as one can from within, and starts it again with the same data.</summary>
    public Task RestartAsync() => RestartAfterAsync(() => Task.CompletedTask);

    /// <param name="downtime">Runs while the gateway is stopped.</param>
    public async Task RestartAfterAsync(Func<Task> downtime)
    {
        _joined.Remove(Cluster);
        Api.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
        await downtime();
        await InitializeAsync();
    }

    public async Task DisposeAsync()
    {
        // In production a background service that throws stops the gateway. Here it would go unnoticed, or show as a timeout elsewhere.
        var crash = _app.Services.GetServices<IHostedService>().OfType<BackgroundService>()
            .Select(service => service.ExecuteTask?.Exception).FirstOrDefault(error => error is not null)?.ToString();
        crash ??= Service<MonitoringFaults>().Current()
            .Find(fault => fault.Task != "overview" && !ExpectsFailedRounds)?.ToString();
        _joined.Remove(Cluster);
        Api.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
        Assert.True(crash is null, $"A background service of the gateway crashed: {crash}");
    }

    async ValueTask IAsyncDisposable.DisposeAsync() => await DisposeAsync();
}

[CollectionDefinition(Name)]
public sealed class ClusterCollection : ICollectionFixture<ClusterFixture>
{
    public const string Name = "one cluster";
}
