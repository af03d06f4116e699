using System.Text.Json;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Measures what the cluster's own objects cost while they do not change.</summary>
internal static class IdlePart
{
    public const string Title = "Idle objects";

    private const double MaxGrowth = 1.5;
    private const int Writers = 32;
    private const int Searches = 5;
    private const long HourMs = 3_600_000;
    private const string Search = "77";
    private const string Collection = "notes";

    private static readonly TimeSpan Replication = TimeSpan.FromMinutes(10);

    private static readonly Kind[] Kinds =
    [
        new("Empty queues", (client, name) => client.PutQueueAsync(name, new()), ViewOf<SystemQueue>, Queues),
        new("Queues with one message", CreateWithMessageAsync, ViewOf<SystemQueue>, Queues),
        new("Locks", (client, name) => client.AcquireLockAsync(name, new("worker", TtlMs: HourMs)), ViewOf<SystemLock>,
            client => client.ListLocksAsync(search: Search)),
        new("Elections", (client, name) => client.CampaignAsync(name, new("worker", TtlMs: HourMs)), ViewOf<SystemLeader>,
            client => client.ListElectionsAsync(search: Search)),
        new("Conflicts", WriteInBothRegionsAsync, ViewOf<SystemConflict>,
            client => client.ListConflictsAsync(prefix: $"object-{Search}"))
        {
            Settings = ["--Regions:Embedded=eu,us", "--Regions:NodesPerRegion=1"],
            Begin = CutRegionsAsync,
            End = HealRegionsAsync,
        },
    ];

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        int[] sizes = options.Quick ? [100, 1000] : [1000, 10_000, 100_000];
        var rest = TimeSpan.FromSeconds(options.Quick ? 3 : 120);
        var span = TimeSpan.FromSeconds(options.Quick ? 2 : 60);
        var runs = Kinds.Select((kind, number) => new Run(workspace, kind, number)).ToList();
        try
        {
            foreach (var size in sizes)
            {
                foreach (var run in runs)
                {
                    await run.GrowAsync(size, cancel);
                }

                await Task.Delay(rest, cancel);
                var idle = await Task.WhenAll(runs.Select(run => CpuMsAsync(run.Peer, () => Task.Delay(span, cancel))));
                foreach (var (run, ms) in runs.Zip(idle))
                {
                    await run.AddRowAsync(ms / span.TotalSeconds, cancel);
                }
            }
        }
        finally
        {
            await Task.WhenAll(runs.Select(run => run.Peer.DisposeAsync().AsTask()));
        }

