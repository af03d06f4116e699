using System.Reflection;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;

namespace Quorate.Gateway.Tests.Systems;

public sealed class ReaderAssessorTests
{
    /// <summary>A reader that is watched for ten minutes; paces are records a second.</summary>
    [Theory]
    [InlineData(0, 0, 0, 0, SystemStates.Ok, 0, null)]
    [InlineData(20, 10, 10, 1, SystemStates.Ok, 2, null)]
    [InlineData(20, 10, 10, 0, SystemStates.Ok, 2, null)]
    [InlineData(0, 10, 0, 0, SystemStates.Stopped, 600, null)]
    [InlineData(0, 10, 0, 2, SystemStates.Stalled, 600, null)]
    [InlineData(0, 10, 4, 2, SystemStates.Slow, 360, null)]
    [InlineData(9000, 10, 20, 2, SystemStates.CatchingUp, 300, 300.0)]
    public void ByPaces_SaysVerdictAndSeconds(long backlog, long written, long read, int members, string state, double seconds, double? caughtUp)
    {
        var last = Watch(members, second => [new(0, read * second, backlog + (written * second))]);

        Assert.Equal((state, seconds, caughtUp, false), (last.State, Math.Round(last.BehindSeconds), last.CaughtUpInSeconds, last.IsAtLeast));
    }

    [Fact]
    public void OnePartitionStuckSinceBefore_IsStalled_ForAtLeastAsLongAsItWasSeen() =>
        Assert.True(Watch(1, second => [new(0, second, second), new(1, 5, 9)]) is { State: SystemStates.Stalled, IsAtLeast: true, BehindSeconds: 600 });

    [Fact]
    public void ABacklogWhoseTimestampIsRarelyRead_KeepsItsAge()
    {
        var rows = History(1, second =>
        {
            DateTimeOffset? written = second % 60 == 0 ? DateTimeOffset.UnixEpoch.AddSeconds(second - 10_000) : null;
            return [new(0, second, 10_000 + second, written)];
        });

        Assert.All(rows, row => Assert.Equal((10_000, false), (row.BehindSeconds, row.IsAtLeast)));
    }

    [Fact]
    public void OnePartitionWithoutATimestamp_MakesTheAgeABound()
    {
        var row = Watch(1, _ => [new(0, 0, 9, DateTimeOffset.UnixEpoch.AddSeconds(-100)), new(1, 0, 9)]);

        Assert.Equal((700, true), (row.BehindSeconds, row.IsAtLeast));
    }

    [Fact]
    public void ABacklogThatAwaitsItsProbe_HasAnUnknownAge()
    {
        var row = History(1, _ => [new(0, 1, 5000) { Caveat = SystemCaveats.MayBeMarker }])[0];

        Assert.Equal((SystemStates.Unknown, true), (row.State, row.IsAtLeast));
    }

    [Fact]
    public void AnOffsetThatMayBeAMarker_IsNoStall_AndHidesNone()
    {
        var marker = new PartitionObservation(0, 1, 2) { Caveat = SystemCaveats.MayBeMarker };

        Assert.Equal(SystemStates.Unknown, Watch(1, _ => [marker]).State);
        Assert.Equal(SystemStates.Ok, Watch(1, second => [marker with { Position = second, End = second + 1 }]).State);
        Assert.Equal(SystemStates.Ok, Watch(0, second => [marker with { Position = second, End = second + 1 }]).State);
        Assert.Equal(SystemStates.Stalled, Watch(1, _ => [marker, new(1, 5, 9)]).State);
    }

    [Fact]
    public void TheFirstRecordOfAQuietTopic_IsNoAlarm() =>
        Assert.Equal(SystemStates.Ok, Watch(1, second => [new(0, 0, second / 595)]).State);

    [Fact]
    public void AReaderPushedAlongByTrimming_HasStopped() =>
        Assert.Equal(SystemStates.Stopped, Watch(0, second => [new(0, second, second + 100, Cursor: "0")]).State);

