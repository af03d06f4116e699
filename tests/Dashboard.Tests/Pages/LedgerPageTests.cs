using Quorate.Dashboard.Components.Pages.Ledger;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class LedgerPageTests : ConsoleContext
{
    private static readonly DateTimeOffset At = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly LedgerAccountView Team = new("team", false, long.MaxValue, 5, long.MaxValue - 5, 0, 10, 10, Low: true, 7, 12, At);

    [Fact]
    public void List_NamesTheAccountThatIsRunningOut()
    {
        Gateway.List(Routes.LedgerAccounts, () => (LedgerAccountView[])[Team]);

        var page = Open<LedgerPage>("/ledger");

        Eventually(page, () => Assert.Equal("team is running out", Find(page, "headline").TextContent));
        Eventually(page, () => Assert.Contains("9,223,372,036,854,775,807", Line(Find(page, "ledger-account-row")).TextContent));
    }

    [Fact]
    public void Account_ShowsItsSpendAndStatement_AndThatIdsAreEvictedEarly()
    {
        var paid = new LedgerTransferView("job-1", "team", "shop", 7, TransferStatuses.Posted, 7, "<b>memo</b>", 12, At, null);
        Gateway.Answer("GET", Routes.Ledger, new LedgerSummary(1, 1, At, 1000, 1, Shortened: true));
        Gateway.Answer("GET", Routes.LedgerAccount("team"), Team);
        Gateway.Answer(
            "GET", Routes.LedgerAccount("team") + "/spend?interval=minute",
            new LedgerSpendView("team", SpendIntervals.Minute, [new(At, 0), new(At.AddMinutes(1), 7)]));
        Gateway.Answer(
            "GET", Routes.LedgerAccount("team") + "/statement",
            new Page<LedgerStatementLine>([new("metering", null, -2, 91, null), new("transfer", At, -7, 93, paid)], null));

        var page = Open<LedgerAccountPage>("/ledger/detail?account=team");

        Eventually(page, () => Assert.Collection(
            All(page, "ledger-statement-row"),
            row => Assert.Contains("Metered writes", Line(row).TextContent),
            row => Assert.Matches("(?s)job-1.*shop.*<b>memo</b>.*93", Line(row).TextContent)));
        Eventually(page, () => Assert.Contains("Spent per minute 7", Find(page, "ledger-spend-chart").TextContent));
        Eventually(page, () => Assert.Contains("less than 7 days", Find(page, "ledger-shortened").TextContent));
    }

    [Fact]
    public void Account_InByzantineMode_ShowsItsOwner_AndThatIssuingNeedsAVote()
    {
        Gateway.Answer("GET", Routes.LedgerAccount("team"), Team with { Owner = "m2" });
        var page = Open<LedgerAccountPage>("/ledger/detail?account=team");
        ShowCluster(ConsortiumExamples.Healthy.AsTopology());

        Eventually(page, () => Assert.Equal("m2", Find(page, "ledger-owner").TextContent));
        Press(page, "ledger-transfer");

        Eventually(page, () => Assert.Contains("opens a motion", Find(page, "confirm-consequences").TextContent));
    }

    [Theory]
    [InlineData("post", "This moves 1,200 from team to shop.")]
    [InlineData("void", "This releases 1,200 to team.")]
    public void PendingTransfer_IsPostedOrVoided_AndLeavesTheList(string action, string consequence)
    {
        var transfer = new LedgerTransferView("job/1", "team", "shop", 1200, TransferStatuses.Pending, 0, null, 12, At, null);
        var path = $"{Routes.LedgerTransfer("job/1")}/{action}";
        Gateway.Answer("GET", Routes.LedgerAccount("team"), Team);
        Gateway.List(Routes.LedgerAccount("team") + "/pending", () => (LedgerTransferView[])[transfer]);
        Gateway.Answer("POST", path, transfer);
        var page = Open<LedgerAccountPage>("/ledger/detail?account=team&view=pending");
        Eventually(page, () => Assert.Matches("(?s)job/1.*team.*shop.*1,200", Line(Find(page, "ledger-pending-row")).TextContent));

        Press(page, $"ledger-{action}");
        Assert.Contains(consequence, Find(page, "confirm-consequences").TextContent);
        Type(page, "confirm-reason", "checked");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(
            "checked", Gateway.Requests.Single(request => request.Asked == $"POST {path}").Headers["X-Reason"]));
        Gateway.List(Routes.LedgerAccount("team") + "/pending", () => (LedgerTransferView[])[]);
        Gateway.Answer("GET", Routes.LedgerAccount("team"), Team with { Revision = Team.Revision + 1 });
        Eventually(page, () => Assert.Empty(All(page, "ledger-pending-row")));
    }

    [Fact]
    public void Meter_ShowsItsTotals_AndIsDeletedInItsRegion()
    {
        var meter = new LedgerMeterView("acme/", "team", "revenue", 2, [AccessAreas.Keys], 512, 1024)
        {
            Region = "us",
            Revision = 7,
        };
        var path = Routes.LedgerMeter("acme/") + "?region=us";
        Gateway.List(Routes.LedgerMeters, () => (LedgerMeterView[])[meter]);
        Gateway.Answer("DELETE", path, new DeletedResponse("acme/", Existed: true));
        var page = Open<LedgerMetersPage>("/meters");
        Eventually(
            page, () => Assert.Matches("(?s)acme/.*team.*revenue.*512.*1,024", Line(Find(page, "ledger-meter-row")).TextContent));

        Press(page, "ledger-meter-delete");
        Assert.Matches("stops charging team.*512.B metered, 1,024 charged", Find(page, "confirm-consequences").TextContent);
        Assert.Contains(path, Find(page, "confirm-dialog").TextContent);
        Gateway.List(Routes.LedgerMeters, () => Gateway.Requests.Any(IsDeletion) ? [] : new[] { meter });
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "ledger-meter-row")));
        Assert.Single(Gateway.Requests, IsDeletion);

        bool IsDeletion(FakeGateway.Request request) => request.Asked == $"DELETE {path}";
    }

    [Fact]
    public void LowAccountProblem_LeadsToTheAccount() => Assert.Equal(
        "/ledger/detail?account=a%2Fb", ProblemPlaces.AddressOf(new HealthProblem(ProblemKinds.LedgerAccountLow, "", "a/b", default, null, null, "", "").Completed()));
}