        List<IReadOnlyList<string>> rows = [.. runs.SelectMany(run => run.Rows)];
        return new Section(
            Title,
            [],
            [
                $"Each kind has one process, and all run together. Idle CPU is measured for {span.TotalSeconds:0} s, after {rest.TotalSeconds:0} s without a request. "
                + $"Ten times as many objects must cost less than {MaxGrowth} times as much. A search is the CPU time of one page.",
            ],
            new Table(
                ["Objects", "Number", "Idle CPU, ms/s", "Growth", "Resident, MB", "Search of the view, ms", "Search of the list, ms"], rows));
    }

    private static string GrowthOf(double? factor) =>
        factor is { } known ? $"{Numbers.Show(known)}: **{(known < MaxGrowth ? "met" : "missed")}**" : "";

    private static Task ViewOf<TRow>(QuorateClient client)
        where TRow : SystemRow => client.ListSystemRowsAsync<TRow>(search: Search);

    private static Task Queues(QuorateClient client) => client.ListQueuesAsync(search: Search);

    private static async Task CreateWithMessageAsync(QuorateClient client, string name)
    {
        await client.PutQueueAsync(name, new());
        await client.EnqueueAsync(name, [new(JsonElement.Parse("1"))]);
    }

    private static Task WriteInBothRegionsAsync(QuorateClient client, string name) => Task.WhenAll(
        client.PutDocumentAsync(Collection, name, JsonElement.Parse("1")),
        client.In("us").PutDocumentAsync(Collection, name, JsonElement.Parse("2")));

    private static async Task CutRegionsAsync(QuorateClient client, CancellationToken cancel)
    {
        await client.CreateCollectionAsync(Collection, ConflictStrategies.Manual, cancellation: cancel);
        await Wait.UntilAsync("both regions have the collection", Replication, async attempt =>
            (await client.In("us").ListCollectionsAsync(cancellation: attempt)).Items.Count > 0, cancel);
        await client.CutLinkAsync("eu", "us", "a benchmark", cancellation: cancel);
        await Wait.UntilAsync("the link is cut", Replication, async attempt =>
            (await client.GetRegionsAsync(attempt)).Links.Any(link => link.Cut), cancel);
    }

    private static async Task HealRegionsAsync(QuorateClient client, int conflicts, CancellationToken cancel)
    {
        await client.HealLinkAsync("eu", "us", cancellation: cancel);
        await Wait.UntilAsync("both regions have all conflicts", Replication, async attempt =>
            (await client.GetRegionsAsync(attempt)).Regions.All(region => region.Conflicts >= conflicts), cancel);
    }

    private static async Task<double> CpuMsAsync(AllInOne peer, Func<Task> work)
    {
        var before = Usage.CpuSecondsOf(peer.Processes);
        await work();
        return 1000 * (Usage.CpuSecondsOf(peer.Processes) - before);
    }

    private static async Task<double> MedianCpuMsAsync(AllInOne peer, Func<Task> request, CancellationToken cancel)
    {
        List<double> times = [];
        for (var i = 0; i < Searches; i++)
        {
            // Requests within 200 ms would share one evaluation.
            await Task.Delay(300, cancel);
            times.Add(await CpuMsAsync(peer, request));
        }

        return Figures.Median(times).Typical;
    }

    /// <summary>The process of one kind, and its figures so far.</summary>
    private sealed class Run(Workspace workspace, Kind kind, int number)
    {
        private int _count;
        private double? _idle;

        public AllInOne Peer { get; } =
            new(workspace, $"idle-{number}-", [.. kind.Settings, "--Cluster:QuotaBytes", "2GiB"]);

        public List<IReadOnlyList<string>> Rows { get; } = [];

        private QuorateClient Client => field ??= new(Peer.Gateway.Http);

        public async Task GrowAsync(int size, CancellationToken cancel)
        {
            Progress.Say($"  {kind.Name}: {Numbers.Show(size)}");
            if (_count == 0)
            {
                await Peer.StartAsync(cancel);
            }

            var writing = new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancel };
            await kind.Begin(Client, cancel);
            await Parallel.ForAsync(_count, size, writing, async (i, _) => await kind.Create(Client, $"object-{i}"));
            await kind.End(Client, size, cancel);
            _count = size;
        }

        public async Task AddRowAsync(double idle, CancellationToken cancel)
        {
            var memory = Memory.Look(Peer)[0].ResidentMb;
            var view = await MedianCpuMsAsync(Peer, () => kind.View(Client), cancel);
            var list = await MedianCpuMsAsync(Peer, () => kind.List(Client), cancel);
            Rows.Add(
            [
                kind.Name, Numbers.Show(_count), Numbers.Show(idle), GrowthOf(idle / _idle), Numbers.Show(memory),
                Numbers.Show(view), Numbers.Show(list),
            ]);
            _idle = idle;
        }
    }

    private sealed record Kind(
        string Name, Func<QuorateClient, string, Task> Create, Func<QuorateClient, Task> View,
            Func<QuorateClient, Task> List)
    {
        public string[] Settings { get; init; } = ["--nodes", "1"];

        /// <summary>Runs before each step creates its objects.</summary>
        public Func<QuorateClient, CancellationToken, Task> Begin { get; init; } = (_, _) => Task.CompletedTask;

        /// <summary>Waits until a number of objects exist.</summary>
        public Func<QuorateClient, int, CancellationToken, Task> End { get; init; } = (_, _, _) => Task.CompletedTask;
    }
}
