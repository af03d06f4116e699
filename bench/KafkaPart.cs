using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Confluent.Kafka;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Produces through the gateway beside Confluent.Kafka used directly, and measures the cost of many viewers of one topic.</summary>
internal static class KafkaPart
{
    public const string Title = "Kafka through the gateway";

    private const string Name = "events";
    private const int BatchSize = 100;
    private const int Senders = 8;
    private const int TailedRecords = 30;

    private static readonly string Value = new('x', 256);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var kafka = new AnyKafka();
        var topic = await kafka.CreateTopicAsync(3);
        await using var peer = new AllInOne(workspace, "-kafka", [.. GatewayProcess.SignIn, $"--Systems:{Name}=kafka://{kafka.Hosts}?allow=produce,tail"]);
        await peer.StartAsync(cancel);
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig(kafka.Settings()) { EnableIdempotence = true, LingerMs = 1 }).Build();
        IReadOnlyList<string>[] tails = [await TailAsync(peer, producer, topic, 1, cancel), await TailAsync(peer, producer, topic, 1000, cancel)];

        var body = JsonSerializer.SerializeToUtf8Bytes(new { records = Enumerable.Repeat(new { value = Value }, BatchSize) });
        var (direct, ours) = (new List<double>(), new List<double>());
        for (var round = 0; round <= options.Rounds; round++)
        {
            direct.Add(await RateAsync(() => Task.WhenAll(Enumerable.Range(0, BatchSize).Select(_ => producer.ProduceAsync(topic, new() { Value = Value })))));
            ours.Add(await RateAsync(PostAsync));
        }

        var comparison = new Comparison(
            $"Batches of {BatchSize}", peer.Name, "records/s", Figures.Median(direct.Skip(1)), Figures.Median(ours.Skip(1)), LowerIsBetter: false, 0.5);
        return new Section(
            Title,
            [comparison with { Peer = "Confluent.Kafka" }],
            [
                $"{Senders} senders write values of 256 bytes to {(kafka.Mock is null ? "the brokers in QUORATE_TEST_KAFKA" : "librdkafka's mock")}. "
                + $"The first round is a warm-up. Each viewer must receive {TailedRecords} records over server-sent events, 10 per second.",
            ],
            new Table(["Viewers", "Native Kafka clients", "Gateway, MB", "Kafka worker, MB"], tails));

        async Task PostAsync()
        {
            using var content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
            using var response = await peer.Gateway.Http.PostAsync(Routes.OfSystem(Name, "records", topic), content, cancel);
            if (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ProduceResponse>(cancel) is not { Failed: 0, Results.Count: BatchSize })
            {
                throw new BenchException("The broker did not acknowledge every record.");
            }
        }

        async Task<double> RateAsync(Func<Task> sendBatch)
        {
            var (watch, records) = (Stopwatch.StartNew(), 0L);
            await Task.WhenAll(Enumerable.Range(0, Senders).Select(async _ =>
            {
                for (; watch.Elapsed.TotalSeconds < options.Seconds; Interlocked.Add(ref records, BatchSize))
                {
                    await sendBatch();
                }
            }));
            return records / watch.Elapsed.TotalSeconds;
        }
    }

    private static async Task<string[]> TailAsync(AllInOne peer, IProducer<Null, string> producer, string topic, int viewers, CancellationToken cancel)
    {
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(TimeSpan.FromMinutes(2));
        var (client, streams) = (new QuorateClient(http, peer.Gateway.Token), new List<IAsyncEnumerator<TailMessage>>());
        for (var i = 0; i < viewers; i++)
        {
            streams.Add(client.TailRecordsAsync(Name, topic).GetAsyncEnumerator(deadline.Token));
            await streams[^1].MoveNextAsync();
        }

        var receiving = Task.WhenAll(streams.Select(async stream =>
        {
            for (var count = 0; count < TailedRecords; count += stream.Current.Records.Count)
            {
                await stream.MoveNextAsync();
            }
        }));
        for (var i = 0; i < TailedRecords; i++)
        {
            await Task.WhenAll(producer.ProduceAsync(topic, new() { Value = Value }, cancel), Task.Delay(100, cancel));
        }

        await receiving;
        using var worker = Process.GetProcesses().Single(process => ReadProc($"{process.Id}/status").Contains($"PPid:\t{peer.Gateway.Id}\n"));
        var clients = worker.Threads.Cast<ProcessThread>().Count(thread => ReadProc($"{thread.Id}/comm") == "rdk:main\n");
        string[] row = [Numbers.Show(viewers), Numbers.Show(clients), Numbers.Show(Memory.Look(peer)[0].ResidentMb), Numbers.Show(worker.WorkingSet64 / 1e6)];
        await Task.WhenAll(streams.Select(stream => stream.DisposeAsync().AsTask()));
        return row;
    }

    /// <returns>An empty string if the process or thread has ended.</returns>
    private static string ReadProc(string path)
    {
        try
        {
            return File.ReadAllText($"/proc/{path}");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
