using System.Diagnostics;
using System.Globalization;
using Quorate.Bench.Peers;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Node.Access;

namespace Quorate.Bench.Measure;

/// <summary>
/// What writes feel of a snapshot of a large state: their latency, started at a fixed pace, while all nodes write one and while none
/// does. The nodes decide when to take a snapshot.
/// </summary>
internal static class SnapshotStall
{
    private const int BatchSize = 1000;
    private const int BatchesUnderWay = 4;
    private const int WritesUnderWay = 256;

    /// <summary>A write is started every two milliseconds, whether or not earlier ones have been answered.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan SnapshotLimit = TimeSpan.FromMinutes(2);

    /// <param name="rounds">Snapshots to look at.</param>
    public static async Task<SnapshotStallFigures> MeasureAsync(QuorateCluster cluster, int keys, int rounds, TimeSpan quiet, CancellationToken cancel)
    {
        await using var client = await cluster.DirectClientAsync(cancel);
        await FillAsync(client, keys, cancel);
        var before = new List<double>();
        var during = new List<double>();
        var lasted = new List<double>();
        for (var round = 0; round < rounds; round++)
        {
            await SettleAsync(client, cancel);
            before.AddRange(await PacedAsync(client, until: started => Stopwatch.GetElapsedTime(started) > quiet, cancel));

            var snapshots = Snapshots(client);
            await Wait.UntilAsync("a node takes a snapshot", SnapshotLimit, async attempt =>
            {
                await ForAllAsync(BatchSize, WritesUnderWay, _ => WriteAsync(client, attempt));
                return cluster.IsTakingSnapshot;
            }, cancel);
            var begun = Stopwatch.GetTimestamp();
            during.AddRange(await PacedAsync(client, until: _ => Snapshots(client).Zip(snapshots).All(pair => pair.First > pair.Second), cancel));
            lasted.Add(Stopwatch.GetElapsedTime(begun).TotalSeconds);
        }

        return new SnapshotStallFigures(keys, Figures.Median(before), Figures.Median(during), Figures.Median(lasted));
    }

    private static long[] Snapshots(ClusterClient client) => [.. client.Links.Select(link => link.Status?.SnapshotIndex.Value ?? 0)];

    private static Task FillAsync(ClusterClient client, int keys, CancellationToken cancel)
    {
        var value = "\"a value of some length\""u8.ToArray();
        return ForAllAsync(keys / BatchSize, BatchesUnderWay, async batch =>
        {
            Command[] puts = [.. Enumerable.Range(batch * BatchSize, BatchSize).Select(key => new KvPut(Key(key), null, null, value))];
            if (await client.ExecuteAsync(new Batch(puts), WriteOptions.None, cancel) is not CommandResult.Batched)
            {
                throw new BenchException("a batch was refused");
            }
        });
    }

    // No snapshot has been finished for so long that none is being written either.
    private static async Task SettleAsync(ClusterClient client, CancellationToken cancel)
    {
        var started = Stopwatch.GetTimestamp();
        var (known, since) = (Snapshots(client), Stopwatch.GetTimestamp());
        while (Stopwatch.GetElapsedTime(since) < TimeSpan.FromSeconds(10))
        {
            await Task.Delay(100, cancel);
            var now = Snapshots(client);
            if (!now.SequenceEqual(known))
            {
                (known, since) = (now, Stopwatch.GetTimestamp());
            }

            if (Stopwatch.GetElapsedTime(started) > SnapshotLimit)
            {
                throw new BenchException("the nodes take snapshots without end");
            }
        }
    }

    private static async Task<IReadOnlyList<double>> PacedAsync(ClusterClient client, Func<long, bool> until, CancellationToken cancel)
    {
        var started = Stopwatch.GetTimestamp();
        var writes = new List<Task<double>>();
        using var timer = new PeriodicTimer(Pace);
        while (!until(started))
        {
            await timer.WaitForNextTickAsync(cancel);
            writes.Add(TimedAsync(client, cancel));
            if (Stopwatch.GetElapsedTime(started) > SnapshotLimit)
            {
                throw new BenchException("no snapshot came");
            }
        }

        return await Task.WhenAll(writes);
    }

    private static async Task<double> TimedAsync(ClusterClient client, CancellationToken cancel)
    {
        var started = Stopwatch.GetTimestamp();
        await WriteAsync(client, cancel);
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }

    private static async Task WriteAsync(ClusterClient client, CancellationToken cancel)
    {
        if (await client.ExecuteAsync(new KvPut("paced", null, null, "1"u8.ToArray()), WriteOptions.None, cancel) is not CommandResult.KvWritten)
        {
            throw new BenchException("a write was refused");
        }
    }

    private static Task ForAllAsync(int count, int atOnce, Func<int, Task> act)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, atOnce).Select(async _ =>
        {
            for (var i = Interlocked.Increment(ref next); i < count; i = Interlocked.Increment(ref next))
            {
                await act(i);
            }
        }));
    }

    private static string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"snapshot/{number:0000000}");
}

/// <param name="Before">Latencies in milliseconds of all writes while no snapshot was written.</param>
/// <param name="During">The same while the nodes wrote one.</param>
/// <param name="Seconds">From the beginning of a snapshot until all nodes had it.</param>
internal sealed record SnapshotStallFigures(int Keys, Figures Before, Figures During, Figures Seconds);
