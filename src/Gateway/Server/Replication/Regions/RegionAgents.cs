using System.Diagnostics.Metrics;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Logs.Logs;
using Quorate.Logs.Regions;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>
/// What exchanges changes between regions: an agent for each region served here, the coordinator's answers when its cluster is served here,
/// and the listener for regions in other processes.
/// </summary>
public sealed class RegionAgents : BackgroundService, IAsyncDisposable
{
    private readonly RegionsOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly Dictionary<string, ClusterRegionStore> _stores = new(StringComparer.Ordinal);
    private readonly List<RegionAgentWorker> _workers = [];
    private readonly RegionCoordinator? _coordinator;
    private readonly IRegionLink? _elsewhere;
    private readonly IDisposable? _kafka;
    private readonly IRegionChunks _chunks;
    private readonly IRegionApi _api;
    private RegionLinkListener? _listener;

    /// <summary>See <see cref="RegionListenerOptions.Meters"/>.</summary>
    internal IMeterFactory? Meters { get; set; }

    /// <param name="chunks">The content of blobs in the first region, for the others.</param>
    /// <param name="api">The gateway of the first region, for the others.</param>
    public RegionAgents(RegionSet regions, RegionLinkGate gate, IRegionChunks chunks, IRegionApi api, ILoggerFactory loggers, TimeProvider time)
    {
        (_options, _loggers, _chunks, _api, Gate) = (regions.Options, loggers, chunks, api, gate);
        if (_options.AreOff)
        {
            return;
        }

        foreach (var region in regions.Served)
        {
            _stores.Add(region.Id, new ClusterRegionStore(region.Cluster));
        }

        var home = _stores.GetValueOrDefault(_options.Coordinator) ?? _stores[regions.First.Id];
        _coordinator = new RegionCoordinator(home, gate, time);
        if (_options.Topic is { } address)
        {
            (var log, _kafka) = LogDrivers.Installed.OpenTopic(address);
            Topic = new RegionTopic(log, regions.First.Id, _options.Secret!, AnswerAsync);
        }

        _elsewhere = _stores.ContainsKey(_options.Coordinator) ? null : Topic?.To(_options.Coordinator) ?? (IRegionLink)CreateLink(_options, _options.Coordinator);
        foreach (var (region, store) in _stores)
        {
            _workers.Add(new RegionAgentWorker(
                region, store, _elsewhere ?? _coordinator, new RegionAgentOptions(), time, loggers.CreateLogger($"Quorate.Region.{region}")));
        }
    }

    /// <summary>Null with direct links.</summary>
    public RegionTopic? Topic { get; }

    /// <summary>Links that fault injection has cut.</summary>
    public RegionLinkGate Gate { get; }

    /// <summary>Where regions in other processes reach this one; null while nothing listens.</summary>
    public Uri? Listening => _listener?.Address;

    /// <summary>Messages of other regions that were refused before the cluster saw them.</summary>
    public long Refused => _listener?.Refused ?? 0;

    /// <returns>Null when the region's agent runs in another process.</returns>
    public RegionAgentWorker? Find(string region) => _workers.Find(worker => worker.Region == region);

    /// <summary>What a region's agent does, as far as it can be told here: from the agent, from what the coordinator hears of it, from whether the coordinator is reached.</summary>
    /// <returns>One of <see cref="RegionPhases"/>; null when nothing is known.</returns>
    public string? PhaseOf(string region) =>
        Find(region)?.Status.Phase is { } phase ? phase
        : _elsewhere is null ? _coordinator?.PhaseOf(region)
        : region == _options.Coordinator ? _workers[0].Status.Phase == RegionPhases.Disconnected ? RegionPhases.Disconnected : RegionPhases.Streaming
        : null;

    /// <exception cref="StartupException">The port for the other regions is taken.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_options.Listen is { } address)
        {
            _listener = await RegionLinkListener.StartAsync(
                new RegionListenerOptions(address, _options.Secret, _options.Tls) { Meters = Meters },
                _coordinator!, _loggers, cancellationToken, _chunks, _api);
        }

        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await CloseAsync();
    }

    /// <summary>Frees the port also where nothing was stopped, as after a start that failed.</summary>
    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        Dispose();
    }

    public override void Dispose()
    {
        base.Dispose();
        _coordinator?.Dispose();
        (_elsewhere as IDisposable)?.Dispose();
        _kafka?.Dispose();
        foreach (var store in _stores.Values)
        {
            store.Dispose();
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_workers.Select(worker => Task.Run(() => worker.RunAsync(stoppingToken), CancellationToken.None)).Append(Topic?.RunAsync(stoppingToken) ?? Task.CompletedTask));

    internal static HttpRegionLink CreateLink(RegionsOptions options, string region)
    {
        var address = options.Peers[region];
        return new HttpRegionLink(new HttpRegionLinkOptions { Coordinator = () => address, Region = region, Secret = options.Secret, Tls = options.Tls });
    }

    private ValueTask CloseAsync() => _listener?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Requests to the API need a direct link: whatever comes through a topic may come twice.</summary>
    private async Task<RegionMessage> AnswerAsync(RegionMessage question, CancellationToken cancel) => question switch
    {
        HelloRequest hello => await _coordinator!.HelloAsync(hello, cancel),
        PushRequest push => await _coordinator!.PushAsync(push, cancel),
        PullRequest pull => await _coordinator!.PullAsync(pull, cancel),
        CopyRequest copy => await _coordinator!.CopyAsync(copy, cancel),
        ChunkRequest chunk => await _chunks.ChunkAsync(chunk, cancel),
        _ => new RefusedAnswer(RefusalCodes.Malformed, $"{question.GetType().Name} cannot be sent through a topic."),
    };
}
