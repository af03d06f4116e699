using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Name)]
public sealed class UndoneResetTests(GuardedFixture gateways)
{
    [Fact]
    public async Task ResetThatASlowPollReportsAfterItsUndo_IsNoProgressOfAStoppedGroup()
    {
        await using var kafka = TestKafka.Start();
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}");
        var history = gateways.Plain.Service<SystemSet>().OffsetHistoryOf(system.Watch.View);
        var judge = new SystemTracker();
        var reset = new OffsetChange(At(301), null, new() { [0] = "0" }, new() { [0] = "100" });
        var undo = new OffsetChange(At(302), null, reset.After, reset.Before);
        StateAt(second: 0, commit: 0);
        Assert.Equal(SystemStates.Stopped, StateAt(second: 300, commit: 0));

        await history.ApplyAsync("billing", new() { ["orders"] = reset }, () => Task.CompletedTask);
        await history.UndoAsync("billing", "orders", reset, undo, () => Task.CompletedTask);

        Assert.Equal(SystemStates.Stopped, StateAt(second: 305, commit: 100));
        Assert.Equal(SystemStates.Stopped, StateAt(second: 310, commit: 0));

        string StateAt(int second, long commit)
        {
            var position = new PartitionObservation(0, commit, 100 + second, Cursor: $"{commit}");
            var group = new ReaderObservation("billing", "group", "orders", "records", 0, [position]);
            return judge.Assess(Polls.ReadingOf(At(second), group), history).Readers[0].State;
        }
    }

    private static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);
}
