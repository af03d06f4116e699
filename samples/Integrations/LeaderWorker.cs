namespace Integrations;

/// <summary>Two replicas have the same worker. It runs in one, and moves to the other when that one stops.</summary>
internal static class LeaderWorker
{
    public static async Task RunAsync(string connection)
    {
        var (a, b) = (new Replica("a"), new Replica("b"));
        using var first = await StartAsync(a);
        await a.Works.Task.WaitAsync(TimeSpan.FromSeconds(30));
        using var second = await StartAsync(b);
        await first.StopAsync();
        await b.Works.Task;
        await second.StopAsync();

        Task<IHost> StartAsync(Replica replica) => new HostBuilder()
            .ConfigureServices(services => services.AddSingleton(replica).AddQuorate(connection).AddLeaderService<Billing>("billing"))
            .StartAsync();
    }

    /// <summary>An ordinary background service: it knows nothing of leaders.</summary>
    private sealed class Billing(Replica replica) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Console.WriteLine($"{replica.Name} works");
            replica.Works.TrySetResult();
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Console.WriteLine($"{replica.Name} stops");
        }
    }

    private sealed record Replica(string Name)
    {
        public TaskCompletionSource Works { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