    [Fact]
    public void ARowThatWaitsForItsTurn_KeepsItsVerdict()
    {
        var (judge, row) = (new SystemTracker(), new ReaderObservation("g", "group", "t", "records", 1, [new(0, 1, 2)]));

        Assert.Equal(judge.Assess(row, DateTimeOffset.UnixEpoch), judge.Assess(row, DateTimeOffset.UnixEpoch.AddMinutes(5)));
    }

    [Fact]
    public void ARowThatCouldNotBeReadAgain_IsUnknownInsteadOfStalled()
    {
        var (judge, row) = (new SystemTracker(), new ReaderObservation("g", "group", "t", "records", 1, [new(0, 1, 2)]));
        var before = judge.RowOf(row, DateTimeOffset.UnixEpoch);

        var after = judge.RowOf(row.AsUnread(), DateTimeOffset.UnixEpoch.AddMinutes(5));

        Assert.Equal((SystemStates.Unknown, before.State), (after.State, after.LastState));
    }

    /// <summary>Two records a second are read at once, and their timestamps can be days old.</summary>
    [Theory]
    [InlineData(1, 60, 0)]
    [InlineData(0, 120, 0)]
    [InlineData(1, 5, 3)]
    public void APeriodicCommitter_IsOk_AfterItsFirstCommit(int members, int interval, int daysOld)
    {
        var rows = History(members, second =>
        {
            var commit = second / interval * interval;
            return [new(0, 2 * commit, (2 * second) + 1, DateTimeOffset.UnixEpoch.AddSeconds(commit).AddDays(-daysOld))];
        });

        Assert.All(rows.Skip(1 + (interval / 5)),
            row => Assert.True(row.State == SystemStates.Ok && row.BehindSeconds <= interval + 5, $"{row}"));
    }

    [Theory]
    [InlineData(0, "5-0, 2 pending", SystemStates.Stopped)]
    [InlineData(1, "5-0, 2 pending", SystemStates.Stalled)]
    [InlineData(0, "9-0, 3 pending", SystemStates.Stopped)]
    [InlineData(1, "9-0, 3 pending", SystemStates.CatchingUp)]
    public void AStuckStreamGroup_RecoversOnlyWhenAConsumerReads(int members, string cursor, string state)
    {
        var judge = new SystemTracker();
        var row =
            new ReaderObservation("g", "group", "t", "records", 0, [new(0, 2, 60, Cursor: "5-0, 3 pending")]) { Pending = 3 };
        judge.RowOf(row, DateTimeOffset.UnixEpoch);
        judge.RowOf(row with { }, DateTimeOffset.UnixEpoch.AddSeconds(300));

        var after = judge.RowOf(
            row with { Members = members, Parts = [new(0, 3, 60, Cursor: cursor)] }, DateTimeOffset.UnixEpoch.AddSeconds(340));

        Assert.Equal(state, after.State);
    }

    /// <summary>The consumer works for 20 seconds, and then pauses. The first poll finds it idle.</summary>
    [Theory]
    [InlineData(120)]
    [InlineData(280)]
    public void AStreamGroupThatWorksInBursts_IsNeverStuck(int interval)
    {
        var judge = new SystemTracker();
        for (var second = 100; second < 1500; second += 5)
        {
            var readAt = Math.Min(second, (second / interval * interval) + 20);
            var position = new PartitionObservation(0, readAt, second + 1, At(readAt), $"{readAt}-0, 0 pending");
            var members = second - readAt < 60 ? 1 : 0;
            var row = new ReaderObservation("g", "group", "t", "records", members, [position])
            {
                Pending = 0,
                ConsumerCount = 1,
                Consumers = [new("worker", 0, At(readAt))],
            };

            Assert.False(judge.Assess(row, At(second)).IsStuck);
        }

        static DateTimeOffset At(int second) => DateTimeOffset.UnixEpoch.AddSeconds(second);
    }

