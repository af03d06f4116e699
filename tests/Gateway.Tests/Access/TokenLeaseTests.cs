using Quorate.Core.StateMachine.Access;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

[Collection(GuardedFixture.Name)]
[Trait("Category", "Slow")]
public sealed class TokenLeaseTests(GuardedFixture gateways)
{
    [Fact]
    public async Task AdminToken_WithATtl_IsRenewed_ReplacedWhenRevoked_AndRevokedAtTheStop()
    {
        string? replacement;
        await using (var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", "--Auth:AdminTokenTtl=9s"))
        {
            var own = gateway.Service<OwnToken>();
            var first = (await EntryAsync(gateway.Token))!;
            Assert.NotNull(first.ExpiresAt);
            await Eventually.HoldsAsync(async () => (await EntryAsync(gateway.Token))?.ExpiresAt is { } end && end != first.ExpiresAt);

            await gateways.Plain.Cluster.ExecuteAsync(new AccessDelete(first.Kind, first.Name), WriteOptions.None, default);
            await Eventually.HoldsAsync(() => Task.FromResult(AccessDirectory.IdOf(own.Value) != first.Name));
            replacement = own.Value;
            Assert.NotNull((await EntryAsync(replacement))?.ExpiresAt);
        }

        Assert.Null(await EntryAsync(replacement));
        Assert.True(await EntryAsync(gateways.Plain.Token) is { ExpiresAt: null });
    }

    private Task<AccessEntry?> EntryAsync(string? token) =>
        gateways.Plain.Cluster.ReadAsync(state => state.Access.Get(AccessKind.Token, AccessDirectory.IdOf(token)!), default);
}
