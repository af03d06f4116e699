using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>The health problems of links to other clusters.</summary>
internal static partial class HealthRules
{
    private static IEnumerable<Finding> FrozenLinks(HealthFacts facts) =>
        from link in facts.ClusterLinks
        where link.Conflict is not null
        let height = link.Conflict!.Height
        select new Finding(link.Name, Invariant($"The link '{link.Name}' is frozen: '{link.PeerName}' signed two headers at height {height:N0}."), height);

    private static IEnumerable<Finding> ExpiredLinks(HealthFacts facts) =>
        from link in facts.ClusterLinks
        where link.State == ClusterLinkStates.Expired
        select new Finding(link.Name, $"The link '{link.Name}' has expired: no proof arrived from '{link.PeerName}' within the trust period.");

    private static IEnumerable<Finding> StalledLinks(HealthFacts facts) =>
        from link in facts.ClusterLinks
        let cause = link.State switch
        {
            ClusterLinkStates.NoRelay => "has no working relay",
            ClusterLinkStates.Lagging => "has messages or transfers that the peer has not acknowledged",
            ClusterLinkStates.Blocked => $"is blocked: {link.BlockedBy!.Replace('_', ' ')}",
            _ => null,
        }
        where cause is not null
        select new Finding(link.Name, $"The link '{link.Name}' to '{link.PeerName}' {cause}.", Detail: link.BlockedBy ?? link.State);
}
