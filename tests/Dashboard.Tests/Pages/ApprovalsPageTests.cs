using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Approvals;
using Quorate.Dashboard.Components.Workflows;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ApprovalsPageTests : ConsoleContext
{
    private const string Change = """
        {"compare":[{"key":"limit","revision":5}],
         "then":[{"op":"put","key":"limit","value":{"max":500,"min":1}},{"op":"add","counter":"seats","delta":-2,"min":0},{"op":"delete","key":"secret"}]}
        """;

    private static readonly ApprovalView Request =
        new(7, "anna", "PUT /api/v1/access/accounts/eve", """{"roles":["admin"]}""", "new here", default, default, [], 1, []);

    private static readonly ProposalView Proposal = new(
        9, "limit", ProposalStatuses.Pending, "bob", null, Examples.Json(Change), null, ["me"], 1, [], [], Examples.Now, Examples.Now, null, ["me"]);

    private static readonly EndedApproval Rejected =
        new(5, "DELETE /api/v1/locks/l", ApprovalOutcomes.Rejected, Examples.Now, ["ben"], "still working");

    private ProposalView[] _proposals = [Proposal];

    public ApprovalsPageTests()
    {
        Gateway.List(Routes.Approvals, () => (ApprovalView[])[Request]);
        Gateway.List(Routes.Proposals, () => _proposals);
        Gateway.List(Routes.EndedApprovals, () => (EndedApproval[])[Rejected]);
    }

    [Fact]
    public void Approval_IsComparedWithTheCurrentAccountBeforeOneAgrees()
    {
        Gateway.Answer("GET", Routes.Account("eve"), new AccountView("eve", ["viewer"], [], default, [], [], false, null));
        Gateway.Answer("POST", Routes.Approve(7), new ApproveResponse(7, 0));
        var page = Open<ApprovalsPage>("/approvals");

        Press(page, "approval-approve");
        Eventually(page, () => Assert.Equal(["roles[0]|\"viewer\"|\"admin\""], All(page, "value-diff-row").Select(Cells)));
        Assert.Contains("""{"roles":["admin"]}""", Find(page, "confirm-consequences").TextContent);
        Assert.Contains("new here", Find(page, "approval-reason").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == $"POST {Routes.Approve(7)}"));
    }

    [Fact]
    public void Proposal_IsComparedWithTheCurrentValues_AndNamesWhatItCannotRead()
    {
        Gateway.Answer("GET", Routes.Proposal(9), Proposal);
        Gateway.Answer("GET", Routes.Key("limit"), Examples.Key("limit", """{"max":100,"min":1}""", 5) with { ExpiresAt = Examples.Now });
        Gateway.Answer("GET", Routes.Counter("seats"), new CounterView("seats", 7, 3, null));
        Gateway.Refuse("GET", Routes.Key("secret"), FakeGateway.Problem(403, ErrorCodes.Forbidden));

        var page = Open<ProposalsPage>("/proposals?proposal=9");

        Eventually(page, () => Assert.Equal(["max|100|500", "7|5"], All(page, "value-diff-row").Select(Cells)));
        Assert.Equal("secret", Find(page, "planned-unreadable").ParentElement!.GetAttribute("data-key"));
        Assert.Equal("limit", Find(page, "planned-lifetime").ParentElement!.GetAttribute("data-key"));
        Assert.Equal("key: \"limit\", revision: 5", Find(page, "proposal-condition").TextContent);
        Assert.Equal("7", Find(page, "approval-row").GetAttribute("data-key"));
    }

    [Fact]
    public void Badge_CountsBothKinds_AndFollowsTheTopicWhileTheClockStandsStill()
    {
        Live.Start();
        var badge = Render<InboxBadge>(parameters => parameters.Add(each => each.TestId, "badge"));
        Eventually(badge, () => Assert.Equal("2", Find(badge, "badge").TextContent));

        _proposals = [];
        Feed.Snapshot(Topics.Proposals, new ProposalsPayload([], []));

        Eventually(badge, () => Assert.Equal("1", Find(badge, "badge").TextContent));
    }

    [Fact]
    public void Rejection_IsShownInTheInbox_AndInTheRequestersDialog()
    {
        const string Outcome = "Rejected by ben, and not executed. Reason: still working";
        var page = Open<ApprovalsPage>("/approvals");
        var notice = Render<Quorate.Dashboard.Components.Controls.Failure>(parameters => parameters
            .Add(each => each.Words, "Another user must grant approval 5 by 12:00 UTC. (approval_needed)")
            .Add(each => each.TestId, "notice"));

        Eventually(page, () => Assert.Contains(Outcome, Line(Find(page, "ended-approval-row")).TextContent));
        Eventually(notice, () => Assert.Contains(Outcome, Find(notice, "notice").TextContent));
    }

    private static string Cells(AngleSharp.Dom.IElement row) => string.Join('|', row.Children.Select(cell => cell.TextContent));
}
