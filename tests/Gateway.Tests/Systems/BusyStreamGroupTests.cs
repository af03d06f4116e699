using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Working groups that a gateway meets in the middle of a backlog, a batch or a burst.</summary>
public sealed class BusyStreamGroupTests
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Backlog_ThatIsOnlyCountedInPart_KeepsItsAge()
    {
        var judge = new SystemTracker();
        for (var second = 0; second < 120; second += 5)
        {
            var end = 2_000_000 + (100 * second);
            var now = Start.AddSeconds(second);
            var position = new PartitionObservation(0, end - 1000, end, now.AddHours(-3), $"{second}-0, 0 pending")
            {
                IsCountCapped = true,
            };

            var row = judge.RowOf(Group(position, members: 1), now);

            Assert.Equal(3 * 3600, row.BehindSeconds);
        }
    }

    [Theory]
    [InlineData("5-0", 15_009, 15_004)]
    [InlineData("6-0", 15_009, 500)]
    [InlineData("5-0", 600, 595)]
    public void CappedCount_KeepsABetterBound_WhileTheGroupStandsStill(string lastId, long length, long behind)
    {
        var judge = new SystemTracker();
        var exact = new PartitionObservation(0, 5, 15_000, Start, "5-0") { Retained = 15_000 };
        var capped = new PartitionObservation(0, 14_510, 15_010, Start, lastId) { Retained = length, IsCountCapped = true };
        judge.RowOf(Group(exact, members: 1), Start);

        for (var second = 20; second <= 40; second += 20)
        {
            var row = judge.RowOf(Group(capped, members: 1), Start.AddSeconds(second));

            Assert.Equal(behind, row.Behind);
            Assert.True(row.IsCountCapped);
            Assert.Null(row.CaughtUpInSeconds);
        }
    }

    [Fact]
    public void Consumer_ThatAcknowledgesALongBatch_IsNeverOverdue()
    {
        var judge = new SystemTracker();
        var readAt = Start.AddMinutes(-6);
        ReaderAssessment? row = null;
        for (var acknowledged = 0; acknowledged < 90; acknowledged++)
        {
            var position = new PartitionObservation(0, acknowledged, 100, readAt, $"9-0, {100 - acknowledged} pending");

            // Acknowledging does not reset a consumer's idle time, so Redis reports no connected consumer.
            row = judge.Assess(
                Group(position, members: 0) with { LastReadAt = readAt }, Start.AddSeconds(5 * acknowledged));

            Assert.False(row.IsStuck);
        }

        Assert.Equal(SystemStates.CatchingUp, row?.State);
        Assert.NotNull(row?.Trend?.EmptyInSeconds);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void OneAcknowledgement_PredictsNoEnd(int members)
    {
        var judge = new SystemTracker();
        judge.RowOf(After(acknowledged: 0), Start);

        var row = judge.RowOf(After(acknowledged: 8), Start.AddSeconds(5));

        Assert.Equal(SystemStates.Ok, row.State);
        Assert.Null(row.CaughtUpInSeconds);

        ReaderObservation After(int acknowledged)
        {
            var position = new PartitionObservation(0, acknowledged, 20, Start, $"8-0, {8 - acknowledged} pending");
            return Group(position, members) with { LastReadAt = Start, Consumers = [] };
        }
    }

    private static ReaderObservation Group(PartitionObservation position, int members) =>
        new("g", "group", "s", "records", members, [position]) { Pending = 0, ConsumerCount = 1 };
}
