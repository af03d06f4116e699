using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Remembers since when objects have been in a state that a restart can explain.</summary>
internal sealed class Restarts
{
    /// <summary>How long one node, broker or server may take to restart.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(2);

    private Dictionary<string, DateTimeOffset> _since = [];

    /// <summary>A node's restart lasts until it is healthy, because it loads its data before it rejoins.</summary>
    /// <param name="areAnnounced">False if the nodes do not announce a shutdown, so that any stop can be a restart.</param>
    public IReadOnlyDictionary<string, DateTimeOffset> OfNodes(Topology topology, bool areAnnounced, DateTimeOffset now) => Keep(
        from node in topology.Nodes
        where node.Condition != NodeConditions.Healthy
        where node.MayBeRestarting || _since.ContainsKey(node.Id) || (!areAnnounced && ClusterFacts.IsSilent(node))
        select node.Id,
        now);

    /// <returns>For each system, when the set of its healthy members last changed.</returns>
    public IReadOnlyDictionary<string, DateTimeOffset> OfSystems(IEnumerable<SystemPicture> systems, DateTimeOffset now)
    {
        var names = systems.DistinctBy(system => system.View.Name).ToDictionary(KeyOf, system => system.View.Name);
        return Keep(names.Keys, now).ToDictionary(each => names[each.Key], each => each.Value);

        static string KeyOf(SystemPicture system) => string.Join(
            ' ',
            system.Rows[SystemFacets.Members].Where(row => row.State == SystemStates.Ok).Select(row => row.Name)
                .Prepend(system.View.Name));
    }

    private Dictionary<string, DateTimeOffset> Keep(IEnumerable<string> keys, DateTimeOffset now) =>
        _since = keys.Distinct().ToDictionary(key => key, key => _since.GetValueOrDefault(key, now));
}
