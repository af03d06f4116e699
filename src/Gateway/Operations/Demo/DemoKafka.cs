using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>
/// Attaches a simulated Kafka with three topics, a group that keeps up, and a group that has stopped. The brokers run in the
/// Kafka worker, like all native Kafka code. The gateway's start does not wait for them.
/// </summary>
internal sealed partial class DemoKafka(
    ClusterClient cluster, SystemSet systems, KafkaSupervisor supervisor, ILogger<DemoKafka> logger) : BackgroundService
{
    public const string SystemName = "simulated-kafka";
    public const string HealthyGroup = "shipping";
    public const string LaggingGroup = "billing";

    private const string Orders = "orders";
    private const string Payments = "payments";
    private const int OrdersPerStep = 6;
    private const int HistorySteps = 150;
    private const int MaxStarts = 10;

    /// <summary>The mock brokers cannot administer topics or groups.</summary>
    private static readonly string[] Allowed =
    [
        SystemActions.ResetOffsets, SystemActions.Publish,
        SystemCapabilities.Produce, SystemCapabilities.Consume, SystemCapabilities.Tail,
    ];

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(20);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var budget = new Budget(TimeProvider.System, stoppingToken);

        // This client only names a session of the worker. It never connects to its address.
        using var brokers = new KafkaClient(ConnectionString.Parse("kafka://simulated.invalid"), budget, supervisor);
        var reason = "The Kafka client process has restarted too often.";
        for (var start = 1; start <= MaxStarts; start++)
        {
            try
            {
                await RunAsync(brokers, budget, stoppingToken);
            }
            catch (SystemFailure failure)
            {
                reason = failure.Gap.Why;
                await Task.Delay(Backoff.After(start, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10)), stoppingToken);
            }
        }

        LogUnavailable(logger, reason);
    }

    [LoggerMessage(3006, LogLevel.Warning, "The demo continues without its Kafka: {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string reason);

    private static IEnumerable<MockRecord> RecordsAt(DateTimeOffset time)
    {
        for (var count = 0; count < OrdersPerStep; count++)
        {
            var order = Random.Shared.Next(10_000, 99_999);
            var customer = $"customer-{Random.Shared.Next(1, 99):00}";
            var total = Random.Shared.Next(500, 20_000) / 100m;
            yield return new(Orders, $"{order}", JsonSerializer.Serialize(new { order, customer, total }), time);
            yield return new(
                Payments, $"{order}", JsonSerializer.Serialize(new { order, amount = total, currency = "EUR" }), time);
            yield return new("page-views", customer, JsonSerializer.Serialize(new { customer, path = "/checkout" }), time);
        }
    }

    private static Task<MockBrokerState> WriteAsync(KafkaClient brokers, IEnumerable<MockRecord> records) =>
        brokers.AskAsync("Produce", new WriteToMockBrokers([.. records]), WriteTimeout);

    /// <summary>Continues from the group's commits, so that a user's offset reset takes effect.</summary>
    private static async Task ConsumeAsync(
        KafkaGroups groups, string group, string topic, MockBrokerState state, long perPartition)
    {
        List<TopicPartition> partitions = [.. state.Ends.Keys.Where(partition => partition.Topic == topic)];
        var commits = await groups.CommitsAsync(group, partitions);
        await groups.CommitAsync(group, partitions.ToDictionary(each => each, each =>
        {
            var position = commits.GetValueOrDefault(each);
            return Math.Clamp(state.Ends[each], position, position + perPartition);
        }));
    }

    /// <summary>A visitor would otherwise see the stopped group only after 5 minutes. An existing override stays.</summary>
    private async Task<bool> TryShortenDelayAsync(CancellationToken stop)
    {
        var sooner = new AlertOverrideView(ProblemKinds.ReaderStuck, AlertOverrideMatches.OneObject, $"{SystemName}/{LaggingGroup}")
        {
            ForMs = 10_000,
            Reason = "The demo shows this group's outage without the usual wait.",
        };
        var key = RuleOverrides.KeyOf(sooner.Rule, sooner.Match, sooner.Subject);
        return await RuleOverrides.Stored.TryPutAsync(cluster, key, WrittenOverride.Of(sooner), expected: 0, stop) is not null;
    }

    /// <summary>Returns when the worker has restarted with other brokers.</summary>
    private async Task RunAsync(KafkaClient brokers, Budget budget, CancellationToken stop)
    {
        // The earlier records make the lag visible from the start.
        var now = DateTimeOffset.UtcNow;
        var state = await WriteAsync(
            brokers, Enumerable.Range(-HistorySteps, HistorySteps).SelectMany(step => RecordsAt(now + (step * Step))));
        var hosts = state.Hosts;
        var address = $"kafka://{hosts}?groups={HealthyGroup},{LaggingGroup}&allow={string.Join(',', Allowed)}";
        using var client = new KafkaClient(ConnectionString.Parse(address), budget, supervisor);
        var groups = new KafkaGroups(client);
        await ConsumeAsync(groups, HealthyGroup, Orders, state, perPartition: int.MaxValue);

        // This group commits only once. Each further commit would outdate a user's preview of an offset reset.
        await ConsumeAsync(groups, LaggingGroup, Payments, state, perPartition: 1);
        await systems.AttachAsync(SystemName, address, stop, isSimulated: true);
        var isAdjusted = false;
        while (state.Hosts == hosts)
        {
            isAdjusted = isAdjusted || await TryShortenDelayAsync(stop);
            await Task.Delay(Step, stop);
            try
            {
                state = await WriteAsync(brokers, RecordsAt(DateTimeOffset.UtcNow));
                await ConsumeAsync(groups, HealthyGroup, Orders, state, perPartition: int.MaxValue);
            }
            catch (SystemFailure failure)
            {
                DemoLog.Waiting(logger, failure.Gap.Why);
            }
        }
    }
}
