using System.Collections.Immutable;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Access = "/api/v1/access";
    public const string Identity = Access + "/me";
    public const string Accounts = Access + "/accounts";
    public const string Roles = Access + "/roles";
    public const string AccessTokens = Access + "/tokens";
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

    /// <summary>The invitation was used, or is too old.</summary>
    public const string Invitation = "invitation";

    /// <summary>The new password can be guessed.</summary>
    public const string Weak = "weak";

    /// <summary>What was chosen could not be kept, as without a quorum.</summary>
    public const string NotKept = "not_kept";

    public static string Of(string problem) => $"{Routes.SignIn}?wrong={problem}";
}

/// <summary>What a grant is about; each feature has an area of its own.</summary>
public static partial class AccessAreas
{
    /// <summary>Everything there is, and what gives a copy of it: backups, joining nodes and followers.</summary>
    public const string Everything = "*";

    /// <summary>What clients keep and share: all areas but <see cref="Cluster"/>, <see cref="Members"/>, <see cref="Metrics"/>, <see cref="Access"/> and <see cref="Audit"/>.</summary>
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
/// <param name="Prefix">Only what begins with this text, compared character by character; empty: all of the area.</param>
public sealed record AccessGrant(string Area, string Level, string Prefix = "")
{
    /// <summary>Whether it allows as much in an area, at least for names with its prefix.</summary>
    public bool Covers(string area, string level) => (Level == level || Level == AccessLevels.Manage || (Level, level) is (AccessLevels.Write, AccessLevels.Read)) && Area switch
    {
        AccessAreas.Everything => true,
        AccessAreas.Data => area is not (AccessAreas.Everything or AccessAreas.Cluster or AccessAreas.Members or AccessAreas.Metrics or AccessAreas.Access or AccessAreas.Audit),
        AccessAreas.Cluster => area is AccessAreas.Cluster or AccessAreas.Members,
        _ => area == Area,
    };

    /// <summary>Whether it allows as much with one thing.</summary>
    /// <param name="name">Null or empty: with all of the area.</param>
    public bool Allows(string area, string level, string? name) => IsEverything(area, name)
        ? Covers(AccessAreas.Everything, level) && Prefix.Length == 0
        : Covers(area, level) && (name ?? "").StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether it allows all that another does.</summary>
    public bool Includes(AccessGrant other) => Covers(other.Area, other.Level) && other.Prefix.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether a thing tells of everything else or can hold it up, as the system's own collections and elections.</summary>
    public static bool IsEverything(string? area, string? name) =>
        area == AccessAreas.Everything || (area is AccessAreas.Documents or AccessAreas.Elections && name?.StartsWith("_system/", StringComparison.Ordinal) == true);
}

/// <param name="BuiltIn">It is there from the first start, and stays as it is.</param>
public sealed record RoleView(string Name, IReadOnlyList<AccessGrant> Grants, bool BuiltIn)
{
    /// <summary>With a prefix behind it, the name of a built-in role: <c>developer:orders/</c>.</summary>
    public const string DeveloperOf = "developer:";

    /// <summary>The role that writes all data with one prefix, shared state included; null when the name is none of these.</summary>
    public static RoleView? OfDeveloper(string name) => name.StartsWith(DeveloperOf, StringComparison.Ordinal) && name[DeveloperOf.Length..] is { Length: > 0 } prefix
        ? new(name, [new(AccessAreas.Data, AccessLevels.Write, prefix), new(AccessAreas.Keys, AccessLevels.Write, StateKeys.Prefix + prefix), new(AccessAreas.Cluster, AccessLevels.Read)], BuiltIn: true)
        : null;
}

/// <param name="Grants">They add up; what no grant allows is refused.</param>
/// <example>{ "grants": [{ "area": "locks", "level": "write", "prefix": "orders/" }] }</example>
public sealed record PutRoleRequest(IReadOnlyList<AccessGrant> Grants);

/// <summary>A person or a program.</summary>
/// <param name="Grants">What its roles allow together.</param>
/// <param name="Passkeys">What a person signs in with.</param>
/// <param name="HasPassword">Whether he may sign in with a password as well.</param>
/// <param name="InvitedUntil">Until when somebody can choose with an invitation how he signs in; null: there is none.</param>
public sealed record AccountView(
    string Name, IReadOnlyList<string> Roles, IReadOnlyList<AccessGrant> Grants, DateTimeOffset CreatedAt, IReadOnlyList<AccessTokenView> Tokens, IReadOnlyList<PasskeyView> Passkeys, bool HasPassword,
    DateTimeOffset? InvitedUntil);

/// <param name="Id">What is shown of it: only the device of its owner has the secret.</param>
/// <param name="Label">Where it is, as its owner calls it.</param>
public sealed record PasskeyView(string Id, string Label, DateTimeOffset CreatedAt);

/// <param name="Path">What follows the address under which people reach the console: whoever opens it first chooses a passkey or password of the account. It is shown this once.</param>
public sealed record InviteResponse(string Path, DateTimeOffset ExpiresAt);

/// <param name="Roles">Names of roles that exist.</param>
/// <example>{ "roles": ["viewer"] }</example>
public sealed record PutAccountRequest(IReadOnlyList<string> Roles);

/// <param name="Id">What is shown of it: the secret is kept nowhere.</param>
/// <param name="ExpiresAt">Null: valid until it is revoked.</param>
public sealed record AccessTokenView(string Id, string Account, string Purpose, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt);

/// <param name="Purpose">Where it is used, for people; at most 512 bytes.</param>
/// <param name="TtlMs">How long it is valid, 1,000 to 315,360,000,000 milliseconds; null: until it is revoked.</param>
/// <example>{ "purpose": "deployment", "ttlMs": 86400000 }</example>
public sealed record IssueTokenRequest(string Purpose = "", long? TtlMs = null);

/// <param name="Token">Sent as <c>Authorization: Bearer …</c>. It is shown this once.</param>
public sealed record IssueTokenResponse(string Id, string Token, DateTimeOffset? ExpiresAt);

/// <param name="Until">When the caller is no administrator any more.</param>
public sealed record BreakGlassResponse(DateTimeOffset Until);

/// <summary>Whether there was something to delete.</summary>
public sealed record DeletedResponse(string Name, bool Existed);

/// <summary>Who asks, and what he may do.</summary>
/// <param name="Account">Null: there is no sign-in here, and everybody may do everything.</param>
/// <param name="Proof">How he proved it: the id of his token, <c>passkey:</c> and its id, <c>password:</c> and which, <c>oidc</c>, or <c>jwt:</c> and the issuer.</param>
/// <param name="Passkeys">Those of an account of the cluster.</param>
/// <param name="HasPassword">Whether such an account has one.</param>
/// <param name="ChoosesCredentials">Whether he may choose them himself.</param>
/// <param name="BreakGlassUntil">Until when he is an administrator because he broke the glass; null: he has not.</param>
/// <param name="PermissionsAsOf">Null, unless the gateway reaches no leader: then it knows of nothing that was granted or revoked after this time.</param>
public sealed record IdentityView(
    string? Account, IReadOnlyList<string> Roles, IReadOnlyList<AccessGrant> Grants, string? Proof = null, IReadOnlyList<PasskeyView>? Passkeys = null, bool HasPassword = false, bool ChoosesCredentials = false,
    DateTimeOffset? BreakGlassUntil = null, DateTimeOffset? PermissionsAsOf = null);
