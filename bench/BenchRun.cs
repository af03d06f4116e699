using System.Diagnostics;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>One run: all clusters up side by side, one part after the other, everything ended and removed afterwards.</summary>
/// <param name="save">Receives the unfinished report after each part.</param>
internal sealed class BenchRun(BenchOptions options, string repository, Action<BenchReport> save)
{
    private static readonly TimeSpan LimitDuration = TimeSpan.FromSeconds(3);

    private readonly List<Section> _sections = [];
    private readonly Stopwatch _running = Stopwatch.StartNew();
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;
    private readonly Machine _machine = Machine.Look(Directory.CreateDirectory(options.DataRoot).FullName);
    private PhysicalLimits? _limits;

    public async Task<BenchReport> RunAsync(CancellationToken cancel)
    {
        Progress.Say(_machine.Sentence.TrimEnd(','));
        foreach (var warning in _machine.Warnings)
        {
            Progress.Say($"Warning: {warning}");
        }

        using var workspace = new Workspace(repository, options.DataRoot);
        await PartAsync("limits", "Physical limits", () =>
        {
            _limits = PhysicalLimits.Measure(workspace.Root, options.Quick ? LimitDuration / 3 : LimitDuration);
            return Task.FromResult(Parts.Limits(_limits));
        }, cancel);
        using var earlier = options.Earlier is { } checkout
            ? new Workspace(checkout, options.DataRoot, "earlier") { Version = Repository.CommitOf(checkout) }
            : null;
        Workspace[] versions = earlier is null ? [workspace] : [workspace, earlier];
        var start = new StartPart(versions, options);
        await PartAsync("start", "Start", () => start.StartAsync(cancel), cancel);
        await PartAsync("console", ConsolePart.Title, () => ConsolePart.MeasureAsync(versions, options, cancel), cancel);
        await PartAsync("idle", "Idle", () => start.IdleAsync(cancel), cancel);
        await PartAsync("restart", "Restart", () => start.RestartAsync(cancel), cancel);
        await PartAsync("push", PushPart.Title, () => PushPart.MeasureAsync(workspace, options, cancel), cancel);
        if (BenchOptions.LineupParts.Any(options.Includes))
        {
            await TryAsync("Comparison with etcd", () => CompareAsync(versions, cancel), cancel);
        }

        await PartAsync("queues", "Queues", () => QueuesAsync(workspace, cancel), cancel);
        await PartAsync(CostPart.SignIn.Id, CostPart.SignIn.Title, () => CostPart.SignIn.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync(CostPart.Tls.Id, CostPart.Tls.Title, () => CostPart.Tls.MeasureAsync(workspace, options, cancel), cancel);
        var retries = CostPart.IdempotencyKeys(earlier);
        await PartAsync(retries.Id, retries.Title, () => retries.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("archive", ArchivePart.Title, () => ArchivePart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("engine", EnginePart.Title, () => EnginePart.MeasureAsync(repository, options, cancel), cancel);
        await PartAsync("observing", ObservingPart.Title, () => ObservingPart.MeasureAsync(workspace, cancel), cancel);
        await PartAsync("kafka-groups", KafkaGroupsPart.Title, () => KafkaGroupsPart.MeasureAsync(workspace, cancel), cancel);
        await PartAsync("discovery", DiscoveryPart.Title, () => DiscoveryPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("objects", IdlePart.Title, () => IdlePart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("jobs", JobsPart.Title, () => JobsPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync(
            "watching", WatchingPart.Title, () => WatchingPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("opening", OpeningPart.Title, () => OpeningPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("celery", CeleryPart.Title, () => CeleryPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("past", PastPart.Title, () => PastPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("workflows", WorkflowPart.Title, () => WorkflowPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("procedures", ProcedurePart.Title, () => ProcedurePart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("ledger", LedgerPart.Title, () => LedgerPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("kafka", KafkaPart.Title, () => KafkaPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("redis", RedisPart.Title, () => RedisPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("byzantine", ByzantinePart.Title, () => ByzantinePart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("raft", RaftPart.Title, () => RaftPart.MeasureAsync(workspace, _limits, options, cancel), cancel);
        await PartAsync("snapshot", "Writes while a snapshot is taken", () => SnapshotAsync(workspace, cancel), cancel);
        await PartAsync("longqueue", "A long queue", () => LongQueueAsync(workspace, cancel), cancel);
        await PartAsync("blobs", BlobPart.Title, () => BlobPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("regions", RegionPart.Title, () => RegionPart.MeasureAsync(workspace, options, cancel), cancel);
        await PartAsync("flood", "Memory under a flood", () => FloodAsync(workspace, cancel), cancel);
        await PartAsync(
            "stability", StabilityPart.Title, () => StabilityPart.MeasureAsync(workspace, options, cancel), cancel);
        return Report("in all");
    }

    private BenchReport Report(string extent) =>
        new(_startedAt, $"{options.Rounds} × {options.Seconds} s per figure, {_running.Elapsed.TotalMinutes:0} minutes {extent}", _machine, _sections);

    private async Task CompareAsync(Workspace[] versions, CancellationToken cancel)
    {
        await using var lineup = new Lineup(versions);
        await lineup.StartAsync(cancel);
        var (throughput, parts, waiting) = (new ThroughputPart(lineup, options), new Parts(lineup, options), new WaitingPart(lineup.AllInOnes, options));
        await PartAsync("writes", "Writes", () => lineup.KeepBusyAsync(() => throughput.WritesAsync(cancel), cancel), cancel);
        await PartAsync("latency", "Latency at a fixed arrival rate", () => lineup.KeepBusyAsync(() => parts.LatencyAsync(cancel), cancel), cancel);
        await PartAsync("memory", "Memory", () => parts.MemoryUseAsync(cancel), cancel);
        await PartAsync("reads", "Linearizable reads", () => throughput.ReadsAsync(cancel), cancel);
        await PartAsync("locks", "Locks", () => lineup.KeepBusyAsync(() => throughput.LocksAsync(cancel), cancel), cancel);
        await PartAsync("batch", "Batches", () => lineup.KeepBusyAsync(() => throughput.BatchesAsync(cancel), cancel), cancel);
        await PartAsync("cli", CliPart.Title, () => CliPart.MeasureAsync(lineup, versions, options, cancel), cancel);
        await PartAsync(
            "failover", FailoverPart.Title, () => FailoverPart.MeasureAsync(lineup, versions[0], options, cancel), cancel);
        await PartAsync("subscribers", "Live subscribers", () => waiting.SubscribersAsync(cancel), cancel);
        await PartAsync("contention", "Contended lock", () => waiting.ContentionAsync(cancel), cancel);
    }

    private async Task<Section> QueuesAsync(Workspace workspace, CancellationToken cancel)
    {
        await using var cluster = new QuorateCluster(workspace, "queues-");
        await using var allInOne = new AllInOne(workspace, "queues-");
        await using var rabbit = new RabbitCluster(workspace);
        await cluster.StartAsync(cancel);
        await allInOne.StartAsync(cancel);
        await rabbit.StartAsync(cancel);
        return await new PrimitiveParts(cluster, allInOne, options).QueuesAsync(rabbit, cancel);
    }

    private async Task<Section> SnapshotAsync(Workspace workspace, CancellationToken cancel)
    {
        await using var cluster = new QuorateCluster(workspace, "snapshot-");
        await cluster.StartAsync(cancel);
        return await Parts.SnapshotAsync(cluster, options, cancel);
    }

    private async Task<Section> LongQueueAsync(Workspace workspace, CancellationToken cancel)
    {
        await using var cluster = new QuorateCluster(workspace, "longqueue-");
        await cluster.StartAsync(cancel);
        return await PrimitiveParts.LongQueueAsync(cluster, options, cancel);
    }

    private async Task<Section> FloodAsync(Workspace workspace, CancellationToken cancel)
    {
        await using var allInOne = new AllInOne(workspace, "flood-");
        await allInOne.StartAsync(cancel);
        await using var cluster = new QuorateCluster(workspace, "flood-");
        await cluster.StartAsync(cancel);
        return await Parts.FloodAsync(allInOne, cluster, options, cancel);
    }

    private async Task PartAsync(string name, string title, Func<Task<Section>> measure, CancellationToken cancel)
    {
        if (options.Includes(name))
        {
            Progress.Say($"{title} (at {_running.Elapsed:mm\\:ss})");
            await TryAsync(title, async () => _sections.Add(await measure()), cancel);
        }
    }

    /// <summary>Records a failure in the report, so that the other parts still run, and saves the report.</summary>
    private async Task TryAsync(string title, Func<Task> run, CancellationToken cancel)
    {
        try
        {
            await run();
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            Progress.Say($"  failed: {error.Message}");
            _sections.Add(new Section(title, [], [$"**Not measured:** {error.Message}"]) { Failed = true });
        }

        save(Report("so far (**unfinished**)"));
    }
}
