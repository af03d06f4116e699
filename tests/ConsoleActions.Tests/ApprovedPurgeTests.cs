namespace Quorate.ConsoleActions.Tests;

public sealed class PurgesNeedApproval()
    : TestGateway("--Cluster:Embedded:Nodes=1", "--Approvals:Operations=purgeQueue");

[Trait("Category", "Slow")]
public sealed class ApprovedPurgeTests(PurgesNeedApproval gateway)
    : ConsoleTest(gateway), IClassFixture<PurgesNeedApproval>
{
    [Fact]
    public async Task Purge_OfABusyQueue_ShowsItsCountToTheApprover_AndIsRepeatedInANewDialog()
    {
        var approver = await CreateApproverAsync();
        var page = $"/queues/detail?queue={Name}";
        await Api.PutQueueAsync(Name, new());
        await Api.EnqueueAsync(Name, [.. Enumerable.Repeat(new NewQueueMessage(Json("1")), 27)]);
        await OpenAsync(page);
        Click("queue-purge");
        Submit();
        await Eventually.HoldsAsync(async () => (await Api.ListApprovalsAsync()).Items.Count == 1);
        await Api.EnqueueAsync(Name, [new(Json("2"))]);

        await OpenAsync("/approvals", approver);
        Click("approval-approve");
        See("planned-change", "27");
        Confirm();

        await OpenAsync(page);
        Act("queue-purge");
        SeeResult("Purged 27 messages");
        Assert.Equal(1, (await Api.GetQueueAsync(Name)).Ready);
    }

    /// <summary>Where approvals are on, a new account needs one too. A second gateway therefore creates it.</summary>
    private async Task<string> CreateApproverAsync()
    {
        await using var other = await ClusterFixture.JoinAsync(Gateway.Server, "--Auth:Mode=Tokens");
        using var http = new HttpClient { BaseAddress = other.Address };
        var admin = new QuorateClient(http, Gateway.Server.Token);
        await admin.PutAccountAsync(Name, [AccessRoles.Admin]);
        return (await admin.IssueTokenAsync(Name)).Token;
    }
}
