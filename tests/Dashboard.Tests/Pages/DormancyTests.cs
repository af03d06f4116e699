using Quorate.Dashboard.Components.Pages.Overview;
using Quorate.Dashboard.Components.Pages.Replication;
using Quorate.Dashboard.Components.Pages.Systems;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class DormancyTests : ConsoleContext
{
    private static readonly SystemLag Billing =
        new("billing", "group", SystemStates.Ok, "orders", "records", 1, [new(0, 9, 9)]) { System = "events" };

    private static readonly SystemLag Abandoned = Billing with
    {
        Name = "legacy",
        State = SystemStates.Dormant,
        LastState = SystemStates.Stopped,
        Severity = RowSeverities.Healthy,
        Parts = [new(0, 1, 9)],
        Dormant = new(SettableClock.Start.AddDays(-3), [ProblemKinds.ReaderStuck]),
    };

    [Fact]
    public void Lag_FoldsDormantGroupsIntoOneLine_ThatOpensTheirActions()
    {
        var page = ShowLag("/replication");

        Eventually(page, () => Assert.Equal("1 row, and 1 dormant", Find(page, "row-count").TextContent));
        Assert.Equal(Billing.Id, Assert.Single(All(page, "system-lag-row")).GetAttribute("data-key"));
        Assert.Equal(
            "1 has stopped with unread records. None has been used for 3 days.",
            Find(page, "dormant-kinds").TextContent);
        Assert.Empty(All(page, "dormant-row"));

        Follow(page, "dormant-toggle");

        Assert.Equal(Abandoned.Id, Find(page, "dormant-row").GetAttribute("data-key"));
        Assert.False(Find(page, "act-delete-group").HasAttribute("disabled"));
    }

    [Fact]
    public void Search_FindsADormantGroup_AndShowsNoWarning()
    {
        var page = ShowLag("/replication?filter=legacy");

        Assert.Equal("dormant", Find(page, "row-state").TextContent.Trim());
        Assert.Empty(Query(page, ".chip.warning"));
    }

    [Fact]
    public void Topic_IsNotDescribedByItsAbandonedGroup()
    {
        var slow = Billing with { State = SystemStates.CatchingUp, Parts = [new(0, 8, 9)], CaughtUpInSeconds = 5 };

        Assert.Same(slow, LagWords.Worst([Abandoned, slow]));
        Assert.Equal(Format.Seconds(5), LagWords.Drain([Abandoned, slow], new Text()));
        Assert.StartsWith("legacy is dormant", LagWords.Diagnosis([Abandoned, Billing], new Text()));
    }

    [Theory]
    [InlineData("redis://cache", true, "1d")]
    [InlineData("kafkas://broker", true, "1d")]
    [InlineData("etcd://store", true, "")]
    [InlineData("redis://cache?dormant=off", true, "off")]
    [InlineData("redis://cache?dormant=7d", true, "7d")]
    [InlineData("redis://cache", false, "")]
    [InlineData("redis://cache?dormant=7d", false, "7d")]
    public void Form_PresetsTheOption_OnlyForANewSystemWithoutAValue(string typed, bool isNew, string expected)
    {
        var form = isNew ? new SystemForm { Text = typed } : SystemForm.Of(typed);

        Assert.Equal(expected, string.Join(',', ConnectionText.Parse(form.ConnectionString).List("dormant")));
    }

    [Theory]
    [InlineData("redis://cache?dormant=off", true, "redis://cache?dormant=1d")]
    [InlineData("redis://cache?dormant=7d", true, "redis://cache?dormant=7d")]
    [InlineData("redis://cache?dormant=7d", false, "redis://cache")]
    public void Form_SetsAndRemovesTheOption(string stored, bool isChosen, string expected)
    {
        var form = SystemForm.Of(stored);

        form.HasDormant = isChosen;

        Assert.Equal(expected, form.ConnectionString);
    }

    [Fact]
    public void Offer_NamesTheSettingOfAConfiguredSystem_AndItsDismissalIsStored()
    {
        var systems = Open<SystemsPage>("/systems");
        Feed.Snapshot(Topics.Systems, new Page<SystemView>([KafkaExamples.Kafka()], null));
        Find(systems, "system-row");
        OverviewSource[] sources =
            [new("events", null, "kafka", RowSeverities.Healthy, null, 1, [], []) { WouldBeDormant = 25 }];
        var offer = Framed<DormancyOffer>(builder =>
        {
            builder.OpenComponent<DormancyOffer>(0);
            builder.AddComponentParameter(1, nameof(DormancyOffer.Sources), sources);
            builder.CloseComponent();
        });
        Assert.Matches("(?s)25 problems in events.*Systems:events", Find(offer, "dormant-offer").TextContent);
        Assert.Empty(All(offer, "dormant-offer-open"));

        Press(offer, "dormant-offer-dismiss");

        Assert.Empty(All(offer, "dormant-offer"));
        Assert.Contains(JSInterop.Invocations["store"], call => call.Arguments[1] is string[] and ["events"]);
    }

    private IRenderedComponent<ReplicationPage> ShowLag(string address)
    {
        var kinds = new Dictionary<string, int> { [ProblemKinds.ReaderStuck] = 1 };
        SystemView[] systems = [KafkaExamples.Kafka(SystemActions.DeleteGroup)];
        var summary = new FacetSummary(
            SystemFacets.Lag, RowSeverities.Healthy, 2, 0, new Dictionary<string, int>(), [], [], systems)
        {
            Dormant = new(1, kinds, 1, Abandoned.Dormant!.Since),
        };
        Gateway.Answer("GET", $"{Routes.FacetSummary}?facet=lag", summary);
        Gateway.Rows<SystemLag>(() => [Billing, Abandoned]);
        return Open<ReplicationPage>(address);
    }
}
