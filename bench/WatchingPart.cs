using System.Diagnostics;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Compares the CPU time of the gateway and of Bull Board while they watch queues that do not change.</summary>
internal static class WatchingPart
{
    public const string Title = "The cost of watching";

    private const string Name = "jobs";
    private const int Periods = 5;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var period = TimeSpan.FromSeconds(options.Quick ? 10 : 120);
        var sizes = await Task.WhenAll(
            MeasureAsync(workspace, queues: 200, maxPercent: 8, period, cancel),
            MeasureAsync(workspace, queues: 2000, maxPercent: 10, period, cancel));
        return new Section(
            Title,
            [.. sizes.SelectMany(rows => rows)],
            [
                "Each number of BullMQ queues has its own Redis, gateway and Bull Board, and all run together. One "
                + "client reads each console's overview every 5 s. CPU is the process's share of one core.",
            ]);
    }

    private static async Task<List<Comparison>> MeasureAsync(
        Workspace workspace, int queues, double maxPercent, TimeSpan period, CancellationToken cancel)
    {
        await using var redis = await RedisServer.StartAsync([]);
        using var board = await BullBoardServer.StartAsync(workspace, $"board-{queues}", redis.Port, queues, cancel);
        await using var peer = new AllInOne(workspace, $"watching-{queues}-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        await client.PutSystemAsync(Name, $"redis://{redis.Address}", cancellation: cancel);

        List<Comparison> rows = [];
        using var timer = new PeriodicTimer(ReadInterval);
        for (var index = 0; index < Periods; index++)
        {
            rows.Add(await MeasurePeriodAsync(index * period));
        }

        var system = (await client.ListSystemsAsync(cancellation: cancel)).Items.Single(each => each.Name == Name);
        if (system.Freshness != SystemFreshness.Live || system.Rows[SystemFacets.Queues] != queues)
        {
            throw new BenchException($"The gateway does not watch all {queues} queues.");
        }

        return [rows[0], rows[^1] with { Most = maxPercent }];

        async Task<Comparison> MeasurePeriodAsync(TimeSpan from)
        {
            var clock = Stopwatch.StartNew();
            var boardBefore = Usage.CpuSecondsOf(board.Processes);
            var oursBefore = Usage.CpuSecondsOf(peer.Processes);
            for (var read = 0; read < period / ReadInterval; read++)
            {
                await board.CountFailedAsync(cancel);
                await peer.Gateway.Http.GetByteArrayAsync(new Uri(Routes.Overview, UriKind.Relative), cancel);
                await timer.WaitForNextTickAsync(cancel);
            }

            var what = $"CPU for {queues} queues, seconds {from.TotalSeconds} to {(from + period).TotalSeconds}";
            var theirs = PercentOf(Usage.CpuSecondsOf(board.Processes) - boardBefore);
            var ours = PercentOf(Usage.CpuSecondsOf(peer.Processes) - oursBefore);
            return new(what, "all in one", "%", theirs, ours, LowerIsBetter: true, Target: null) { Peer = "Bull Board" };

            Figures PercentOf(double seconds) => Figures.Median([100 * seconds / clock.Elapsed.TotalSeconds]);
        }
    }
}
