using System.Diagnostics;
using System.Globalization;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Measures how soon the gateway finds queues and locks among many unrelated keys, and what that costs Redis.</summary>
internal static class DiscoveryPart
{
    public const string Title = "Discovery in a large Redis";

    private const string Name = "large";
    private const int Queues = 20;
    private const int RefillJobs = 5000;
    private const double MaxSeconds = 60;
    private const double MaxCpuPercent = 5;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var keys = options.Quick ? 100_000 : 1_000_000;
        await using var redis = await RedisServer.StartAsync("enable-debug-command local");
        using var direct = await RedisClient.ConnectAsync(redis.Port, cancel);
        await direct.AskAsync(cancel, "DEBUG", "POPULATE", $"{keys}", "cache:user:session");
        for (var i = 0; i < Queues; i++)
        {
            await direct.AskAsync(cancel, "RPUSH", $"jobs:{i}", "job");
            await direct.AskAsync(cancel, "SET", $"lock:{i}", "worker");
        }

        await using var peer = new AllInOne(workspace, "discovery-", GatewayProcess.SignIn);
        await peer.StartAsync(cancel);
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);

        var (cpuBefore, clock) = (await CpuSecondsAsync(), Stopwatch.StartNew());
        await client.PutSystemAsync(Name, $"redis://{redis.Address}");
        await UntilAsync("the first scan has ended", async () => await ViewAsync() is { Freshness: SystemFreshness.Live } view
            && (view.Rows.GetValueOrDefault(SystemFacets.Queues), view.Rows.GetValueOrDefault(SystemFacets.Locks)) == (Queues, Queues));
        var seconds = clock.Elapsed.TotalSeconds;
        var cpu = 100 * (await CpuSecondsAsync() - cpuBefore) / seconds;

        await direct.AskAsync(cancel, "DEL", "jobs:0");
        await UntilAsync("the queue is shown as empty", async () => await DepthAsync() == 0);
        await direct.AskAsync(cancel, ["RPUSH", "jobs:0", .. Enumerable.Repeat("job", RefillJobs)]);
        var (refilledAt, polls) = (DateTimeOffset.UtcNow, new HashSet<DateTimeOffset?>());
        await UntilAsync("the refill is shown", async () =>
        {
            var depth = await DepthAsync();
            polls.Add((await ViewAsync())?.ReadAt);
            return depth == RefillJobs;
        });
        var (delay, needed) = ((DateTimeOffset.UtcNow - refilledAt).TotalSeconds, polls.Count(at => at > refilledAt));

        return new Section(
            Title,
            [],
            [
                $"One Redis has {Numbers.Show(keys)} unrelated strings, {Queues} lists and {Queues} locks. It is attached with the default options, and a "
                + "user views it. Discovery lasts until the system is live and shows all lists and locks. CPU is the share of one core, from INFO. "
                + "The refill follows directly after a poll.",
            ],
            new Table(
                ["What", "Figure", "Target"],
                [
                    ["First discovery", $"{Numbers.Show(seconds)} s", Target($"{MaxSeconds} s", seconds <= MaxSeconds)],
                    ["CPU of Redis during discovery", $"{Numbers.Show(cpu)}%", Target($"under {MaxCpuPercent}%", cpu < MaxCpuPercent)],
                    ["An emptied list is refilled", $"{Numbers.Show(delay)} s, {needed} poll(s)", Target("the next poll", needed <= 1)],
                ]));

        static string Target(string target, bool isMet) => $"{target}: **{(isMet ? "met" : "missed")}**";

        Task UntilAsync(string what, Func<Task<bool>> holds) => Wait.UntilAsync(what, Limit, async attempt =>
        {
            await Task.Delay(100, attempt);
            return await holds();
        }, cancel);

        async Task<SystemView?> ViewAsync() => (await client.ListSystemsAsync()).Items.FirstOrDefault(view => view.Name == Name);

        async Task<long?> DepthAsync() => (await client.ListSystemRowsAsync<SystemQueue>(Name)).Items.FirstOrDefault(row => row.Name == "jobs:0")?.Depth;

        async Task<double> CpuSecondsAsync() => (await direct.AskAsync(cancel, "INFO", "cpu"))!.Split("\r\n").Select(line => line.Split(':'))
            .Where(pair => pair[0] is "used_cpu_sys" or "used_cpu_user").Sum(pair => double.Parse(pair[1], CultureInfo.InvariantCulture));
    }
}
