using Quorate.Byzantine.Network;

namespace Quorate.Byzantine.Tests;

public sealed class PeerInboxTests
{
    [Fact]
    public void A_backlog_is_bounded_and_delays_another_peer_by_one_message()
    {
        var (thread, handled, sent) = (new Queue<Action>(), new List<int>(), 0);
        var (flooding, other) = (new PeerInbox(thread.Enqueue), new PeerInbox(thread.Enqueue));
        while (!flooding.IsFull && sent < 100_000)
        {
            var number = sent++;
            flooding.Add(() => handled.Add(number), bytes: 100);
        }

        Assert.True(flooding.IsFull);
        other.Add(() => handled.Add(-1));
        while (thread.TryDequeue(out var work))
        {
            work();
        }

        Assert.Equal([0, -1, .. Enumerable.Range(1, sent - 1)], handled);
        Assert.False(flooding.IsFull);
    }
}
