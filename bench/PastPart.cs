using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>
/// Measures notifications and CPU on systems with old faults. All cases run together, each with a gateway.
/// </summary>
internal static class PastPart
{
    public const string Title = "Systems with a past";

    private const string Dormant = "?dormant=1d";
    private const int FewQueues = 200;
    private const int ManyQueues = 2000;

    /// <summary>Six gateways that start together can exceed their start limit on two cores.</summary>
    private static readonly SemaphoreSlim Starting = new(1);

    private static readonly string[] JobFaults = ["fault-wave", "fault-capped", "fault-first", "fault-live"];

    private static readonly string[] Columns =
    [
        "System", "On attach", "After the faults", "300 fail beside 90, s", "300 fail and 100 are kept, s", "12 fail, s",
        "The consumer stops, s", "Gateway CPU", "Redis CPU", "Redis commands/s",
    ];

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var packages = await BullBoardServer.InstallAsync(workspace, "past", cancel);
        var kafka = KafkaAsync(workspace, cancel);
        var redis = Task.WhenAll(
            from queues in new[] { FewQueues, ManyQueues }
            from option in new[] { "", Dormant }
            select RedisAsync(workspace, packages, queues, option, cancel));
        var results = (await Task.WhenAll(redis, kafka)).SelectMany(each => each).ToList();

        var texts = Path.Combine(Directory.CreateDirectory(options.OutputDirectory).FullName, "past-messages.txt");
        await File.WriteAllLinesAsync(texts, results.SelectMany(result => result.Messages), cancel);
        List<string> notes =
        [
            "Notifications are webhook requests and chat messages. Their texts are in past-messages.txt. A delay lasts until "
            + "both channels have named the object. CPU is in percent of one core, including idle use and the Kafka worker.",
            $"Ten times the queues may cost at most ten times the CPU. Without the option, {Ratios(results[0], results[2])}. "
            + $"With it, {Ratios(results[1], results[3])}.",
            .. results.Where(result => !result.IsComplete).Select(result => $"**{result.Label}:** objects were missing."),
        ];
        if (await kafka is [])
        {
            notes.Add($"Kafka was not measured. Set {KafkaGroupsPart.BrokersVariable} to an empty Kafka.");
        }

        return new(Title, [], notes, new Table(Columns, results.ConvertAll(RowOf)))
        {
            Failed = results.Exists(result => !result.IsComplete || result.Delays.Any(double.IsNaN)),
        };
    }

    private static async Task<PastCase.Result> RedisAsync(
        Workspace workspace, string packages, int queues, string option, CancellationToken cancel)
    {
        await using var redis = await RedisServer.StartAsync();
        var script = Path.Combine(BullBoardServer.SourceOf(workspace), "past.mjs");
        await using var driver = new ScriptedJobDriver("bullmq", script, [packages, $"{redis.Port}", $"{queues}"]);
        await driver.CallAsync("seed");
        await using var peer = new AllInOne(workspace, $"past-{redis.Port}-", GatewayProcess.SignIn);
        await StartAsync(peer, cancel);
        var label = LabelOf($"{Numbers.Show(queues)} queues", option);
        var system = new PastCase(label, $"redis://{redis.Address}{option}", queues, JobFaults, () => driver.CallAsync("inject"));
        return await system.MeasureAsync<SystemQueue>(peer, redis, cancel);
    }

    private static async Task<PastCase.Result[]> KafkaAsync(Workspace workspace, CancellationToken cancel)
    {
        if (Environment.GetEnvironmentVariable(KafkaGroupsPart.BrokersVariable) is not { } brokers)
        {
            return [];
        }

        await using var kafka = new AbandonedKafka(brokers);
        await kafka.SeedAsync(cancel);
        await using var plain = new AllInOne(workspace, "past-kafka-", GatewayProcess.SignIn);
        await using var dormant = new AllInOne(workspace, "past-kafka-dormant-", GatewayProcess.SignIn);
        await Task.WhenAll(StartAsync(plain, cancel), StartAsync(dormant, cancel));
        return await Task.WhenAll(WatchAsync(plain, ""), WatchAsync(dormant, Dormant));

        Task<PastCase.Result> WatchAsync(AllInOne peer, string option) => new PastCase(
            LabelOf("Kafka", option), $"kafka://{brokers}{option}", AbandonedKafka.Groups + 1, [AbandonedKafka.Live],
            kafka.StopConsumerAsync).MeasureAsync<SystemLag>(peer, redis: null, cancel);
    }

    private static async Task StartAsync(AllInOne peer, CancellationToken cancel)
    {
        await Starting.WaitAsync(cancel);
        try
        {
            await peer.StartAsync(cancel);
            Progress.Say("  a gateway is ready");
        }
        finally
        {
            Starting.Release();
        }
    }

    private static string LabelOf(string system, string option) => system + option.Replace("?", ", ", StringComparison.Ordinal);

    private static string Ratios(PastCase.Result few, PastCase.Result many) =>
        $"the gateway took {Numbers.Times(many.GatewayCpu / few.GatewayCpu)} and Redis "
        + Numbers.Times(many.Redis!.CpuPercent / few.Redis!.CpuPercent);

    private static string[] RowOf(PastCase.Result result) =>
    [
        result.Label, result.OnAttach, result.AfterFaults,
        .. Enumerable.Repeat("", JobFaults.Length - result.Delays.Length),
        .. result.Delays.Select(delay => double.IsNaN(delay) ? "**never**" : Numbers.Show(delay)),
        Numbers.Show(result.GatewayCpu),
        Numbers.Show(result.Redis?.CpuPercent ?? double.NaN),
        Numbers.Show(result.Redis?.CommandsPerSecond ?? double.NaN),
    ];
}
