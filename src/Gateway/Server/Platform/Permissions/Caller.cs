using System.Security.Claims;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Who asks, and what he may do.</summary>
internal sealed record Caller(SignedIn SignedIn, Rights Rights)
{
    /// <summary>Has what it makes.</summary>
    public Owner Owner { get; } = new(SignedIn.Subject ?? SignedIn.Account, SignedIn.Roles is null ? null : SignedIn.Proof, (area, name) => Rights.Require(area, AccessLevels.Manage, name));

    /// <summary>The gateway of another region that asks for him; null: he asks himself.</summary>
    public Caller? Via { get; private init; }

    /// <summary>Until when he is an administrator because of an <see cref="Emergency"/>; null: he is not.</summary>
    public DateTimeOffset? BreakGlassUntil { get; init; }

    /// <summary>Known from before this gateway's start alone (<see cref="AccessDirectory.Recall"/>): he changes nothing.</summary>
    public bool IsRecalled { get; init; }

    public string Account => SignedIn.Account;

    /// <summary>What tells him from somebody else: the same however he signs in and whatever he calls himself at a provider, and never that of a namesake here.</summary>
    public string Person => SignedIn.Roles is null
        ? Account.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal)
        : $"provider/{SignedIn.Subject ?? Account}";

    /// <summary>See <see cref="SignedIn"/>.</summary>
    public string Proof => SignedIn.Proof;

    /// <summary>This gateway, as it asks for somebody elsewhere.</summary>
    public Caller For(CallerElsewhere other) =>
        new(new SignedIn(other.Account, other.Provider ?? Proof, other.Provider is null ? null : [], Address: other.Address, Subject: other.Subject), new Rights(other.Account, [], other.Grants))
        {
            Via = this,
            BreakGlassUntil = other.BreakGlassUntil,
        };

    /// <summary>The network address that he asks from.</summary>
    public string AddressIn(HttpContext context) => SignedIn.Address ?? context.Connection.RemoteIpAddress?.ToString() ?? "";

    /// <summary>
    /// Whether he may choose what his account signs in with. Whoever has shown a token alone could otherwise outlive it, unless he may issue others anyway.
    /// </summary>
    public bool ChoosesCredentials => !IsRecalled && SignedIn.Roles is null && (Proof.Contains(':', StringComparison.Ordinal) || Rights.Allows(AccessAreas.Access, AccessLevels.Write, null));
}

internal sealed record Admitted(Caller Caller, Guarded Route, AuditContext? Audit) : Admission(Caller.Owner, Audit);

/// <summary>For whom a gateway asks one of another region: he may do there what he may do here, and no more.</summary>
/// <param name="Provider">Who vouches for the account; null: the gateway that asks.</param>
internal sealed record CallerElsewhere(string Account, string? Provider, string Address, IReadOnlyList<AccessGrant> Grants, string? Subject = null, DateTimeOffset? BreakGlassUntil = null)
{
    public const string Header = "Quorate-Caller";

    /// <summary>Has <see cref="OwnToken.Mark"/>: without it the other is not believed.</summary>
    public const string MarkHeader = "Quorate-Mark";

    /// <summary>A gateway that asks for nobody wants to know how this region is.</summary>
    private static readonly CallerElsewhere Nobody = new("", "region", "", [new(AccessAreas.Cluster, AccessLevels.Read)]);

    /// <summary>The header of a gateway that reads a region's rows once for all of its callers, and filters them by each caller's permissions.</summary>
    public static string Monitor { get; } = Uri.EscapeDataString(
        JsonSerializer.Serialize(Nobody with { Grants = [.. Nobody.Grants, new(AccessAreas.Data, AccessLevels.Read)] }, ContractJson.Options));

    /// <returns>Null where nobody signs in.</returns>
    public static string? Of(HttpContext context) => context.Caller() is { } caller
        ? Uri.EscapeDataString(JsonSerializer.Serialize(
            new CallerElsewhere(caller.Account, caller.SignedIn.Roles is null ? null : caller.Proof, caller.AddressIn(context), caller.Rights.View.Grants, caller.SignedIn.Subject, caller.BreakGlassUntil),
            ContractJson.Options))
        : null;

