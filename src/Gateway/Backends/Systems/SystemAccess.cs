using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Checks the caller's grants and the option <c>allow</c> before a request for a topic, key, channel or lock of an attached system.</summary>
internal static class SystemAccess
{
    /// <param name="capability">One of <see cref="SystemCapabilities"/>.</param>
    /// <param name="level">One of <see cref="AccessLevels"/>.</param>
    /// <exception cref="RefusedRequestException">The request is not allowed, or the system does not exist.</exception>
    public static SystemWatch Require(this SystemSet systems, string system, string name, string capability, string level, Rights rights)
    {
        rights.RequireIn(level, system, name);
        return RequireCapability(systems.Require(system), capability);
    }

    /// <summary>Restricts a listing of the names that begin with <paramref name="prefix"/> to those that the caller may read.</summary>
    /// <returns>At least one prefix, in order. Each begins with <paramref name="prefix"/>, and none begins with another.</returns>
    /// <exception cref="RefusedRequestException">The caller may read none of these names, the capability is off, or the system does not exist.</exception>
    public static (SystemWatch Watch, string[] Prefixes) RequireListing(this SystemSet systems, string system, string prefix, string capability, Rights rights)
    {
        string[] prefixes = rights.ReadsIn(system, prefix) ? [prefix]
            : [.. new Rights(null, [], [.. GrantsOf(rights)]).PartsOf(AccessAreas.Systems, AccessLevels.Read, $"{system}/{prefix}")
                .Select(part => part[(system.Length + 1)..])];
        return prefixes is []
            ? throw new RefusedRequestException(SystemRights.Forbidden(AccessLevels.Read, system, prefix))
            : (RequireCapability(systems.Require(system), capability), prefixes);
    }

    /// <summary>The lag rows of a consumer group, including those that the caller may not read.</summary>
    public static List<SystemLag> LagOf(this SystemWatch watch, string group) =>
        [.. watch.Picture.Rows[SystemFacets.Lag].OfType<SystemLag>().Where(row => row.Name == group)];

    /// <summary>Asks Kafka for the topics of a group that the last poll does not connect to the caller.</summary>
    /// <returns>Empty unless the caller may read one of them.</returns>
    public static async Task<List<string>> UnpolledTopicsAsync(
        this SystemWatch watch, string group, HttpContext context)
    {
        var rights = context.Rights();
        var name = watch.View.Name;
        if (watch.View.Kind != ConnectionString.Kafka || rights.ReadsIn(name, group)
            || watch.LagOf(group).Exists(rights.Sees))
        {
            return [];
        }

        try
        {
            var topics = await watch.UseAsync(
                system => system.Get<ITopicCatalog>().ListCommittedTopicsAsync(group), context);
            return topics.Exists(topic => rights.ReadsIn(name, topic)) ? topics : [];
        }
        catch (RefusedRequestException)
        {
            // The caller has not yet shown a right to the group, so it learns nothing of the failure.
            return [];
        }
    }

    /// <summary>A consumer group is visible if its name is within the caller's grants, or if it reads one of the caller's topics.</summary>
    /// <exception cref="RefusedRequestException">The group is not visible. The error is the same whether or not the group exists.</exception>
    public static void RequireGroup(this SystemWatch watch, string group, Rights rights)
    {
        if (!watch.LagOf(group).Exists(rights.Sees))
        {
            rights.RequireIn(AccessLevels.Read, watch.View.Name, group);
        }
    }

    private static IEnumerable<AccessGrant> GrantsOf(Rights rights) => rights.View.Grants.Where(grant => grant.Area == AccessAreas.Systems);

    private static SystemWatch RequireCapability(SystemWatch watch, string capability) =>
        watch.View.Capabilities?.Contains(capability) == true ? watch : throw SystemProblems.OfMissingAllow(watch.View, capability);
}
