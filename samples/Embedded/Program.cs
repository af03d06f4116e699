using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;

// Without settings, one node runs in this process and stores its log in ./data.
var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
await using var services = new ServiceCollection().AddQuorate(settings).BuildServiceProvider();
var quorate = services.GetRequiredService<QuorateClient>();

await using var held = await quorate.Locks.AcquireAsync("nightly-report");
var cluster = await quorate.GetClusterAsync();
Console.WriteLine($"Fencing token: {held.Fence.Token}, nodes: {cluster.Nodes.Count}");
