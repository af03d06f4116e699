using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Hosting;

public class PulseTests
{
    private readonly Pulse _pulse = new();

    [Fact]
    public void Beat_AwaitedBySeveral_WakesAll()
    {
        var (first, second) = (_pulse.Next, _pulse.Next);

        _pulse.Beat();

        Assert.True(first.IsCompletedSuccessfully && second.IsCompletedSuccessfully);
    }

    [Fact]
    public void Next_AfterABeat_WaitsForTheNextOne()
    {
        _pulse.Beat();
        var next = _pulse.Next;
        Assert.False(next.IsCompleted);

        _pulse.Beat();

        Assert.True(next.IsCompletedSuccessfully);
        Assert.False(_pulse.Next.IsCompleted);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Beat_WhileSomebodyBeginsToWait_IsNeverLost()
    {
        // On a busy machine a round takes a slice of the scheduler's.
        const int last = 200_000;
        var (said, heard, end) = (0, 0, DateTime.UtcNow.AddSeconds(5));
        var speaker = new Thread(() =>
        {
            // Each is said while the listener, who has just heard the one before, begins to wait again.
            while (said < last && SpinWait.SpinUntil(() => Volatile.Read(ref heard) == said, TimeSpan.FromSeconds(30)))
            {
                Volatile.Write(ref said, DateTime.UtcNow < end ? said + 1 : last);
                _pulse.Beat();
            }
        });
        speaker.Start();
        while (heard < last)
        {
            var next = _pulse.Next;
            if (Volatile.Read(ref said) is var now && now > heard)
            {
                Volatile.Write(ref heard, now);
                continue;
            }

            await next.WaitAsync(Eventually.Deadline);
        }

        speaker.Join();
    }
}
