using System.Diagnostics;
using System.Text;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Compares the gateway's costs with Bull Board's while they watch queues that do not change.</summary>
internal static class WatchingPart
{
    public const string Title = "The cost of watching";

    private const string Name = "jobs";
    private const int Periods = 5;
    private const double MaxCpuPercent = 10;
    private const double MaxDailyGigabytes = 5;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var period = TimeSpan.FromSeconds(options.Quick ? 10 : 120);
        await using var postgres = new LocalPostgres(fsync: true);
        List<Setup> setups = [new(200, null, CpuFactor: 4), new(2000, null, CpuFactor: null)];
        if (LocalPostgres.IsInstalled)
        {
            await postgres.StartAsync();
            setups.Add(new(200, postgres, CpuFactor: 6));
        }

        var sizes = await Task.WhenAll(setups.Select(setup => MeasureAsync(workspace, setup, period, cancel)));
        return new Section(
            Title,
            [.. sizes.SelectMany(rows => rows)],
            [
                "Each setup has its own Redis, gateway and Bull Board, and all run together. One "
                + "client reads each console's overview every 5 s. CPU is the process's share of one core.",
                "Writes are extrapolated from the whole run. Memory is the console's own, at the end.",
                LocalPostgres.IsInstalled
                    ? "With PostgreSQL, CPU includes its server."
                    : "PostgreSQL is not installed.",
            ]);
    }

    private static async Task<List<Comparison>> MeasureAsync(
        Workspace workspace, Setup setup, TimeSpan period, CancellationToken cancel)
    {
        var queues = setup.Queues;
        var database = setup.Postgres is null ? "SQLite" : "PostgreSQL";
        var name = $"{queues}-{database}";
        List<string> settings = [.. GatewayProcess.SignIn];
        if (setup.Postgres is not null)
        {
            var file = workspace.Body(name, Encoding.UTF8.GetBytes(setup.Postgres.Connection()));
            settings.AddRange("--ConnectionStrings:ArchiveFile", file);
        }

        await using var redis = await RedisServer.StartAsync([]);
        using var board = await BullBoardServer.StartAsync(workspace, $"board-{name}", redis.Port, queues, cancel);
        await using var peer = new AllInOne(workspace, $"watching-{name}-", [.. settings]);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        await client.PutSystemAsync(Name, $"redis://{redis.Address}", cancellation: cancel);

        var server = setup.Postgres is null ? null : await PostgresUsage.OfAsync(setup.Postgres);
        var walBefore = server is null ? 0 : await server.WalBytesAsync();
        var boardWrites = Usage.WrittenBytesOf(board.Processes);
        var ourWrites = Usage.WrittenBytesOf(peer.Processes);
        var run = Stopwatch.StartNew();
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

        var boardDaily = Daily(Usage.WrittenBytesOf(board.Processes) - boardWrites);
        var ourDaily = Daily(Usage.WrittenBytesOf(peer.Processes) - ourWrites);
        rows =
        [
            rows[0],
            rows[^1] with { Target = 1 / setup.CpuFactor, Most = MaxCpuPercent },
            Row("Memory", "MB", Memory.Look(board.Processes[0]).ResidentMb, Memory.Look(peer.Processes[0]).ResidentMb),
            Row("Writes of the process", "GB a day", boardDaily, ourDaily) with { Most = MaxDailyGigabytes },
        ];
        if (server is not null)
        {
            var wal = Daily(await server.WalBytesAsync() - walBefore);
            rows.Add(Row("WAL", "GB a day", 0, wal) with { Most = MaxDailyGigabytes });
        }

        return rows;

        double Daily(double bytes) => bytes / 1e9 / run.Elapsed.TotalDays;

        double OurCpuSeconds() => Usage.CpuSecondsOf(peer.Processes) + (server?.CpuSeconds() ?? 0);

        Comparison Row(string what, string unit, double theirs, double ours) => new(
            $"{what}, {queues} queues", database, unit, Figures.Median([theirs]), Figures.Median([ours]),
            LowerIsBetter: true, Target: null)
        { Peer = "Bull Board" };

        async Task<Comparison> MeasurePeriodAsync(TimeSpan from)
        {
            var clock = Stopwatch.StartNew();
            var boardBefore = Usage.CpuSecondsOf(board.Processes);
            var oursBefore = OurCpuSeconds();
            for (var read = 0; read < period / ReadInterval; read++)
            {
                await board.CountFailedAsync(cancel);
                await peer.Gateway.Http.GetByteArrayAsync(new Uri(Routes.Overview, UriKind.Relative), cancel);
                await timer.WaitForNextTickAsync(cancel);
            }

            var what = $"CPU in seconds {from.TotalSeconds} to {(from + period).TotalSeconds}";
            var theirs = PercentOf(Usage.CpuSecondsOf(board.Processes) - boardBefore);
            return Row(what, "%", theirs, PercentOf(OurCpuSeconds() - oursBefore));

            double PercentOf(double seconds) => 100 * seconds / clock.Elapsed.TotalSeconds;
        }
    }

    /// <param name="CpuFactor">The target, as a multiple of Bull Board's CPU time.</param>
    private sealed record Setup(int Queues, LocalPostgres? Postgres, double? CpuFactor);
}
