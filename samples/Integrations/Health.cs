using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Integrations;

/// <summary>The first of two gateways is dead. The client moves on, so the application is healthy.</summary>
internal static class Health
{
    public static async Task RunAsync(string connection)
    {
        await using var services = new ServiceCollection().AddLogging()
            .AddQuorate($"http://127.0.0.1:1,{connection}", options => options.RetryFor = TimeSpan.FromSeconds(4))
            .AddHealthChecks().AddQuorate()
            .Services.BuildServiceProvider();

        Console.WriteLine((await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
    }
}