    public static CallerElsewhere Read(string header) => header.Length == 0 ? Nobody : JsonSerializer.Deserialize<CallerElsewhere>(Uri.UnescapeDataString(header), ContractJson.Options)!;
}

/// <summary>What somebody has shown to be let in. The cookies of browsers carry it, and the console's tickets.</summary>
/// <param name="Account">Its name: here, or at the provider that vouches for it.</param>
/// <param name="Proof">How it proved itself: the id of its token, <c>passkey:</c> and its id, <c>password:</c> and which, <c>oidc</c>, or <c>jwt:</c> and the issuer.</param>
/// <param name="Roles">What a provider's groups give it; null: an account of the cluster, which has the roles that the state says.</param>
/// <param name="Until">When it has to prove itself again; null: when it is revoked.</param>
/// <param name="Address">The network address of the browser for which the console asks; null: the request comes from there itself.</param>
/// <param name="Subject">His id at the provider, which stays when his name changes.</param>
internal sealed record SignedIn(string Account, string Proof, IReadOnlyList<string>? Roles = null, DateTimeOffset? Until = null, string? Address = null, string? Subject = null)
{
    public const string Passkey = "passkey";
    public const string Password = "password";
    public const string Oidc = "oidc";

    private const string SessionClaim = "session";
    private const string GroupsClaim = "groups";
    private const string ProofClaim = "proof";
    private const string UntilClaim = "until";
    private const string ProviderClaim = "provider";
    private const string AddressClaim = "address";
    private const string SubjectClaim = "subject";

    /// <summary>The id of the browser session; null for a bearer token.</summary>
    public string? Session { get; init; }

    /// <summary>If set, <see cref="GroupRoles"/> derives the current roles from it.</summary>
    public string? Groups { get; init; }

    /// <summary>What the audit says that he has shown.</summary>
    public string Credential => Subject is null || Subject == Account ? Proof : $"{Proof}:{Subject}";

    public ClaimsPrincipal ToPrincipal() => new(new ClaimsIdentity(
        [
            new(ClaimTypes.Name, Account),
            new(ProofClaim, Proof),
            .. Until is { } until ? [new(UntilClaim, until.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture))] : (Claim[])[],
            .. Address is null ? [] : (Claim[])[new(AddressClaim, Address)],
            .. Subject is null ? [] : (Claim[])[new(SubjectClaim, Subject)],
            .. Roles is null ? [] : (Claim[])[new(ProviderClaim, ""), .. RoleClaims(Roles)],
            .. Session is null ? [] : (Claim[])[new(SessionClaim, Session)],
            .. Groups is null ? [] : (Claim[])[new(GroupsClaim, Groups)],
        ],
        "quorate"));

    /// <returns>Null when nobody has shown anything.</returns>
    public static SignedIn? Of(ClaimsPrincipal? principal) =>
        principal?.FindFirst(ProofClaim)?.Value is { } proof
            ? new SignedIn(
                principal.Identity?.Name ?? "",
                proof,
                principal.HasClaim(claim => claim.Type == ProviderClaim) ? [.. principal.FindAll(ClaimTypes.Role).Select(role => role.Value)] : null,
                principal.FindFirst(UntilClaim)?.Value is { } until ? DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(until, CultureInfo.InvariantCulture)) : null,
                principal.FindFirst(AddressClaim)?.Value,
                principal.FindFirst(SubjectClaim)?.Value)
            {
                Session = principal.FindFirst(SessionClaim)?.Value,
                Groups = principal.FindFirst(GroupsClaim)?.Value,
            }
            : null;

    /// <summary>The roles of a session with groups are derived for each request, so its cookie omits them.</summary>
    private IEnumerable<Claim> RoleClaims(IEnumerable<string> roles) =>
        Groups is null ? roles.Select(role => new Claim(ClaimTypes.Role, role)) : [];
}
