using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Tests.Processes;
using Xunit.Abstractions;

namespace Quorate.Gateway.Tests.Archive;

/// <summary>A gateway runs for some seconds in each month of three years. It runs alone, to measure the heap.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
public sealed class AgingTests(ITestOutputHelper output)
{
    private const int Months = 36;

    /// <summary>All months together have more names than a metric can have series.</summary>
    private const int Names = 64;

    /// <summary>Long names make a leak larger than the heap's noise.</summary>
    private const int NameLength = 150;

    private static readonly TimeSpan Month = TimeSpan.FromDays(31);

    /// <summary>The file keeps the size of its busiest month, so the size is that of the used pages.</summary>
    [ServerFact(RedisServer.Program)]
    public Task Gateway_WithSqlite_LevelsOff_AndReportsANewFault() =>
        AgeAsync("", "SELECT (page_count - freelist_count) * 4096 FROM pragma_page_count, pragma_freelist_count");

    /// <summary>Autovacuum follows real time, so the size is that of the live rows.</summary>
    [PostgresFact(RedisServer.Program)]
    public async Task Gateway_WithPostgres_LevelsOff_AndReportsANewFault()
    {
        await using var postgres = new LocalPostgres();
        await postgres.StartAsync();
        await AgeAsync(
            postgres.Connection(),
            "SELECT (SELECT sum(pg_column_size(b)) FROM blocks b) + (SELECT sum(pg_column_size(body)) FROM records)");
    }

    private async Task AgeAsync(string connection, string sizeQuery)
    {
        // PostgreSQL prunes nothing by a clock that is ahead of its own.
        var clock = new SkippingClock(behind: Month * Months);
        var notifications = new ConcurrentQueue<string>();
        using var hook = new StubHttpServer((_, body) =>
        {
            notifications.Enqueue(body);
            return "{}";
        });
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await ClusterFixture.StartAsync(
            services => services.AddSingleton<TimeProvider>(clock), "--Cluster:Embedded:Nodes=1",
            $"--ConnectionStrings:Archive={connection}", $"--Alerts:Channels=hook webhook {hook.Url}/ critical");
        cluster.ExpectsFailedRounds = true;
        var options = cluster.Service<ArchiveOptions>();
        (await cluster.Api.PutAsync(Routes.OfSystem("shop"),
            $$"""{"connectionString":"redis://{{redis.Address}}"}""")).Ok();
        const string Rule = """{"severity":"critical","advice":"Read it.","expression":"quorate_system_lag > 5"}""";
        (await cluster.Api.PutAsync(Routes.AlertRule("behind"), Rule)).Ok();

        // The groups stay unread for a month. Only a round before their replacement would raise and store these alerts.
        (await cluster.Api.PutAsync(Routes.AlertRule("reader_stuck"), """{"enabled":false}""")).Ok();
        List<long> sizes = [];
        List<long> heaps = [];
        for (var month = 0; month < Months; month++)
        {
            await ReplaceGroupsAsync($"month{month}".PadRight(NameLength, 'x'), Names, lag: 1);
            sizes.Add(await TestArchive.SqlAsync(options, sizeQuery));
            heaps.Add(GC.GetTotalMemory(forceFullCollection: true));
            output.WriteLine($"Month {month}: archive {sizes[^1]} bytes, heap {heaps[^1]} bytes");
            clock.Advance(Month);
        }

        // A month's figure depends on the work in progress, so the lowest of several counts.
        Assert.InRange(sizes[^6..].Min(), 1, sizes[14..20].Max() * 1.3);
        Assert.InRange(heaps[^6..].Min(), 1, heaps[14..20].Max() + (3 << 20));
        var ever = await cluster.Api.GetAsync($"{Routes.Series}?query=quorate_system_lag&from=2000-01-01T00:00:00Z");
        Assert.InRange(ever["total"].GetInt32(), 11 * Names, 14 * Names);

        await ReplaceGroupsAsync("faulty", 1, lag: 9);
        await clock.UntilAsync(() => Task.FromResult(notifications.Any(body => body.Contains("faulty-1"))));
        Assert.Contains("quorate_metrics_dropped_total{} 0", (await cluster.Api.GetAsync("/metrics")).Text);

        // Returns when the last group is charted, and /metrics has exactly the new groups.
        async Task ReplaceGroupsAsync(string prefix, int count, int lag)
        {
            var script = $"""
                redis.call('DEL', 'orders')
                for i = 1, {lag} do redis.call('XADD', 'orders', '*', 'n', i) end
                for i = 1, {count} do redis.call('XGROUP', 'CREATE', 'orders', '{prefix}-' .. i, 0) end
                """;
            await redis.ExecuteAsync("EVAL", script, 0);
            var chart = $"{Routes.Series}?query=quorate_system_lag{{reader=\"{prefix}-{count}\"}}";
            await clock.UntilAsync(async () => (await cluster.Api.GetAsync(chart)).Text.Contains($"\"max\":{lag}"));
            await clock.UntilAsync(async () =>
            {
                var lines = (await cluster.Api.GetAsync("/metrics")).Text.Split('\n');
                var lags = Array.FindAll(
                    lines, line => line.StartsWith("quorate_system_lag{", StringComparison.Ordinal));
                return lags.Length == count && lags.All(line => line.Contains($"reader=\"{prefix}-"));
            });
        }
    }
}
