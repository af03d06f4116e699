using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Access = "/api/v1/access";
    public const string Identity = Access + "/me";
    public const string Accounts = Access + "/accounts";
    public const string Roles = Access + "/roles";
    public const string AccessTokens = Access + "/tokens";
    public const string AccessInvitations = Access + "/invitations";
    public const string Passkeys = Access + "/passkeys";
    public const string BreakGlass = Access + "/break-glass";

    /// <summary>The page that asks who one is.</summary>
    public const string SignIn = "/sign-in";

    /// <summary>Sends the browser to the provider of OpenID Connect.</summary>
    public const string SignInProvider = SignIn + "/provider";

    public const string SignInPassword = SignIn + "/password";
    public const string SignInPasskey = SignIn + "/passkey";

    /// <summary>Takes the passkey or password that somebody who is invited, or signed in, chooses.</summary>
    public const string Credentials = SignIn + "/credentials";

    /// <summary>After <see cref="SignInPasskey"/> and <see cref="Credentials"/>: what the browser is to be asked for.</summary>
    public const string PasskeyOptions = "/options";

    public const string Invitations = SignIn + "/invitation";

    /// <summary>The page about one's own account.</summary>
    public const string OwnAccount = "/account";

    public const string SignOut = "/sign-out";

    /// <summary>The page that a link leads to which lets somebody choose, once, how he signs in.</summary>
    public static string Invitation(string code) => $"{Invitations}/{Segment(code)}";

    public static string Passkey(string id) => $"{Passkeys}/{Segment(id)}";

    public static string Account(string name) => $"{Accounts}/{Segment(name)}";

    public static string Role(string name) => $"{Roles}/{Segment(name)}";

    public static string AccessToken(string id) => $"{AccessTokens}/{Segment(id)}";

    public static string AccessInvitation(string id) => $"{AccessInvitations}/{Segment(id)}";
}

/// <summary>Why somebody was not let in: what the page of <see cref="Routes.SignIn"/> says for <c>?wrong=</c>.</summary>
public static class SignInProblems
{
    public const string Token = "token";
    public const string Provider = "provider";

    /// <summary>The provider knows him, and none of his groups has a role here.</summary>
    public const string Roles = "roles";

    public const string Password = "password";
    public const string Passkey = "passkey";

    /// <summary>Too many passwords are being looked at.</summary>
    public const string Busy = "busy";

    /// <summary>The invitation was used, replaced or revoked, or has expired.</summary>
    public const string Invitation = "invitation";

    /// <summary>The new password can be guessed.</summary>
    public const string Weak = "weak";

    /// <summary>What was chosen could not be kept, as without a quorum.</summary>
    public const string NotKept = "not_kept";

    /// <summary>Byzantine mode stores no passwords, because every member could read their hashes.</summary>
    public const string NoPasswords = "no_passwords";

    /// <summary>The browser's session is encrypted with a key that this gateway does not have.</summary>
    internal const string Keys = "keys";

    /// <summary>The gateway lacks the cluster's current state, so the credential may be valid.</summary>
    internal const string Unchecked = "unchecked";

    /// <summary>The user has signed out, and the other gateways do not know it yet.</summary>
    internal const string LocalSignOut = "local_sign_out";

    /// <summary>A sign-out has deleted the browser's cookie, but could not decrypt it to end its session.</summary>
    internal const string SessionNotEnded = "session_not_ended";

    public static string Of(string problem) => $"{Routes.SignIn}?wrong={problem}";
}

/// <summary>What a grant is about; each feature has an area of its own.</summary>
public static partial class AccessAreas
{
    /// <summary>Everything there is, and what gives a copy of it: backups, joining nodes and followers.</summary>
    public const string Everything = "*";

    /// <summary>What clients keep and share: all areas but <see cref="Cluster"/>, <see cref="Members"/>, <see cref="Metrics"/>,
    /// <see cref="Access"/>, <see cref="Audit"/> and <see cref="Payloads"/>.</summary>
    public const string Data = "data";

    public const string Keys = "keys";
    public const string Counters = "counters";
    public const string Cache = "cache";
    public const string Locks = "locks";
    public const string Queues = "queues";
    public const string Elections = "elections";
    public const string Limits = "limits";
    public const string Events = "events";
    public const string Sessions = "sessions";

    /// <summary>Collections by name, with their conflicts.</summary>
    public const string Documents = "documents";

    public const string Blobs = "blobs";

    /// <summary>Nodes, members, regions, followers, problems and metrics.</summary>
    public const string Cluster = "cluster";

    /// <summary>Which nodes belong to the cluster: a part of <see cref="Cluster"/>.</summary>
    public const string Members = "members";

    /// <summary>Measurements of things by name, such as the depth of a queue, without what is in them.</summary>
    public const string Metrics = "metrics";

    /// <summary>Accounts, roles and tokens.</summary>
    public const string Access = "access";

