using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Measures what watching Celery costs a Redis with many results, and how soon a failure is shown.</summary>
internal static class CeleryPart
{
    public const string Title = "Watching Celery";

    private const string Name = "celery";
    private const int ResultsPerFailure = 100;
    private const int ResultsPerScript = 10_000;
    private const double MaxCpuPercent = 2;
    private const double MaxCommandMs = 10;
    private const double MaxDelaySeconds = 2;

    /// <summary>Writes results as a worker with <c>result_extended</c> does.</summary>
    private const string Populate = """
        for n = tonumber(ARGV[1]), tonumber(ARGV[2]) do
            local id = string.format('%08x-0000-4000-8000-000000000000', n)
            local outcome = '"SUCCESS", "result": "sent", "traceback": null'
            if n % ARGV[3] == 0 then
                outcome = '"FAILURE", "result": {"exc_type": "KeyError", "exc_message": [' .. n .. ']}, "traceback": "'
                    .. string.rep('File app.py, line 1 ', 50) .. '"'
            end
            redis.call('SET', 'celery-task-meta-' .. id, '{"status": ' .. outcome .. ', "children": [], "date_done": '
                .. '"2026-01-01T00:00:00", "name": "shop.send", "args": [' .. n .. '], "kwargs": {}, '
                .. '"worker": "w@test", "retries": 0, "queue": "mail", "task_id": "' .. id .. '"}', 'EX', 86400)
        end
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        if (ScriptedJobDriver.WhyMissing(ScriptedJobDriver.Celery) is { } why)
        {
            throw new BenchException(why);
        }

        var results = options.Quick ? 100_000 : 1_000_000;
        var duration = TimeSpan.FromSeconds(options.Quick ? 10 : 35);
        await using var redis = await RedisServer.StartAsync(RedisLoad.Settings);
        for (var first = 1; first <= results; first += ResultsPerScript)
        {
            await redis.ExecuteAsync("EVAL", Populate, 0, first, first + ResultsPerScript - 1, ResultsPerFailure);
        }

        var settings = new { result_backend = $"redis://{redis.Address}", result_extended = true };
        await using var app = new CeleryApp(redis.Port, settings);
        app.Driver.IsBroken = true;
        await app.StartAsync("w", CeleryApp.Prefork, CeleryApp.Events);
        await using var peer = new AllInOne(workspace, "celery-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        long failed = results / ResultsPerFailure;

        var alone = await RedisLoad.MeasureAsync(redis, () => Task.Delay(duration / 2, cancel));
        var scan = await RedisLoad.MeasureAsync(redis, ScanAsync);
        var viewing = new JobViewing(redis, duration, FailAsync);
        var viewed = await viewing.MeasureAsync(1, TimeSpan.FromMilliseconds(100), ReadFailedAsync, cancel);
        var delays = Figures.Median(viewed.Delays);
        return new Section(
            Title,
            [],
            [
                $"One database is the broker and has {Numbers.Show(results)} extended results, of which 1% are "
                + "failures. A prefork worker with events fails a task every 0.5 to 2.5 s for "
                + $"{duration.TotalSeconds} s, while one viewer reads the queue's row. A delay lasts from sending the "
                + "task until the row counts it. CPU is the share of one core, from INFO, and includes the worker's "
                + "commands. The longest command is from SLOWLOG.",
            ],
            new Table(
                ["What", "Figure", "Target"],
                [
                    ["First scan", $"{Numbers.Show(scan.Seconds)} s at {Numbers.Show(scan.CpuPercent)}% of a core", ""],
                    ["CPU of Redis without a gateway", $"{Numbers.Show(alone.CpuPercent)}%", ""],
                    Row("CPU of Redis after the first scan", viewed.Load.CpuPercent, MaxCpuPercent, "%"),
                    Row("Longest command of the first scan", scan.LongestMs, MaxCommandMs, " ms"),
                    Row("Longest command afterwards", viewed.Load.LongestMs, MaxCommandMs, " ms"),
                    Row("Failure until shown, median", delays.Typical, MaxDelaySeconds, " s"),
                    Row("Failure until shown, longest", delays.Most, MaxDelaySeconds, " s"),
                ]));

        async Task ScanAsync()
        {
            await client.PutSystemAsync(Name, $"redis://{redis.Address}?allow={SystemCapabilities.WatchCelery}");
            await Wait.UntilAsync("the first scan has ended", Limit, async attempt =>
            {
                await Task.Delay(1000, attempt);
                var rows = await client.ListSystemRowsAsync<SystemQueue>(Name, cancellation: attempt);
                return rows is { Items: [var row], Missing: null } && row.Jobs?.Failed == failed
                    && row.Caveats?.Contains(SystemCaveats.ScanningResults) != true;
            }, cancel);
        }

        async Task<long> FailAsync()
        {
            await app.SendAsync("bad");
            failed++;
            return failed;
        }

        async Task<long> ReadFailedAsync()
        {
            var rows = await client.ListSystemRowsAsync<SystemQueue>(Name, cancellation: cancel);
            return rows.Items.Sum(row => row.Jobs?.Failed ?? 0);
        }
    }

    private static string[] Row(string what, double figure, double limit, string unit) =>
        [what, $"{Numbers.Show(figure)}{unit}", $"under {limit}{unit}: **{(figure < limit ? "met" : "missed")}**"];
}
