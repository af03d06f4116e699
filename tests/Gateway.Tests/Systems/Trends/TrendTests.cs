using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Systems;

public class TrendTests
{
    /// <summary>The members of a group.</summary>
    private const int Running = 1, Stopped = 0;

    private static readonly DateTimeOffset Start = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private SystemTracker _tracker = new();
    private SystemPicture _picture = Polls.Unread("");
    private int _second;

    private RowTrend Trend => Queue.Trend!;

    private SystemQueue Queue => (SystemQueue)_picture.Rows[SystemFacets.Queues].Single();

    private TrendTrack Track => _tracker.Memory.TrackOf("q", null);

    private IReadOnlyList<double?> History => Track.History(Start.AddSeconds(_second))!.Values;

    [Fact]
    public void Growth_AtIrregularIntervals_IsPerSecond()
    {
        foreach (var interval in (int[])[30, 2, 120, 5, 1, 30])
        {
            List(600, second => 28 * second, interval);

            Assert.Equal(new(28, null, null, null), Trend);
            Assert.InRange(History.Count, 20, 30);
            Assert.DoesNotContain(null, History);
            Assert.Equal(28 * _second, History[^1]);
        }
    }

    [Fact]
    public void UndecidedTrend_DelaysAnAlert_ForOneCycleAtMost()
    {
        // The backlog changes at each poll, and never keeps a direction or a pace.
        List(300, Erratic, interval: 150);
        Assert.Null(Trend.GrowthPerSecond);
        Assert.True(Track.MayDrain);

        List(300, Erratic, interval: 150);
        Assert.Null(Trend.GrowthPerSecond);
        Assert.False(Track.MayDrain);

        static long Erratic(int second) => (long)Math.Pow(10, second / 150);
    }

    [Fact]
    public void FirstReading_MeasuresNothing()
    {
        Topic(5, _ => 9000, _ => 10);

        Assert.Equal(RowTrend.Unknown, Trend);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(2, 9)]
    [InlineData(5, 9)]
    [InlineData(30, 0)]
    [InlineData(30, 9)]
    public void StoppedConsumer_GrowsWithinTwoMinutes_AndNoLongerAfter30SecondsOfRecovery(int interval, int noise)
    {
        var random = new Random(interval);
        for (var outage = 0; outage < 30; outage++)
        {
            List(300, _ => random.Next(noise), interval);
            Assert.Equal(0, Trend.GrowthPerSecond ?? 0);

            var stop = _second;
            List(120, second => 3 * (second - stop), interval);
            Assert.InRange(Trend.GrowthPerSecond!.Value, 2.5, 3.5);
            List(120, second => 3 * (second - stop), interval);

            List(30, second => 3 * (stop + 480 - second), interval);
            Assert.False(Trend.GrowthPerSecond >= 0);
            List(90, second => 3 * (stop + 480 - second), interval);
            Assert.Equal((-3, 120), (Trend.GrowthPerSecond, Trend.EmptyInSeconds));
            List(120, second => 3 * (stop + 480 - second), interval);
        }
    }

    [Fact]
    public void Drain_AfterABulkInsert_HasAnEnd_UntilItStops()
    {
        List(300, _ => 0);
        List(30, second => 2190 - (3 * second));
        Assert.Equal(400, Trend.EmptyInSeconds);

        List(20, _ => 1200);
        Assert.Equal(RowTrend.Unknown, Trend);

        List(40, _ => 1200);
        Assert.Equal(new(0, null, null, null), Trend);
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(2, 5)]
    [InlineData(-2, 2)]
    [InlineData(2, 30)]
    [InlineData(-2, 30)]
    public void Purge_IsNotARate(int rate, int interval)
    {
        List(420, second => 50_000 + (rate * second), interval);
        while (_second < 570)
        {
            List(interval, second => 5000 + (rate * second), interval);
            Assert.Contains(Trend.GrowthPerSecond, (double?[])[null, 0, rate]);
        }

        Assert.Equal(rate, Trend.GrowthPerSecond);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(30)]
    public void BatchesThatAreWorkedOff_NeverGrow_AndAreSteadyAfterTwoCycles(int interval)
    {
        while (_second < 1800)
        {
            List(interval, second => Math.Max(120 - (2 * (second % 90)), 0), interval);

            Assert.False(Trend.GrowthPerSecond > 0);
            Assert.True(_second < 300 || Trend.GrowthPerSecond == 0, $"{_second}: {Trend}");
        }
    }

