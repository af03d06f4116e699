using System.Net;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Gateway.Tests.Compatibility;

public sealed class LogFormatTests
{
    private const string Roles = """{"roles":["admin"]}""";

    [Fact]
    public async Task OldDirectory_KeepsItsFormatAndItsAdminToken_UntilAndAfterTheUpgradeIsFinalized()
    {
        await using var gateway = await FirstReleaseGateway.StartAsync();
        var token = gateway.Token;
        await ExpectAsync(format: 1);
        (await gateway.Api.PutAsync(Routes.Account("alice"), Roles)).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ClusterUpgrading);
        using (var forged = new ApiClient(gateway.Address, token: token[..^1] + "0"))
        {
            (await forged.GetAsync(Routes.Key("once"))).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
        }

        await gateway.RestartAsync("--Cluster:Format=2");
        await ExpectAsync(format: 2);

        await gateway.RestartAsync("--Cluster:Format=3");
        await ExpectAsync(format: 3);
        (await gateway.Api.PutAsync(Routes.Account("alice"), Roles)).Ok();

        await gateway.RestartAsync();
        await ExpectAsync(format: 3);

        await gateway.RestartAsync($"--Cluster:Format={FormatTable.Newest}");
        await ExpectAsync(FormatTable.Newest);

        // The token is now an ordinary one, which can be revoked.
        using var revoked = new ApiClient(gateway.Address, token: token);
        await gateway.Api.DeleteAsync($"{Routes.AccessTokens}/{token.Split('_')[1]}");
        await Eventually.HoldsAsync(() => gateway.Token != token);
        (await revoked.GetAsync(Routes.Key("once"))).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);

        async Task ExpectAsync(int format)
        {
            await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Formats.Version >= format));
            (await gateway.Api.PutAsync(Routes.Key("after"), """{"value":1}""")).Ok();
            Assert.Equal(format, await gateway.Cluster.ReadAsync(state => state.Formats.Version, default));
            Assert.Equal(token, gateway.Token);
        }
    }
}
