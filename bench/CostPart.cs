using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>What a feature costs writes: a cluster with it beside one without, the two taking turns.</summary>
/// <param name="Target">The share of the writes that is to remain; null: none is set.</param>
internal sealed record CostPart(string Id, string Title, double? Target, params CostPart.Setup[] Setups)
{
    public static readonly CostPart SignIn = new(
        "signin", "Writes with a token and the audit", 0.95,
        (workspace, prefix, with) => new AllInOne(workspace, prefix, Tokens(with)),
        (workspace, prefix, with) => new QuorateCluster(workspace, prefix) { GatewaySettings = Tokens(with) });

    public static readonly CostPart Tls = new("tls", "Writes with TLS between nodes and gateway", null, (workspace, prefix, with) => new QuorateCluster(workspace, prefix) { IsEncrypted = with });

    /// <summary>
    /// Differences of a few percent show only after the runtime has finished compiling, which takes a minute of load on two slow cores. The systems
    /// take turns, so that neither has rested longer when the rounds begin.
    /// </summary>
    private const int WarmUpTurns = 7;

    private static readonly TimeSpan WarmUpTurn = TimeSpan.FromSeconds(10);
    private static readonly int[] Connections = [64, 1];

    /// <param name="prefix">Of its folders.</param>
    /// <param name="with">Whether it has the feature.</param>
    public delegate IPeer Setup(Workspace workspace, string prefix, bool with);

    private string Without { get; init; } = "without";

    private Workload LoadWithout { get; init; } = Workload.Writes;

    private Workload LoadWith { get; init; } = Workload.Writes;

    /// <summary>
    /// Writes with a key, beside the same writes in an earlier version, or else beside writes without a key.
    /// </summary>
    public static CostPart IdempotencyKeys(Workspace? earlier)
    {
        var part = new CostPart(
            "retries", "Writes with an idempotency key", null,
            (workspace, prefix, with) =>
                new AllInOne(with ? workspace : earlier ?? workspace, prefix, GatewayProcess.SignIn))
        {
            LoadWith = Workload.KeyedWrites,
        };
        if (earlier is null)
        {
            return part;
        }

        return part with { Target = 0.9, Without = earlier.Version!, LoadWithout = Workload.KeyedWrites };
    }

    public async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var rows = new List<Comparison>();
        foreach (var setup in Setups)
        {
            rows.AddRange(await CompareAsync(setup, workspace, options, cancel));
        }

        return new(Title, rows, ["Both run at the same time; one of them works at a time. The ratio is the median of the ratios of the rounds, with its 95 % confidence interval in parentheses."]);
    }

    private static string[] Tokens(bool with) => with ? GatewayProcess.SignIn : [];

    private async Task<List<Comparison>> CompareAsync(Setup make, Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var without = make(workspace, $"no-{Id}-", with: false);
        await using var with = make(workspace, $"{Id}-", with: true);
        IPeer[] peers = [without, with];
        foreach (var peer in peers)
        {
            await peer.StartAsync(cancel);
        }

        Contender[] contenders = [Contender.OfKeys(without, LoadWithout) with { Name = Without }, Contender.OfKeys(with, LoadWith)];
        foreach (var contender in Turns.Of(contenders, WarmUpTurns))
        {
            await contender.RunAsync(Connections[0], WarmUpTurn, cancel);
        }

        var cycles = new Cycles(contenders, options.Rounds, options.Seconds);
        var rows = new List<Comparison>();
        foreach (var connections in Connections)
        {
            var results = await cycles.MeasureAsync(connections, cancel);
            var what = $"{Title}, {connections} connection{(connections == 1 ? "" : "s")}";
            var (before, after) = (results[Without].PerSecond, results[with.Name].PerSecond);
            rows.Add(new(what, with.Name, "writes/s", before, after, LowerIsBetter: false, Target) { Peer = Without, IsPaired = true });
        }

        return rows;
    }
}
