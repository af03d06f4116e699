using Microsoft.Extensions.Options;

namespace Orders;

/// <summary>The order's id is that of its run, so a message that is delivered twice starts one run.</summary>
internal sealed class PlaceOrder(QuorateSender sender) : IQueueHandler<Order>
{
    public async Task HandleAsync(Order message, DeliveredMessage delivery, CancellationToken cancellation)
    {
        if (message.Amount <= 0)
        {
            throw new PermanentFailureException($"The order {message.Id} has no amount.");
        }

        await sender.StartRunAsync(Fulfillment.Workflow, message.Id, message, cancellation);
    }
}

internal sealed class ReserveStock(OrderDatabase database) : IStepHandler<Order>
{
    public Task ExecuteAsync(Order input, StepContext context, CancellationToken cancellation) =>
        database.RecordAsync(input, "reserved", cancellation);

    public Task CompensateAsync(Order input, StepContext context, CancellationToken cancellation) =>
        database.RecordAsync(input, "released", cancellation);
}

internal sealed class ChargeCard(OrderDatabase database, IOptionsSnapshot<Limits> limits) : IStepHandler<Order>
{
    public Task ExecuteAsync(Order input, StepContext context, CancellationToken cancellation)
    {
        if (input.Amount > limits.Value.MaxAmount)
        {
            throw new PermanentFailureException("The card was declined.");
        }

        // A payment provider would be given context.Task.IdempotencyKey.
        return database.RecordAsync(input, "charged", cancellation);
    }

    public Task CompensateAsync(Order input, StepContext context, CancellationToken cancellation) =>
        database.RecordAsync(input, "refunded", cancellation);
}

internal sealed class ShipParcel(OrderDatabase database) : IStepHandler<Order>
{
    public Task ExecuteAsync(Order input, StepContext context, CancellationToken cancellation)
    {
        context.SetOutput($"parcel-{input.Id}");
        return database.RecordAsync(input, "shipped", cancellation);
    }
}

internal sealed class SendReceipt(OrderDatabase database) : IStepHandler<Order>
{
    public Task ExecuteAsync(Order input, StepContext context, CancellationToken cancellation) =>
        database.RecordAsync(input, $"receipt for {context.OutputOf<string>("ship")}", cancellation);
}

/// <summary>An instance can die between storing an order and sending it. Each new leader sends such orders.</summary>
internal sealed class ResendOrders(OrderDatabase database, QuorateSender sender) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Parallel.ForEachAsync(
        database.List().Where(stored => stored is { Effects: [], Order.Amount: > 0 }),
        stoppingToken,
        async (stored, cancel) => await sender.SendAsync(Fulfillment.Queue, stored.Order, stored.Order.Id, cancellation: cancel));
}
