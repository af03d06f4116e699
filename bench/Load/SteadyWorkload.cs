using System.Text.Json;
using Quorate.Bench.Peers;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench.Load;

/// <summary>A light, constant stream of writes to keys, locks and queues, which keeps the console's overview changing.</summary>
internal sealed class SteadyWorkload : IAsyncDisposable
{
    public const int WritesPerSecond = 6 * StepsPerSecond;

    private const int StepsPerSecond = 5;
    private const int Keys = 1000;
    private const int Locks = 20;
    private const int Queues = 7;

    private static readonly JsonElement Value = JsonSerializer.SerializeToElement(Workload.Value);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    private SteadyWorkload(QuorateClient client, long[] fences) => _running = RunAsync(client, fences, _stop.Token);

    public static async Task<SteadyWorkload> StartAsync(GatewayProcess gateway, CancellationToken cancel)
    {
        var client = new QuorateClient(gateway.Http, gateway.Token);
        await Parallel.ForAsync(0, Keys, new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = cancel }, async (i, stop) =>
            await gateway.PutAsync($"key-{i}", stop));
        for (var i = 0; i < Queues; i++)
        {
            await gateway.CreateQueueAsync($"queue-{i}", cancel);
        }

        var fences = new long[Locks];
        for (var i = 0; i < Locks; i++)
        {
            fences[i] = await AcquireAsync(client, i, cancel);
        }

        return new SteadyWorkload(client, fences);
    }

    /// <exception cref="BenchException">A request has failed.</exception>
    public void EnsureRuns()
    {
        if (_running.IsCompleted)
        {
            throw new BenchException($"the workload has stopped: {_running.Exception?.GetBaseException().Message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private static async Task<long> AcquireAsync(QuorateClient client, int number, CancellationToken cancel) =>
        (await client.AcquireLockAsync($"lock-{number}", new AcquireLockRequest("worker", TtlMs: 600_000), cancel)).FencingToken;

    private static async Task RunAsync(QuorateClient client, long[] fences, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / StepsPerSecond));
        for (var step = 0; await timer.WaitForNextTickAsync(stop); step++)
        {
            await client.PutKeyAsync($"key-{step % Keys}", Value, cancellation: stop);
            await client.ReleaseLockAsync($"lock-{step % Locks}", new ReleaseLockRequest("worker", fences[step % Locks]), stop);
            fences[step % Locks] = await AcquireAsync(client, step % Locks, stop);

            // Each queue gains one message in each of its steps, so that its depth changes.
            var queue = $"queue-{step % Queues}";
            await client.EnqueueAsync(queue, [new NewQueueMessage(Value), new NewQueueMessage(Value)], cancellation: stop);
            var taken = await client.DequeueAsync(queue, new DequeueRequest(Max: 1), stop);
            await client.AckAsync(queue, [taken.Messages[0].Receipt], stop);
        }
    }
}
