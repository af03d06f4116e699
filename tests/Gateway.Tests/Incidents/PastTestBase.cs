using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// For tests that play a fake Redis and Kafka through the gateway's trackers and a <see cref="RoundHarness"/>.
/// </summary>
public abstract class PastTestBase : IAsyncLifetime
{
    private readonly SimulatedStore _store = new();
    private int _read;

    private protected RoundHarness Round { get; } = new();

    private protected List<SimulatedQueue> Queues { get; } = [];

    private protected List<SimulatedGroup> Groups { get; } = [];

    private protected List<SystemRow> Members { get; } = [];

    /// <summary>The option <c>dormant</c> of both systems.</summary>
    private protected TimeSpan? Dormant { get; set; }

    private protected DateTimeOffset Now => Round.Now;

    private protected HealthEvaluation Evaluation => Round.Service<HealthMonitor>().Latest;

    private protected IEnumerable<IncidentDetails> OpenIncidents =>
        Round.Incidents.Where(each => each.Incident.End is null);

    public Task InitializeAsync() => Round.StartAsync(Areas);

    public async Task DisposeAsync() => await Round.DisposeAsync();

    private protected SimulatedQueue Add(SimulatedQueue queue)
    {
        Queues.Add(queue);
        return queue;
    }

    private protected SimulatedGroup Add(SimulatedGroup group)
    {
        Groups.Add(group);
        return group;
    }

    /// <summary>Runs the rounds, and returns what the webhook has received since the last call.</summary>
    /// <param name="step">The seconds between two rounds, which makes a long time cheap.</param>
    private protected async Task<List<AlertView>> RunAsync(int seconds, int step = 1)
    {
        for (var second = 0; second < seconds; second += step)
        {
            await Round.RunAsync(1);
            Round.Now += TimeSpan.FromSeconds(step - 1);
        }

        var posted = Round.Posted.Skip(_read).ToList();
        _read += posted.Count;
        return posted;
    }

    /// <summary>Replaces the gateway by one with an empty data directory.</summary>
    private protected async Task<List<AlertView>> ReplaceGatewayAsync()
    {
        Round.Join();
        var posted = await RunAsync(5);
        Round.Leave();
        return [.. posted, .. await RunAsync(20)];
    }

    private protected async Task PutRuleAsync(string rule, string body) =>
        (await Round.Cluster.Api.PutAsync(Routes.AlertRule(rule), body)).Ok();

    private IEnumerable<IRuleArea> Areas()
    {
        var faults = new FaultStarts();
        SimulatedPoller[] pollers =
        [
            new("jobs", () => [.. Members, .. Queues.Select(queue => queue.Observe(Now))], _store) { Dormant = () => Dormant },
            new("events", () => Groups.Select(group => group.Row), _store)
            {
                Dormant = () => Dormant,
                Settings = () => RuleSettings.Of(RuleBook.Read(Round.Cluster.Cluster), "events"),
            },
        ];
        return StagedFaults.AreasOf(Systems, now => new JobRules.Facts(Systems(now)));

        SystemFacts Systems(DateTimeOffset now)
        {
            var pictures = Array.ConvertAll(pollers, poller => poller.Read(now));
            return new(pictures) { Now = now, NewFaults = faults.Observe(pictures) };
        }
    }
}
