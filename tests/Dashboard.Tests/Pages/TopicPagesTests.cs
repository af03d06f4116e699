using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Pages.Kafka;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;
using static Quorate.Dashboard.Tests.Fakes.KafkaExamples;

namespace Quorate.Dashboard.Tests.Pages;

public partial class TopicPagesTests : ConsoleContext
{
    private const string TopicAddress = "/queues/topic?system=events&topic=orders";
    private const string GroupAddress = "/replication/group?system=events&group=billing";

    private static readonly SystemGroupMember Member = new("m-1", "billing-7", "/10.0.0.7", [new("orders", [1])]);

    [Fact]
    public void Topic_ShowsItsRatePartitionsGroupsAndSettings()
    {
        var lag = Lag(SystemStates.CatchingUp) with { CaughtUpInSeconds = 120 };
        Describe(lag, Member);
        var page = ShowTopic("partitions", lag);

        Assert.Equal("12.5\u202f/s", Find(page, "topic-writes").TextContent);
        Assert.Equal("billing is 100 behind in orders, and catches up in about 2\u202fmin.", Find(page, "topic-diagnosis").TextContent);
        Eventually(page, () => Assert.Equal(["1", "under-replicated", "2", "2, 3, 1", "2", "10", "300", "290"], Cells(page, "topic-partition", 1)));
        Follow(page, "topic-view-groups");
        Eventually(page, () => Assert.Equal(["2\u202fmin", "1 billing-7"], Cells(page, "topic-group", 0)[^2..]));
        Assert.Equal(GroupAddress, Find(page, "topic-group").GetAttribute("href"));
        Follow(page, "topic-view-settings");
        Eventually(page, () => Assert.Equal(["retention.ms", "604800000 (7\u202fd)", "Topic"], Cells(page, "topic-setting", 0)));
    }

    [Theory]
    [InlineData(SystemStates.Slow, 2.0, "slow")]
    [InlineData(SystemStates.Behind, null, "behind")]
    [InlineData(SystemStates.CatchingUp, -2.0, "catching up")]
    public void Group_ThatIsBehind_HasTheWordOfItsState(string state, double? growth, string word)
    {
        var page = ShowGroup(Lag(state) with { Trend = new(growth, null, null, null) });

        Assert.Equal(word, Find(page, "row-state").TextContent.Trim());
    }

    [Fact]
    public void Topic_ThatCanNoLongerBeRead_IsNotCalledCaughtUp()
    {
        var page = ShowTopic("partitions", Lag(SystemStates.Ok, position: 300));
        Assert.Equal("Every group has read all records.", Find(page, "topic-diagnosis").TextContent);

        Gateway.Refuse("GET", $"{Root}/topics/orders", FakeGateway.Problem(503, ErrorCodes.SystemUnavailable));

        Eventually(page, () => Assert.StartsWith("The current state is unknown.", Find(page, "topic-diagnosis").TextContent));
        Assert.NotNull(Find(page, "topic-figures").Closest(".stale"));
    }

    [Theory]
    [InlineData("/queues/topic")]
    [InlineData("/queues/topic?system=events")]
    [InlineData("/queues/topic?system=events&topic=none")]
    public void Topic_ThatDoesNotExist_IsReported(string address)
    {
        Gateway.Attach(Kafka(), Topic());
        Gateway.Refuse("GET", $"{Root}/topics/none", FakeGateway.Problem(404, ErrorCodes.NotFound));

        Assert.Contains("Not found", Find(Open<TopicPage>(address), "empty-state").TextContent);
    }

    [Fact]
    public void Retention_IsExecutedOnlyAsPreviewed()
    {
        Allow(SystemActions.SetRetention, "orders", new("p1", [new("retention.ms", "604800000", "3600000")]) { Consequences = ["billing loses 40 records."] });
        var page = ShowTopic("settings");
        Assert.Contains("Disabled in the settings of events", Find(page, "act-add-partitions").GetAttribute("title"));

        Press(page, "act-set-retention");
        Type(page, "confirm-reason", "the disk is full");
        Type(page, "act-retention-time", "1 h");
        Assert.Equal("billing loses 40 records.", Find(page, "act-consequence").TextContent);
        Type(page, "act-retention-time", "1");
        Eventually(page, () => Assert.Contains("units", ErrorAt(page, "act-retention-time")));
        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
        Type(page, "act-retention-time", "1h");

        var sent = Confirm(page, SystemActions.SetRetention);
        Assert.Equal((3_600_000L, default(long?), "p1"), (sent.RetentionMs, sent.RetentionBytes, sent.Preview));
    }

    [Fact]
    public void AddPartitions_SendsTheNewTotal()
    {
        Allow(SystemActions.AddPartitions, "orders", new("p1", [new("partitions", "2", "6")]));
        Gateway.Attach(Kafka(SystemActions.AddPartitions), Topic());
        var page = Open<TopicPage>($"{TopicAddress}&view=partitions");

        Press(page, "act-add-partitions");
        Type(page, "act-partitions", "6");

        Assert.Equal(new SystemActionRequest { Partitions = 6, Preview = "p1" }, Confirm(page, SystemActions.AddPartitions));
    }

