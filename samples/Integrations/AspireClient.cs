using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Integrations;

/// <summary>A service of samples/AppHost, which hands it <c>ConnectionStrings:quorate</c>.</summary>
internal static class AspireClient
{
    public static async Task RunAsync()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.AddQuorateClient("quorate");
        using var host = builder.Build();

        await using var held = await host.Services.GetRequiredService<QuorateClient>().Locks.AcquireAsync("migration");
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Console.WriteLine($"holds {held.Name}, {health.Entries["quorate"].Status}");
    }
}
