using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Server.Platform.Permissions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Security.Access;

/// <summary>Accounts, what their roles allow, and their tokens.</summary>
internal static class AccessEndpoints
{
    /// <summary>The area of keys may be called as their path is.</summary>
    private const string KeysByPath = "kv";

    private const long MinTtlMs = 1_000;
    private const long MaxTtlMs = 315_360_000_000;

    private static readonly TimeSpan InvitationLasts = TimeSpan.FromDays(3);

    /// <summary>What a passkey can say of its owner.</summary>
    private const int MaxPersonBytes = 64;

    private static readonly ProblemKind AccountNotFound = new(ErrorCodes.AccountNotFound, Status404NotFound, "The account does not exist");

    /// <summary>With all roles, for they say what those that it has, or is given, allow.</summary>
    private static readonly RevisionOf AccountRevision = new((state, name, _) => new { state.Access.Get(AccessKind.Account, name)?.Values, Roles = Rights.RolesOf(state.Access) });

    private static readonly RevisionOf RoleRevision = new((state, name, _) => Rights.RoleOf(name, state.Access));

    private static ProblemKind Mismatch => ApiProblems.RevisionMismatch;

    private static ProblemResult NoAccount => new(AccountNotFound, "No account has this name.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var access = routes.MapGroup("")
            .WithTag("Access", "Authentication and role-based access control (RBAC): accounts, roles, tokens and break-glass access.")
            .Needs(AccessAreas.Access, byName: false).CatchesUp();
        access.MapOperation(HttpMethods.Get, Routes.Identity, GetIdentity).NeedsAccount();
        access.MapQuery(Routes.Accounts, ListAccounts);
        access.MapQuery(Routes.Accounts + "/{name}", GetAccount, AccountNotFound);
        access.MapCommand(HttpMethods.Put, Routes.Accounts + "/{name}", PutAccount, Mismatch)
            .KeepsOmitted(StoredAccess.Account)
            .WithMetadata(AccountRevision);
        access.MapCommand(HttpMethods.Delete, Routes.Accounts + "/{name}", DeleteAccount, Mismatch)
            .WithMetadata(AccountRevision);
        access.MapCommand(HttpMethods.Post, Routes.Accounts + "/{name}/tokens", IssueToken, AccountNotFound).WithMetadata(AccountRevision);
        access.MapCommand(HttpMethods.Post, Routes.Accounts + "/{name}/invitations", Invite, AccountNotFound).WithMetadata(AccountRevision);
        access.MapCommand(HttpMethods.Delete, Routes.AccessInvitations + "/{id}", RevokeInvitation);
        access.MapCommand(HttpMethods.Delete, Routes.AccessTokens + "/{id}", RevokeToken);
        access.MapCommand(HttpMethods.Delete, Routes.Accounts + "/{name}/password", DeletePassword, Mismatch)
            .NeedsAccount();
        access.MapCommand(HttpMethods.Delete, Routes.Passkeys + "/{id}", DeletePasskey).NeedsAccount();
        access.MapQuery(Routes.Roles, ListRoles);
        access.MapCommand(HttpMethods.Put, Routes.Roles + "/{name}", PutRole, Mismatch).WithMetadata(RoleRevision)
            .KeepsOmitted(StoredAccess.Role);
        access.MapCommand(HttpMethods.Delete, Routes.Roles + "/{name}", DeleteRole, Mismatch)
            .WithMetadata(RoleRevision);
    }

