using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Quorate.Server.Platform.Hosting;

internal static class MonitoringServices
{
    /// <summary>
    /// Hosts a loop that only observes. If it fails, <see cref="MonitoringFaults"/> reports that, and the loop starts again.
    /// </summary>
    public static IServiceCollection AddMonitoringService<TLoop>(this IServiceCollection services)
        where TLoop : BackgroundService
    {
        services.TryAddSingleton<TLoop>();
        return services.AddHostedService<MonitoringService<TLoop>>();
    }
}

/// <summary>Restarts a loop after a failure. The loop must be able to start more than once.</summary>
internal sealed class MonitoringService<TLoop>(TLoop loop, MonitoringFaults faults, TimeProvider time) : BackgroundService
    where TLoop : BackgroundService
{
    private readonly TimeSpan _pause = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!await faults.GuardAsync(typeof(TLoop).Name, RunAsync, stoppingToken))
        {
            await Task.Delay(_pause, time, stoppingToken);
        }
    }

    /// <summary>The loop links its own token to the one with which it is started.</summary>
    private async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await loop.StartAsync(stop);
            await loop.ExecuteTask!;
        }
        finally
        {
            await loop.StopAsync(CancellationToken.None);
        }
    }
}
