using Orders;

var builder = WebApplication.CreateBuilder(args);
var connection = builder.Configuration.GetConnectionString("quorate") ?? "http://localhost:5080";

// One program stands for two releases. The second has a further step, which Receipts=false leaves out of new runs.
var knowsReceipts = builder.Configuration.GetValue("Release", 1) >= 2;
var sendsReceipts = knowsReceipts && builder.Configuration.GetValue("Receipts", true);
var database = new OrderDatabase(builder.Configuration["Database"] ?? "orders.db");

builder.Configuration.AddQuorate(connection, "orders/");
builder.Services.Configure<Limits>(builder.Configuration.GetSection("Limits"));
builder.Services.AddQuorate(connection).AddSingleton(database).AddHealthChecks().AddQuorate();

var parallel = new WorkerOptions { Concurrency = 4 };
builder.Services.AddQueueHandler<PlaceOrder>(Fulfillment.Queue, parallel);
builder.Services.AddWorkflow(Fulfillment.Workflow, sendsReceipts ? Fulfillment.WithReceipt : Fulfillment.Basic);
builder.Services.AddStepHandler<ReserveStock>(Fulfillment.Workflow, "reserve", parallel);
builder.Services.AddStepHandler<ChargeCard>(Fulfillment.Workflow, "charge", parallel);
builder.Services.AddStepHandler<ShipParcel>(Fulfillment.Workflow, "ship", parallel);
if (knowsReceipts)
{
    builder.Services.AddStepHandler<SendReceipt>(Fulfillment.Workflow, "receipt");
}

builder.Services.AddLeaderService<ResendOrders>("orders/resend");

var app = builder.Build();
app.MapHealthChecks("/health");
app.MapGet("/orders", database.List);
app.MapPost("/orders", async (Order order, QuorateSender sender) =>
{
    database.Add(order);
    await sender.SendAsync(Fulfillment.Queue, order, dedupId: order.Id);
    return Results.Accepted();
});
app.Run();
