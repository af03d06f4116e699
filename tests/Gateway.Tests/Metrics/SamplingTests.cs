using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Metrics;

public sealed class SamplingTests
{
    [Fact]
    public async Task EachSecond_TickRightBehindALateOne_IsLeftOut() =>
        Assert.Equal([1, 2.875, 1.125], await new Ticks(0, 1000, 3875, 4000, 5000).EachSecondAsync(default).Take(3).ToListAsync());

    /// <summary>Ticks without delay, and says that it was at these milliseconds.</summary>
    private sealed class Ticks(params long[] times) : TimeProvider
    {
        private int _next;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => times[_next++];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => base.CreateTimer(callback, state, dueTime / 100, period / 100);
    }
}
