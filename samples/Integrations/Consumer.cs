using System.Text.Json;

namespace Integrations;

/// <summary>A handler that throws gets its message again; one that returns has acked it.</summary>
internal static class Consumer
{
    public static async Task RunAsync(string connection)
    {
        await using var services = new ServiceCollection().AddQuorate(connection).BuildServiceProvider();
        var quorate = services.GetRequiredService<QuorateClient>();
        await quorate.PutQueueAsync("welcome-mails", new());
        await quorate.EnqueueAsync("welcome-mails", [new(JsonDocument.Parse("7").RootElement)]);

        using var stop = new CancellationTokenSource();
        await quorate.ConsumeAsync("welcome-mails", stop: stop.Token, handler: (message, _) =>
        {
            Console.WriteLine($"mail {message.Body}, delivery {message.Deliveries}");
            return message.Deliveries == 1 ? throw new IOException("The mail server is away.") : stop.CancelAsync();
        });
    }
}
