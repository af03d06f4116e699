using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Systems;

/// <summary>Checks the caller's grants and the option <c>allow</c> before a request for a topic, key, channel or lock of an attached system.</summary>
/// <remarks>
/// Only a grant on <c>systems</c> is matched against <c>system/name</c>. A broader grant, such as <c>data</c> with the prefix <c>orders/</c>, is meant for
/// Quorate's own keys and queues. It is matched against the system's name alone.
/// </remarks>
internal static class SystemAccess
{
    public static bool Allows(Rights rights, string level, string system, string name) =>
        rights.Allows(AccessAreas.Systems, level, system)
        || GrantsOf(rights).Any(grant => grant.Allows(AccessAreas.Systems, level, $"{system}/{name}"));

    /// <param name="capability">One of <see cref="SystemCapabilities"/>.</param>
    /// <param name="level">One of <see cref="AccessLevels"/>.</param>
    /// <exception cref="RefusedRequestException">The request is not allowed, or the system does not exist.</exception>
    public static SystemWatch Require(this SystemSet systems, string system, string name, string capability, string level, Rights rights) =>
        Allows(rights, level, system, name) ? RequireCapability(systems.Require(system), capability) : throw Forbidden(level, system, name);

    /// <summary>Restricts a listing of the names that begin with <paramref name="prefix"/> to those that the caller may read.</summary>
    /// <returns>At least one prefix, in order. Each begins with <paramref name="prefix"/>, and none begins with another.</returns>
    /// <exception cref="RefusedRequestException">The caller may read none of these names, the capability is off, or the system does not exist.</exception>
    public static (SystemWatch Watch, string[] Prefixes) RequireListing(this SystemSet systems, string system, string prefix, string capability, Rights rights)
    {
        string[] prefixes = Allows(rights, AccessLevels.Read, system, prefix) ? [prefix]
            : [.. new Rights(null, [], [.. GrantsOf(rights)]).PartsOf(AccessAreas.Systems, AccessLevels.Read, $"{system}/{prefix}")
                .Select(part => part[(system.Length + 1)..])];
        return prefixes is [] ? throw Forbidden(AccessLevels.Read, system, prefix) : (RequireCapability(systems.Require(system), capability), prefixes);
    }

    private static IEnumerable<AccessGrant> GrantsOf(Rights rights) => rights.View.Grants.Where(grant => grant.Area == AccessAreas.Systems);

    private static SystemWatch RequireCapability(SystemWatch watch, string capability) => watch.View.Capabilities?.Contains(capability) == true ? watch
        : throw new RefusedRequestException(
            new ProblemResult(SystemProblems.NotAllowed, $"The connection string of '{watch.View.Name}' does not include allow={capability}."));

    private static RefusedRequestException Forbidden(string level, string system, string name) =>
        new(AccessProblems.Forbidden(AccessAreas.Systems, level, $"{system}/{name}"));
}
