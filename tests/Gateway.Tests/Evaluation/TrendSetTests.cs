using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Evaluation;

/// <summary>A set that is told only of changes has the tracks that a reading in every round gives.</summary>
public sealed class TrendSetTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    [Fact]
    public void Track_ThatRestsBetweenBursts_EqualsOneThatIsAlwaysRead()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            Compare(seed);
        }
    }

    [Fact]
    public void IdleQueue_IsNoLongerReported_AndIsEvictedWithItsObject()
    {
        var set = new TrendSet();
        set.Add(Start, [("q", null, new TrendReading(1, 1, 0))]);
        for (var round = 1; round < 100; round++)
        {
            if (round == 20)
            {
                set.QueueChanged += name => Assert.Fail($"{name} was reported.");
            }

            set.Add(Start.AddSeconds(2 * round), [], gone: []);
        }

        Assert.True(set.TrackOf("q", null).IsAtRest);
        set.Add(Start.AddSeconds(200), [], gone: [("q", null)]);
        Assert.Null(set.Of("q", null));
    }

    private static void Compare(int seed)
    {
        var random = new Random(seed);
        var set = new TrendSet();
        var expected = TrendTrack.Empty;
        var reading = new TrendReading(0, 0, 0);
        TrendReading? told = null;
        var at = Start;
        for (var round = 0; round < 2000; round++)
        {
            at = at.AddSeconds(random.Next(1500) == 0 ? 400 : 2);
            if (round % 650 is > 30 and < 90 && random.Next(1 + (seed % 8)) == 0)
            {
                var added = random.Next(20);
                var taken = random.NextInt64(reading.Value + added + 1);
                reading = new(reading.Value + added - taken, reading.In + added, reading.Out + taken);
            }

            if (round > 0 && random.Next(1000) == 0)
            {
                set.Interrupt();
                expected = expected.Interrupted();
            }
            else
            {
                set.Add(at, reading == told ? [] : [("q", null, reading)], gone: []);
                expected = expected.With(at, reading);
                told = reading;
            }

            var actual = set.TrackOf("q", null);

            // A backlog without any flow is steady. Judged again, it could take its trend from its earlier swings.
            var isSettled = actual.IsAtRest && expected.Points[^1].IsLike(expected.Points[^2]);
            var judged = isSettled ? (new RowTrend(0, null, 0, 0), false) : (expected.Trend, expected.MayDrain);
            Assert.Equal((seed, round, judged), (seed, round, (set.Of("q", null), actual.MayDrain)));
            Assert.True(expected.Points.SequenceEqual(actual.Points), $"The points differ in round {round} of seed {seed}.");
        }
    }
}