    [Fact]
    public void Sparkline_DrawsTheHighestReadingOfEachInterval()
    {
        List(900, second => Math.Max(200 - (10 * (second % 60)), 0), interval: 2);

        Assert.Equal([0, 200], History.Distinct().Order());
        Assert.Equal(15, History.Count(value => value == 200));
    }

    [Fact]
    public void GroupThatCommitsEachMinute_NeverGrows_AndReadsAsFastAsItsTopicIsWritten()
    {
        while (_second < 900)
        {
            Topic(5, second => 20 * second, second => second / 60 * 1200);

            Assert.Equal(0, Trend.GrowthPerSecond ?? 0);
            Assert.True(_second < 140 || Trend is { InPerSecond: 20, OutPerSecond: 20 }, $"{_second}: {Trend}");
        }
    }

    [Theory]
    [InlineData(15, 1000 - 60)]
    [InlineData(22, null)]
    public void PredictedEnd_IsThatOfTheSlowestPartition(int written, int? end)
    {
        Poll(60, 5, () =>
        [
            Log(10_000),
            Group("g", Running, new(0, 20 * _second, 5000 + (written * _second)), new(1, 20 * _second, 5000 + (5 * _second))),
        ]);

        Assert.True(Trend.GrowthPerSecond < 0);
        Assert.Equal(end, Trend.EmptyInSeconds);
        Assert.Equal(end, _picture.Readers["/g/q"].Row.CaughtUpInSeconds);
    }

    [Fact]
    public void TopicWithADormantGroup_FollowsItsOtherGroups()
    {
        Poll(420, 5, () =>
        [
            Log(20 * _second),
            Group("old", Stopped, new PartitionObservation(0, 0, 20 * _second)),
            Group("billing", Running, new PartitionObservation(0, 20 * _second, 20 * _second)),
        ]);
        Assert.Equal(new(20, null, 20, 0), Trend);

        var active = LogBacklog.OfActive(Queue, [_picture.Readers["/billing/q"].Assessment]);

        Assert.Equal(new(0, null, 20, 20), active.Trend);
        Assert.Equal((0, 8400), (active.Waiting, active.Backlog));
    }

    [Fact]
    public void UnknownBacklog_IsTheBoundOfItsGroup_AndHasNoTrend()
    {
        var stream = new SystemQueue("q", "stream", SystemStates.Ok, 2877, null);

        Poll(120, 5, () => [stream, Group("g", Stopped, new PartitionObservation(0, 0, 1000) { IsCountCapped = true })]);

        Assert.True(Queue is { Waiting: 1000, IsAtLeast: true, Backlog: null });
        Assert.Null(Trend.GrowthPerSecond);
    }

    [Theory]
    [InlineData(20, 3.0)]
    [InlineData(200, null)]
    public void FailedPolls_LeaveAGap(int outage, double? growthAfter)
    {
        List(120, second => 3 * second);
        _tracker.Interrupt();
        _second += outage;
        Assert.Equal(RowTrend.Unknown, Track.Trend);
        Assert.Null(History[^1]);

        List(5, second => 3 * second);

        Assert.Equal(growthAfter, Trend.GrowthPerSecond);
        Assert.Contains(null, History);
    }

    [Fact]
    public void Restart_WithSavedTracks_ChangesNoStatement()
    {
        Topic(300, second => 41 * second, second => 13 * second);
        var saved = _tracker.Memory.SaveTracks();
        _tracker = new();
        _tracker.Restore(null, saved, Start.AddSeconds(_second));
        _second += 20;

        Topic(5, second => 41 * second, second => 13 * second);

        Assert.Equal(new(28, null, 41, 13), Trend);
    }

    [Fact]
    public void Restart_OfAGatewayWithSavedTracks_KeepsASlowGroupSlow()
    {
        Assert.Equal(SystemStates.Slow, StateAfter(560));

        var saved = _tracker.Memory.SaveTracks();
        _tracker = new();
        _tracker.Restore(null, saved, Start.AddSeconds(_second));
        _second += 20;

        Assert.Equal(SystemStates.Slow, StateAfter(15));

        string StateAfter(int seconds)
        {
            for (var end = _second + seconds; _second < end; _second += 5)
            {
                var read = 3 * _second / 2;
                var position = new PartitionObservation(0, read, 2 * _second, Start.AddSeconds(read / 2));
                _picture = _tracker.Poll(Polls.ReadingOf(Start.AddSeconds(_second), Group("g", Running, position)));
            }

            return _picture.Readers["/g/q"].Row.State;
        }
    }

