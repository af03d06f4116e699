namespace Quorate.Gateway.Hosting;

/// <summary>Who else vouches for callers: <c>Auth:Oidc</c> for people, <c>Auth:Jwt</c> for programs. What they may do follows from their groups there, by <c>Auth:Groups</c>.</summary>
internal static class ProviderConfiguration
{
    public const string Jwt = "Auth:Jwt";
    public const string Oidc = "Auth:Oidc";
    public const string Groups = "Auth:Groups";

    /// <returns>Null where none is configured.</returns>
    public static Uri? AuthorityOf(IConfiguration configuration, string section) =>
        Uri.TryCreate(configuration[$"{section}:Authority"], UriKind.Absolute, out var authority) ? authority : null;

    /// <summary>The roles of each group. Names of groups may have colons, and are compared without regard to case, as all settings are.</summary>
    public static Dictionary<string, string[]> RolesOfGroups(IConfiguration configuration) => configuration.GetSection(Groups).AsEnumerable(makePathsRelative: true)
        .Where(pair => !string.IsNullOrWhiteSpace(pair.Value))
        .ToDictionary(pair => pair.Key, pair => pair.Value!.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries), StringComparer.OrdinalIgnoreCase);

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
                    errors.Add($"{section}:{needed} needs {key}.");
                }

                continue;
            }

            if (AuthorityOf(configuration, section) is not { } authority || !(authority.Scheme == Uri.UriSchemeHttps || (authority.Scheme == Uri.UriSchemeHttp && authority.IsLoopback)))
            {
                errors.Add($"{key} must be the https:// address of a provider, but is '{text}'.");
            }

            if (string.IsNullOrEmpty(configuration[$"{section}:{needed}"]))
            {
                errors.Add($"{key} needs {section}:{needed}.");
            }

            if (!GatewayConfiguration.AsksWhoItIs(configuration))
            {
                errors.Add($"{key} has no use with {GatewayConfiguration.ModeKey}={GatewayConfiguration.None}: nobody signs in.");
            }

            if (RolesOfGroups(configuration).Count == 0)
            {
                errors.Add($"{key} needs {Groups}:GROUP=ROLE: without a role nobody may do anything.");
            }
        }
    }
}