    [Fact]
    public void Group_WithoutMembers_IsResetOrDeleted()
    {
        Allow(SystemActions.ResetOffsets, "billing", new("p1", [new("orders:1", "200", "0")]));
        Allow(SystemActions.DeleteGroup, "billing", new("p2", [new("group", "billing", null)]));
        var page = ShowGroup(Lag(SystemStates.Stopped));

        Press(page, "act-reset-offsets");
        Type(page, "act-partition", "1");
        Type(page, "act-field", "earliest");
        Assert.Equal(new SystemActionRequest("orders", "earliest", 1, Preview: "p1"), Confirm(page, SystemActions.ResetOffsets));
        Press(page, "act-delete-group");

        Assert.Equal(new SystemActionRequest(Preview: "p2"), Confirm(page, SystemActions.DeleteGroup));
        Eventually(page, () => Assert.Equal("/replication?system=events", Address));
    }

    /// <summary>Text that only the field has is lost when the dialog renders, and the old preview stays valid.</summary>
    [Fact]
    public void Edit_ReachesTheRequest_AndWithdrawsThePreview_InTheSameTurnOfTheRenderer()
    {
        Allow(SystemActions.Publish, "orders", new("p1", [new("message", null, "first")]));
        Gateway.Attach(Kafka(SystemActions.Publish), Topic());
        var page = Open<TopicPage>($"{TopicAddress}&view=partitions");
        Press(page, "act-publish");
        Type(page, "act-field", "first");
        Find(page, "act-preview");

        Act(page, "act-field", field =>
        {
            field.Input("second");
            Type(page, "confirm-reason", "renders the dialog");

            Assert.Contains("second", Find(page, "command").TextContent);
            Assert.Empty(All(page, "act-preview"));
        });

        Assert.Equal("second", Confirm(page, SystemActions.Publish).Value);
    }

    [Fact]
    public void CreateTopic_SendsItsFieldsAndOpensTheTopic()
    {
        Allow(SystemActions.CreateTopic, "refunds", new("p1", [new("topic", null, "refunds")]));
        var page = Framed<CreateTopicButton>(builder =>
        {
            builder.OpenComponent<CreateTopicButton>(0);
            builder.AddComponentParameter(1, nameof(CreateTopicButton.Systems), new[] { Kafka(SystemActions.CreateTopic) });
            builder.CloseComponent();
        });

        Press(page, "act-create-topic");
        Type(page, "act-partitions", "6");
        Type(page, "act-settings", "cleanup.policy = compact\n");
        Type(page, "act-name", "refunds");

        var sent = Confirm(page, SystemActions.CreateTopic);
        Assert.Equal((6, default(int?), "compact"), (sent.Partitions, sent.ReplicationFactor, sent.Settings!["cleanup.policy"]));
        Eventually(page, () => Assert.StartsWith("/queues/topic?system=events&topic=refunds", Address));
    }

    [Fact]
    public void Group_WithMembers_ShowsTheirPartitionsAndCannotBeDeleted()
    {
        var page = ShowGroup(Lag(SystemStates.Stalled), Member);

        Assert.Equal("not draining", Find(page, "group-drain").TextContent);
        Eventually(page, () => Assert.Equal(["orders:1", "200", "300", "100", "–", "billing-7 /10.0.0.7"], Cells(page, "group-partition", 0)));
        Assert.Equal("Disabled while the group has members", Find(page, "act-delete-group").GetAttribute("title"));
        Follow(page, "group-view-members");
        Eventually(page, () => Assert.Equal(["billing-7", "/10.0.0.7", "orders: 1", "m-1"], Cells(page, "group-member", 0)));
    }

    [Fact]
    public void Group_WhoseLagIsUnknown_ShowsNoZero()
    {
        var page = ShowGroup(new("billing", "group", SystemStates.Unknown, "", "records", 2, []) { Caveats = [SystemCaveats.UnsupportedGroup] });

        Assert.Equal("The lag of billing is unknown.", Find(page, "group-diagnosis").TextContent);
        Assert.All(["group-lag", "group-time-lag", "group-drain"], id => Assert.Equal("–", Find(page, id).TextContent));
    }

    [Fact]
    public void Skip_MovesOnePartitionPastTheRecordThatIsShown()
    {
        var page = OpenSkip(committed: "200");

        var sent = Confirm(page, SystemActions.ResetOffsets);
        Assert.Equal(("orders", 1, "204"), (sent.Topic, sent.Partition, sent.To));
    }

    [Fact]
    public void Skip_AfterTheGroupHasMoved_DoesNotRewindIt()
    {
        var page = OpenSkip(committed: "250");

        Type(page, "confirm-reason", "poison record");

        Assert.Contains("has moved", Find(page, "preview-error").TextContent);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
    }

