using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Gateway.Tests.Compatibility;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// Runs the real rules, round, stores and channels on a fake clock. Only the facts are injected, so the cluster that stores the
/// alerts keeps its quorum unless a test stops it. A second gateway shares the mirror, the channels and the archive.
/// </summary>
internal sealed class RoundHarness : IAsyncDisposable
{
    /// <summary>Its timers never fire, so a round always waits for its writes and deliveries.</summary>
    private readonly StoppedClock _clock = new(new(DateTime.UtcNow.Date.AddDays(2), TimeSpan.Zero));
    private readonly Receiver _receiver = new();
    private readonly StubPagerDuty _pager = new();
    private Func<IEnumerable<IRuleArea>> _areas = () => [];

    /// <summary>The running gateways, oldest first.</summary>
    private readonly List<RunningGateway> _gateways = [];
    private int _started;

    public ClusterFixture Cluster { get; private set; } = null!;

    public DateTimeOffset Now
    {
        get => _clock.Now;
        set => _clock.Now = value;
    }

    public IncidentStore Store => Service<IncidentStore>();

    public List<IncidentDetails> Incidents => [.. Store.All.Select(stored => Service<IncidentViews>().Of(stored, Rights.All)!)];

    /// <summary>What the webhook has received, without what the gateway found on this machine before the test took over.</summary>
    public List<AlertView> Posted =>
    [
        .. _receiver.Bodies("/hook").Select(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!)
            .Where(alert => Store.Find(alert.Group!.IncidentId!) is not null),
    ];

    public List<string> Chat =>
    [
        .. _receiver.Bodies("/chat").Select(body => $"{JsonNode.Parse(body)!["text"]}")
            .Where(text => Store.All.SelectMany(stored => stored.Incident.Ids()).Any(text.Contains)),
    ];

    public IEnumerable<string> PagerSummaries =>
        _pager.Events.Select(each => (string?)each["payload"]?["summary"]).OfType<string>();

    /// <summary>The pager's events, with the incident of their key.</summary>
    public List<(string Action, string Key, Incident Incident)> Paged =>
    [
        .. from each in _pager.Events
           let key = $"{each["dedup_key"]}"["quorate-".Length..]
           let stored = Store.Find(key.Split('-')[0])
           where stored is not null
           select ($"{each["event_action"]}", key, stored.Incident),
    ];

    public bool Refuses
    {
        set => _receiver.Refuses = value;
    }

    /// <param name="gateway">0 for the oldest.</param>
    public T Service<T>(int gateway = 0)
        where T : notnull => _gateways[gateway].Services.GetRequiredService<T>();

    /// <param name="areas">Is called for each start of the gateway.</param>
    public async Task StartAsync(Func<IEnumerable<IRuleArea>> areas, params string[] settings)
    {
        Cluster = await ClusterFixture.StartAsync(
        [
            "--Cluster:Embedded:Nodes=1",
            "--Archive:Enabled=false",
            $"--Alerts:Channels=hook webhook {_receiver.Address}hook\nchat chat {_receiver.Address}chat\n"
            + $"pager pagerduty {_pager.Address()}",
            .. settings,
        ]);

        // The test runs the rounds itself, and removes what the gateway has found on this machine.
        await IncidentTests.StopIncidentWritersAsync(Cluster);
        foreach (var name in AlertLedger.Alerts.Read(Cluster.Cluster).Keys)
        {
            await AlertLedger.Alerts.TryPutAsync(Cluster.Cluster, name, null, expected: -1, default);
        }

        _areas = areas;
        Join();
    }

    /// <summary>Restarts a gateway, by default the oldest. It keeps only its data directory.</summary>
    public void Restart(int gateway = 0)
    {
        _gateways[gateway].Services.Dispose();
        _gateways[gateway] = Start(_gateways[gateway].Options);
    }

    /// <summary>Restarts the oldest gateway on the records and files that release 0.9.0 would have left.</summary>
    /// <returns>The number of stored problems.</returns>
    public async Task<int> UpgradeAsync()
    {
        var options = _gateways[0].Options;
        await _gateways[0].Services.DisposeAsync();
        var problems = 0;
        foreach (var (name, stored) in AlertLedger.Alerts.Read(Cluster.Cluster))
        {
            var put = AlertLedger.Alerts.Put(name, stored.Value);
            var json = JsonNode.Parse(put.Value.Span);
            problems += FirstStoredForm.Rewrite(json);
            var released = put with { Value = JsonSerializer.SerializeToUtf8Bytes(json) };
            await Cluster.Cluster.ExecuteAsync(released, WriteOptions.None, default);
        }

        foreach (var file in Directory.GetFiles(options.DataDirectory, "*.json"))
        {
            var json = JsonNode.Parse(await File.ReadAllTextAsync(file));
            problems += FirstStoredForm.Rewrite(json);
            await File.WriteAllTextAsync(file, json!.ToJsonString());
        }

        _gateways[0] = Start(options);
        return problems;
    }

