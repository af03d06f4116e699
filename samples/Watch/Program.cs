using System.Text.Json;
using Quorate.Client;
using Quorate.Contracts;

var gateway = new Uri(args[0]);
var feed = new LiveFeed(new LiveFeedOptions
{
    GatewayUrl = () => gateway,
    AccessToken = () => Environment.GetEnvironmentVariable("QUORATE_TOKEN"),
});

await foreach (var message in feed.Subscribe(["kv:orders/"]))
{
    if (message.Kind == LiveKinds.Missed)
    {
        Console.WriteLine("Some changes were missed. A snapshot follows.");
        continue;
    }

    // A snapshot has only Items, and a delta has only Changes.
    var payload = message.Payload.Deserialize<KvWatchPayload>(ContractJson.Options)!;
    foreach (var item in payload.Items)
    {
        Console.WriteLine($"exists {item.Key} {item.Value}");
    }

    foreach (var change in payload.Changes)
    {
        Console.WriteLine($"{change.Change} {change.Key} {change.Item?.Value}");
    }
}