    [Fact]
    public void Record_ThatArrivesDuringASlowFirstPoll_IsNoBacklogOfUnknownAge()
    {
        var group = Group("g", Running, new PartitionObservation(0, 100, 102, Start.AddSeconds(4)));

        Assert.True(new SystemTracker().RowOf(group, Start) is { State: SystemStates.Ok, IsAtLeast: false });
    }

    [Fact]
    public void SingleMessages_InAnEmptyQueue_LeaveItSteady()
    {
        List(60, second => second is 5 or 60 ? 1 : 0);
        List(10, _ => 0);

        Assert.Equal(0, Trend.GrowthPerSecond);
    }

    [Fact]
    public void Recovery_BetweenBatches_PredictsNoEarlyEnd()
    {
        static long Depth(int second) => (second / 60 * 30) - (long)(1.2 * Math.Max(second - 600, 0));
        List(600, Depth);
        while (_second < 900)
        {
            List(5, Depth);

            // The backlog falls by 0.7 a second on average, and by 1.2 between two batches.
            Assert.False(Trend.GrowthPerSecond < -1, $"{_second}: {Trend}");
        }

        Assert.InRange(Trend.GrowthPerSecond!.Value, -0.8, -0.6);
    }

    [Fact]
    public void RecreatedTopic_StartsAgain()
    {
        Topic(120, second => 41 * second, second => 13 * second);
        Assert.Equal(new(28, null, 41, 13), Trend);

        Topic(90, second => 2 * (second - 120), _ => 0);

        Assert.Equal(new(2, null, 2, 0), Trend);
        Assert.Equal(180, History.Max());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8000)]
    public void OffsetReset_IsNotConsumption(long offset)
    {
        Topic(400, _ => 9000, _ => 500, Stopped);
        Topic(10, _ => 9000, _ => offset, Stopped);

        Assert.Equal(new(null, null, 0, 0), Trend);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void ABatchEachMinute_HasOneRate_AtAnyTime(int interval)
    {
        List(200, second => second / 60 * 600, interval);
        while (_second < 1200)
        {
            List(interval, second => second / 60 * 600, interval);
            Assert.InRange(Trend.GrowthPerSecond!.Value, 9, 11);
        }
    }

    [Fact]
    public void Batches_ThatArePartlyConsumed_Grow_UntilTheyEnd()
    {
        static long Depth(int second) => (Math.Min(second, 1200) / 120 * 1200) + 1200 - (5 * second);
        List(400, Depth);
        while (_second < 1300)
        {
            List(5, Depth);
            Assert.InRange(Trend.GrowthPerSecond!.Value, 3.5, 6.5);
        }

        List(300, Depth);
        Assert.Equal(-5, Trend.GrowthPerSecond);
    }

    [Fact]
    public void Drain_AfterAHalt_HasItsOwnRate()
    {
        List(100, second => 820 - second);
        List(165, _ => 720);
        List(25, second => 985 - second);

        Assert.Equal(-1, Trend.GrowthPerSecond);
    }

    [Fact]
    public void RecreatedTopic_WithMoreRecords_StartsAgain()
    {
        Topic(60, second => second, _ => 0);
        Poll(5, 5, () => [Log(900) with { Generation = 1 }]);
        Assert.Equal([900], History);
    }

    [Fact]
    public void DeletedQueue_IsEvicted()
    {
        List(60, second => second);

        _tracker.Assess(new Reading(Start.AddSeconds(65)));

        Assert.Null(Track.Trend);
    }

    private static QueueObservation Log(long end, long read = 0) =>
        new(new("q", "topic", SystemStates.Ok, end, null) { Backlog = end - read }) { Appended = end };

    private static ReaderObservation Group(string name, int members, params PartitionObservation[] parts) =>
        new(name, "group", "q", "records", members, parts);

    private void List(int seconds, Func<int, long> depth, int interval = 5) =>
        Poll(seconds, interval, () => [new SystemQueue("q", "list", SystemStates.Ok, depth(_second), null)]);

    private void Topic(int seconds, Func<int, long> end, Func<int, long> read, int members = Running) =>
        Poll(seconds, 5, () =>
        [
            Log(end(_second), read(_second)),
            Group("g", members, new PartitionObservation(0, read(_second), end(_second))),
        ]);

    private void Poll(int seconds, int interval, Func<object[]> observe)
    {
        for (var poll = 0; poll < seconds / interval; poll++)
        {
            _second += interval;
            _picture = _tracker.Poll(Polls.ReadingOf(Start.AddSeconds(_second), observe()));
        }
    }
}
