namespace Quorate.Server.Platform.Live;

/// <summary>A delay whose callers share one timer if they begin within a few milliseconds. It lasts up to that much longer. Thread-safe.</summary>
internal sealed class SharedDelay(TimeSpan delay)
{
    private const int SlotMs = 4;

    private volatile Slot _slot = new(long.MinValue, Task.CompletedTask);

    public Task Begin()
    {
        // Two threads may each open a slot, which only costs a second timer.
        var (slot, now) = (_slot, Environment.TickCount64);
        return (now < slot.OpenUntil ? slot : _slot = new(now + SlotMs, Task.Delay(delay + TimeSpan.FromMilliseconds(SlotMs)))).Elapsed;
    }

    private sealed record Slot(long OpenUntil, Task Elapsed);
}
