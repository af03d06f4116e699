using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>What a feature costs writes: a gateway with it beside one without, the two taking turns.</summary>
/// <param name="Target">The share of the writes that is to remain.</param>
internal sealed record CostPart(string Id, string Title, string[] Without, string[] With, double Target)
{
    public static readonly CostPart SignIn = new("signin", "Writes with a token and the audit", [], ["--Auth:Mode", "Tokens"], 0.95) { AlsoApart = true };

    /// <summary>
    /// Differences of a few parts in a hundred show only once the runtime has compiled everything for the last time, which takes a minute of load on two slow cores. In turns, so that neither has
    /// rested longer when the rounds begin.
    /// </summary>
    private const int WarmUpTurns = 7;
    private const int WarmUpSeconds = 10;

    private static readonly int[] Connections = [64, 1];

    /// <summary>Whether it is measured with nodes in processes of their own too.</summary>
    private bool AlsoApart { get; init; }

    public async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel) => new(
        Title,
        [
            .. await CompareAsync((prefix, settings) => new AllInOne(workspace, prefix, settings), options, cancel),
            .. AlsoApart ? await CompareAsync((prefix, settings) => new QuorateCluster(workspace, prefix) { GatewaySettings = settings }, options, cancel) : [],
        ],
        ["Both run at the same time; one of them works at a time. The ratio is the median of the ratios of the rounds, with its 95 % confidence interval in parentheses."]);

    private async Task<List<Comparison>> CompareAsync(Func<string, string[], IPeer> make, BenchOptions options, CancellationToken cancel)
    {
        await using var without = make($"no-{Id}-", Without);
        await using var with = make($"{Id}-", With);
        IPeer[] peers = [without, with];
        foreach (var peer in peers)
        {
            await peer.StartAsync(cancel);
        }

        foreach (var peer in Enumerable.Repeat(peers, WarmUpTurns).SelectMany(turn => turn))
        {
            await H2Load.RunAsync(await peer.RequestAsync(Workload.Writes, cancel), Connections[0], WarmUpSeconds, cancel);
        }

        var rows = new List<Comparison>();
        foreach (var connections in Connections)
        {
            var results = await new Throughput(peers, options.Rounds, options.Seconds).MeasureAsync(Workload.Writes, connections, cancel);
            var what = $"{Title}, {connections} connection{(connections == 1 ? "" : "s")}";
            rows.Add(new(what, with.Name, "writes/s", results[without].PerSecond, results[with].PerSecond, LowerIsBetter: false, Target) { Peer = "without", IsPaired = true });
        }

        return rows;
    }
}
