using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Systems;

public class PurgeTrendTests
{
    private TrendTrack _track = TrendTrack.Empty;

    [Theory]
    [InlineData(150)]
    [InlineData(450)]
    public void Backlog_ThatGrowsAgainAfterAPurge_IsNeverSteady(int purgeAt)
    {
        for (var second = 3; second < purgeAt + 400; second += 6)
        {
            Add(second, new(2 * (second < purgeAt ? second : second - purgeAt)));
            Assert.True(second < purgeAt || _track.Trend!.GrowthPerSecond is null or > 0, $"At {second} s");
        }

        Assert.Equal(2, _track.Trend!.GrowthPerSecond);
    }

    [Fact]
    public void Backlog_WhoseConsumerHasLeft_StopsDraining_EvenAfterSlowPolls()
    {
        foreach (var second in (int[])[0, 94, 110])
        {
            Add(second, new(2000 - (5 * second)));
        }

        Assert.NotNull(_track.Trend!.EmptyInSeconds);
        Add(115, new(1450) { IsStuck = true });
        Assert.Equal((null, null), (_track.Trend!.GrowthPerSecond, _track.Trend!.EmptyInSeconds));
    }

    private void Add(int second, TrendReading reading) => _track = _track.With(DateTimeOffset.UnixEpoch.AddSeconds(second), reading);
}
