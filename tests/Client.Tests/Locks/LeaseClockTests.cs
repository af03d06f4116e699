namespace Quorate.Client.Tests;

public sealed class LeaseClockTests
{
    /// <summary>The lease sets its timer to the remaining time, and a timer throws for a negative one.</summary>
    [Fact]
    public async Task Remaining_WhenTheDeadlinePassesBetweenTwoReadsOfTheClock_IsZero()
    {
        var clock = new SteppingClock();
        await using var handle = await new LockClient(new LockGateway().Client, clock)
            .AcquireAsync("door", new() { Ttl = TimeSpan.FromHours(1), DriftMargin = TimeSpan.FromSeconds(1) });

        clock.Steps.Value = new([TimeSpan.FromMinutes(59), TimeSpan.FromMinutes(61)]);

        Assert.Equal(TimeSpan.Zero, handle.Remaining);
    }

    [Fact]
    public async Task LostToken_AfterASleepThatTimersDidNotCount_IsCancelled()
    {
        var clock = new SleepingClock();
        await using var handle = await new LockClient(new LockGateway().Client, clock)
            .AcquireAsync("door", new() { Ttl = TimeSpan.FromHours(1) });

        clock.Slept = TimeSpan.FromHours(1);

        await Eventually.HoldsAsync(() => handle.LostToken.IsCancellationRequested);
    }

    private sealed class SleepingClock : TimeProvider
    {
        public TimeSpan Slept { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Slept.Ticks;
    }

    /// <summary>Stands at zero, except for the times that the calling flow has queued.</summary>
    private sealed class SteppingClock : TimeProvider
    {
        public AsyncLocal<Queue<TimeSpan>?> Steps { get; } = new();

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Steps.Value is { } steps && steps.TryDequeue(out var next) ? next.Ticks : 0;
    }
}
