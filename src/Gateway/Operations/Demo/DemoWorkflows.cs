using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>Order fulfilment as a saga. Some payments need a retry, and some shipments fail, which refunds the payment and releases the stock.</summary>
internal sealed class DemoWorkflows(Func<Command, CancellationToken, Task<CommandResult>> execute)
{
    private const string Name = "demo/fulfil-order";
    private const string Stock = "demo/stock";
    private const string Payments = "demo/payments";
    private const string Shipping = "demo/shipping";
    private const long KeepMs = 10 * 60_000;

    public static readonly IReadOnlyList<string> Queues = [Stock, Payments, Shipping];

    private static readonly Workflow Definition = new(
        Name,
        [
            Step("reserve", [], Stock, compensation: Stock),
            Step("charge", [], Payments, compensation: Payments),
            new("cancellation-period", StepKind.Timer, [0, 1], "", null, 1, DelayMs: 8_000, null, [], 0),
            Step("ship", [2], Shipping, compensation: null),
        ],
        TimeoutMs: null,
        KeepMs,
        Version: 0);

    public async Task Start(CancellationToken cancel)
    {
        var order = Random.Shared.Next(100_000, 999_999);
        var input = JsonSerializer.SerializeToUtf8Bytes(new { order, amount = Random.Shared.Next(5, 200) });
        var start = new RunStart(Name, string.Create(CultureInfo.InvariantCulture, $"order-{order}"), input, []);
        if (await execute(start, cancel) is WorkflowResult.NotFound)
        {
            await execute(new WorkflowDefine(Definition), cancel);
            await execute(start, cancel);
        }
    }

    public async Task Work(string queue, CancellationToken cancel)
    {
        if (await execute(new TaskTake(queue, $"{queue}-worker", LeaseMs: 20_000, WaitMs: 5_000), cancel) is not WorkflowResult.Taken task)
        {
            return;
        }

        await Task.Delay(TimeSpan.FromMilliseconds(Random.Shared.Next(200, 1200)), cancel);
        Command report = (queue, task.Compensates, Random.Shared.Next(12)) switch
        {
            (Payments, false, < 2) => new TaskFail(queue, task.Token, "The payment provider timed out.", Retry: true, HadEffect: false),
            (Shipping, false, 0) => new TaskFail(queue, task.Token, "The carrier rejected the address.", Retry: false, HadEffect: false),
            _ => new TaskComplete(queue, task.Token, JsonSerializer.SerializeToUtf8Bytes(new { reference = task.Token })),
        };
        await execute(report, cancel);
    }

    private static WorkflowStep Step(string name, int[] after, string queue, string? compensation) =>
        new(name, StepKind.Task, after, queue, compensation, MaxAttempts: 3, DelayMs: 1_000, TimeoutMs: null, Voters: [], Quorum: 0);
}
