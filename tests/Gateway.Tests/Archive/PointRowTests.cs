using Quorate.Gateway.Operations.Archive;

namespace Quorate.Gateway.Tests.Archive;

public sealed class PointRowTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(60)]
    public void RepeatedValues_GiveThePointsOfSingleSamples(int step)
    {
        var random = new Random(step);
        var times = Enumerable.Range(0, 2000).Select(index => 1000L + (index / 2) - random.Next(2)).ToList();
        var values = times.ConvertAll(_ => 1.0 + (random.Next(5) / 4));
        var readTimes = times.ConvertAll(at => at - random.Next(3));
        var whole = new BatchSeries("eu", "depth", times, values) { ReadTimes = readTimes };
        var singles = times.Select(
            (at, i) => whole with { Times = [at], Values = [values[i]], ReadTimes = [readTimes[i]] });

        Assert.Equal(PointRow.Of(step, 1, singles), PointRow.Of(step, 1, [whole]));
    }
}
