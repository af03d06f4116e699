using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Quorate.Extensions;

/// <summary>Runs a hosted service that knows nothing of leaders. Each term gets a new instance, since few can be started twice.</summary>
internal sealed class LeaderOnly<TService>(IServiceProvider services, string name, TimeSpan? ttl)
    : LeaderService(services.GetRequiredService<QuorateClient>(), name, services.GetRequiredService<ILogger<TService>>(), ttl)
    where TService : IHostedService
{
    protected override async Task LeadAsync(LockHandle term, CancellationToken stop)
    {
        await using var scope = services.CreateAsyncScope();
        var service = scope.ServiceProvider.GetRequiredKeyedService<TService>(nameof(Quorate));
        await service.StartAsync(stop);
        try
        {
            await ((service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask).WaitAsync(stop);
            await Task.Delay(Timeout.Infinite, stop);
        }
        finally
        {
            await service.StopAsync(CancellationToken.None);
        }
    }
}
