using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Who else vouches for callers: <c>Auth:Oidc</c> for people, <c>Auth:Jwt</c> for programs. What they may do follows from their groups there, by <c>Auth:Groups</c>.</summary>
internal static class ProviderConfiguration
{
    public const string Jwt = "Auth:Jwt";
    public const string Oidc = "Auth:Oidc";
    public const string Groups = "Auth:Groups";

    /// <summary>The domains of Entra ID, with those of its national clouds and of External ID.</summary>
    private static readonly string[] EntraDomains =
    [
        "microsoftonline.com", "microsoftonline.us", "microsoftonline.cn", "login.microsoft.com", "sts.windows.net",
        "login.windows.net", "login.chinacloudapi.cn", "sts.chinacloudapi.cn", "ciamlogin.com",
    ];

    /// <summary>
    /// The settings that must be <c>oid</c>, and are not. Entra ID gives a person another <c>sub</c> for each
    /// application, so one person could count as two.
    /// </summary>
    public static List<string> AmbiguousSubjects(IConfiguration configuration)
    {
        (string Section, TextSetting Claim)[] providers =
            [(Oidc, GatewaySettings.OidcSubjectClaim), (Jwt, GatewaySettings.JwtSubjectClaim)];
        var ambiguous =
            from provider in providers
            let host = $".{AuthorityOf(configuration, provider.Section)?.Host}"
            where EntraDomains.Any(domain => host.EndsWith($".{domain}", StringComparison.Ordinal))
            where provider.Claim.Read(configuration) != "oid"
            select provider.Claim.Key;
        return [.. ambiguous];
    }

    /// <returns>Null where none is configured.</returns>
    public static Uri? AuthorityOf(IConfiguration configuration, string section) =>
        Uri.TryCreate(configuration[$"{section}:Authority"], UriKind.Absolute, out var authority) ? authority : null;

    /// <summary>The roles of each group. Names of groups may have colons, and are compared without regard to case, as all settings are.</summary>
    public static Dictionary<string, string[]> RolesOfGroups(IConfiguration configuration) => GroupsIn(configuration, configuration.GetSection(Groups))
        .Where(group => group.Roles.Length > 0)
        .ToDictionary(group => group.Path[(Groups.Length + 1)..], group => group.Roles, StringComparer.OrdinalIgnoreCase);

    /// <param name="errors">Gets everything that is wrong, each with its key.</param>
    public static void Validate(IConfiguration configuration, List<string> errors)
    {
        foreach (var (section, needed) in ((string, string)[])[(Jwt, "Audience"), (Oidc, "ClientId")])
        {
            var (key, text) = ($"{section}:Authority", configuration[$"{section}:Authority"]);
            if (string.IsNullOrEmpty(text))
            {
                if (!string.IsNullOrEmpty(configuration[$"{section}:{needed}"]))
                {
                    errors.Add($"{section}:{needed} requires {key}.");
                }

                continue;
            }

            if (AuthorityOf(configuration, section) is not { } authority || !(authority.Scheme == Uri.UriSchemeHttps || (authority.Scheme == Uri.UriSchemeHttp && authority.IsLoopback)))
            {
                errors.Add($"{key} must be the https:// address of an identity provider, but is '{text}'.");
            }

            if (string.IsNullOrEmpty(configuration[$"{section}:{needed}"]))
            {
                errors.Add($"{key} requires {section}:{needed}.");
            }

            if (!GatewayConfiguration.AsksWhoItIs(configuration))
            {
                errors.Add($"{key} cannot be combined with {GatewayConfiguration.ModeKey}={GatewayConfiguration.None}, which disables authentication.");
            }

            if (RolesOfGroups(configuration).Count == 0)
            {
                errors.Add($"{key} requires {Groups}:GROUP=ROLE, because users without a role have no permissions.");
            }
        }
    }

    /// <summary>Children 0, 1, 2… are an array of roles. Any other child continues the name of a group, as in <c>team:42</c>.</summary>
    private static IEnumerable<(string Path, string[] Roles)> GroupsIn(IConfiguration configuration, IConfigurationSection section) =>
        section.GetChildren().SelectMany(group => IsArray(group)
            ? [(group.Path, new ListSetting(group.Path, ',', "").Read(configuration))]
            : GroupsIn(configuration, group)
                .Prepend((group.Path, (group.Value ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))));

    private static bool IsArray(IConfigurationSection section) => section.GetChildren().ToList() is [_, ..] items
        && items.Index().All(each => each.Item.Key == each.Index.ToString(CultureInfo.InvariantCulture) && !each.Item.GetChildren().Any());
}
