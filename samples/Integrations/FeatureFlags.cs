using System.Text.Json;
using Microsoft.Extensions.Options;

namespace Integrations;

/// <summary>A flag is a key. The application reads it as options, and hears of a change without a restart.</summary>
internal static class FeatureFlags
{
    public static async Task RunAsync(string connection)
    {
        await SwitchAsync(connection, on: false);

        var builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddQuorate(connection, "shop/");
        builder.Services.Configure<Features>(builder.Configuration.GetSection("Features"));
        using var host = builder.Build();

        var features = host.Services.GetRequiredService<IOptionsMonitor<Features>>();
        Console.WriteLine($"new checkout: {features.CurrentValue.NewCheckout}");

        var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var listening = features.OnChange(_ => changed.TrySetResult());
        await SwitchAsync(connection, on: true);
        await changed.Task;
        Console.WriteLine($"new checkout: {features.CurrentValue.NewCheckout}");
    }

    /// <summary>What an operator does in the console or on the command line.</summary>
    private static async Task SwitchAsync(string connection, bool on)
    {
        await using var services = new ServiceCollection().AddQuorate(connection).BuildServiceProvider();
        await services.GetRequiredService<QuorateClient>().PutKeyAsync("shop/Features/NewCheckout", JsonDocument.Parse(on ? "true" : "false").RootElement);
    }

    internal sealed class Features
    {
        public bool NewCheckout { get; set; }
    }
}
