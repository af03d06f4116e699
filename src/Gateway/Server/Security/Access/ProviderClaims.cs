using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OAuth.Claims;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>Reads the name, identity and roles of a caller from the verified claims of one provider.</summary>
/// <param name="section"><see cref="ProviderConfiguration.Oidc"/> or <see cref="ProviderConfiguration.Jwt"/>.</param>
internal sealed partial class ProviderClaims(IConfiguration configuration, string section)
{
    private const string StandardSubject = "sub";

    private readonly FaultNews _warnings = new();

    private string Name => Setting(GatewaySettings.OidcNameClaim, GatewaySettings.JwtNameClaim);

    private string Groups => Setting(GatewaySettings.OidcGroupsClaim, GatewaySettings.JwtGroupsClaim);

    private string Subject => Setting(GatewaySettings.OidcSubjectClaim, GatewaySettings.JwtSubjectClaim);

    /// <summary>Also takes the claims from the UserInfo endpoint, since an ID token may have only <c>sub</c>.</summary>
    public void MapUserInfo(ClaimActionCollection actions)
    {
        foreach (var claim in (string[])[Name, Groups, Subject])
        {
            actions.MapJsonKey(claim, claim);
        }

        var outer = Groups.Split('.')[0];
        actions.MapCustomJson(outer, user => user.TryGetProperty(outer, out var value) && value.ValueKind == JsonValueKind.Object ? value.GetRawText() : null);
    }

    /// <returns>Null if the configured subject claim is missing.</returns>
    public SignedIn? Read(ClaimsPrincipal principal, string proof, DateTimeOffset until, ILogger logger)
    {
        var (subject, groups) = (principal.FindFirstValue(Subject), GroupsOf(principal));
        if (subject is null && Subject != StandardSubject)
        {
            WarnMissing(Subject, "SubjectClaim", "The caller is rejected.");
            return null;
        }

        if (groups.Count == 0)
        {
            WarnMissing(Groups, "GroupsClaim", principal.HasClaim(claim => claim.Type is "_claim_names" or "hasgroups")
                ? "The provider omitted the groups because there are too many. Limit the groups in the token, or use application roles."
                : "The caller has no roles.");
        }

        if (subject is not null && principal.FindFirstValue(Name) is null)
        {
            WarnMissing(Name, "NameClaim", "The account is named after its subject.");
        }

        var roles = ProviderConfiguration.RolesOfGroups(configuration);
        if (groups.Count > 0 && !groups.Exists(roles.ContainsKey) && _warnings.IsNews($"groups of {subject}"))
        {
            UnmappedGroups(logger, RejectionLog.AsLine(string.Join(", ", groups)));
        }

        return new SignedIn(
            principal.FindFirstValue(Name) ?? subject ?? "",
            proof,
            [.. groups.SelectMany(group => roles.GetValueOrDefault(group, [])).Distinct(StringComparer.Ordinal)],
            until,
            Subject: subject);

        void WarnMissing(string claim, string setting, string consequence)
        {
            if (_warnings.IsNews(claim + consequence))
            {
                Missing(logger, claim, $"{section}:{setting}", consequence, string.Join(", ", principal.Claims.Select(each => each.Type).Distinct()));
            }
        }
    }

    /// <returns>The number of the caller's roles that are known not to exist.</returns>
    public int WarnOfUnknownRoles(SignedIn caller, HttpContext context)
    {
        var directory = context.RequestServices.GetRequiredService<AccessDirectory>();
        if (directory.IsEmpty)
        {
            return 0;
        }

        var unknown = directory.Peek(table => caller.Roles!.Where(role => Rights.RoleOf(role, table) is null).ToList());
        foreach (var role in unknown)
        {
            if (_warnings.IsNews($"role {role}"))
            {
                UnknownRole(Providers.LoggerOf(context), role);
            }
        }

        return unknown.Count;
    }

    private static IEnumerable<string> Nested(string json, string[] path)
    {
        JsonElement value;
        try
        {
            value = JsonElement.Parse(json);
        }
        catch (JsonException)
        {
            return [];
        }

        foreach (var member in path)
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(member, out value))
            {
                return [];
            }
        }

        return value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().Select(item => item.ToString()) : [value.ToString()];
    }

    /// <summary>A name with dots is a claim of exactly that name, or else a path into an object, as in Keycloak's <c>realm_access.roles</c>.</summary>
    public List<string> GroupsOf(ClaimsPrincipal principal) => !principal.FindAll(Groups).Any() && Groups.Split('.') is [var outer, .. var path]
        ? [.. principal.FindAll(outer).SelectMany(claim => Nested(claim.Value, path))]
        : [.. principal.FindAll(Groups).Select(claim => claim.Value)];

    private string Setting(TextSetting oidc, TextSetting jwt) => (section == ProviderConfiguration.Oidc ? oidc : jwt).Read(configuration);

    [LoggerMessage(3263, LogLevel.Warning, "Auth:Groups names the role '{Role}', which does not exist.")]
    private static partial void UnknownRole(ILogger logger, string role);

    [LoggerMessage(3264, LogLevel.Warning, "Auth:Groups names none of the groups in a token: {Groups}.")]
    private static partial void UnmappedGroups(ILogger logger, string groups);

    [LoggerMessage(3261, LogLevel.Warning, "A token has no value for the claim '{Claim}' ({Setting}). {Consequence} The token has these claims: {Claims}.")]
    private static partial void Missing(ILogger logger, string claim, string setting, string consequence, string claims);
}
