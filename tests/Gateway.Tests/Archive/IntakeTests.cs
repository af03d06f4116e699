using Quorate.Gateway.Operations.Archive;

namespace Quorate.Gateway.Tests.Archive;

public sealed class IntakeTests
{
    [Fact]
    public void Series_ThatShareSomeSamples_KeepTheirOwn()
    {
        var random = new Random(1);
        var empty = new SampleTrail();
        var series = Enumerable.Range(0, 200).Select(_ => new IntakeSeries("eu", "depth") { Trail = empty });
        var expected = series.ToDictionary(each => each, _ => new List<(long, long, double)>());
        for (var at = 10; at < 15; at++)
        {
            foreach (var (each, samples) in expected.Where(_ => random.Next(8) > 0))
            {
                var readAt = at - random.Next(2);
                var value = random.Next(3);
                each.Trail = each.Trail!.Append(at, readAt, value);
                samples.Add((at, readAt, value));
            }
        }

        foreach (var (each, samples) in expected)
        {
            var taken = each.Take();
            Assert.Equal(samples, taken.Times.Zip(taken.ReadTimes!, taken.Values));
        }
    }

    [Fact]
    public void ConstantSeries_ShareTheirSamples()
    {
        var empty = new SampleTrail();
        SampleTrail Constant(double value) => empty.Append(1, 1, value).Append(2, 1, value);

        Assert.Same(Constant(0).Samples, Constant(0).Samples);
        Assert.Same(Constant(7).Samples, Constant(7).Samples);
        Assert.Equal([7, 7], Constant(7).Samples.Values);
    }
}
