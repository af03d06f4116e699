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
/// Plays random overlapping faults, restarts and silences through the real rules, round, stores and channels, on a fake clock.
/// Only the facts are injected, so the cluster that stores the alerts keeps its quorum. <c>ROUND_SEEDS</c> sets the number of
/// seeds.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SeededRoundTests : IAsyncLifetime, IDisposable
{
    private const int Steps = 24;

    // The seconds of one step. A fault begins at 0, and has been notified and has its peak stored before the restart.
    private const int EffectAt = 2, SteadyAt = 12, SilenceAt = 20, RestartAt = 24, StepSeconds = 40;

    /// <summary>Its timers never fire, so a round always waits for its writes and deliveries.</summary>
    private readonly StoppedClock _clock = new(new(DateTime.UtcNow.Date.AddDays(2), TimeSpan.Zero));
    private readonly InjectedFaults _faults = new();
    private readonly Receiver _hook = new();
    private readonly StubPagerDuty _pager = new();
    private readonly List<(Fault Like, DateTimeOffset Until, List<Fault>? Incident)> _silences = [];
    private ClusterFixture _cluster = null!;
    private ServiceProvider _process = null!;

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("ROUND_SEEDS"), out var count) ? count : 3)];

    private IncidentStore Store => _process.GetRequiredService<IncidentStore>();

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1",
            "--Archive:Enabled=false",
            $"--Alerts:Channels=hook webhook {_hook.Address}hook\npager pagerduty {_pager.Address()}");

        // The test runs the rounds itself, and removes what the gateway has found on this machine.
        await IncidentTests.StopIncidentWritersAsync(_cluster);

        (await _cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.QueueUnattended), """{"forMs":7000}""")).Ok();
        (await _cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.ReaderStuck), """{"forMs":12000}""")).Ok();
        foreach (var name in AlertLedger.Alerts.Read(_cluster.Cluster).Keys)
        {
            await AlertLedger.Alerts.TryPutAsync(_cluster.Cluster, name, null, expected: -1, default);
        }

        File.Delete(Path.Combine(_cluster.Service<ClusterOptions>().DataDirectory, "incidents.json"));
        _process = Start();
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    public void Dispose()
    {
        _process.Dispose();
        _hook.Dispose();
        _pager.Dispose();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task IncidentsAndNotifications_MatchTheInjectedFaults(int seed)
    {
        var random = new Random(seed);
        var script = new FaultScript(_faults, random);
        var began = _clock.Now;
        for (var step = 0; step < Steps; step++)
        {
            await PlayStepAsync(script, random);
        }

        script.EndAll(_clock.Now);
        await RunAsync(StepSeconds);

        var views = _process.GetRequiredService<IncidentViews>();
        var recorded = Store.All.Select(stored => views.Of(stored, Rights.All)!).ToDictionary(each => each.Incident.Id);
        var injected = _faults.All.Select(fault => fault.Incident).Distinct().ToList();
        AssertSame(injected.Select(Expected), recorded.Values.Select(Actual));

        var sent = _hook.Bodies("/hook").Select(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!)
            .Where(alert => alert.Problem.Since >= began).ToList();
        AssertSame(
            _faults.All.Where(fault => fault.IsNotified).SelectMany(fault => new[]
            {
                $"firing {Name(fault.Rule, fault.Subject, fault.From)} in {Expected(fault.Incident)}",
                $"resolved {Expected(fault)} in {Expected(fault.Incident)}",
            }),
            sent.Select(alert => $"{alert.State} {Described(alert)} in {Actual(recorded[alert.Group!.IncidentId!])}"));
        Assert.All(sent.Where(alert => alert.ResolvedAt is not null),
            alert => Assert.DoesNotMatch(" (is|are|has) ", alert.Group!.Summary));

        // The pager has one key for each notified incident, and the last event of each key resolves it.
        AssertSame(
            injected.Where(incident => incident.Exists(fault => fault.IsNotified))
                .Select(incident => $"trigger resolve {Expected(incident)}"),
            Paged().Select(key => $"{key.First()["event_action"]} {key.Last()["event_action"]} {Actual(recorded[key.Key])}"));

        static string Described(AlertView alert) =>
            alert.ResolvedAt is null ? Name(alert.Rule, alert.Problem.Subject, alert.Problem.Since) : Actual(alert);
    }

    [Fact]
    public async Task Alert_ThatARestartLost_IsResolvedAtThePager()
    {
        var alert = IncidentModelTests.Alert("lost", ProblemKinds.NoQuorum, null, ProblemSeverities.Critical);
        var problem = alert.Problem with { Region = _cluster.Service<RegionSet>().First.Id, Since = _clock.Now };
        Store.Merge(new Incident(alert.Id, [new(alert with { Problem = problem })]));

        await RunAsync(StepSeconds);

        var sent = Assert.Single(Paged().Single(key => key.Key == alert.Id));
        Assert.Equal("resolve", $"{sent["event_action"]}");
    }

    private static void AssertSame(IEnumerable<string> expected, IEnumerable<string> actual)
    {
        var extra = actual.ToList();
        var missing = expected.Where(each => !extra.Remove(each)).ToList();
        Assert.True(
            missing.Count + extra.Count == 0, $"Missing:\n{string.Join('\n', missing)}\nUnexpected:\n{string.Join('\n', extra)}");
    }

    private static string Name(string rule, string? subject, DateTimeOffset from) => $"{rule} {subject} {from:mm:ss}";

    private static string Expected(Fault fault) =>
        $"{Name(fault.Rule, fault.Subject, fault.From)}-{fault.To:mm:ss} peak {fault.Peak}";

    private static string Actual(AlertView alert) =>
        $"{Name(alert.Rule, alert.Problem.Subject, alert.Problem.Since)}-{alert.ResolvedAt:mm:ss} peak {alert.Problem.Value}";

    private static string Expected(List<Fault> incident)
    {
        var cause = FaultScript.CauseOf(incident);
        var peak = incident.Where(fault => (fault.Rule, fault.Subject) == (cause.Rule, cause.Subject)).Max(fault => fault.Peak);
        var start = incident.Min(fault => fault.From);
        return $"{Name(cause.Rule, cause.Subject, start)}-{incident.Max(fault => fault.To):mm:ss} peak {peak}"
            + $" [{string.Join(", ", incident.Select(Expected).Order())}]";
    }

    private static string Actual(IncidentDetails details)
    {
        var incident = details.Incident;
        var cause = incident.Group.Items[0];
        return $"{Name(cause.Kind, cause.Subject, incident.Start)}-{incident.End:mm:ss} peak {cause.Value}"
            + $" [{string.Join(", ", details.Alerts.Select(Actual).Order())}]";
    }

    private async Task PlayStepAsync(FaultScript script, Random random)
    {
        var end = _clock.Now.AddSeconds(StepSeconds);
        Action<DateTimeOffset> change = random.Next(3) == 0 ? script.ChangeNodes : now => script.Toggle(now);
        change(_clock.Now);
        for (var second = 0; second < SteadyAt; second++)
        {
            // Failed jobs fire at once, and therefore before an outage that began 2 seconds earlier.
            if (second == EffectAt && _faults.All.LastOrDefault() is { Rule: ProblemKinds.SystemAway, To: null } outage
                && outage.From.AddSeconds(EffectAt) == _clock.Now)
            {
                script.Toggle(_clock.Now, only: fault => fault.Subject == $"{outage.Subject}/bull:mail");
            }

            script.ChangeValues();
            await RunAsync(1);
        }

        await RunAsync(SilenceAt - SteadyAt - 1);
        NoteNotified();
        await RunAsync(1);
        if (random.Next(2) == 0 && _faults.All.Count > 0)
        {
            await SilenceAsync(random);
        }

        await RunAsync(RestartAt - SilenceAt);
        if (random.Next(3) == 0)
        {
            await _process.DisposeAsync();
            _clock.Now += TimeSpan.FromSeconds(random.Next(4));
            _process = Start();
            _faults.AreUnknown = true;
            await RunAsync(random.Next(6, 9));
            _faults.AreUnknown = false;
        }

        await RunAsync((int)(end - _clock.Now).TotalSeconds);
        NoteNotified();
        Assert.Equal(
            _faults.Active.Where(fault => fault.IsNotified).DistinctBy(fault => fault.Incident).Count(),
            Paged().Count(key => $"{key.Last()["event_action"]}" == "trigger"));
        await _process.GetRequiredService<AlertKeeper>().BeatAsync(default);
    }

    /// <summary>Silences a fault for the rest of its incident, or its rule and subject for a few steps.</summary>
    private async Task SilenceAsync(Random random)
    {
        var fault = _faults.All[^random.Next(1, Math.Min(4, _faults.All.Count) + 1)];
        var incident = fault.To is not null ? null : Store.All.Select(stored => stored.Incident)
            .Single(each => each.Firing().Any(alert => alert.Rule == fault.Rule && alert.Problem.Subject == fault.Subject));
        var until = _clock.Now.AddSeconds(StepSeconds * (incident is null ? random.Next(1, 8) : Steps));
        var silence = new SilenceView($"{_silences.Count}", fault.Rule, fault.Subject, until, "ann", null)
        {
            IncidentId = incident?.Id,
        };
        Assert.True(await AlertLedger.Silences.TryPutAsync(_cluster.Cluster, silence.Id, silence, expected: -1, default));
        _silences.Add((fault, until, incident is null ? null : fault.Incident));
    }

    /// <summary>The pager's events by the id of their incident.</summary>
    private IEnumerable<IGrouping<string, JsonNode>> Paged() =>
        _pager.Events.GroupBy(each => $"{each["dedup_key"]}"["quorate-".Length..]).Where(key => Store.Find(key.Key) is not null);

    private void NoteNotified()
    {
        foreach (var fault in _faults.Active)
        {
            fault.IsNotified |= !_silences.Exists(silence => silence.Like.Rule == fault.Rule && silence.Until > _clock.Now
                && (silence.Like.Subject ?? fault.Subject) == fault.Subject
                    && (silence.Incident ?? fault.Incident) == fault.Incident);
        }
    }

    private async Task RunAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await _process.GetRequiredService<AlertRound>().RunAsync(default);
            await _process.GetRequiredService<AlertSender>()
                .SendAsync(_process.GetRequiredService<NotificationQueue>().All, default);
            Assert.Empty(_process.GetRequiredService<MonitoringFaults>().Current());
            _clock.Now += TimeSpan.FromSeconds(1);
        }
    }

    /// <summary>
    /// Creates the services that lose their memory in a restart. They share the gateway's cluster and data directory.
    /// </summary>
    private ServiceProvider Start()
    {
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
        foreach (var area in _faults.Areas)
        {
            services.AddSingleton(area);
        }

        return RegionServiceProvider.Build(services, _cluster.Service<IServiceProvider>());
    }
}
