using System.Collections.Frozen;
using Quorate.Core.StateMachine.Access;

namespace Quorate.Server.Platform.Permissions;

/// <summary>What somebody may do: grants add up, and what none of them allows is refused.</summary>
internal sealed class Rights(string? account, IReadOnlyList<string> roles, IReadOnlyList<AccessGrant> grants)
{
    /// <summary>Where there is no sign-in.</summary>
    public static readonly Rights All = new(null, [], [new(AccessAreas.Everything, AccessLevels.Manage)]);

    public static readonly Rights None = new(null, [], []);

    /// <summary>The roles that are there from the first start.</summary>
    private static readonly FrozenDictionary<string, AccessGrant[]> BuiltIn = new Dictionary<string, AccessGrant[]>
    {
        [AccessRoles.BreakGlass] = [],
        [AccessRoles.Admin] = [new(AccessAreas.Everything, AccessLevels.Manage)],
        ["operator"] =
        [
            new(AccessAreas.Data, AccessLevels.Manage), new(AccessAreas.Cluster, AccessLevels.Manage),
            new(AccessAreas.Payloads, AccessLevels.Read),
        ],
        ["developer"] = [new(AccessAreas.Data, AccessLevels.Write), new(AccessAreas.Cluster, AccessLevels.Read)],
        ["viewer"] = [new(AccessAreas.Data, AccessLevels.Read), new(AccessAreas.Cluster, AccessLevels.Read)],
        [AccessRoles.Metrics] = [new(AccessAreas.Cluster, AccessLevels.Read), new(AccessAreas.Metrics, AccessLevels.Read)],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    private readonly AccessGrant[] _grants = [.. grants];

    public IdentityView View { get; } = new(account, roles, grants);

    public bool MayBreakGlass { get; } = roles.Contains(AccessRoles.BreakGlass);

    /// <summary>Those of an account, as its roles say now.</summary>
    public static Rights Of(string account, IReadOnlyList<string> roles, AccessTable table) =>
        new(account, roles, [.. roles.SelectMany(role => RoleOf(role, table)?.Grants ?? []).Distinct()]);

    /// <summary>Those of a stored account. An older log format can have left it the name of a deleted role.</summary>
    public static Rights Of(AccessEntry account, AccessTable table) =>
        Of(account.Name, [.. account.Values.Where(role => RoleOf(role, table) is not null)], table);

    /// <summary>A stored role takes precedence, because a later version can add a built-in role of its name.</summary>
    public static RoleView? RoleOf(string name, AccessTable table)
    {
        if (table.Get(AccessKind.Role, name) is { } role)
        {
            return new RoleView(name, [.. role.Values.Select(Parse)], BuiltIn: false);
        }

        return BuiltIn.TryGetValue(name, out var grants) ? new RoleView(name, grants, BuiltIn: true) : RoleView.OfDeveloper(name);
    }

    public static IEnumerable<RoleView> RolesOf(AccessTable table) =>
        BuiltIn.Keys.Order(StringComparer.Ordinal).Union(table.All(AccessKind.Role).Select(role => role.Name))
            .Select(name => RoleOf(name, table)!);

    /// <summary>A grant as the replicated state keeps it.</summary>
    public static string Text(AccessGrant grant) => $"{grant.Area}:{grant.Level}:{grant.Prefix}";

    /// <param name="name">What it is about; null: all of the area.</param>
    public bool Allows(string area, string level, string? name)
    {
        foreach (var grant in _grants)
        {
            if (grant.Allows(area, level, name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Those grants of a built-in role that he has anyway, and no others.</summary>
    public Rights Within(string role) => new(View.Account, [], Array.FindAll(BuiltIn[role], grant => Allows(grant.Area, grant.Level, null)));

    /// <summary>Of the names that begin with a text, what those begin with that may be used: in order, and none within another. Empty when none may.</summary>
    public IReadOnlyList<string> PartsOf(string area, string level, string asked = "")
    {
        if (Allows(area, level, asked))
        {
            return [asked];
        }

        var parts = View.Grants.Select(grant => grant.Prefix).Where(prefix => prefix.StartsWith(asked, StringComparison.Ordinal) && Allows(area, level, prefix)).ToHashSet();
        return [.. parts.Where(part => !parts.Any(other => other != part && part.StartsWith(other, StringComparison.Ordinal))).Order(StringComparer.Ordinal)];
    }

    public static AccessGrant Parse(string text) => text.Split(':', 3) is [var area, var level, var prefix] ? new(area, level, prefix) : new("", "");
}
