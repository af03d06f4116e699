using Quorate.Logs.Links;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>When another node became the leader of a region. The log gives all gateways the same times.</summary>
internal sealed record LeaderChanges(string? Region, IReadOnlyList<DateTimeOffset> At)
{
    /// <returns>Null during a replay, and if the cluster holds no elections of its own.</returns>
    public static LeaderChanges? Read(ClusterClient cluster, string? region, DateTimeOffset now)
    {
        if (cluster.IsReplaying || LogLink.Of(cluster) is not null)
        {
            return null;
        }

        var terms = cluster.Peek(state => state.Terms.All().ToList());
        var changes = terms.Zip(terms.Skip(1)).Where(pair => pair.First.Leader != pair.Second.Leader)
            .Select(pair => Times.Of(pair.Second.From));
        return new(region, [.. changes.Where(at => now - at <= OverviewTrends.Longest)]);
    }
}
