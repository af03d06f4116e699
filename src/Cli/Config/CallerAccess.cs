using System.Text.Json.Nodes;
using static Quorate.Cli.Config.ConfigSection;

namespace Quorate.Cli.Config;

/// <summary>Keeps a file from removing the access of the account that applies it.</summary>
internal sealed class CallerAccess(ConfigFile file, GatewayConfig gateway)
{
    private const string Advice = "Apply this change with another account.";

    /// <summary>Every gateway restores this account and its role.</summary>
    private static readonly ObjectId FirstAccount = new(Accounts, "admin");

    private ObjectId? Account => gateway.Caller.Account is { } name ? new(Accounts, name) : null;

    /// <summary>An identity provider's users get their roles from the provider, even if an account has the same name.</summary>
    private bool HasStoredRoles => Account is not null && gateway.Objects.ContainsKey(Account)
        && gateway.Caller.Proof is not ("oidc" or ['j', 'w', 't', ':', ..]);

    private IReadOnlyList<string> CurrentRoles => HasStoredRoles ? RolesOf(gateway.Objects[Account!]) : gateway.Caller.Roles;

    private IReadOnlyList<string> NewRoles =>
        HasStoredRoles && file.Objects.TryGetValue(Account!, out var account) ? RolesOf(account) : CurrentRoles;

    /// <returns>Null if <c>--prune</c> may delete the object.</returns>
    public string? WhyProtected(ObjectId id) => id switch
    {
        _ when id == Account => "is your own account",
        _ when id == FirstAccount => GatewayConfig.BuiltIn,
        _ when id.Section == Roles && NewRoles.Contains(id.Name) => "is one of your own roles",
        _ => gateway.InUse.GetValueOrDefault(id),
    };

    /// <summary>Reports the changes that would take a permission from the caller.</summary>
    public void Check()
    {
        if (file.Objects.TryGetValue(FirstAccount, out var first) && !RolesOf(first).Contains(AccessRoles.Admin))
        {
            file.Errors.Add(
                FirstAccount, "roles", $"This account must keep the role {AccessRoles.Admin}, which the gateway restores.");
            return;
        }

        // Roles are written before accounts, so the caller has the new grants of its current roles in between.
        var changedRoles = CurrentRoles.Select(name => new ObjectId(Roles, name)).Where(file.Objects.ContainsKey);
        var narrowed = changedRoles.Where(role => FirstLostBy(role.Name) is not null).ToList();
        foreach (var role in narrowed)
        {
            file.Errors.Add(role, "grants", $"You would lose your own permission {FirstLostBy(role.Name)}. {Advice}");
        }

        if (narrowed is [] && HasStoredRoles && FirstLost(CurrentRoles, NewRoles) is { } lost)
        {
            file.Errors.Add(Account!, "roles", $"You would lose your own permission {lost}. {Advice}");
        }
    }

    private static List<string> RolesOf(JsonObject account) => [.. account["roles"]!.AsArray().Select(role => (string)role!)];

    private static bool Includes(IEnumerable<AccessGrant> grants, AccessGrant grant) => grants.Any(each => each.Includes(grant));

    private static string? TextOf(AccessGrant? grant) =>
        grant is null ? null : $"{grant.Area}:{grant.Level}:{grant.Prefix}".TrimEnd(':');

    /// <summary>Roles are written one at a time, so a grant that moves from one role to another is missing in between.</summary>
    private string? FirstLostBy(string role) => TextOf(GrantsOf(role).FirstOrDefault(grant =>
        !CurrentRoles.Any(other => Includes(GrantsOf(other), grant) && Includes(NewGrantsOf(other), grant))));

    private string? FirstLost(IReadOnlyList<string> before, IReadOnlyList<string> after)
    {
        // This role has no grants, but lets its holder become an administrator.
        if (before.Contains(AccessRoles.BreakGlass) && !after.Contains(AccessRoles.BreakGlass)
            && !after.Contains(AccessRoles.Admin))
        {
            return AccessRoles.BreakGlass;
        }

        var kept = after.SelectMany(NewGrantsOf).ToList();
        return TextOf(before.SelectMany(GrantsOf).FirstOrDefault(grant => !Includes(kept, grant)));
    }

    private IEnumerable<AccessGrant> GrantsOf(string role) =>
        gateway.Grants.GetValueOrDefault(role) ?? RoleView.OfDeveloper(role)?.Grants ?? [];

    private IEnumerable<AccessGrant> NewGrantsOf(string role)
    {
        if (file.Objects.TryGetValue(new(Roles, role), out var given))
        {
            return given["grants"]!.AsArray().Select(grant =>
                new AccessGrant((string)grant!["area"]!, (string)grant["level"]!, (string?)grant["prefix"] ?? ""));
        }

        return GrantsOf(role);
    }
}