    /// <summary>Each feature has named its own.</summary>
    public static ImmutableArray<string> All { get; } = [.. typeof(AccessAreas).GetFields().Select(area => (string)area.GetRawConstantValue()!)];
}

/// <summary>Roles that mean more than their grants.</summary>
public static class AccessRoles
{
    public const string Admin = "admin";

    /// <summary>Sees how the cluster is, and none of its data.</summary>
    public const string Metrics = "metrics";

    /// <summary>Allows nothing, but to make oneself an administrator in an emergency.</summary>
    public const string BreakGlass = "break-glass";
}

/// <summary>How much a grant allows; each includes those before it.</summary>
public static class AccessLevels
{
    public const string Read = "read";
    public const string Write = "write";

    /// <summary>What overrides others, or cannot be undone.</summary>
    public const string Manage = "manage";

    /// <summary>Each allows what those before it do.</summary>
    public static ImmutableArray<string> All { get; } = [Read, Write, Manage];
}

/// <param name="Area">One of <see cref="AccessAreas"/>.</param>
/// <param name="Level">One of <see cref="AccessLevels"/>.</param>
/// <param name="Prefix">Limits the grant to names that begin with this string (case-sensitive). Empty: the entire area.</param>
public sealed record AccessGrant(string Area, string Level, string Prefix = "")
{
    /// <summary>The prefix of the gateway's own collections and elections.</summary>
    internal const string SystemPrefix = "_system/";

    /// <summary>Whether it allows as much in an area, at least for names with its prefix.</summary>
    public bool Covers(string area, string level) => (Level == level || Level == AccessLevels.Manage || (Level, level) is (AccessLevels.Write, AccessLevels.Read)) && Area switch
    {
        AccessAreas.Everything => true,
        AccessAreas.Data => area is not
            (AccessAreas.Everything or AccessAreas.Cluster or AccessAreas.Members or AccessAreas.Metrics or AccessAreas.Access or AccessAreas.Audit
            or AccessAreas.Payloads),
        AccessAreas.Cluster => area is AccessAreas.Cluster or AccessAreas.Members,
        _ => area == Area,
    };

    /// <summary>Whether it allows as much with one thing.</summary>
    /// <param name="name">Null or empty: with all of the area.</param>
    public bool Allows(string area, string level, string? name) => IsEverything(area, name)
        ? Covers(AccessAreas.Everything, level) && Prefix.Length == 0
        : Covers(area, level) && (name ?? "").StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether the grant allows a level of access to one object of an attached system, such as a topic, job queue, key or lock.</summary>
    /// <remarks>
    /// Only a grant on <c>systems</c> is matched against <c>system/name</c>. A broader grant, such as <c>data</c> with the prefix
    /// <c>orders/</c>, is meant for Quorate's own keys and queues. It is matched against the system's name alone.
    /// </remarks>
    /// <param name="name">The object's name; empty for the whole system.</param>
    public bool AllowsInSystem(string level, string system, string name) =>
        Allows(AccessAreas.Systems, level, system)
        || (Area == AccessAreas.Systems && Allows(AccessAreas.Systems, level, $"{system}/{name}"));

    /// <summary>Whether the grant allows a level of access to at least some objects of an attached system.</summary>
    public bool AllowsPartOfSystem(string level, string system) =>
        Allows(AccessAreas.Systems, level, system)
        || (Area == AccessAreas.Systems && Covers(Area, level) && Prefix.StartsWith(system + "/", StringComparison.Ordinal));

    /// <summary>Whether it allows all that another does.</summary>
    public bool Includes(AccessGrant other) => Covers(other.Area, other.Level) && other.Prefix.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether a thing tells of everything else or can hold it up, as the system's own collections and elections.</summary>
    public static bool IsEverything(string? area, string? name) =>
        area == AccessAreas.Everything || (area is AccessAreas.Documents or AccessAreas.Elections && name?.StartsWith(SystemPrefix, StringComparison.Ordinal) == true);
}

/// <param name="BuiltIn">Whether the role is predefined. Built-in roles cannot be changed.</param>
public sealed record RoleView(string Name, IReadOnlyList<AccessGrant> Grants, bool BuiltIn)
{
    /// <summary>With a prefix behind it, the name of a built-in role: <c>developer:orders/</c>.</summary>
    public const string DeveloperOf = "developer:";

    /// <summary>The role that writes all data with one prefix, shared state included; null when the name is none of these.</summary>
    public static RoleView? OfDeveloper(string name) => name.StartsWith(DeveloperOf, StringComparison.Ordinal) && name[DeveloperOf.Length..] is { Length: > 0 } prefix
        ? new(name, [new(AccessAreas.Data, AccessLevels.Write, prefix), new(AccessAreas.Keys, AccessLevels.Write, StateKeys.Prefix + prefix),
            new(AccessAreas.Cluster, AccessLevels.Read)], BuiltIn: true)
        : null;

