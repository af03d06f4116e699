using Medallion.Threading;

namespace Integrations;

/// <summary>Code that is written against DistributedLock.Core changes its registration and nothing else.</summary>
internal static class Locks
{
    public static async Task RunAsync(string connection)
    {
        await using var services = new ServiceCollection().AddQuorate(connection).AddQuorateLocks().BuildServiceProvider();
        var locks = services.GetRequiredService<IDistributedLockProvider>();

        await using (await locks.AcquireLockAsync("invoice-7", TimeSpan.FromSeconds(10)))
        {
            await TryAsync("while held");
        }

        await TryAsync("afterwards");

        async Task TryAsync(string when)
        {
            await using var held = await locks.TryAcquireLockAsync("invoice-7");
            Console.WriteLine($"{when}: {(held is null ? "refused" : "granted")}");
        }
    }
}
