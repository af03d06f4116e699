using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The time that a Java consumer gets for one batch, in groups with several members or topics.</summary>
public sealed class BatchTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("a")]
    [InlineData(PartitionObservation.AnyConsumer)]
    public void RateOfACheapTopic_DoesNotApplyToABurstInACostlyOne(string member)
    {
        var stalled = Play(until: 700, second =>
        {
            var committedAt = Math.Min(second, 300);
            var burst = second > 300 ? 1200 : 0;
            return
            [
                Topic("cheap", Part(0, 50 * committedAt, 50 * second, member)),
                Topic("costly", Part(0, committedAt / 5, (second / 5) + burst, member)),
            ];
        });

        Assert.InRange(stalled[0], 600, 610);
    }

    /// <summary>Both members commit a batch of 200 seconds. One leaves, and the other rejoins after its next batch.</summary>
    [Fact]
    public void CommitsOfSeveralMembers_AreNoRateOfOne()
    {
        var stalled = Play(until: 690, second =>
        {
            var isRebalancing = second >= 505;
            var end = second + (second > 300 ? 1200 : 0);
            var first = Math.Min(second, 300) + (second >= 500 ? 500 : 0);
            var other = Math.Min(second, 300) + (second >= 505 ? 500 : 0);
            return
            [
                Topic(
                    "orders",
                    Part(0, first, end, isRebalancing ? PartitionObservation.AnyConsumer : "a"),
                    Part(1, other, end, isRebalancing ? PartitionObservation.AnyConsumer : "b")),
            ];
        });

        Assert.Empty(stalled);
    }

    private static PartitionObservation Part(int partition, long commit, long end, string member) =>
        new(partition, commit, end, null, $"{commit}") { Consumer = member };

    private static ReaderObservation Topic(string name, params PartitionObservation[] parts) =>
        new("mailer", "group", name, "records", 1, parts);

    /// <returns>The seconds of the polls that found the group stuck.</returns>
    private static List<int> Play(int until, Func<int, ReaderObservation[]> observe)
    {
        var tracker = new SystemTracker();
        return [.. Enumerable.Sequence(0, until, 5).Where(IsStuck)];

        bool IsStuck(int second) =>
            tracker.Assess(Polls.ReadingOf(Start.AddSeconds(second), observe(second))).Readers.Any(each => each.IsStuck);
    }
}
