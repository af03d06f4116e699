namespace Integrations;

/// <summary>A test replaces the application's cluster by one in memory.</summary>
internal static class InMemory
{
    public static async Task RunAsync()
    {
        var application = new ServiceCollection().AddQuorate("https://quorate.example:5080");
        await using var services = application.AddQuorateInMemory().BuildServiceProvider();

        var locks = services.GetRequiredService<QuorateClient>().Locks;
        await using var first = await locks.AcquireAsync("report");
        await using var second = await locks.TryAcquireAsync("report");
        Console.WriteLine($"second: {(second is null ? "refused" : "granted")}");
    }
}
