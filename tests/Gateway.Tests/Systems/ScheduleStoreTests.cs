using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Name)]
public sealed class ScheduleStoreTests(GuardedFixture gateways)
{
    private const int Day = 24;

    [Fact]
    public async Task NightlyGroup_IsHealthyAtANewGateway_UntilItMissesTwoRuns()
    {
        var midnight = DateTimeOffset.UtcNow.AddHours(-3 * Day);
        var earlier = new LagJudge();
        for (var hour = 0; hour <= 2 * Day; hour++)
        {
            Judge(earlier, hour, hour / Day * Day);
        }

        await SyncAsync(earlier);
        var restarted = new LagJudge();
        Assert.Equal(SystemStates.Stopped, Judge(restarted, 60, 2 * Day));
        await Eventually.HoldsAsync(async () =>
        {
            await SyncAsync(restarted);
            return Judge(restarted, 61, 2 * Day) == SystemStates.Ok;
        });

        Assert.Equal(SystemStates.Slow, Judge(restarted, 4 * Day, 2 * Day));
        Assert.Equal(SystemStates.Stopped, Judge(restarted, 5 * Day, 2 * Day));

        string Judge(LagJudge judge, int hour, int committed)
        {
            var position = new SystemPosition(0, committed, hour + 1, midnight.AddHours(committed));
            var row = new SystemLag("nightly", "group", SystemStates.Ok, "t", "records", 0, [position]);
            return judge.Judge([row], midnight.AddHours(hour))[0].State;
        }
    }

    private Task SyncAsync(LagJudge judge) =>
        new ScheduleStore(gateways.Plain.Cluster, TimeProvider.System).SyncAsync(new() { ["events"] = judge }, default);
}