    [Fact]
    public void AGroupWithUnknownMembers_AndOldRecords_HasStopped_UnlessItCommits()
    {
        var old = DateTimeOffset.UnixEpoch.AddDays(-1);

        var abandoned = History(null, _ => [new(0, 5, 9, old, "5")], seconds: 300);
        var working = History(null, second => [new(0, second / 30, 1000, old, $"{second / 30}")]);

        Assert.Same(abandoned[^1], Assert.Single(abandoned, row => row.State == SystemStates.Stopped));
        Assert.DoesNotContain(working, row => row.State is SystemStates.Stopped or SystemStates.Stalled);
    }

    [Fact]
    public void ABacklogWithACappedCount_HasNoTrend_AndIsNotCalledSlow()
    {
        var old = DateTimeOffset.UnixEpoch.AddHours(-1);

        var rows = History(1, second => [new(0, 99_000, 100_000, old, $"{second}-0, 0 pending") { IsCountCapped = true }]);

        Assert.All(rows, row => Assert.Equal((SystemStates.CatchingUp, null), (row.State, row.Trend?.GrowthPerSecond)));
    }

    [Fact]
    public void Assessment_ChangesNeitherItsMemoryNorItsResult()
    {
        var memory = SystemMemory.Empty;
        for (var second = 0; second < 300; second += 5)
        {
            PartitionObservation[] parts = [new(0, Math.Min(second, 100), second), new(1, second / 2, second)];
            var reading = Polls.ReadingOf(DateTimeOffset.UnixEpoch.AddSeconds(second), new ReaderObservation("g", "group", "t", "records", 1, parts));

            var first = SystemAssessor.Assess(memory, reading, new()).Assessment.Readers[0];
            (memory, var again) = SystemAssessor.Assess(memory, reading, new());

            Assert.Equivalent(first, again.Readers[0], strict: true);
        }
    }

    [Fact]
    public void Rows_HaveNoHiddenState()
    {
        Type[] parts = [typeof(SystemPosition), typeof(JobQueueView), typeof(RowTrend)];
        var rows = typeof(SystemRow).Assembly.GetTypes().Where(type => type.IsAssignableTo(typeof(SystemRow)));

        var hidden = rows.Concat(parts).SelectMany(type => type.GetProperties(BindingFlags.NonPublic | BindingFlags.Instance));

        Assert.Empty(hidden.Where(member => member.CanWrite).Select(member => member.Name));
    }

    [Fact]
    public void OneOffsetResetOfAStoppedGroup_IsNoProgress() =>
        Assert.All(
            History(0, second => [new(0, second < 400 ? 0 : 10, 100)]).Skip(300 / 5),
            row => Assert.Equal(SystemStates.Stopped, row.State));

    [Theory]
    [InlineData(true, 0.1, 0, 5)]
    [InlineData(false, 0.1, 0, 30)]
    [InlineData(true, 10, 0, 40)]
    [InlineData(true, 0, 3, 4)]
    [InlineData(true, 0, 5000, 30)]
    public void Pause_GrowsWhenNobodyLooks_WhenItHurts_AndWithFailures(bool isWatched, double busy, int failures, double seconds) =>
        Assert.Equal(seconds, PollPause.Of(isWatched, TimeSpan.FromSeconds(busy), failures).TotalSeconds);

    private static SystemLag Watch(int members, Func<int, PartitionObservation[]> at) => History(members, at)[^1];

    private static List<SystemLag> History(int? members, Func<int, PartitionObservation[]> at, int seconds = 600)
    {
        var judge = new SystemTracker();
        return Enumerable.Sequence(0, seconds, 5).Select(second => judge.RowOf(new("g", "group", "t", "records", members, at(second)),
            DateTimeOffset.UnixEpoch.AddSeconds(second))).ToList();
    }
}
