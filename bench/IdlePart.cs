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

    private static readonly Kind[] Kinds =
    [
        new("Empty queues", (client, name) => client.PutQueueAsync(name, new()), ViewOf<SystemQueue>, Queues),
        new("Queues with one message", CreateWithMessageAsync, ViewOf<SystemQueue>, Queues),
        new("Locks", (client, name) => client.AcquireLockAsync(name, new("worker", TtlMs: HourMs)), ViewOf<SystemLock>,
            client => client.ListLocksAsync(search: Search)),
        new("Elections", (client, name) => client.CampaignAsync(name, new("worker", TtlMs: HourMs)), ViewOf<SystemLeader>,
            client => client.ListElectionsAsync(search: Search)),
    ];

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        int[] sizes = options.Quick ? [100, 1000] : [1000, 10_000, 100_000];
        var rest = TimeSpan.FromSeconds(options.Quick ? 3 : 90);
        var span = TimeSpan.FromSeconds(options.Quick ? 2 : 60);
        List<IReadOnlyList<string>> rows = [];
        foreach (var (number, kind) in Kinds.Index())
        {
            await using var peer = new AllInOne(workspace, $"idle-{number}-", "--nodes", "1", "--Cluster:QuotaBytes", "2GiB");
            await peer.StartAsync(cancel);
            var client = new QuorateClient(peer.Gateway.Http);
            var count = 0;
            double? earlier = null;
            foreach (var size in sizes)
            {
                Progress.Say($"  {kind.Name}: {Numbers.Show(size)}");
                var writing = new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancel };
                await Parallel.ForAsync(count, size, writing, async (i, _) => await kind.Create(client, $"object-{i}"));
                count = size;
                await Task.Delay(rest, cancel);

                var idle = await CpuMsAsync(peer, () => Task.Delay(span, cancel)) / span.TotalSeconds;
                var memory = Memory.Look(peer)[0].ResidentMb;
                var view = await MedianCpuMsAsync(peer, () => kind.View(client), cancel);
                var list = await MedianCpuMsAsync(peer, () => kind.List(client), cancel);
                rows.Add(
                [
                    kind.Name, Numbers.Show(size), Numbers.Show(idle), GrowthOf(idle / earlier), Numbers.Show(memory),
                    Numbers.Show(view), Numbers.Show(list),
                ]);
                earlier = idle;
            }
        }

        return new Section(
            Title,
            [],
            [
                $"One process with one node. Idle CPU is measured for {span.TotalSeconds:0} s, after {rest.TotalSeconds:0} s without a request. "
                + $"Ten times as many objects must cost less than {MaxGrowth} times as much. A search is the CPU time of one page.",
            ],
            new Table(["Objects", "Number", "Idle CPU, ms/s", "Growth", "Resident, MB", "Search of the view, ms", "Search of the list, ms"], rows));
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

    private sealed record Kind(
        string Name, Func<QuorateClient, string, Task> Create, Func<QuorateClient, Task> View, Func<QuorateClient, Task> List);
}
