using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;
using static Quorate.Dashboard.Tests.Fakes.KafkaExamples;

namespace Quorate.Dashboard.Tests.Pages;

public partial class TopicPagesTests
{
    [Theory]
    [InlineData(0, 10, "^no members · advanced 1\\d.s ago$")]
    [InlineData(1, 10, "^advanced 1\\d.s ago$")]
    [InlineData(1, 120, "^no advance for 2.min")]
    public void HealthyGroup_ShowsItsFacts_BeforeAnyRuleFires(int members, int seconds, string note)
    {
        var since = SettableClock.Start.AddSeconds(-seconds);

        var page = ShowGroup(Lag(SystemStates.Ok) with { Members = members, AdvancedAt = since, StillSince = since });

        Assert.Matches(note, Find(page, "row-note").TextContent);
    }

    [Fact]
    public void Group_ThatWaitsForItsNextPoll_DoesNotStandStill()
    {
        var polled = SettableClock.Start.AddMinutes(-1);
        var row = Lag(SystemStates.Ok) with { Members = 1, ReadAt = polled, StillSince = polled };

        Assert.Empty(RowNotes.Of(row, new Text(), SettableClock.Start));
    }

    [Theory]
    [InlineData(SystemStates.Behind)]
    [InlineData(SystemStates.LostRecords)]
    public void Group_ThatStandsStill_IsNotSaidToCatchUp(string state)
    {
        var since = SettableClock.Start.AddMinutes(-2);

        var page = ShowGroup(Lag(state) with { Members = 0, StillSince = since, CaughtUpInSeconds = 60 });

        Assert.Matches("^billing has no members.* not advanced for 2.min", Find(page, "group-diagnosis").TextContent);
        Assert.Equal("not draining", Find(page, "group-drain").TextContent);
    }

    [Fact]
    public void Group_BehindAnOpenTransaction_NamesTheProducer()
    {
        var page = ShowGroup(Lag(SystemStates.Stalled) with { Members = 1, Parts = [new(1, 200, 300) { OpenTransactionAt = 200 }] });

        Assert.StartsWith("A producer's open transaction blocks billing", Find(page, "group-diagnosis").TextContent);
        Assert.Contains("partition 1 of orders, at offset 200", Find(page, "group-open-transaction").TextContent);
        Assert.Empty(All(page, "group-blocked"));
    }
}