    /// <summary>The value for <c>If-Match</c> in a change or a deletion. A built-in role has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }

    /// <summary>The number of accounts that have the role. Only the list of roles has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Accounts { get; init; }

    /// <summary>
    /// The value for <c>If-Match</c> in a deletion that must fail if the accounts with this role have changed since.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }
}

/// <param name="Grants">The role's permissions. Grants are additive; anything that no grant allows is denied.</param>
/// <example>{ "grants": [{ "area": "locks", "level": "write", "prefix": "orders/" }] }</example>
public sealed record PutRoleRequest(IReadOnlyList<AccessGrant> Grants);

/// <summary>An account of a user or service.</summary>
/// <param name="Grants">The combined permissions of the account's roles.</param>
/// <param name="Passkeys">The passkeys registered for signing in.</param>
/// <param name="HasPassword">Whether the account can sign in with a password.</param>
/// <param name="InvitedUntil">When the account's pending invitation expires; null if there is none.</param>
public sealed record AccountView(
    string Name, IReadOnlyList<string> Roles, IReadOnlyList<AccessGrant> Grants, DateTimeOffset CreatedAt, IReadOnlyList<AccessTokenView> Tokens, IReadOnlyList<PasskeyView> Passkeys, bool HasPassword,
    DateTimeOffset? InvitedUntil)
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion. It covers the roles.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }

    /// <summary>
    /// The value for <c>If-Match</c> in a deletion of the account or its password that must fail if a credential has
    /// changed since.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }

    /// <summary>The public identifier of the pending invitation. Absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? InvitationId { get; init; }
}

/// <param name="Id">The passkey's public identifier. The secret stays on the owner's device.</param>
/// <param name="Label">The owner's name for the device that stores the passkey.</param>
public sealed record PasskeyView(string Id, string Label, DateTimeOffset CreatedAt);

/// <param name="Path">
/// The invitation path; append it to the console's URL. The first person to open it sets up a passkey or password for the account. Returned only once.
/// </param>
public sealed record InviteResponse(string Path, DateTimeOffset ExpiresAt)
{
    /// <summary>The invitation's public identifier, with which it can be revoked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Id { get; init; }
}

/// <param name="Roles">Names of existing roles.</param>
/// <example>{ "roles": ["viewer"] }</example>
public sealed record PutAccountRequest(IReadOnlyList<string> Roles);

/// <param name="Id">The token's public identifier. The secret is not stored.</param>
/// <param name="ExpiresAt">When the token expires; null if it is valid until revoked.</param>
public sealed record AccessTokenView(string Id, string Account, string Purpose, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt);

/// <param name="Purpose">A human-readable note on where the token is used. At most 512 bytes.</param>
/// <param name="TtlMs">The token's lifetime in milliseconds: 1,000 to 315,360,000,000. Null: valid until revoked.</param>
/// <example>{ "purpose": "deployment", "ttlMs": 86400000 }</example>
public sealed record IssueTokenRequest(string Purpose = "", long? TtlMs = null);

/// <param name="Token">The secret to send as <c>Authorization: Bearer …</c>. Returned only once.</param>
public sealed record IssueTokenResponse(string Id, string Token, DateTimeOffset? ExpiresAt);

/// <param name="Until">When the caller's break-glass access expires.</param>
public sealed record BreakGlassResponse(DateTimeOffset Until);

/// <summary>The result of a deletion: whether the object existed.</summary>
public sealed record DeletedResponse(string Name, bool Existed);

/// <summary>The caller's identity and permissions.</summary>
/// <param name="Account">The caller's account; null if authentication is disabled and all callers have full access.</param>
/// <param name="Proof">
/// The credential used: a token id, <c>passkey:</c> or <c>password:</c> and an identifier, <c>oidc</c>, or <c>jwt:</c> followed by the issuer.
/// </param>
/// <param name="Passkeys">The account's passkeys, if the account is stored in the cluster.</param>
/// <param name="HasPassword">Whether the account is stored in the cluster and has a password.</param>
/// <param name="ChoosesCredentials">Whether the caller may manage their own passkeys and password.</param>
/// <param name="BreakGlassUntil">When the caller's break-glass access expires; null if it is not active.</param>
/// <param name="PermissionsAsOf">Set only while the gateway cannot reach a leader: permissions granted or revoked after this time are not reflected.</param>
public sealed record IdentityView(
    string? Account, IReadOnlyList<string> Roles, IReadOnlyList<AccessGrant> Grants, string? Proof = null, IReadOnlyList<PasskeyView>? Passkeys = null, bool HasPassword = false, bool ChoosesCredentials = false,
    DateTimeOffset? BreakGlassUntil = null, DateTimeOffset? PermissionsAsOf = null)
{
    /// <summary>True while the gateway has not caught up with a leader since it started. The grants then only allow reading the cluster's health.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsProvisional { get; init; }

    /// <summary>When the caller's credential expires. Absent if it is valid until it is revoked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }
}
