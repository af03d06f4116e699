using Quorate.Gateway.Tests.Hosting;
using Quorate.Gateway.Tests.Timeline;

namespace Quorate.Gateway.Tests.Processes;

[Collection(Alone.Name)]
[Trait("Category", "Slow")]
public sealed class TimelineRestartTests
{
    [LinuxFact(Needs.Shell)]
    public async Task Timeline_OfAKilledGateway_IsThereAgain_EachEntryOnce()
    {
        var gateway = await AllInOneProcess.StartAsync();
        var file = Path.Combine(gateway.DataDirectory, "timeline.jsonl");
        using (var api = new ApiClient(gateway.Address, waitsForQuorum: true))
        {
            await TimelineTests.TakeByForceAsync(api, "orders", "worker-1");
            await TimelineTests.TakeByForceAsync(api, "orders", "worker-2");
            await Eventually.HoldsAsync(() => File.Exists(file) && File.ReadAllText(file).Contains("worker-2", StringComparison.Ordinal));
        }

        // Twice: the log may tell of them again each time.
        for (var restart = 0; restart < 2; restart++)
        {
            gateway = await gateway.RestartAsync();
        }

        await using (gateway)
        {
            using var api = new ApiClient(gateway.Address);
            Assert.Equal(["worker-2", "worker-1"], await PeopleAsync(api));
        }
    }

    private static async Task<List<string?>> PeopleAsync(ApiClient api) =>
        [.. (await api.GetAsync($"{Routes.Timeline}?kind=lock")).Ok()["items"].EnumerateArray().Select(entry => entry.GetProperty("who").GetString())];
}
