using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Client.Coordination;
using Quorate.Contracts;

// Where the state is kept is a matter of these settings, and of nothing below.
var settings = new ConfigurationBuilder().AddEnvironmentVariables().AddCommandLine(args).Build();
await using var services = new ServiceCollection().AddQuorate(settings).BuildServiceProvider();
var quorate = services.GetRequiredService<QuorateClient>();
var order = settings["order"] ?? "order-1";

// One instance at a time looks after an order.
await using var guard = await services.GetRequiredService<IDistributedLock>().AcquireAsync($"orders/{order}", TimeSpan.FromSeconds(10));
Console.WriteLine($"{order} is mine");

await quorate.PutWorkflowAsync("orders", new WorkflowDefinition(
[
    new("reserve", Compensation: "orders"),
    new("charge", After: ["reserve"], MaxAttempts: 5),
    new("pack", After: ["reserve"]),
    new("ship", After: ["charge", "pack"]),
]));

// Starting the same run again has no effect: after a crash, the run resumes.
await quorate.StartRunAsync("orders", new StartRunRequest(order, JsonElement.Parse("""{"amount":120}""")));

using var stop = new CancellationTokenSource();
var worker = quorate.WorkAsync("orders", HandleAsync, stop: stop.Token);
var run = await services.GetRequiredService<IStateSynchronizer>().WatchWorkflowAsync("orders", order).LastAsync();
await stop.CancelAsync();
await worker;

var topology = await services.GetRequiredService<INodeManager>().GetTopologyAsync();
Console.WriteLine($"{order} is {run.Status}; orders: {(await quorate.ListRunsAsync("orders")).Total}, nodes: {topology.Cluster.Nodes.Count}");

static Task<JsonElement?> HandleAsync(WorkflowTask task, CancellationToken cancellation)
{
    // A payment provider would be given task.IdempotencyKey, a database task.FencingToken.
    Console.WriteLine($"{(task.Compensates ? "undo" : "do")} {task.Step} for {task.Run}");
    return Task.FromResult<JsonElement?>(null);
}
