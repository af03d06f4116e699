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
    private const int TailedRecords = 50;
    private const int Viewers = 1000;
    private const int WarmUpRounds = 6;

    private static readonly string Value = new('x', 256);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var kafka = new AnyKafka();
        var topic = await kafka.CreateTopicAsync(3);
        await using var peer = new AllInOne(workspace, "-kafka", [.. GatewayProcess.SignIn, $"--Systems:{Name}=kafka://{kafka.Hosts}?allow=produce,tail"]);
        await peer.StartAsync(cancel);
        using var producer = new ProducerBuilder<Null, string>(new ProducerConfig(kafka.Settings()) { EnableIdempotence = true, LingerMs = 1 }).Build();
        var (one, many) = (await TailAsync(peer, producer, topic, 1, cancel), await TailAsync(peer, producer, topic, Viewers, cancel));

        var body = JsonSerializer.SerializeToUtf8Bytes(new { records = Enumerable.Repeat(new { value = Value }, BatchSize) });
        var (direct, ours) = (new List<double>(), new List<double>());
        for (var round = 0; round < WarmUpRounds + options.Rounds; round++)
        {
            direct.Add(await RateAsync(() => Task.WhenAll(Enumerable.Range(0, BatchSize).Select(_ => producer.ProduceAsync(topic, new() { Value = Value })))));
            ours.Add(await RateAsync(PostAsync));
        }

        var comparison = new Comparison(
            $"Batches of {BatchSize}", peer.Name, "records/s", Figures.Median(direct.Skip(WarmUpRounds)), Figures.Median(ours.Skip(WarmUpRounds)),
            LowerIsBetter: false, 0.5);
        return new Section(
            Title,
            [
                comparison with { Peer = "Confluent.Kafka" },
                OfViewers("requests to the brokers", "per second", cost => cost.Requests) with { Target = 0.8 },
                OfViewers("data from the brokers", "kB/s", cost => cost.Kilobytes) with { Target = 0.8 },
                OfViewers("memory of gateway and worker", "MB", cost => cost.GatewayMb + cost.WorkerMb) with { Most = 200 },
            ],
            [
                $"{Senders} senders write values of 256 bytes to {(kafka.Mock is null ? "the brokers in QUORATE_TEST_KAFKA" : "librdkafka's mock")}. "
                + $"The first {WarmUpRounds} rounds are a warm-up. Each viewer must receive {TailedRecords} records over server-sent events, 10 per second.",
                "The brokers' load is counted on the worker's TCP connections, with one request for each data segment sent. It counts as constant if it grows "
                + "by at most a quarter. Memory is resident memory, and includes the gateway's three embedded nodes and the pages that both processes map.",
            ],
            new Table(["Viewers", "Native Kafka clients", "Gateway, MB", "Kafka worker, MB", "Not backed by files, MB"], [one.Row(), many.Row()]));

        Comparison OfViewers(string what, string unit, Func<TailCost, double> of) => new(
            $"{Numbers.Show(Viewers)} viewers: {what}", peer.Name, unit, Figures.Median([of(one)]), Figures.Median([of(many)]), LowerIsBetter: true, null)
        {
            Peer = "1 viewer",
        };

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

    private static async Task<TailCost> TailAsync(AllInOne peer, IProducer<Null, string> producer, string topic, int viewers, CancellationToken cancel)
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

        using var worker = Process.GetProcesses().Single(process => ReadProc($"{process.Id}/status").Contains($"PPid:\t{peer.Gateway.Id}\n"));
        var (before, watch) = (TcpTraffic.Of(worker.Id), Stopwatch.StartNew());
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
        var (seconds, traffic) = (watch.Elapsed.TotalSeconds, TcpTraffic.Of(worker.Id).Since(before));
        var clients = worker.Threads.Cast<ProcessThread>().Count(thread => ReadProc($"{thread.Id}/comm") == "rdk:main\n");
        var (gateway, child) = (Memory.Look(peer)[0], Memory.Look(new PeerProcess("Kafka worker", worker.Id, false)));
        await Task.WhenAll(streams.Select(stream => stream.DisposeAsync().AsTask()));
        return new(
            viewers, clients, traffic.Segments / seconds, traffic.Bytes / seconds / 1000, gateway.ResidentMb, child.ResidentMb,
            gateway.AnonymousMb + child.AnonymousMb);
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

    private sealed record TailCost(int Viewers, int Clients, double Requests, double Kilobytes, double GatewayMb, double WorkerMb, double AnonymousMb)
    {
        public string[] Row() => [Numbers.Show(Viewers), Numbers.Show(Clients), Numbers.Show(GatewayMb), Numbers.Show(WorkerMb), Numbers.Show(AnonymousMb)];
    }
}
