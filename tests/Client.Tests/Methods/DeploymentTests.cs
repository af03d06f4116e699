using System.Collections.Concurrent;
using System.Text.Json;

namespace Quorate.Client.Tests.Methods;

/// <summary>The procedure of the workflow guide, in which version 2 of an application adds a last step.</summary>
public sealed class DeploymentTests(MethodGateway shared) : MethodTestBase(shared)
{
    private static readonly string[] Old = ["reserve", "ship"];
    private static readonly string[] New = [.. Old, "notify"];

    private readonly ConcurrentQueue<string> _faults = new();
    private int _started;

    [Fact]
    public async Task RollingDeployment_AndItsRollback_UnderLoad_FailNoRun()
    {
        var first = await StartAsync(Old);
        var second = await StartAsync(Old);
        foreach (var version in (string[][])[New, New, Old, Old])
        {
            var before = Volatile.Read(ref _started);
            await Eventually.HoldsAsync(() => Volatile.Read(ref _started) > before + 20);
            await first();
            first = second;
            second = await StartAsync(version);
        }

        await first();
        await second();
        Assert.Equal(2, (await Client.GetWorkflowAsync(Name)).Version);
        await using var last = Work(New, out _);
        await Eventually.HoldsAsync(async () => (await Client.ListRunsAsync(Name, status: RunStatuses.Running)).Items is []);

        Assert.Empty(_faults);
        Assert.Empty((await Client.ListRunsAsync(Name, status: RunStatuses.Failed)).Items);
    }

    [Fact]
    public async Task StepThatNoWorkerHandles_Waits_AndIsNamed()
    {
        await Client.PutWorkflowAsync(Name, DefinitionOf(New));
        await using var worker = Work(Old, out _);
        await Client.StartRunAsync(Name, new("1"));

        await Eventually.HoldsAsync(async () => await Client.GetTaskQueueAsync(Name)
            is { UnattendedSince: not null, UnhandledSteps: { Count: 1 } steps } && steps["notify"] == 1);

        Assert.Equal(0, (await Client.GetRunAsync(Name, "1")).Steps[^1].Attempts);
        Assert.Empty(_faults);
    }

    private static WorkflowDefinition DefinitionOf(string[] steps) =>
        new([.. steps.Select((step, index) => new StepDefinition(step, steps[..index]))]);

    /// <returns>Stops the instance.</returns>
    private async Task<Func<Task>> StartAsync(string[] steps)
    {
        var defined = await Client.PutWorkflowAsync(Name, DefinitionOf(steps));
        var worker = Work(steps, out var stop);
        var orders = OrderAsync(stop.Token);
        return async () =>
        {
            await worker.DisposeAsync();
            await orders;
        };

        async Task OrderAsync(CancellationToken stopping)
        {
            while (!stopping.IsCancellationRequested)
            {
                await Client.StartRunAsync(Name, new() { Version = defined.Version }, cancellation: CancellationToken.None);
                Interlocked.Increment(ref _started);
            }
        }
    }

    private Worker Work(string[] steps, out CancellationTokenSource stop)
    {
        stop = new();
        var options = new WorkerOptions { Steps = steps, Name = $"{Guid.NewGuid()}", Concurrency = 4, FinishOnStop = true };
        return new(Client.WorkAsync(Name, Handle, options, stop.Token), stop);

        Task<JsonElement?> Handle(WorkflowTask task, CancellationToken cancel)
        {
            if (task.Compensates || !steps.Contains(task.Step))
            {
                _faults.Enqueue($"{task.Run} {task.Step}");
            }

            return Task.FromResult<JsonElement?>(null);
        }
    }

    private sealed record Worker(Task Running, CancellationTokenSource Stop) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Stop.CancelAsync();
            await Running;
            Stop.Dispose();
        }
    }
}