    public static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result is AccessResult.NoAccount ? NoAccount : null;

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        AccessResult.Written written => new("access_written", new { written.Existed }),
        AccessResult.Deleted deleted => new("access_deleted", new { deleted.Existed }),
        _ => null,
    };

    /// <summary>Returns the caller's identity and permissions.</summary>
    private static Ok<IdentityView> GetIdentity(HttpContext context, ClusterClient cluster, AccessDirectory directory) => TypedResults.Ok(context.Caller() is not { } caller ? context.Rights().View : cluster.Peek(state => caller.Rights.View with
    {
        ExpiresAt = caller.SignedIn.Until,
        Proof = caller.Proof,
        Passkeys = caller.SignedIn.Roles is null ? [.. state.Access.OwnedBy(caller.Account, AccessKind.Passkey).Select(UserStore.ViewOf)] : [],
        HasPassword = caller.SignedIn.Roles is null && state.Access.Get(AccessKind.Password, caller.Account) is not null,
        ChoosesCredentials = caller.ChoosesCredentials,
        BreakGlassUntil = caller.BreakGlassUntil,
        PermissionsAsOf = directory.AsOf,
        IsProvisional = caller.IsRecalled,
    }));

    /// <summary>Lists accounts with their permissions and credentials, ordered by name.</summary>
    private static Query<Page<AccountView>> ListAccounts(PageQuery page) => Query.ByName(
        page,
        (state, after) => state.Access.All(AccessKind.Account).SkipWhile(account => string.CompareOrdinal(account.Name, after) <= 0).Select(account => Read(account, state)),
        (account, calendar) => account.View(calendar),
        account => account.Entry.Name);

    /// <summary>Returns an account's permissions and credentials.</summary>
    private static Query<AccountView> GetAccount(SegmentName name) => Query.Of(
        state => state.Access.Get(AccessKind.Account, name.Value) is { } account ? Read(account, state) : null,
        (account, calendar) => account.View(calendar),
        new AccessResult.NoAccount());

    /// <summary>Creates an account or replaces its roles.</summary>
    private static Execute<AccountView> PutAccount(
        SegmentName name, PutAccountRequest request, Precondition precondition, DryRunQuery dryRun,
        ClusterClient cluster, HttpContext context)
    {
        var roles = request.Roles ?? [];
        if (roles.Contains(null!))
        {
            throw new InvalidArgumentException("roles", "'roles' must be names of roles.");
        }

        RequireOwn(context, OfAccount(cluster, name.Value));
        var granted = cluster.Peek(state => roles.Select(role => Rights.RoleOf(role == AccessRoles.BreakGlass ? AccessRoles.Admin : role, state.Access)).ToList());
        for (var i = 0; i < roles.Count; i++)
        {
            RequireOwn(context, granted[i]?.Grants ?? throw new InvalidArgumentException($"roles[{i}]", $"There is no role '{roles[i]}'."));
        }

        var put = new AccessPut(AccessKind.Account, name.Value, [.. roles.Distinct()], null);
        if (dryRun.Value)
        {
            var account = cluster.Peek(state =>
                Read(new AccessEntry(AccessKind.Account, name.Value, roles, state.Time, null), state)
                    .View(state.Calendar));
            return precondition.DryRun(put, cluster, account with { Revision = null });
        }

        return Write(put, precondition, (AccessResult.Written _) => cluster.Peek(state =>
            Read(state.Access.Get(AccessKind.Account, name.Value) ?? new AccessEntry(AccessKind.Account, name.Value, roles, state.Time, null), state).View(state.Calendar)));
    }

    /// <summary>Deletes an account and immediately revokes its tokens.</summary>
    private static Execute<DeletedResponse> DeleteAccount(
        SegmentName name, Precondition precondition, ClusterClient cluster, HttpContext context)
    {
        RequireOwn(context, OfAccount(cluster, name.Value));
        return Delete(AccessKind.Account, name, precondition);
    }

    /// <summary>Issues an access token for an account. The token is returned only in this response.</summary>
    private static Execute<IssueTokenResponse> IssueToken(SegmentName name, IssueTokenRequest request, AccessDirectory directory, ClusterClient cluster, HttpContext context)
    {
        Names.RequireText("purpose", request.Purpose ?? "", Names.MaxBytes);
        RequireOwnAccount(name, cluster, context);
        var (token, command) = directory.Issue(name.Value, request.Purpose ?? "", Durations.Require("ttlMs", request.TtlMs, MinTtlMs, MaxTtlMs));
        return Execute.Command(command, (AccessResult.Written _) => new IssueTokenResponse(command.Name, token, AccessDirectory.EndOf(command.Values)));
    }

    /// <summary>
    /// Creates an invitation link with which a user sets up a passkey or password for an account. The link is returned only in this response, can be used once,
    /// and expires after 3 days. It ends the account's earlier invitations, and ends when the account gets a passkey or
    /// password.
    /// </summary>
    private static Execute<InviteResponse> Invite(SegmentName name, AccessDirectory directory, ClusterClient cluster, HttpContext context)
    {
        Names.RequireText("name", name.Value, MaxPersonBytes);
        RequireOwnAccount(name, cluster, context);
        var (code, command) = directory.Invite(name.Value, (long)InvitationLasts.TotalMilliseconds);
        var end = AccessDirectory.EndOf(command.Values)!.Value;
        var response = new InviteResponse(Routes.Invitation(code), end) { Id = command.Name };
        return Write(command, Precondition.None, (AccessResult.Written _) => response);
    }

    /// <summary>Revokes an invitation, so that its link no longer works.</summary>
    private static Execute<DeletedResponse> RevokeInvitation(
        SegmentName id, ClusterClient cluster, HttpContext context) =>
        Revoke(AccessKind.Invitation, id, cluster, context);

    /// <summary>Revokes a passkey immediately and closes the connections opened with it. Any user may revoke their own passkeys.</summary>
    private static Execute<DeletedResponse> DeletePasskey(SegmentName id, ClusterClient cluster, HttpContext context)
    {
        RequireCredentialsOf(context, cluster, cluster.Peek(state => state.Access.Get(AccessKind.Passkey, id.Value)?.Values[0]));
        return Delete(AccessKind.Passkey, id, Precondition.None);
    }

    /// <summary>Removes an account's password immediately and closes the connections opened with it. Any user may remove their own password.</summary>
    private static Execute<DeletedResponse> DeletePassword(
        SegmentName name, Precondition precondition, ClusterClient cluster, HttpContext context)
    {
        RequireCredentialsOf(context, cluster, name.Value);
        return Delete(AccessKind.Password, name, precondition);
    }

    /// <summary>Revokes an access token immediately and closes the connections opened with it.</summary>
    private static Execute<DeletedResponse> RevokeToken(SegmentName id, ClusterClient cluster, HttpContext context) =>
        Revoke(AccessKind.Token, id, cluster, context);

    private static Execute<DeletedResponse> Revoke(
        AccessKind kind, SegmentName id, ClusterClient cluster, HttpContext context)
    {
        RequireOwn(context, cluster.Peek(state => state.Access.Get(kind, id.Value)?.Values[0]) is { } account ? OfAccount(cluster, account) : []);
        return Delete(kind, id, Precondition.None);
    }

    /// <summary>Lists roles and the permissions that they grant.</summary>
    private static Query<Page<RoleView>> ListRoles() => Query.Of(state =>
    {
        var holders = ContentRevision.HoldersOfRoles(state.Access);
        return new Page<RoleView>([.. Rights.RolesOf(state.Access).Select(WithHolders)], null);

        RoleView WithHolders(RoleView role)
        {
            var view = ViewOf(role, state) with { Accounts = holders[role.Name].Count() };
            if (role.BuiltIn || state.Access.Get(AccessKind.Role, role.Name) is not { } stored)
            {
                return view;
            }

            return view with { ContentRevision = ContentRevision.OfRole(stored, holders) };
        }
    });

    private static RoleView ViewOf(RoleView role, ClusterState state)
    {
        if (role.BuiltIn)
        {
            return role;
        }

        return role with { Revision = DefinitionRevision.Of(state.Access.Get(AccessKind.Role, role.Name)) };
    }

    /// <summary>Creates a role or replaces its permissions. The change applies immediately to all accounts with the role.</summary>
    private static Execute<RoleView> PutRole(
        SegmentName name, PutRoleRequest request, Precondition precondition, DryRunQuery dryRun, ClusterClient cluster,
        HttpContext context)
    {
        RequireOwnRole(name, cluster, context);
        List<AccessGrant> grants = [.. request.Grants?.Select(grant => grant?.Area == KeysByPath ? grant with { Area = AccessAreas.Keys } : grant!) ?? []];
        for (var i = 0; i < grants.Count; i++)
        {
            Check(grants[i], $"grants[{i}]");
        }

        RequireOwn(context, grants);
        var role = new RoleView(name.Value, grants, BuiltIn: false);
        var put = new AccessPut(AccessKind.Role, name.Value, [.. grants.Select(Rights.Text)], null);
        if (dryRun.Value)
        {
            return precondition.DryRun(put, cluster, role);
        }

        var revision = DefinitionRevision.Of(new AccessEntry(put.Kind, put.Name, put.Values, default, null));
        return Write(put, precondition, (AccessResult.Written _) => role with { Revision = revision });
    }

    /// <summary>Deletes a role, and removes it from its accounts. They keep their other roles.</summary>
    private static Execute<DeletedResponse> DeleteRole(
        SegmentName name, Precondition precondition, ClusterClient cluster, HttpContext context)
    {
        RequireOwnRole(name, cluster, context);
        return Delete(AccessKind.Role, name, precondition);
    }

    private static Execute<DeletedResponse> Delete(AccessKind kind, SegmentName name, Precondition precondition) =>
        Write(
            new AccessDelete(kind, name.Value),
            precondition,
            (AccessResult.Deleted deleted) => new DeletedResponse(name.Value, deleted.Existed));

    private static Execute<T> Write<TResult, T>(Command command, Precondition precondition, Func<TResult, T> view)
        where TResult : CommandResult
        where T : class => Execute.By(
            (cluster, headers, context) => AccessLeftovers.RemoveAroundAsync(
                command, cluster, () => precondition.ExecuteAsync(command, cluster, headers, context),
                context.RequestAborted),
            (TResult done, LeaseCalendar _) => view(done));

    private static Account Read(AccessEntry account, ClusterState state) => new(
        account,
        Rights.Of(account, state.Access),
        [.. ((AccessKind[])[AccessKind.Token, AccessKind.Passkey, AccessKind.Password]).SelectMany(kind => state.Access.OwnedBy(account.Name, kind))],
        AccessDirectory.PendingInvitation(state, account.Name));

    private static AccessTokenView ViewOf(AccessEntry token, LeaseCalendar calendar) => new(
        token.Name, token.Values[0], token.Values.ElementAtOrDefault(2) ?? "", Times.Of(token.CreatedAt), EndOf(token, calendar));

    private static DateTimeOffset? EndOf(AccessEntry entry, LeaseCalendar calendar) => AccessDirectory.EndOf(entry.Values) ?? Times.Of(entry.ExpiresAt, calendar);

    /// <summary>Nobody gives others what he does not have himself, or takes it from them.</summary>
    private static void RequireOwn(HttpContext context, IEnumerable<AccessGrant> grants)
    {
        foreach (var grant in grants)
        {
            context.Rights().Require(grant.Area, grant.Level, grant.Prefix);
        }
    }

    /// <param name="account">Null: there is no such credential.</param>
    private static void RequireCredentialsOf(HttpContext context, ClusterClient cluster, string? account)
    {
        if (context.Caller() is not { ChoosesCredentials: true } caller || caller.Account != account)
        {
            context.Rights().Require(AccessAreas.Access, AccessLevels.Write, null);
            RequireOwn(context, account is null ? [] : OfAccount(cluster, account));
        }
    }

    /// <summary>What whoever signs in to an account may do, or can take in an emergency. A gateway makes the first one an administrator again, whatever it is now.</summary>
    private static IReadOnlyList<AccessGrant> OfAccount(ClusterClient cluster, string name) =>
        cluster.Peek(state => Rights.Of(name, name == FirstAccount.Name ? [FirstAccount.Role] : Emergency.Raise(state.Access.Get(AccessKind.Account, name)?.Values ?? []), state.Access).View.Grants);

    /// <summary>One that is not there could be made, with any role, before the command is carried out.</summary>
    private static void RequireOwnAccount(SegmentName name, ClusterClient cluster, HttpContext context) => RequireOwn(
        context, cluster.Peek(state => state.Access.Get(AccessKind.Account, name.Value)) is null ? throw new RefusedRequestException(NoAccount) : OfAccount(cluster, name.Value));

    private static void RequireOwnRole(SegmentName name, ClusterClient cluster, HttpContext context)
    {
        var role = cluster.Peek(state => Rights.RoleOf(name.Value, state.Access));
        RequireOwn(context, role?.Grants ?? []);
        if (role is { BuiltIn: true })
        {
            throw new InvalidArgumentException("name", $"The role '{name.Value}' is built in. Choose another name.");
        }
    }

    private static void Check(AccessGrant? grant, string field)
    {
        if (grant is not { Area: not null, Level: not null, Prefix: not null })
        {
            throw new InvalidArgumentException(field, $"'{field}' must have an area, a level and, optionally, a prefix.");
        }

        if (!AccessAreas.All.Contains(grant.Area))
        {
            throw new InvalidArgumentException($"{field}.area", $"'{field}.area' must be one of {string.Join(", ", AccessAreas.All)}, but is '{grant.Area}'.");
        }

        if (!AccessLevels.All.Contains(grant.Level))
        {
            throw new InvalidArgumentException($"{field}.level", $"'{field}.level' must be read, write or manage, but is '{grant.Level}'.");
        }

        Names.RequireText($"{field}.prefix", grant.Prefix, Names.MaxBytes);
    }

    private sealed record Account(AccessEntry Entry, Rights Rights, List<AccessEntry> Owned, AccessEntry? Invitation)
    {
        public AccountView View(LeaseCalendar calendar) => new(
            Entry.Name,
            Rights.View.Roles,
            Rights.View.Grants,
            Times.Of(Entry.CreatedAt),
            [.. Of(AccessKind.Token).Select(token => ViewOf(token, calendar))],
            [.. Of(AccessKind.Passkey).Select(UserStore.ViewOf)],
            Of(AccessKind.Password).Any(),
            Invitation is null ? null : EndOf(Invitation, calendar))
        {
            Revision = DefinitionRevision.Of(Entry),
            ContentRevision = ContentRevision.Of(Entry, Owned),
            InvitationId = Invitation?.Name,
        };

        private IEnumerable<AccessEntry> Of(AccessKind kind) => Owned.Where(entry => entry.Kind == kind);
    }
}
