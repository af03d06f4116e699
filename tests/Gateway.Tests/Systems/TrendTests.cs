using Quorate.Gateway.Adapters;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Systems;

public class TrendTests
{
    private static readonly DateTimeOffset Start = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly SystemTrends _trends = new();
    private int _second;
    private long _depth;

    private RowTrend Trend => _trends.Set.Of("q", null, _depth, Start.AddSeconds(_second))!;

    [Fact]
    public void Growth_AtIrregularIntervals_IsPerSecond()
    {
        foreach (var interval in (int[])[30, 2, 120, 5, 1, 30])
        {
            List(600, second => 28 * second, interval);

            Assert.Equal(new(28, null, null, null), Trend with { History = null });
            Assert.InRange(Trend.History!.Values.Count, 20, 30);
            Assert.DoesNotContain(null, Trend.History.Values);
            Assert.Equal(_depth, Trend.History.Values[^1]);
        }
    }

    [Fact]
    public void FirstReading_AsAfterARestart_MeasuresNothing()
    {
        Topic(5, _ => 9000, _ => 10);

        Assert.Equal(RowTrend.Unknown, Trend with { History = null });
    }

    [Fact]
    public void Drain_AfterABulkInsert_HasAnEnd_UntilItStops()
    {
        List(300, _ => 0);
        List(30, second => 2190 - (3 * second));
        Assert.Equal(400, Trend.EmptyInSeconds);

        List(15, _ => 1200);
        Assert.Equal(new(0, null, null, null), Trend with { History = null });
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(2, 5)]
    [InlineData(-2, 2)]
    [InlineData(2, 30)]
    [InlineData(-2, 30)]
    public void Purge_IsNotARate(int rate, int interval)
    {
        List(300, second => 50_000 + (rate * second), interval);
        while (_second < 700)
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
    public void Batches_AndNoise_AreSteady_ButHideNoGrowth(int interval)
    {
        var random = new Random(1);
        foreach (var depth in (Func<int, long>[])[second => second % 130, _ => 300 + random.Next(50)])
        {
            List(1200, depth, interval);
            for (var poll = 0; poll < 200; poll++)
            {
                List(interval, depth, interval);
                Assert.Equal(0, Trend.GrowthPerSecond);
            }
        }

        var start = _second;
        List(300, second => 300 + (2 * (second - start)) + random.Next(50), interval);
        Assert.InRange(Trend.GrowthPerSecond!.Value, 1, 3);
    }

    [Theory]
    [InlineData(20, 3.0)]
    [InlineData(200, null)]
    public void FailedPolls_LeaveAGap(int outage, double? growthAfter)
    {
        List(60, second => 3 * second);
        _trends.Set.Interrupt();
        _second += outage;
        Assert.Null(Trend.GrowthPerSecond);
        Assert.Null(Trend.History!.Values[^1]);

        List(5, second => 3 * second);

        Assert.Equal(growthAfter, Trend.GrowthPerSecond);
        Assert.Contains(null, Trend.History.Values);
    }

    [Fact]
    public void RecreatedTopic_StartsAgain()
    {
        Topic(120, second => 41 * second, second => 13 * second);
        Assert.Equal(new(28, null, 41, 13), Trend with { History = null });

        Topic(20, second => 2 * (second - 120), _ => 0);

        Assert.Equal(new(2, null, 2, 0), Trend with { History = null });
        Assert.Equal(40, Trend.History!.Values.Max());
        Assert.Equal(2, _trends.Set.Of("g", "q", _depth)!.GrowthPerSecond);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8000)]
    public void OffsetReset_IsNotConsumption(long offset)
    {
        Topic(60, _ => 9000, _ => 500, SystemStates.Stopped);
        Topic(10, _ => 9000, _ => offset, SystemStates.Stopped);

        Assert.Equal(new(0, null, 0, 0), Trend with { History = null });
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
        static long Depth(int second) => ((Math.Min(second, 1200) / 120 * 1200) + 1200) - (5 * second);
        List(250, Depth);
        while (_second < 1300)
        {
            List(5, Depth);
            Assert.InRange(Trend.GrowthPerSecond!.Value, 3.5, 6.5);
        }

        List(300, Depth);
        Assert.Equal(-5, Trend.GrowthPerSecond);
    }

    [Fact]
    public void Drain_WithoutAViewer_EndsAtTheFirstUnchangedPoll()
    {
        List(300, second => 900 - second, interval: 30);
        List(30, _ => 600, interval: 30);
        Assert.Null(Trend.EmptyInSeconds);
    }

    [Fact]
    public void Drain_AfterAHalt_HasItsRateAtOnce()
    {
        List(100, second => 820 - second);
        List(165, _ => 720);
        while (_second < 400)
        {
            List(5, second => 985 - second);
            Assert.Equal(-1, Trend.GrowthPerSecond);
        }
    }

    [Fact]
    public void Counters_ThatMoveInBatches_HaveOneRate_UntilTheyStop()
    {
        Topic(130, second => 5000 + (second / 60 * 600), second => second / 45 * 90);
        while (_second < 400)
        {
            Topic(5, second => 5000 + (second / 60 * 600), second => second / 45 * 90);
            Assert.Equal((10, 2), (Trend.InPerSecond, Trend.OutPerSecond));
        }

        Topic(100, _ => 8600, _ => 720);
        Assert.Equal((0, 0), (Trend.InPerSecond, Trend.OutPerSecond));
    }

    [Fact]
    public void RecreatedTopic_WithMoreRecords_StartsAgain()
    {
        Topic(60, second => second, _ => 0);
        var refilled = new SystemQueue("q", "topic", SystemStates.Ok, 900, null) { Backlog = 900, Appended = 900 };
        Poll(5, 5, () => [refilled with { Generation = 1 }]);
        Assert.Equal([900], Trend.History!.Values);
    }

    [Fact]
    public void DeletedQueue_IsEvicted()
    {
        List(60, second => second);

        _trends.Observe(new Reading(Start.AddSeconds(65)), []);

        Assert.Null(Trend);
    }

    private void List(int seconds, Func<int, long> depth, int interval = 5) =>
        Poll(seconds, interval, () => [new SystemQueue("q", "list", SystemStates.Ok, depth(_second), null)]);

    private void Topic(int seconds, Func<int, long> end, Func<int, long> read, string state = SystemStates.Ok) =>
        Poll(seconds, 5, () =>
        [
            new SystemQueue("q", "topic", SystemStates.Ok, end(_second), null)
            {
                Backlog = end(_second) - read(_second),
                Appended = end(_second),
            },
            new SystemLag("g", "group", state, "q", "records", 1, [new(0, read(_second), end(_second))]),
        ]);

    private void Poll(int seconds, int interval, Func<SystemRow[]> rows)
    {
        for (var poll = 0; poll < seconds / interval; poll++)
        {
            _second += interval;
            var reading = new Reading(Start.AddSeconds(_second));
            reading.Rows.AddRange(rows());
            _depth = ((SystemQueue)reading.Rows[0]).Waiting!.Value;
            _trends.Observe(reading, reading.Rows.OfType<SystemLag>());
        }
    }
}
