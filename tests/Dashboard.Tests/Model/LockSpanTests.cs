using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class LockSpanTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Of_History_HasThePresentSpansFirst_AndThenThoseThatEnded()
    {
        var history = HistoryOf(
            "a", ("old", LockTransitions.Granted), ("holder", LockTransitions.Waiting),
            ("old", LockTransitions.Renewed), ("old", LockTransitions.Expired), ("holder", LockTransitions.Granted));

        var spans = LockSpan.Of(Examples.Lock("a", "holder", "waiter"), history);

        Assert.Equal([("holder", true), ("waiter", false)], spans[..2].Select(span => (span.Owner, span.IsHold)));
        Assert.All(spans[..2], span => Assert.Null(span.To));
        Assert.Equal(
            [new("holder", false, Start.AddSeconds(1), Start.AddSeconds(4)),
                new("old", true, Start, Start.AddSeconds(3))],
            spans[2..]);
    }

    [Fact]
    public void Of_HistoryOfAnotherLock_IsIgnored()
    {
        var history = HistoryOf("b", ("old", LockTransitions.Granted), ("old", LockTransitions.Released));

        Assert.Equal("holder", Assert.Single(LockSpan.Of(Examples.Lock("a", "holder"), history)).Owner);
    }

    private static LockHistoryView HistoryOf(string name, params (string Owner, string What)[] steps)
    {
        var transitions = steps.Select((step, index) =>
            new LockTransitionView(index, Start.AddSeconds(index), step.Owner, step.What, LockModes.Exclusive, null));
        return new(name, null, null, null, [.. transitions]);
    }
}
