using Quorate.Client;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Gateway.Tests.Compatibility;
using Quorate.Node.Access;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Deleted roles and earlier invitations grant nothing, also before the log format is raised.</summary>
[Trait("Category", "Slow")]
public sealed class StaleAccessTests : IAsyncLifetime
{
    private const int Earlier = 11;

    private readonly FirstReleaseGateway _gateway = new();
    private HttpClient _http = null!;
    private QuorateClient _admin = null!;

    public Task InitializeAsync() => _gateway.UnpackAsync();

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _gateway.DisposeAsync();
    }

    [Theory]
    [InlineData(Earlier)]
    [InlineData(12)]
    public async Task Role_CreatedAgain_GrantsNothingToItsFormerAccounts(int format)
    {
        await StartAsync(format);
        await _admin.PutRoleAsync("team", [new(AccessAreas.Keys, AccessLevels.Read, "a/")]);
        await _admin.PutAccountAsync("ada", ["team", "metrics"]);
        var ada = new QuorateClient(_http, (await _admin.IssueTokenAsync("ada")).Token);

        await _admin.DeleteRoleAsync("team");
        Assert.Equal(["metrics"], Stored(AccessKind.Account, "ada")!.Values);

        // As an earlier release has stored it.
        await WriteAsync(new AccessPut(AccessKind.Account, "ada", ["team", "metrics"], null));
        Assert.Equal(["metrics"], (await _admin.GetAccountAsync("ada")).Roles);
        await _admin.PutRoleAsync("team", [new(AccessAreas.Keys, AccessLevels.Read, "b/")]);

        Assert.Equal(["metrics"], (await ada.GetIdentityAsync()).Roles);
        await RefusedAsync(ErrorCodes.Forbidden, ada.GetKeyAsync("b/secret"));
    }

    [Theory]
    [InlineData(Earlier)]
    [InlineData(12)]
    public async Task Invitation_EndsWithTheNextOne_AndWhenItIsRevoked(int format)
    {
        await StartAsync(format);
        await _admin.PutAccountAsync("ada", ["viewer"]);
        var first = await _admin.InviteAsync("ada");
        var second = await _admin.InviteAsync("ada");
        Assert.Null(Stored(AccessKind.Invitation, first.Id!));
        Assert.Equal(second.Id, (await _admin.GetAccountAsync("ada")).InvitationId);

        Assert.True((await _admin.RevokeInvitationAsync(second.Id!)).Existed);

        Assert.False(await RedeemAsync(first.Path));
        Assert.False(await RedeemAsync(second.Path));
        Assert.Null((await _admin.GetAccountAsync("ada")).InvitedUntil);
        Assert.True(await RedeemAsync((await _admin.InviteAsync("ada")).Path));
    }

    [Fact]
    public async Task Invitation_ThatAnEarlierReleaseLeft_IsNotRevivedByDeletingItsSuccessor()
    {
        await StartAsync(Earlier);
        await _admin.PutAccountAsync("ada", ["viewer"]);
        using var directory = new AccessDirectory(_gateway.Cluster, TimeProvider.System);
        var first = directory.Invite("ada", 3_600_000);
        var second = directory.Invite("ada", 3_600_000);
        await WriteAsync(first.Command);
        await WriteAsync(second.Command);
        Assert.False(await RedeemAsync(first.Code));

        Assert.True(await RedeemAsync(second.Code));
        await _admin.DeletePasswordAsync("ada");

        Assert.False(await RedeemAsync(first.Code));
    }

    [Theory]
    [InlineData(Earlier)]
    [InlineData(12)]
    public async Task Account_CreatedAgain_HasNoBreakGlassAccess(int format)
    {
        await StartAsync(format);
        await (await CreateAsync()).BreakGlassAsync("outage");

        await _admin.DeleteAccountAsync("ada");

        Assert.Null((await (await CreateAsync()).GetIdentityAsync()).BreakGlassUntil);

        async Task<QuorateClient> CreateAsync()
        {
            await _admin.PutAccountAsync("ada", [AccessRoles.BreakGlass]);
            return new QuorateClient(_http, (await _admin.IssueTokenAsync("ada")).Token);
        }
    }

    private async Task StartAsync(int format)
    {
        // Only an upgraded cluster can have an earlier format.
        await _gateway.RestartAsync($"--Cluster:Format={format}");
        _http = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false, UseCookies = false })
        {
            BaseAddress = _gateway.Address,
        };
        _admin = new QuorateClient(_http, _gateway.Token);
        await Eventually.HoldsAsync(() => _gateway.Cluster.Peek(state => state.Formats.Version) == format);
        await Eventually.HoldsAsync(() => Stored(AccessKind.Token, AccessDirectory.IdOf(_gateway.Token)!) is not null);
    }

    private AccessEntry? Stored(AccessKind kind, string name) =>
        _gateway.Cluster.Peek(state => state.Access.Get(kind, name));

    private async Task WriteAsync(Command command) =>
        Assert.IsType<AccessResult.Written>(await _gateway.Cluster.ExecuteAsync(command, WriteOptions.None, default));

    /// <returns>Whether the link has set a password.</returns>
    private async Task<bool> RedeemAsync(string link)
    {
        using var form = new FormUrlEncodedContent(
            new Dictionary<string, string> { ["code"] = link.Split('/')[^1], ["password"] = "correct horse battery" });
        using var response = await _http.PostAsync(Routes.Credentials, form);
        return response.Headers.Location?.OriginalString == Routes.OwnAccount;
    }
}
