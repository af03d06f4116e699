using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Health;

/// <summary>
/// Plays the times of failures through <see cref="FailureWave"/>, as polls every 30 s would show them.
/// </summary>
public sealed class FailureWaveTests
{
    private const int Week = 7 * 86_400;

    [Theory]
    [InlineData(120, false)]
    [InlineData(300, false)]
    [InlineData(180, true)]
    [InlineData(300, true)]
    public void Trickle_IsOneWaveForAWeek_AndFiftyTimesItsRateIsOneMore(int gap, bool isRandom)
    {
        var random = isRandom ? new Random(gap) : null;
        var trickle = Steady(0, Week + 20_000, gap, random);
        var surge = Steady(Week, Week + 7200, gap / 50.0, random);

        var waves = WavesOf([.. trickle, .. surge]);

        Assert.Equal(2, waves.Count);
        Assert.InRange(waves[1].FoundAt - Week, 0, isRandom ? 90 : 45);
    }

    [Theory]
    [InlineData(90, 20, 300)]
    [InlineData(300, 100, 300)]
    [InlineData(300, 100, 12)]
    [InlineData(1, 600, 8)]
    [InlineData(300, 400, 1)]
    public void Burst_AfterAnother_IsANewWaveWithItsOwnCount(int first, int pause, int second)
    {
        var waves = WavesOf([.. Burst(0, first), .. Burst(pause, second)]);

        Assert.Equal([0, pause], waves.Select(wave => wave.Since));
        Assert.Equal(second, waves[1].Count);
    }

    [Theory]
    [InlineData(60, 1)]
    [InlineData(120, 5)]
    [InlineData(600, 5)]
    [InlineData(3600, 5)]
    public void Batches_ThatKeepFailing_BecomeUsual_ButALargerOneDoesNot(int interval, int expected)
    {
        var batches = Steady(0, 86_400, interval, null).SelectMany(at => Burst(at, 20)).ToList();

        Assert.Equal(expected, WavesOf(batches).Count);
        Assert.Equal(expected + 1, WavesOf([.. batches, .. Burst(86_400, 400)]).Count);
    }

    [Fact]
    public void HighRate_IsOneWave() => Assert.Single(WavesOf([.. Steady(0, 900, 0.02, new Random(1))]));

    [Fact]
    public void Failure_AfterAnOperatorRemovedTheWave_IsANewWave()
    {
        var wave = FailureWave.Of(TimesOf([-Week, .. Burst(0, 300)]), now: 10);

        var next = wave.Advance(TimesOf([-Week, 60]));

        Assert.Equal((60, 1), (next.Since, next.Count));
    }

    [Fact]
    public void Wave_WhoseKnownFailuresWereTrimmedDuringARestart_Continues()
    {
        var wave = FailureWave.Of(TimesOf(Steady(0, 100, 0.1, null)), now: 100);

        var next = wave.Advance(TimesOf(Steady(200, 210, 0.1, null)));

        Assert.Equal((0, true), (next.Since, next.IsAtLeast));
    }

    private static IEnumerable<double> Burst(double at, int count) =>
        Enumerable.Range(0, count).Select(index => at + (3.0 * index / count));

    private static IEnumerable<double> Steady(double from, double until, double gap, Random? random)
    {
        for (var at = from; at < until; at += random is null ? gap : -Math.Log(1 - random.NextDouble()) * gap)
        {
            yield return at;
        }
    }

    private static FailureTimes TimesOf(IEnumerable<double> failures) =>
        FailureTimes.Of(failures.Select(at => new FailureSecond((long)Math.Floor(at), 1)))!;

    /// <returns>The last state of each wave.</returns>
    private static List<FailureWave> WavesOf(List<double> failures)
    {
        List<FailureSecond> seconds = [];
        List<FailureWave> waves = [];
        foreach (var poll in failures.Order().GroupBy(at => Math.Floor((at + 29) / 30)))
        {
            var read = seconds.Concat(TimesOf(poll).Seconds);
            var times = FailureTimes.Of(read)!;
            seconds = [.. times.Seconds.TakeLast(150)];
            var wave = waves.Count == 0 ? FailureWave.Of(times, times.Seconds[^1].At) : waves[^1].Advance(times);
            if (waves.Count > 0 && waves[^1].Since == wave.Since)
            {
                waves.RemoveAt(waves.Count - 1);
            }

            waves.Add(wave);
        }

        return waves;
    }
}
