using System.Diagnostics;
using System.Net.Http.Json;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>What it costs a system, and the gateway, that somebody looks at it. Each has a gateway of its own, and all are measured over the same minute.</summary>
internal static class ObservingPart
{
    public const string Title = "The cost of observing";

    public static async Task<Section> MeasureAsync(Workspace workspace, CancellationToken cancel)
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 10000 do redis.call('SET', (i <= 100 and 'lock:' or 'other:') .. i, 'worker') end
            for i = 1, 20 do redis.call('XADD', 's' .. i, '*', 'a', 'b') redis.call('XGROUP', 'CREATE', 's' .. i, 'g', 0) end
            """, 0);
        await using var etcd = await LocalEtcd.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => etcd.LockAsync($"/locks/{i}")));
        await using var kafka = await OldKafka.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 10).Select(i => kafka.FillAsync($"shop.orders.created-{i}", 10)));
        using var member = kafka.Join("g", "shop.orders.created-0", offset: 1);
        using MockKafka small = Topics(100), large = Topics(10_000);
        (string What, string? Address, int? Server)[] systems =
        [
            ("none", null, null),
            ("Redis: 10,000 keys, 100 locks, 20 streams", $"redis://{redis.Address}", redis.Id),
            ("etcd: 20 locks", $"etcd://{etcd.Hosts}", etcd.Members[0].Id),
            ("Kafka 0.9: 10 topics, 1 group", kafka.ConnectionString, kafka.Id),
            ("librdkafka's cluster: 100 topics", $"kafka://{small.Hosts}", null),
            ("librdkafka's cluster: 10,000 topics", $"kafka://{large.Hosts}", null),
        ];
        var rows = await Task.WhenAll(systems.Select(async (system, i) =>
        {
            await using var gateway = new AllInOne(workspace, $"observing-{i}-", ["--nodes", "1", .. system.Address is null ? [] : (string[])["--Systems:it", system.Address]]);
            await gateway.StartAsync(cancel);
            await WatchAsync(gateway.Gateway, system.Server, seconds: 30, cancel);
            return (string[])[system.What, .. await WatchAsync(gateway.Gateway, system.Server, seconds: 60, cancel)];
        }));
        return new Section(
            Title,
            [],
            ["A page of the deepest queues is read each second. CPU is all that a process uses, in percent of one core, its idling included. "
                + "While nobody looks, a system is read a sixth as often.",
                "The gateway's CPU does not include its Kafka client process."],
            new Table(["System", "Last reading", "Commands/s", "Its CPU", "The gateway's CPU", "A page, median ms"], rows));

        static MockKafka Topics(int count) => new([.. Enumerable.Range(0, count).Select(i => $"t{i}")]);
    }

    private static async Task<string[]> WatchAsync(GatewayProcess gateway, int? server, int seconds, CancellationToken cancel)
    {
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var (before, pages, all) = (await CountAsync(), new List<double>(), Stopwatch.StartNew());
        while (all.Elapsed.TotalSeconds < seconds)
        {
            var page = Stopwatch.StartNew();
            await http.GetStringAsync($"{Routes.SystemRows(SystemFacets.Queues)}?sort=-depth", cancel);
            pages.Add(page.Elapsed.TotalMilliseconds);
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
        }

        var last = await SystemAsync();
        return [string.Join("; ", [last.Freshness, .. last.Gaps.Select(gap => $"{gap.Request}: {gap.Why}")]), .. (await CountAsync()).Zip(before, (now, then) => now - then is { } grown ? Numbers.Show(grown / all.Elapsed.TotalSeconds) : "–"), Numbers.Show(Measure.Figures.Median(pages).Typical)];

        async Task<SystemView> SystemAsync() => (await http.GetFromJsonAsync<Page<SystemView>>(Routes.Systems, ContractJson.Options, cancel))!.Items[^1];

        async Task<double?[]> CountAsync() => [(await SystemAsync()).Commands, Cpu(server), Cpu(gateway.Id)];

        static double? Cpu(int? process) => process is { } id ? Process.GetProcessById(id).TotalProcessorTime.TotalSeconds * 100 : null;
    }
}
