using Microsoft.AspNetCore.DataProtection;

namespace Integrations;

/// <summary>What one replica protects, such as a cookie, the other can read.</summary>
internal static class DataProtection
{
    public static async Task RunAsync(string connection)
    {
        await using ServiceProvider a = Replica(), b = Replica();
        var cookie = a.GetDataProtector("cookies").Protect("cart 7");
        Console.WriteLine($"b reads {b.GetDataProtector("cookies").Unprotect(cookie)}");

        ServiceProvider Replica() => new ServiceCollection().AddQuorate(connection)
            .AddDataProtection().SetApplicationName("shop").PersistKeysToQuorate("data-protection/shop/")
            .Services.BuildServiceProvider();
    }
}
