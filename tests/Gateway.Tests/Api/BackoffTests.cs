using Quorate.Client;
using Quorate.Core.Clocks;

namespace Quorate.Gateway.Tests.Api;

public sealed class BackoffTests
{
    [Theory]
    [InlineData(-1, 1, 2)]
    [InlineData(0, 1, 2)]
    [InlineData(4, 16, 32)]
    [InlineData(5, 32, 60)]
    [InlineData(6, 60, 60)]
    [InlineData(64, 60, 60)]
    [InlineData(int.MaxValue, 60, 60)]
    public void Pause_OfServerAndClient_DoublesUpToTheLimit(int failures, int seconds, int nextSeconds)
    {
        var (first, longest) = (TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
        var (pause, next) = (TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(nextSeconds));

        Assert.Equal((pause, next), (Backoff.After(failures, first, longest), Backoff.Next(pause, longest)));
        Assert.Equal((pause, next), (RetryDelay.After(failures, first, longest), RetryDelay.Next(pause, longest)));
    }
}
