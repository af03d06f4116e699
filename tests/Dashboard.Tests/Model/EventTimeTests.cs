using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

/// <summary>Each time and cause has a label that is true.</summary>
public class EventTimeTests
{
    [Theory]
    [InlineData(ElectionCauses.Bootstrap, 1, "Initial election")]
    [InlineData(ElectionCauses.Bootstrap, 40, "First election after the node started")]
    [InlineData(ElectionCauses.Operator, 40, "An operator requested an election")]
    public void Term_NamesItsCause(string cause, long index, string words) =>
        Assert.Equal(words, LeaderWords.Cause(Examples.Term(3) with { Cause = cause, Index = index }, new Text()));

    [Fact]
    public void Conflict_WithoutADetectionTime_IsDatedByItsWrite()
    {
        var conflict = RegionExamples.Conflict();

        Assert.True(ConflictRow.IsDatedByWrite(conflict));
        Assert.False(ConflictRow.IsDatedByWrite(conflict with { DetectedAt = Examples.Now.AddSeconds(-8) }));
    }

    [Fact]
    public void Alert_KeepsTheTimeOfItsFigures_InBothLanguages()
    {
        var problem = IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail").Problem;
        var measuredAt = new DateTimeOffset(2026, 3, 1, 20, 1, 0, TimeSpan.FromHours(8));
        var item = AlertMessages.Of("alert.fired", problem).Measured(measuredAt, measuredAt.AddMinutes(-1))
            .ToEvent(default, "system.alert.fired", problem.Severity, problem.Subject);

        Assert.EndsWith(" Measured at 2026-03-01 12:01:00 UTC.", new Text().Details(item));
        Assert.EndsWith(" 测量于 2026-03-01 12:01:00 UTC。", new Text { Language = Text.Chinese }.Details(item));

        var clock = new Quorate.Dashboard.Hosting.Clock(TimeProvider.System);
        clock.UseZone("Asia/Shanghai");
        Assert.EndsWith(" Measured at 2026-03-01 20:01:00.", new Text(clock: clock).Details(item));
    }

    [Fact]
    public void Timeline_TakesANewEntry_ThatIsOlderThanItsNewest()
    {
        var newest = Examples.Event(1);
        var late = Examples.Event(2);
        var before = RegionTimeline.Of(null, "", ViewOf(newest), null, isMore: false);

        var after = RegionTimeline.Of(before, "", ViewOf(newest, late), null, isMore: false);

        Assert.Equal([newest, late], after.Entries);

        static TimelineView ViewOf(params EventView[] entries) => new(entries, null, entries.Length, 0, [], []);
    }
}
