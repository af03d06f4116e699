using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>The demo's work in the regions other than the first, and the concurrent writes that cause conflicts between regions.</summary>
internal sealed class DemoRegions(RegionSet regions)
{
    private const string Deliveries = "demo/deliveries";
    private const string Carts = "demo/carts";
    private const string Invoices = "demo/invoices";
    private const int Known = 30;

    /// <summary>The number of open conflicts that the demo leaves for the user to resolve.</summary>
    private const int MaxOpen = 2;

    /// <summary>Invoices are sent in batches of at least this size, so the queue's depth rises and falls.</summary>
    private const int InvoiceBatch = 90;

    private static readonly string[] Places = ["at the door", "with a neighbour", "in the depot", "returned"];

    public Task Serve(CancellationToken cancel)
    {
        var region = regions.Served[Random.Shared.Next(1, regions.Served.Count)];
        return new DemoDocuments((command, token) => Execute(region, command, token), region.Id).Serve(cancel);
    }

    /// <summary>Causes a conflict that stays open until a user resolves it.</summary>
    public Task NoteDelivery(CancellationToken cancel) => regions.First.Cluster.Peek(state => state.Regions.Conflicts.Open) >= MaxOpen
        ? Task.CompletedTask
        : Collide(Deliveries, ConflictStrategy.Manual, "delivery", region => new { place = Places[Random.Shared.Next(Places.Length)], clerk = region }, cancel);

    /// <summary>Causes a conflict that the last write wins.</summary>
    public Task FillCart(CancellationToken cancel) =>
        Collide(Carts, ConflictStrategy.LastWriterWins, "cart", region => new { items = Random.Shared.Next(1, 9), shop = region }, cancel);

    public async Task Invoice(CancellationToken cancel)
    {
        var region = regions.Served[1];
        var invoice = new NewMessage(JsonSerializer.SerializeToUtf8Bytes(new { amount = Random.Shared.Next(5, 200) }), 0, DelayMs: 0, DedupId: null, []);
        if (await Execute(region, new QueueEnqueue(Invoices, [.. Enumerable.Repeat(invoice, Random.Shared.Next(2, 7))]), cancel) is QueueResult.NotFound)
        {
            await Execute(region, new QueueConfigure(Invoices, QueueSettings.Default), cancel);
        }

        if (region.Cluster.Peek(state => state.Queues.Get(Invoices)?.Ready) >= InvoiceBatch
            && await Execute(region, new QueueDequeue(Invoices, "demo/accountant", 70, VisibilityMs: 20_000, WaitMs: 0), cancel) is QueueResult.Delivered batch)
        {
            await Execute(region, new QueueAck(Invoices, [.. batch.Messages.Select(message => message.Receipt)]), cancel);
        }
    }

    /// <summary>Acquires the lock again whenever its lease has expired.</summary>
    public Task HoldLock(CancellationToken cancel) =>
        Execute(regions.Served[^1], new LockAcquire("demo/stocktaking", "demo/auditor", LockMode.Exclusive, TtlMs: 600_000, WaitMs: 0, Session: null), cancel);

    /// <summary>Writes one document in two regions concurrently.</summary>
    private Task Collide(string collection, ConflictStrategy strategy, string kind, Func<string, object> value, CancellationToken cancel)
    {
        var key = $"{kind}-{Random.Shared.Next(Known):00}";
        return Task.WhenAll(regions.Served.OrderBy(_ => Random.Shared.Next()).Take(2).Select(async region =>
        {
            var write = new DocumentPut(collection, key, Expected: null, region.Id, JsonSerializer.SerializeToUtf8Bytes(value(region.Id)));
            if (await Execute(region, write, cancel) is DocumentResult.CollectionNotFound)
            {
                await Execute(
                    region, new CollectionCreate(collection, strategy) { Losers = LoserPolicy.Discard }, cancel);
                await Execute(region, write, cancel);
            }
        }));
    }

    private static Task<CommandResult> Execute(Region region, Command command, CancellationToken cancel) =>
        region.Cluster.ExecuteAsync(command, new WriteOptions(Reason: "demo"), cancel);
}
