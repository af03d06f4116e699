using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Compares what the overview of many job queues costs Redis, and how soon it shows a failure, with Bull Board.</summary>
internal static class JobsPart
{
    public const string Title = "Watching job queues";

    private const string Name = "jobs";
    private const string FailingQueue = "bull:q0";
    private const int PageSize = 50;
    private const int Queues = 200;
    private const int ManyViewers = 20;
    private const double MaxCpuPercent = 3;
    private const double MaxCommandMs = 10;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var keys = options.Quick ? 100_000 : 1_000_000;
        var duration = TimeSpan.FromSeconds(options.Quick ? 10 : 35);
        await using var redis = await RedisServer.StartAsync(["enable-debug-command local", .. RedisLoad.Settings]);
        await redis.SayAsync($"DEBUG POPULATE {keys} cache:user:session");
        using var board = await BullBoardServer.StartAsync(workspace, "bull-board", redis.Port, Queues, cancel);
        var viewing = new JobViewing(redis, duration, () => board.FailAsync(cancel));
        var boardOne = await viewing.MeasureAsync(1, TimeSpan.FromSeconds(5), FailedOnBoardAsync, cancel);
        var boardMany = await viewing.MeasureAsync(ManyViewers, TimeSpan.FromSeconds(5), FailedOnBoardAsync, cancel);
        var boardList = await viewing.MeasureAsync(1, TimeSpan.FromSeconds(5), ListOnBoardAsync, cancel);

        await using var peer = new AllInOne(workspace, "jobs-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        var discovery = await RedisLoad.MeasureAsync(redis, DiscoverAsync);
        var one = await viewing.MeasureAsync(1, TimeSpan.FromSeconds(1), FailedInQuorateAsync, cancel);
        var many = await viewing.MeasureAsync(ManyViewers, TimeSpan.FromSeconds(1), FailedInQuorateAsync, cancel);
        var listed = 0L;
        var list = await viewing.MeasureAsync(1, TimeSpan.FromSeconds(1), ListInQuorateAsync, cancel);
        return new Section(
            Title,
            [
                .. Rows("1 viewer", boardOne, one),
                .. Rows($"{ManyViewers} viewers", boardMany, many),
                .. Rows("1 viewer of the failed jobs", boardList, list),
            ],
            [
                $"One Redis has {Queues} BullMQ queues and {Numbers.Show(keys)} other keys. Each viewer reads the overview of the queues for "
                + $"{duration.TotalSeconds} s: every 5 s in Bull Board, which is its default, and every second in Quorate. A worker fails a job "
                + "every 0.5 to 2.5 s. CPU is the share of one core, from INFO. The longest command is from SLOWLOG, which measures elapsed time.",
                $"Bull Board is given its queues. Quorate first discovers them, which took {Numbers.Show(discovery.Seconds)} s at "
                + $"{Numbers.Show(discovery.CpuPercent)}% of a core. The longest command then took {Numbers.Show(discovery.LongestMs)} ms.",
            ]);

        async Task DiscoverAsync()
        {
            await client.PutSystemAsync(Name, $"redis://{redis.Address}");
            await Wait.UntilAsync("the first scan has ended", Limit, async attempt =>
            {
                await Task.Delay(1000, attempt);
                var rows = await client.ListSystemRowsAsync<SystemQueue>(Name, limit: Queues + 1, cancellation: attempt);
                return rows is { Items.Count: Queues, Missing: null };
            }, cancel);
        }

        Task<long> FailedOnBoardAsync() => board.CountFailedAsync(cancel);

        Task<long> ListOnBoardAsync() => board.ListFailedAsync(cancel);

        // The console reads the jobs and groups their errors again whenever their number changes.
        async Task<long> ListInQuorateAsync()
        {
            var failed = await FailedInQuorateAsync();
            if (failed != listed)
            {
                await client.ListJobsAsync(Name, FailingQueue, JobStates.Failed, limit: PageSize, cancellation: cancel);
                await client.GetJobFailuresByPatternAsync(Name, FailingQueue, JobStates.Failed, cancellation: cancel);
                listed = failed;
            }

            return failed;
        }

        async Task<long> FailedInQuorateAsync() =>
            (await client.ListSystemRowsAsync<SystemQueue>(Name, limit: Queues, cancellation: cancel)).Items.Sum(row => row.Jobs?.Failed ?? 0);
    }

    private static IEnumerable<Comparison> Rows(string viewers, JobViewing.Result board, JobViewing.Result ours)
    {
        yield return Row("CPU of Redis", "%", each => [each.Load.CpuPercent]) with { Most = MaxCpuPercent };
        yield return Row("Commands", "1/s", each => [each.Load.CommandsPerSecond]);
        yield return Row("Longest command", "ms", each => [each.Load.LongestMs]) with { Most = MaxCommandMs };
        yield return Row("Failure until shown", "s", each => each.Delays) with { Target = 1 };

        Comparison Row(string what, string unit, Func<JobViewing.Result, IEnumerable<double>> values) =>
            new($"{what}, {viewers}", "all in one", unit, Figures.Median(values(board)), Figures.Median(values(ours)), true, null)
            {
                Peer = "Bull Board",
            };
    }
}