    [Fact]
    public void GroupWithoutMembers_IsStopped_InEveryPlace()
    {
        var lag = Lag(SystemStates.Stopped) with { Problems = [ProblemKinds.ReaderStuck] };
        Gateway.Attach(Kafka(), Topic(lag));
        Gateway.Answer("GET", $"{Root}/groups/billing", new SystemGroup("billing", "empty", "", 1, [], [lag], [], SettableClock.Start));

        var page = Open<GroupPage>(GroupAddress);

        Assert.Equal("stopped", Find(page, "group-state").TextContent);
        Assert.Equal("stopped", Find(page, "row-state").TextContent.Trim());
        Assert.Contains("has stopped", Find(page, "group-diagnosis").TextContent);
        Assert.DoesNotMatch("stalled|empty", First(page, ".page-head").TextContent);
    }

    [Fact]
    public void Charts_BridgeASlowReading_ButNotAnUnknownLag()
    {
        var charts = new LagCharts(LagCharts.Reader);

        charts.Add(null, [Lag(SystemStates.Ok)], SettableClock.Start);
        charts.Add(null, [Lag(SystemStates.Ok, position: 250)], SettableClock.Start.AddSeconds(10));
        charts.Add(null, [Lag(SystemStates.Unknown)], SettableClock.Start.AddSeconds(15));

        var line = Assert.Single(charts.Draw(new()).Charts.Single(chart => chart.Id == "lag").Lines);
        Assert.Equal([100, 100, 50, null], line.Samples.Select(sample => sample.Value));
    }

    [Theory]
    [InlineData("7 d", 604_800_000L)]
    [InlineData("1.5H", 5_400_000L)]
    [InlineData("-1", -1L)]
    [InlineData("7", null)]
    [InlineData("7 m", 420_000L)]
    [InlineData("1m30s", 90_000L)]
    [InlineData("-00:00:01", null)]
    [InlineData("0.5 ms", null)]
    [InlineData("9999999999999999999 d", null)]
    public void Duration_NeedsAUnit(string typed, long? milliseconds)
    {
        var field = NumberField.Duration();
        field.Typed = typed;

        Assert.Equal((milliseconds, milliseconds is not null), (field.Value, field.IsValid));
    }

    [Fact]
    public void Addresses_OfATopic_LeadToItsPageAndItsHistory()
    {
        Assert.Equal(TopicAddress, SystemPlaces.AddressOf(new SystemQueue("orders", "topic", SystemStates.Ok, 0, null) { System = "events" }));
        Assert.Contains("""quorate_system_lag{source="orders",system="events"}""", PastQuery.Of(TopicAddress).Charts);
        Assert.Contains("""quorate_system_lag{reader="billing",system="events"}""", PastQuery.Of(GroupAddress).Charts);
    }

    private static string[] Cells<T>(IRenderedComponent<T> page, string testId, int row)
        where T : IComponent =>
        [.. Line(All(page, testId)[row]).Children.Select(cell => string.Join(' ', cell.TextContent.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)))];

    /// <summary>Compaction has removed the offsets 200 to 202.</summary>
    private IRenderedComponent<GroupPage> OpenSkip(string committed)
    {
        Gateway.Tail("position=1%3A200&partition=1&until=end", Last(Stored("1:203", "k", "poison")));
        Allow(SystemActions.ResetOffsets, "billing", new("p1", [new("orders:1", committed, "204")]));
        var page = ShowGroup(Lag(SystemStates.Stopped));
        Follow(page, "group-next-record");
        Assert.Equal("poison", Find(page, "record-panel-value").TextContent);
        Assert.Contains("Partition 1, offset 203", Find(page, "record-panel").TextContent);
        Press(page, "record-skip");
        return page;
    }

    private void Allow(string action, string target, SystemPreview preview)
    {
        Gateway.Answer("POST", $"{Root}/previews/{action}/{target}", preview);
        Gateway.Answer("POST", $"{Root}/actions/{action}/{target}", preview);
    }

    private SystemActionRequest Confirm<T>(IRenderedComponent<T> page, string action)
        where T : IComponent
    {
        Type(page, "confirm-reason", "planned");
        if (action == SystemActions.ResetOffsets)
        {
            Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
            Type(page, "confirm-input", "billing");
        }

        TypeName(page);
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        var sent = Gateway.Requests.Single(each => each.Asked.StartsWith($"POST {Root}/actions/{action}/", StringComparison.Ordinal));
        return JsonSerializer.Deserialize<SystemActionRequest>(sent.Body!, ContractJson.Options)!;
    }

    private void Describe(SystemLag lag, params SystemGroupMember[] members) =>
        Gateway.Answer("GET", $"{Root}/groups/billing", new SystemGroup("billing", "stable", "range", 1, members, [lag], [], SettableClock.Start));

    private IRenderedComponent<TopicPage> ShowTopic(string view, params SystemLag[] groups)
    {
        Gateway.Attach(Kafka(SystemActions.SetRetention), Topic(groups));
        return Open<TopicPage>($"{TopicAddress}&view={view}");
    }

    private IRenderedComponent<GroupPage> ShowGroup(SystemLag lag, params SystemGroupMember[] members)
    {
        Gateway.Attach(Kafka(SystemActions.ResetOffsets, SystemActions.DeleteGroup, SystemCapabilities.Tail), Topic(lag));
        Describe(lag, members);
        return Open<GroupPage>(GroupAddress);
    }
}
