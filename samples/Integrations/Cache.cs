using Microsoft.Extensions.Caching.Hybrid;

namespace Integrations;

/// <summary>One replica changes a price, and the other drops the old one from its memory.</summary>
internal static class Cache
{
    public static async Task RunAsync(string connection)
    {
        await using ServiceProvider a = Replica(), b = Replica();
        await a.GetRequiredService<HybridCache>().SetAsync("price", "10");
        Console.WriteLine($"b reads {await ReadAsync()}");

        await a.GetRequiredService<HybridCache>().SetAsync("price", "12");
        while (await ReadAsync() == "10")
        {
            // The event is on its way.
            await Task.Delay(10);
        }

        Console.WriteLine($"b reads {await ReadAsync()}");

        ServiceProvider Replica() => new ServiceCollection().AddQuorate(connection).AddQuorateHybridCache("shop/").Services.BuildServiceProvider();
        ValueTask<string> ReadAsync() => b.GetRequiredService<HybridCache>().GetOrCreateAsync("price", _ => ValueTask.FromResult("unknown"));
    }
}
