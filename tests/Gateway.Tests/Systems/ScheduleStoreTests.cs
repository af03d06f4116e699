using System.Text.Json;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Name)]
public sealed class ScheduleStoreTests(GuardedFixture gateways)
{
    private const int Day = 24;

    [Fact]
    public async Task NightlyGroup_IsHealthyAtANewGateway_UntilItMissesTwoRuns()
    {
        var midnight = DateTimeOffset.UtcNow.AddHours(-3 * Day);
        var earlier = new SystemTracker();
        for (var hour = 0; hour <= 2 * Day; hour++)
        {
            Judge(earlier, hour, hour / Day * Day);
        }

        await SyncAsync(earlier);
        var restarted = new SystemTracker();
        Assert.Equal(SystemStates.Stopped, Judge(restarted, 60, 2 * Day));
        await Eventually.HoldsAsync(async () =>
        {
            await SyncAsync(restarted);
            return Judge(restarted, 61, 2 * Day) == SystemStates.Ok;
        });

        Assert.Equal(SystemStates.CatchingUp, Judge(restarted, 4 * Day, 2 * Day));
        Assert.Equal(SystemStates.Stopped, Judge(restarted, 5 * Day, 2 * Day));

        string Judge(SystemTracker judge, int hour, int committed)
        {
            var position = new PartitionObservation(0, committed, hour + 1, midnight.AddHours(committed));
            var row = new ReaderObservation("nightly", "group", "t", "records", 0, [position]);
            return judge.RowOf(row, midnight.AddHours(hour)).State;
        }
    }

    [Theory]
    [InlineData("first", SystemStates.Ok)]
    [InlineData(null, SystemStates.Ok)]
    [InlineData("second", SystemStates.Stopped)]
    public void Schedule_AppliesUnlessTheServerIsAnother(string? server, string state)
    {
        var edited = Trained();
        var restarted = Restarted(Stored([], edited, 2 * Day));

        Assert.Equal(state, Poll(edited, 60, server));
        Assert.Equal(state, Poll(restarted, 60, server));
    }

    [Fact]
    public void Schedule_OutlastsARestartBeforeEachRun()
    {
        var stored = Stored([], Trained(), 2 * Day);
        for (var run = 3 * Day; run < 10 * Day; run += Day)
        {
            var judge = Restarted(stored);
            for (var hour = run - 2; hour < run + 20; hour++)
            {
                Assert.Equal(SystemStates.Ok, Poll(judge, hour));
                stored = Stored(stored, judge, hour);
            }
        }
    }

    [Fact]
    public void Schedule_OutlastsAnIncompleteReading()
    {
        var judge = Trained();
        var partial = new Reading(At(2 * Day).AddMinutes(1));
        partial.GapIf(true, "SCAN", "The first scan has not finished.");

        judge.Assess(partial);

        Assert.Equal(SystemStates.Ok, Poll(judge, 60));
    }

    [Fact]
    public void Schedules_AreBounded()
    {
        var server = ServerIdentity.Of([.. Enumerable.Range(0, 100).Select(id => $"{id}")]);
        var longest = new Schedule(TimeSpan.FromDays(1000).Add(new(1)), At(0).AddTicks(1)) { Server = server };
        var all = Enumerable.Range(0, 2000).ToDictionary(reader => $"{reader:x16}", _ => longest);

        var json = JsonSerializer.SerializeToUtf8Bytes(ScheduleStore.Merge(all, [], At(0)), ContractJson.Options);

        Assert.InRange(json.Length, 50 << 10, 84 << 10);
    }

    private static DateTimeOffset At(int hour) => DateTimeOffset.UnixEpoch.AddHours(hour);

    /// <summary>Polls a group that commits at each midnight.</summary>
    private static string Poll(SystemTracker judge, int hour, string? server = "first")
    {
        var committed = hour / Day * Day;
        var reading = new Reading(At(hour));
        reading.ServerIds.AddRange(new[] { server }.OfType<string>());
        var position = new PartitionObservation(0, committed, hour + 1, At(committed));
        reading.Readers.Add(new ReaderObservation("nightly", "group", "t", "records", 0, [position]));
        return judge.Assess(reading).Readers[0].State;
    }

    private static SystemTracker Trained()
    {
        var judge = new SystemTracker();
        for (var hour = 0; hour <= 2 * Day; hour++)
        {
            Poll(judge, hour);
        }

        return judge;
    }

    private static SystemTracker Restarted(Dictionary<string, Schedule> stored) =>
        new() { Stored = reader => ScheduleStore.Find(stored, "events", reader) };

    private static Dictionary<string, Schedule> Stored(Dictionary<string, Schedule> stored, SystemTracker judge, int hour) =>
        ScheduleStore.Merge(stored, new() { ["events"] = judge }, At(hour));

    private Task SyncAsync(SystemTracker judge)
    {
        var store = new ScheduleStore(gateways.Plain.Cluster, TimeProvider.System);
        store.Connect("events", judge);
        return store.SyncAsync(new() { ["events"] = judge }, default);
    }
}
