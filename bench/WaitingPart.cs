using System.Diagnostics;
using System.Net.Http.Json;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>The cost of many waiting callers: waiters on one lock, and subscribers of one key.</summary>
internal sealed class WaitingPart(IReadOnlyList<AllInOne> servers, BenchOptions options)
{
    private const int Step = 100;
    private const int Subscribers = 1000;

    private static readonly int[] Marks = [100, 200, 500, 1000, 2000, 5000, 10_000];
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Longer than the interval at which a topic combines changes.</summary>
    private static readonly TimeSpan BetweenChanges = TimeSpan.FromMilliseconds(200);

    public async Task<Section> ContentionAsync(CancellationToken cancel)
    {
        var (table, limit) = (new VersionTable(), TimeSpan.FromSeconds(15 * options.Seconds));
        foreach (var server in servers)
        {
            var (http, waiters, began) = (server.Gateway.Http, new List<Task>(), Stopwatch.GetTimestamp());
            using var leave = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            await AcquireAsync(http, "holder", cancel);
            foreach (var mark in Marks)
            {
                var (before, first) = (Usage.CpuSecondsOf(server.Processes), waiters.Count);
                while (waiters.Count < mark && Stopwatch.GetElapsedTime(began) < limit)
                {
                    waiters.Add(AcquireAsync(http, $"waiter-{waiters.Count}", leave.Token));
                    await AcquireAsync(http, "holder", cancel);
                }

                var used = Usage.CpuSecondsOf(server.Processes) - before;
                if (waiters.Count < mark || !await AllWaitAsync(http, waiters, cancel))
                {
                    break;
                }

                table.Add($"CPU for {Step} more waiters, up to {Numbers.Show(mark)}", "ms", server.Name, 1000 * used * Step / (mark - first));
            }

            await leave.CancelAsync();
            await Task.WhenAll(waiters).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var note = "The holder acquires the lock again after each new waiter. "
            + $"A dash means that the gateway rejected a waiter, or did not reach the count in {limit.TotalSeconds:0} s.";
        return table.ToSection("Contended lock", note, servers[0].Name, servers.ElementAtOrDefault(1)?.Name);
    }

    public async Task<Section> SubscribersAsync(CancellationToken cancel)
    {
        var table = new VersionTable();
        foreach (var server in servers)
        {
            var streams = new List<StreamReader>();
            try
            {
                for (var i = 0; i < Subscribers; i++)
                {
                    streams.Add(new(await server.Gateway.Http.GetStreamAsync(new Uri($"{Routes.Api}/kv:watch?prefix=live-", UriKind.Relative), cancel)));
                }

                await PublishAsync(server, streams, "warm", cancel);
                var before = Usage.CpuSecondsOf(server.Processes);
                var delays = await PublishAsync(server, streams, "measured", cancel);
                table.Add("CPU for each change", "ms", server.Name, 1000 * (Usage.CpuSecondsOf(server.Processes) - before) / delays.Count);
                delays.ForEach(delay => table.Add("From the write to the last subscriber", "ms", server.Name, delay));
            }
            finally
            {
                streams.ForEach(stream => stream.Dispose());
            }
        }

        var note = $"{Numbers.Show(Subscribers)} server-sent event streams follow one prefix. Every stream must receive every change.";
        return table.ToSection("Live subscribers", note, servers[0].Name, servers.ElementAtOrDefault(1)?.Name);
    }

    private async Task<List<double>> PublishAsync(AllInOne server, List<StreamReader> streams, string phase, CancellationToken cancel)
    {
        var delays = new List<double>();
        for (var i = 0; i < 10 * options.Seconds; i++)
        {
            await Task.Delay(BetweenChanges, cancel);
            var (key, began) = ($"live-{phase}-{i:000}", Stopwatch.GetTimestamp());
            await server.Gateway.PutAsync(key, cancel);
            await Task.WhenAll(streams.Select(stream => ReceiveAsync(stream, key, cancel))).WaitAsync(Limit, cancel);
            delays.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return delays;
    }

    private static async Task ReceiveAsync(StreamReader stream, string key, CancellationToken cancel)
    {
        while (await stream.ReadLineAsync(cancel) is { } line)
        {
            if (line.Contains(key, StringComparison.Ordinal))
            {
                return;
            }
        }

        throw new BenchException("the gateway closed a subscription");
    }

    private static async Task AcquireAsync(HttpClient http, string owner, CancellationToken cancel)
    {
        var request = new AcquireLockRequest(owner, TtlMs: 600_000, WaitMs: 600_000);
        using var response = await http.PostAsJsonAsync($"{Routes.Lock("contended")}/acquire", request, ContractJson.Options, cancel);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Waits until the lock lists all waiters. False if one of their requests has ended.</summary>
    private static async Task<bool> AllWaitAsync(HttpClient http, List<Task> waiters, CancellationToken cancel)
    {
        await Wait.UntilAsync($"the lock has {waiters.Count} waiters", Limit, async attempt =>
            waiters.Exists(waiter => waiter.IsCompleted)
            || (await http.GetFromJsonAsync<LockView>(Routes.Lock("contended"), ContractJson.Options, attempt))!.Waiters.Count == waiters.Count, cancel);
        return !waiters.Exists(waiter => waiter.IsCompleted);
    }
}
