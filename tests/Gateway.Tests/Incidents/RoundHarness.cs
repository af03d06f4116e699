using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Alerts;
using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Incidents;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Rounds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// Runs the real rules, round, stores and channels on a fake clock. Only the facts are injected, so the cluster that stores the
/// alerts keeps its quorum.
/// </summary>
internal sealed class RoundHarness : IAsyncDisposable
{
    /// <summary>Its timers never fire, so a round always waits for its writes and deliveries.</summary>
    private readonly StoppedClock _clock = new(new(DateTime.UtcNow.Date.AddDays(2), TimeSpan.Zero));
    private readonly Receiver _receiver = new();
    private readonly StubPagerDuty _pager = new();
    private Func<IEnumerable<IRuleArea>> _areas = () => [];
    private ServiceProvider? _process;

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

    public T Service<T>()
        where T : notnull => _process!.GetRequiredService<T>();

    /// <param name="areas">Is called for each start of the gateway.</param>
    public async Task StartAsync(Func<IEnumerable<IRuleArea>> areas)
    {
        Cluster = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1",
            "--Archive:Enabled=false",
            $"--Alerts:Channels=hook webhook {_receiver.Address}hook\nchat chat {_receiver.Address}chat\n"
            + $"pager pagerduty {_pager.Address()}");

        // The test runs the rounds itself, and removes what the gateway has found on this machine.
        await IncidentTests.StopIncidentWritersAsync(Cluster);
        foreach (var name in AlertLedger.Alerts.Read(Cluster.Cluster).Keys)
        {
            await AlertLedger.Alerts.TryPutAsync(Cluster.Cluster, name, null, expected: -1, default);
        }

        File.Delete(Path.Combine(Cluster.Service<ClusterOptions>().DataDirectory, "incidents.json"));
        _areas = areas;
        Restart();
    }

    /// <summary>Replaces the services that lose their memory in a restart. They share the cluster and the data directory.</summary>
    public void Restart()
    {
        _process?.Dispose();
        var services = new ServiceCollection()
            .AddSingleton<TimeProvider>(_clock).AddSingleton<MonitoringFaults>().AddSingleton<HealthMonitor>()
            .AddSingleton<PendingAlertChanges>().AddSingleton<AlertLedger>().AddSingleton<AlertSilences>()
            .AddSingleton<AlertKeeper>()
            .AddSingleton<MonitoredRegion>()
            .AddSingleton<IReadOnlyList<MonitoredRegion>>(process => [process.GetRequiredService<MonitoredRegion>()])
            .AddSingleton<IncidentStore>().AddSingleton<IncidentTracker>().AddSingleton<IncidentViews>()
            .AddSingleton<IIncidentLookup>(process => process.GetRequiredService<IncidentStore>())
            .AddSingleton<JobErrorRecorder>()
            .AddSingleton<NotificationQueue>().AddSingleton<AlertSender>().AddSingleton<AlertRound>();
        foreach (var area in _areas())
        {
            services.AddSingleton(area);
        }

        _process = RegionServiceProvider.Build(services, Cluster.Service<IServiceProvider>());
    }

    public async Task RunAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await Service<AlertRound>().RunAsync(default);
            await Service<AlertSender>().SendAsync(Service<NotificationQueue>().All, default);
            Assert.Empty(Service<MonitoringFaults>().Current());
            Now += TimeSpan.FromSeconds(1);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _process?.Dispose();
        _receiver.Dispose();
        _pager.Dispose();
    }
}
