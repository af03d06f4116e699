using System.Diagnostics;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Locks;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Cache;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>
/// A sample workload for newcomers, started with <c>--demo</c>: a small shop whose workers write stock levels, share locks, work off queues, and
/// now and then run into a deadlock. Everything it touches is named <c>demo/…</c>, or <c>demo-…</c> in the cache.
/// </summary>
internal sealed class DemoWorkload(
    ClusterClient cluster, CacheService cache, BlobRegions blobs, RegionSet regions, SystemSet systems,
    IConfiguration configuration, ILogger<DemoWorkload> logger)
    : BackgroundService
{
    private const string Prefix = "demo/";

    private static readonly string[] Products = ["anvil", "bellows", "chisel", "drill", "easel", "file", "gimlet", "hammer"];
    private static readonly string[] Workers = ["ada", "bo", "cleo", "dan", "eve"];

    /// <summary>The time in which the workload fills every page.</summary>
    private static readonly TimeSpan Opening = TimeSpan.FromMinutes(1);

    private readonly Stopwatch _uptime = Stopwatch.StartNew();

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        DemoLayout.Record(configuration);
        return base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var queues = new DemoQueues(Execute);
        var crew = new DemoCrew(Execute);
        var shop = new DemoCache(cache);
        var documents = new DemoDocuments(Execute, regions.First.Id);
        var elsewhere = new DemoRegions(regions);
        var files = new DemoBlobs(blobs.First.Receiver);
        var workflows = new DemoWorkflows(Execute);
        return Task.WhenAll(
        [
            Traffic(WriteStock, TimeSpan.FromSeconds(1), stoppingToken),
            Traffic(WriteReservation, TimeSpan.FromSeconds(4), stoppingToken),
            .. Workers.Select((worker, number) => Traffic(
                cancel => TakeLock(worker, cancel), TimeSpan.FromSeconds(2 + number), stoppingToken)),
            Forever(Deadlock, TimeSpan.FromSeconds(25), stoppingToken),
            Traffic(queues.PlaceOrders, TimeSpan.FromSeconds(2), stoppingToken),
            Traffic(cancel => queues.Pack("demo/packer-1", cancel), TimeSpan.FromSeconds(2), stoppingToken),
            Traffic(cancel => queues.Pack("demo/packer-2", cancel), TimeSpan.FromSeconds(2), stoppingToken),
            Forever(queues.ClearDead, TimeSpan.FromMinutes(30), stoppingToken),
            Traffic(queues.SendMails, TimeSpan.FromSeconds(2), stoppingToken),
            .. Workers.Take(3).Select(worker => Forever(cancel => crew.Stand(Prefix + worker, cancel), TimeSpan.FromSeconds(3), stoppingToken)),
            .. Workers.Take(3).Select(worker => Forever(cancel => crew.HandOver(Prefix + worker, cancel), TimeSpan.FromSeconds(90), stoppingToken)),
            Traffic(shop.Browse, TimeSpan.FromSeconds(3), stoppingToken),
            Traffic(shop.Reprice, TimeSpan.FromSeconds(5), stoppingToken),
            Traffic(documents.Serve, TimeSpan.FromSeconds(2), stoppingToken),
            Forever(cancel => documents.Index(cluster.Peek(state => state.Sync.Last), cancel), TimeSpan.FromSeconds(8), stoppingToken),
            .. regions.Options.AreEmbedded
                ?
                [
                    Traffic(elsewhere.Serve, TimeSpan.FromSeconds(2), stoppingToken),
                    Forever(elsewhere.NoteDelivery, TimeSpan.FromSeconds(4), stoppingToken),
                    Traffic(elsewhere.FillCart, TimeSpan.FromSeconds(5), stoppingToken),
                    Forever(elsewhere.Invoice, TimeSpan.FromSeconds(2), stoppingToken),
                    Forever(elsewhere.HoldLock, TimeSpan.FromSeconds(3), stoppingToken),
                ]
                : (Task[])[],
            .. regions.First.Options is { Log: null, Consortium: null }
                ? Products
                    .Select((product, number) => Forever(cancel => files.TakePicture(product, cancel), TimeSpan.FromSeconds(3 + (12 * number)), stoppingToken))
                    .Append(Forever(files.SendFilm, TimeSpan.FromSeconds(4), stoppingToken))
                : [],
            Traffic(workflows.Start, TimeSpan.FromSeconds(8), stoppingToken),
            .. DemoWorkflows.Queues.Select(queue => Forever(cancel => workflows.Work(queue, cancel), TimeSpan.FromMilliseconds(200), stoppingToken)),
            Traffic(crew.Tell, TimeSpan.FromSeconds(2), stoppingToken),
            Traffic(crew.Adjust, TimeSpan.FromSeconds(4), stoppingToken),
        ]);
    }

    /// <summary>Repeats work that renews no lease. It runs at a fifth of its pace while no console is open.</summary>
    private Task Traffic(Func<CancellationToken, Task> act, TimeSpan pause, CancellationToken stop)
    {
        return Forever(PacedAsync, pause, stop);

        async Task PacedAsync(CancellationToken cancel)
        {
            await act(cancel);
            if (_uptime.Elapsed > Opening && !systems.All.Any(system => system.IsWatched))
            {
                await Task.Delay(4 * pause, cancel);
            }
        }
    }

    private async Task Forever(Func<CancellationToken, Task> act, TimeSpan pause, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                // Uneven steps: a heartbeat-regular workload does not look like one.
                await Task.Delay(pause * (0.5 + Random.Shared.NextDouble()), stop);
                await act(stop);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (ClusterUnavailableException error)
            {
                DemoLog.Waiting(logger, error.Message);
            }
        }
    }

    private Task WriteStock(CancellationToken cancel)
    {
        var product = Products[Random.Shared.Next(Products.Length)];
        return Put($"stock/{product}", new { product, level = Random.Shared.Next(0, 500), warehouse = "north" }, null, cancel);
    }

    private Task WriteReservation(CancellationToken cancel) =>
        Put($"reservations/{Guid.NewGuid():N}", new { product = Products[Random.Shared.Next(Products.Length)], quantity = Random.Shared.Next(1, 9) }, 30_000, cancel);

    private async Task TakeLock(string worker, CancellationToken cancel)
    {
        var name = $"{Prefix}shelf/{Products[Random.Shared.Next(3)]}";
        if (await Acquire(name, worker, 8_000, cancel) is { } token)
        {
            await Task.Delay(TimeSpan.FromSeconds(1 + (3 * Random.Shared.NextDouble())), cancel);
            await Execute(new LockRelease(name, Prefix + worker, token), cancel);
        }
    }

    /// <summary>Two workers take two ledgers in opposite order.</summary>
    private async Task Deadlock(CancellationToken cancel)
    {
        const string Sales = Prefix + "ledger/sales";
        const string Stock = Prefix + "ledger/stock";
        var first = await Acquire(Sales, "auditor", 5_000, cancel);
        var second = await Acquire(Stock, "clerk", 5_000, cancel);
        if (first is not { } salesToken || second is not { } stockToken)
        {
            return;
        }

        var waiting = Acquire(Stock, "auditor", 5_000, cancel);
        await Task.Delay(TimeSpan.FromSeconds(2), cancel);
        await Acquire(Sales, "clerk", 5_000, cancel);
        await Execute(new LockRelease(Stock, Prefix + "clerk", stockToken), cancel);
        if (await waiting is { } granted)
        {
            await Execute(new LockRelease(Stock, Prefix + "auditor", granted), cancel);
        }

        await Execute(new LockRelease(Sales, Prefix + "auditor", salesToken), cancel);
    }

    private async Task<long?> Acquire(string name, string owner, long waitMs, CancellationToken cancel)
    {
        var result = await Execute(new LockAcquire(name, Prefix + owner, LockMode.Exclusive, TtlMs: 15_000, waitMs, Session: null), cancel);
        return (result as CommandResult.LockGranted)?.Hold.Token;
    }

    private Task Put(string key, object value, long? ttlMs, CancellationToken cancel) =>
        Execute(new KvPut(Prefix + key, ttlMs, null, JsonSerializer.SerializeToUtf8Bytes(value)), cancel);

    private Task<CommandResult> Execute(Command command, CancellationToken cancel) =>
        cluster.ExecuteAsync(command, new WriteOptions(Reason: "demo"), cancel);
}

internal static partial class DemoLog
{
    [LoggerMessage(3000, LogLevel.Debug, "The demo waits: {Reason}")]
    public static partial void Waiting(ILogger logger, string reason);
}
