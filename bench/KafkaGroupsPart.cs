using System.Diagnostics;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Measures how soon the lag of all groups of a real Kafka is known, beside Kafka's own tool.</summary>
internal static class KafkaGroupsPart
{
    public const string Title = "Lag of many Kafka groups";
    public const string BrokersVariable = "QUORATE_TEST_KAFKA";

    private const string ToolVariable = "QUORATE_BENCH_KAFKA_GROUPS";
    private const string Name = "events";
    private const int Topics = 100;
    private const int Partitions = 20;
    private const int Groups = 300;
    private const int Records = 10;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, CancellationToken cancel)
    {
        var brokers = Environment.GetEnvironmentVariable(BrokersVariable);
        var tool = Environment.GetEnvironmentVariable(ToolVariable);
        if (brokers is null || tool is null)
        {
            return new(Title, [], [$"Not measured. Set {BrokersVariable} to an empty Kafka, and {ToolVariable} to kafka-consumer-groups.sh."]);
        }

        using var admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = brokers }).Build();
        await PopulateAsync(admin, brokers, cancel);
        await using var peer = new AllInOne(workspace, "kafka-groups-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);

        // The first run only warms the broker, for both sides.
        await RunToolAsync(tool, brokers, cancel);
        var theirs = await RunToolAsync(tool, brokers, cancel);
        var clock = Stopwatch.StartNew();
        await client.PutSystemAsync(Name, $"kafka://{brokers}");
        await Wait.UntilAsync("all groups have their lag", Limit, attempt => IsCoveredAsync(client, attempt), cancel);
        var ours = clock.Elapsed.TotalSeconds;

        await admin.DeleteTopicsAsync(Enumerable.Range(0, Topics).Select(TopicOf));
        return new(
            Title,
            [],
            [
                $"{Topics * Partitions} partitions in {Topics} topics, and {Groups} groups, of which two thirds lag. The tool's time includes the "
                + "start of its JVM. Quorate's time lasts from attaching the system, with its connection test and the start of its Kafka "
                + "process, until every group has the right lag and a known state.",
            ],
            new Table(
                ["kafka-consumer-groups --describe --all-groups, s", "Quorate, s", "Ratio", "Target"],
                [[Numbers.Show(theirs), Numbers.Show(ours), Numbers.Show(ours / theirs), $"under 1: **{(ours < theirs ? "met" : "missed")}**"]]));
    }

    private static string TopicOf(int index) => $"bench-{index % Topics}";

    private static int LagOf(int group) => group % 3;

    private static async Task PopulateAsync(IAdminClient admin, string brokers, CancellationToken cancel)
    {
        var topics = Enumerable.Range(0, Topics).Select(TopicOf).ToList();
        var partitions = Enumerable.Range(0, Partitions).ToList();
        await admin.CreateTopicsAsync(topics.Select(topic => new TopicSpecification { Name = topic, NumPartitions = Partitions, ReplicationFactor = 1 }));
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = brokers }).Build();
        await Task.WhenAll(
            from topic in topics
            from partition in partitions
            from record in Enumerable.Range(0, Records)
            select producer.ProduceAsync(new TopicPartition(topic, partition), new() { Value = $"{record}" }, cancel));
        for (var group = 0; group < Groups; group++)
        {
            using var consumer = new ConsumerBuilder<Null, string>(new ConsumerConfig { BootstrapServers = brokers, GroupId = $"bench-{group}" }).Build();
            consumer.Commit(partitions.ConvertAll(partition => new TopicPartitionOffset(TopicOf(group), partition, Records - LagOf(group))));
        }
    }

    private static async Task<double> RunToolAsync(string tool, string brokers, CancellationToken cancel)
    {
        var clock = Stopwatch.StartNew();
        string[] arguments = ["--bootstrap-server", brokers, "--describe", "--all-groups"];
        using var process = Process.Start(new ProcessStartInfo(tool, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(cancel), process.StandardError.ReadToEndAsync(cancel));
        await process.WaitForExitAsync(cancel);
        var rows = texts[0].Split('\n').Count(line => line.StartsWith("bench-", StringComparison.Ordinal));
        return rows == Groups * Partitions ? clock.Elapsed.TotalSeconds : throw new BenchException($"{tool} printed {rows} partitions");
    }

    private static async Task<bool> IsCoveredAsync(QuorateClient client, CancellationToken cancel)
    {
        await Task.Delay(100, cancel);
        var rows = (await client.ListSystemRowsAsync<SystemLag>(Name, limit: 1000)).Items.ToLookup(row => row.Name);
        return Enumerable.Range(0, Groups).All(group =>
            rows[$"bench-{group}"].Any(row => row.State != SystemStates.Unknown && row.Behind == Partitions * LagOf(group)));
    }
}
