using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.CliCommands;

[Collection(GuardedFixture.Name)]
public sealed class InvitationCommandTests(GuardedFixture gateways)
{
    [Fact]
    public async Task Invitation_IsListedAndRevoked()
    {
        await gateways.Admin.PutAccountAsync("invitee", ["viewer"]);
        var id = (await gateways.Admin.InviteAsync("invitee")).Id;
        Assert.Matches($"{id} +invitee", (await gateways.Plain.QuorateAsync("invitation list")).Succeeded());

        (await gateways.Plain.QuorateAsync($"invitation revoke {id}")).Succeeded();

        Assert.Null((await gateways.Admin.GetAccountAsync("invitee")).InvitedUntil);
        (await gateways.Plain.QuorateAsync($"invitation revoke {id}")).Failed(66, "No pending invitation");
    }
}
