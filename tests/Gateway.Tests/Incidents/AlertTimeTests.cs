using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>The entries and the ages of alerts have the times of their problems.</summary>
public sealed class AlertTimeTests : RoundTestBase
{
    [Fact]
    public async Task Outage_IsInTheTimelineWhileItLasts_AndOnceAfterwards()
    {
        await Round.StopQuorumAsync();
        var began = Round.Now;
        Begin(NodeAway, "n2");
        Begin(NodeAway, "n3");
        await Round.RunAsync(25);
        Assert.Equal([(AlertEntries.Fired, began)], TimesOf(NoQuorum));

        var ended = Round.Now;
        Faults.All.Clear();
        Round.Cluster.Nodes[0].Start();
        await Eventually.HoldsAsync(() => Round.Cluster.Cluster.IsCurrent());
        await Round.RunAsync(10);

        Assert.Equal([(AlertEntries.Fired, began), (AlertEntries.Resolved, ended)], TimesOf(NoQuorum));
    }

    [Fact]
    public async Task Outage_ThatReopensAnIncident_HasItsOwnAge()
    {
        var first = Round.Now;
        Begin(NodeAway, "n2");
        Begin(NodeAway, "n3");
        await Round.RunAsync(10);
        Faults.All.Clear();
        await Round.RunAsync(30);

        var second = Round.Now;
        Begin(NodeAway, "n2");
        Begin(NodeAway, "n3");
        await Round.RunAsync(12);

        var incident = Assert.Single(Round.Incidents).Incident;
        Assert.Equal((2, first, second), (incident.EpisodeCount, incident.Start, incident.Group.Since));
        Assert.All(incident.Group.Items.Concat(incident.Group.Related), each => Assert.Equal(second, each.Since));
        Assert.Equal((AlertEntries.Fired, second), TimesOf(NoQuorum)[2]);
    }

    [Fact]
    public async Task Alert_WhoseRuleIsDisabled_IsNotCalledResolved()
    {
        await PutRuleAsync(QueueUnattended, """{"forMs":0}""");
        Begin(QueueUnattended, "mail");
        await Round.RunAsync(20);

        await PutRuleAsync(QueueUnattended, """{"enabled":false}""");
        await Round.RunAsync(10);

        Assert.StartsWith("Ended: Queue 'mail' had", EntriesOf(QueueUnattended)[^1].Message);
    }

    [Fact]
    public async Task Entries_WithFiguresFromAnotherMoment_SayWhenThoseWereMeasured()
    {
        await PutRuleAsync(QueueUnattended, """{"forMs":30000}""");
        var fault = Begin(QueueUnattended, "mail");
        await Round.RunAsync(20);
        var figure = $"501 ready messages but no consumer. Measured at {GroupedNotification.Time(Round.Now)}.";
        fault.Value = 501;
        await Round.RunAsync(20);
        Faults.All.Clear();
        await Round.RunAsync(10);

        var entries = EntriesOf(QueueUnattended);
        Assert.Equal(fault.From, entries[0].At);
        Assert.Equal(
            [$"Queue 'mail' has {figure}", $"Resolved: Queue 'mail' had {figure}"],
            entries.Select(entry => entry.Message));

        var stored = Assert.Single(Round.Store.All).Incident.Views().Single();
        Assert.Equal(
            entries.Select(entry => entry.Message),
            IncidentEntries.Of(stored).Select(entry => entry.Event.Message));
    }

    private List<EventView> EntriesOf(string rule) =>
        [.. Round.Cluster.Service<TimelineStore>().All().Where(entry => entry.Who == rule).Reverse()];

    private List<(string, DateTimeOffset)> TimesOf(string rule) =>
        EntriesOf(rule).ConvertAll(entry => (entry.Topic, entry.At));
}
