using Quorate.Dashboard.Components.Pages;

namespace Quorate.Dashboard.Tests.Pages;

public class ApprovalsPageTests : ConsoleContext
{
    [Fact]
    public void Approval_IsShownWholeBeforeOneAgrees()
    {
        Gateway.List(Routes.Approvals, () => (ApprovalView[])[new(7, "anna", "PUT /api/v1/access/accounts/eve", """{"roles":["admin"]}""", "new here", default, default, [], 1, [])]);
        Gateway.Answer("POST", Routes.Approve(7), new ApproveResponse(7, 0));
        var page = Open<ApprovalsPage>("/approvals");

        Press(page, "approval-approve");
        Assert.Contains("""{"roles":["admin"]}""", Find(page, "confirm-consequences").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == $"POST {Routes.Approve(7)}"));
    }
}