    /// <summary>Starts another gateway with an empty data directory.</summary>
    public void Join()
    {
        var options = Cluster.Service<ClusterOptions>();
        _started++;
        var directory = Path.Combine(options.DataDirectory, $"gateway-{_started}");
        _gateways.Add(Start(options with { DataDirectory = directory }));
        _gateways[0].Replicated.Clear();
        ReplicateIncidents();
    }

    /// <summary>Stops the oldest gateway without a handover.</summary>
    public void Leave()
    {
        _gateways[0].Services.Dispose();
        _gateways.RemoveAt(0);
    }

    public async Task StopQuorumAsync()
    {
        Cluster.Nodes[0].Stop();
        await Eventually.HoldsAsync(() => !Cluster.Cluster.HasLeader);
    }

    /// <summary>Gives the open alerts to the gateways in turn, as a race between their rounds does.</summary>
    /// <param name="first">The gateway that gets the first alert.</param>
    public async Task SplitAlertsAsync(int first)
    {
        var unsent = AlertLedger.Alerts.Read(Cluster.Cluster).Where(each => each.Value.Value.Told.IsEmpty);
        foreach (var (index, (name, stored)) in unsent.Index())
        {
            var alert = stored.Value with { Gateway = Service<GatewayId>((first + index) % _gateways.Count).Value };
            Assert.True(await AlertLedger.Alerts.TryPutAsync(Cluster.Cluster, name, alert, stored.Revision, default));
        }
    }

    public async Task RunAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            for (var gateway = 0; gateway < _gateways.Count; gateway++)
            {
                await RunRoundAsync(gateway);
            }

            ReplicateIncidents();
            Now += TimeSpan.FromSeconds(1);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        foreach (var gateway in _gateways)
        {
            await gateway.Services.DisposeAsync();
        }

        _receiver.Dispose();
        _pager.Dispose();
    }

    private async Task RunRoundAsync(int gateway)
    {
        await Service<AlertRound>(gateway).RunAsync(default);
        await Service<AlertSender>(gateway).SendAsync(Service<NotificationQueue>(gateway).All, default);
        Assert.Empty(Service<MonitoringFaults>(gateway).Current());
        if (_gateways.Count > 1 && Now.Second % AlertKeeper.HeartbeatInterval.Seconds == 0)
        {
            await Service<AlertKeeper>(gateway).BeatAsync(default);
        }
    }

    /// <summary>Replaces <see cref="IncidentReplicator"/>, which runs on the real clock.</summary>
    private void ReplicateIncidents()
    {
        if (_gateways.Count < 2 || !Cluster.Cluster.HasLeader)
        {
            return;
        }

        foreach (var (index, gateway) in _gateways.Index())
        {
            foreach (var stored in Service<IncidentStore>(index).All)
            {
                if (gateway.Replicated.Add(stored.Incident))
                {
                    Service<IncidentStore>(1 - index).Merge(stored.Incident);
                }
            }
        }
    }

    private RunningGateway Start(ClusterOptions options)
    {
        var regions = new RegionSet(
            Cluster.Service<RegionSet>().Options, options, Cluster.Cluster, null, NullLoggerFactory.Instance);
        var services = new ServiceCollection()
            .AddSingleton<TimeProvider>(_clock).AddSingleton<MonitoringFaults>().AddSingleton<HealthMonitor>()
            .AddSingleton(new GatewayId(options))
            .AddSingleton(new AlertFiles(regions.First, NullLogger<AlertFiles>.Instance))
            .AddSingleton<PendingAlertChanges>().AddSingleton<AlertLedger>().AddSingleton<AlertSilences>()
            .AddSingleton<ProblemNotebook>().AddSingleton<AlertKeeper>()
            .AddSingleton<AlertClaims>().AddSingleton<SystemSet>()
            .AddSingleton<MonitoredRegion>()
            .AddSingleton<IReadOnlyList<MonitoredRegion>>(process => [process.GetRequiredService<MonitoredRegion>()])
            .AddSingleton(process => ActivatorUtilities.CreateInstance<IncidentStore>(process, regions))
            .AddSingleton<IncidentRepairs>().AddSingleton<IncidentTracker>().AddSingleton<IncidentViews>()
            .AddSingleton<IIncidentLookup>(process => process.GetRequiredService<IncidentStore>())
            .AddSingleton<JobErrorRecorder>()
            .AddSingleton<NotificationQueue>().AddSingleton<AlertSender>().AddSingleton<AlertRound>();
        foreach (var area in _areas())
        {
            services.AddSingleton(area);
        }

        return new(options, RegionServiceProvider.Build(services, Cluster.Service<IServiceProvider>()));
    }

    private sealed record RunningGateway(ClusterOptions Options, ServiceProvider Services)
    {
        /// <summary>The versions of its incidents that the other gateway has received.</summary>
        public HashSet<Incident> Replicated { get; } = new(ReferenceEqualityComparer.Instance);
    }
}
