using Integrations;

var samples = new Dictionary<string, Func<string, Task>>
{
    ["leader-worker"] = LeaderWorker.RunAsync,
    ["locks"] = Locks.RunAsync,
    ["consumer"] = Consumer.RunAsync,
    ["cache"] = Cache.RunAsync,
    ["feature-flags"] = FeatureFlags.RunAsync,
    ["rate-limit"] = RateLimit.RunAsync,
    ["data-protection"] = DataProtection.RunAsync,
    ["health"] = Health.RunAsync,
    ["telemetry"] = Telemetry.RunAsync,
    ["in-memory"] = _ => InMemory.RunAsync(),
    ["aspire"] = _ => AspireClient.RunAsync(),
};
if (args is not [var name] || !samples.TryGetValue(name, out var run))
{
    Console.Error.WriteLine($"Name a sample: {string.Join(", ", samples.Keys)}. QUORATE_URL and QUORATE_TOKEN say where it runs.");
    return 2;
}

try
{
    await run($"{Environment.GetEnvironmentVariable("QUORATE_URL") ?? "http://localhost:5080"};token={Environment.GetEnvironmentVariable("QUORATE_TOKEN")}");
    return 0;
}
catch (Exception error) when (error is QuorateException or HttpRequestException or TimeoutException)
{
    Console.Error.WriteLine($"{error.Message}\nCheck QUORATE_URL and QUORATE_TOKEN.");
    return 1;
}
