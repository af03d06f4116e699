using Quorate.Client;

var quorate = new QuorateClient(new HttpClient { BaseAddress = new(args[0]) }, Environment.GetEnvironmentVariable("QUORATE_TOKEN"));
await using var held = await quorate.Locks.AcquireAsync("nightly-report", new() { Wait = TimeSpan.FromMinutes(1) });
Console.WriteLine($"Only I am here, with token {held.Fence.Token}.");
