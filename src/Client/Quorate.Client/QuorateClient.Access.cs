namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Says who asks, and what he may do.</summary>
    public Task<IdentityView> GetIdentityAsync(CancellationToken cancellation = default) => GetAsync<IdentityView>(Routes.Identity, cancellation);

    /// <summary>Makes the caller an administrator who needs no approvals, for half an hour. Everybody is told.</summary>
    /// <exception cref="QuorateException"><c>forbidden</c> without the role <see cref="AccessRoles.BreakGlass"/>.</exception>
    public Task<BreakGlassResponse> BreakGlassAsync(string reason, CancellationToken cancellation = default) =>
        SendAsync<BreakGlassResponse>(Request(HttpMethod.Post, Routes.BreakGlass, reason: reason), cancellation);

    /// <summary>Gives up what <see cref="BreakGlassAsync"/> gave, before its time is over.</summary>
    public Task<DeletedResponse> EndBreakGlassAsync(string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.BreakGlass, reason: reason), cancellation);

    /// <summary>Lists accounts by name, with their tokens.</summary>
    public Task<Page<AccountView>> ListAccountsAsync(int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<AccountView>(Routes.Accounts, null, limit, cursor, cancellation);

    /// <summary>Shows an account: what it may do, and what it signs in with.</summary>
    /// <exception cref="QuorateException"><c>account_not_found</c>.</exception>
    public Task<AccountView> GetAccountAsync(string name, CancellationToken cancellation = default) => GetAsync<AccountView>(Routes.Account(name), cancellation);

    /// <summary>Creates an account, or gives one other roles.</summary>
    public Task<AccountView> PutAccountAsync(string name, IReadOnlyList<string> roles, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<AccountView>(Request(HttpMethod.Put, Routes.Account(name), new PutAccountRequest(roles), reason), cancellation);

    /// <summary>Deletes an account with its tokens, which end at once.</summary>
    public Task<DeletedResponse> DeleteAccountAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Account(name), reason: reason), cancellation);

    /// <summary>Makes a token for an account. It is shown this once.</summary>
    /// <param name="purpose">Where it is used, for people.</param>
    /// <param name="timeToLive">At least a second; null: valid until it is revoked.</param>
    /// <exception cref="QuorateException"><c>account_not_found</c>.</exception>
    public Task<IssueTokenResponse> IssueTokenAsync(string account, string purpose = "", TimeSpan? timeToLive = null, CancellationToken cancellation = default) =>
        PostAsync<IssueTokenResponse>($"{Routes.Account(account)}/tokens", new IssueTokenRequest(purpose, (long?)timeToLive?.TotalMilliseconds), cancellation);

    /// <summary>
    /// Creates a single-use link with which a user sets up an account's passkey or password. Earlier invitations end.
    /// </summary>
    /// <exception cref="QuorateException"><c>account_not_found</c>.</exception>
    public Task<InviteResponse> InviteAsync(string account, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<InviteResponse>(Request(HttpMethod.Post, $"{Routes.Account(account)}/invitations", reason: reason), cancellation);

    /// <summary>Revokes an invitation, so that its link no longer works.</summary>
    /// <param name="id">From <see cref="InviteResponse.Id"/> or <see cref="AccountView.InvitationId"/>.</param>
    public Task<DeletedResponse> RevokeInvitationAsync(
        string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(
            Request(HttpMethod.Delete, Routes.AccessInvitation(id), reason: reason), cancellation);

    /// <summary>Ends a passkey at once, with the connections that were opened with it.</summary>
    public Task<DeletedResponse> DeletePasskeyAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Passkey(id), reason: reason), cancellation);

    /// <summary>Ends the password of an account at once, with the connections that were opened with it.</summary>
    public Task<DeletedResponse> DeletePasswordAsync(string account, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, $"{Routes.Account(account)}/password", reason: reason), cancellation);

    /// <summary>Ends a token at once, with the connections that were opened with it.</summary>
    public Task<DeletedResponse> RevokeTokenAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.AccessToken(id), reason: reason), cancellation);

    public Task<Page<RoleView>> ListRolesAsync(CancellationToken cancellation = default) => GetAsync<Page<RoleView>>(Routes.Roles, cancellation);

    /// <summary>Creates a role, or lets one allow something else.</summary>
    public Task<RoleView> PutRoleAsync(string name, IReadOnlyList<AccessGrant> grants, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<RoleView>(Request(HttpMethod.Put, Routes.Role(name), new PutRoleRequest(grants), reason), cancellation);

    /// <summary>Deletes a role, and removes it from its accounts.</summary>
    public Task<DeletedResponse> DeleteRoleAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Role(name), reason: reason), cancellation);
}
