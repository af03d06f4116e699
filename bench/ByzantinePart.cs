using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>Writes to four members in Byzantine mode, beside three Raft nodes. Each cluster runs in one gateway process, with sign-in.</summary>
internal static class ByzantinePart
{
    public const string Title = "Byzantine mode";

    private const string Raft = "Raft";
    private const int Many = 256;

    /// <summary>The usual 100,000 keys exceed one member's share of the default quota.</summary>
    private const int Keys = 50_000;

    private static readonly string[] Columns =
        ["Connections", "System", "Writes/s", "CPU, µs each", "Allocated, bytes each", "p50, ms", "p99, ms", "Warm-up, s"];

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var raft = new AllInOne(workspace, "raft-", GatewayProcess.SignIn) { Keys = new(Keys) };
        await using var byzantine = new AllInOne(workspace, "byzantine-", [.. GatewayProcess.SignIn, "--Deployment:Mode", "P2P"]) { Keys = new(Keys) };
        foreach (var peer in (AllInOne[])[raft, byzantine])
        {
            await peer.StartAsync(cancel);
            await Memory.FillAsync(peer, Workload.Batches, cancel);
        }

        var cycles = new Cycles(
            [Contender.OfKeys(raft, Workload.Writes) with { Name = Raft }, Contender.OfKeys(byzantine, Workload.Writes) with { Name = Title }],
            options.Rounds,
            options.Seconds);
        var many = await cycles.MeasureAsync(Many, cancel);
        var one = await cycles.MeasureAsync(1, cancel);
        return new Section(
            Title,
            [
                new($"Writes, {Many} connections", Title, "writes/s", many[Raft].PerSecond, many[Title].PerSecond, false, Targets.ByzantineWrites)
                {
                    Peer = Raft,
                },
                new("A single write, p50", Title, "ms", one[Raft].MedianMs, one[Title].MedianMs, LowerIsBetter: true, Target: null)
                {
                    Peer = Raft, Most = Targets.ByzantineWriteMs,
                },
            ],
            [
                $"{Numbers.Show(Keys)} keys. All writes go to one member.",
                "CPU time and allocations cover the whole process: three Raft nodes, or four members that use TLS on loopback.",
            ],
            new Table(Columns, [.. many.Select(each => Details(Many, each.Key, each.Value)), .. one.Select(each => Details(1, each.Key, each.Value))]));
    }

    private static string[] Details(int connections, string name, CycleFigures figures) =>
    [
        Numbers.Show(connections), name, Numbers.ShowWithRange(figures.PerSecond), Numbers.Show(figures.CpuMicroseconds.Typical),
        Numbers.Show(figures.AllocatedBytes.Typical), Numbers.Show(figures.MedianMs.Typical), Numbers.Show(figures.LatencyMs(0.99).Typical),
        connections == Many ? $"{figures.WarmUp.Seconds}{(figures.WarmUp.IsSteady ? "" : ", not steady")}" : "",
    ];
}
