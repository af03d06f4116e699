using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>The settings that the <c>PUT</c> of an account or a role keeps if it omits them.</summary>
internal static class StoredAccess
{
    public static StoredDefinition Account(ClusterClient cluster, Func<string, string> segment) => cluster.Peek(state =>
    {
        var account = state.Access.Get(AccessKind.Account, segment("name"));
        var roles = account?.Values.Where(role => role == AccessRoles.BreakGlass || Exists(role, state)) ?? [];
        return new StoredDefinition(DefinitionRevision.Of(account), new PutAccountRequest([.. roles]));
    });

    public static StoredDefinition Role(ClusterClient cluster, Func<string, string> segment) => cluster.Peek(state =>
    {
        var role = state.Access.Get(AccessKind.Role, segment("name"));
        var grants = role?.Values.Select(Rights.Parse) ?? [];
        return new StoredDefinition(DefinitionRevision.Of(role), new PutRoleRequest([.. grants]));
    });

    private static bool Exists(string role, ClusterState state) => Rights.RoleOf(role, state.Access) is not null;
}
