using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Archive;

public sealed class TopObjectsTests
{
    [Fact]
    public void BusiestNewcomer_DisplacesAGoneName()
    {
        var time = new FakeRounds();
        var top = new TopObjects(() => Enumerable.Range(0, 50).Select(i => $"{time.Round}/{i}"), maxEvictions: 1, time);
        for (; time.Round < 2; time.Round++)
        {
            top.Current();
        }

        Assert.Equal(100, top.Current().Count);
        Assert.Equal("2/0", Assert.Single(top.Current(), name => name.StartsWith('2')));
    }

    private sealed class FakeRounds : TimeProvider
    {
        public int Round { get; set; }

        public override long GetTimestamp() => 2 * Round * TimestampFrequency;
    }
}
