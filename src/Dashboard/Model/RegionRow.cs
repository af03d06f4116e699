namespace Quorate.Dashboard.Model;

/// <summary>A region's cluster in one line.</summary>
/// <param name="Leader">Null while writes are refused there.</param>
/// <param name="HealthyVoters">While nobody leads, those that run and reach each other.</param>
/// <param name="LeaderSince">Known of the gateway's own region.</param>
/// <param name="Voters">0 while its cluster is not reached through this gateway.</param>
/// <param name="BehindSeconds">Age of the oldest change from elsewhere that it lacks; null with a single region.</param>
public sealed record RegionRow(
    string Id, string? Leader, DateTimeOffset? LeaderSince, long Term, int Voters, int HealthyVoters, double? WritesPerSecond, double? WriteP99Ms, double? BehindSeconds)
{
    /// <summary>Whether <see cref="BehindSeconds"/> is only a lower bound.</summary>
    public bool IsAtLeast { get; init; }

    /// <summary>Further voters that may fail before writes stop.</summary>
    public int Survives => Leader is null ? 0 : FaultTolerance;

    internal int FaultTolerance { get; init; }

    /// <summary>Whether the region's gateway lacks contact with a leader that may exist.</summary>
    internal bool IsCutOff { get; init; }

    public Severity Severity => Voters == 0 ? Severity.Unknown
        : Leader is null ? Severity.Critical
        : HealthyVoters < Voters || (Voters > 2 && Survives == 0) ? Severity.Warning
        : Severity.Healthy;

    /// <summary>The gateway's own region says more of itself, and more often, than regions say of each other.</summary>
    public static IReadOnlyList<RegionRow> Of(Topology topology, RegionsView? regions, MetricsSample? sample)
    {
        var own = topology.Nodes.FirstOrDefault()?.Region ?? "";
        return regions is null ? [Own(null)] : [.. regions.Regions.Select(RowOf)];

        RegionRow RowOf(RegionView region)
        {
            var row = region.Id == own ? Own(Behind(own)) : Other(region, Behind(region.Id));
            return row with { IsAtLeast = regions.Links.Any(link => link.To == region.Id && link.IsAtLeast) };
        }

        double? Behind(string id) => regions.Links.Where(link => link.To == id).Max(link => (double?)link.LagSeconds);

        RegionRow Own(double? behind) => new(
            own, topology.Leader, topology.LeaderSince, topology.Term, topology.Voters, topology.HasQuorum ? topology.HealthyVoters : VoterGroups.Counting(topology).Count, sample?.WritesPerSecond, sample?.WriteP99Ms, behind)
        {
            FaultTolerance = topology.FaultTolerance,
            IsCutOff = topology.IsCutOff,
        };
    }

    private static RegionRow Other(RegionView region, double? behind) => region.Quorum is { } quorum
        ? new RegionRow(region.Id, quorum.Leader, null, quorum.Term, quorum.Voters, quorum.HealthyVoters, quorum.WritesPerSecond, quorum.WriteP99Ms, behind)
        {
            FaultTolerance = quorum.FaultTolerance ?? 0,
            IsCutOff = quorum.IsCutOff,
        }
        : new RegionRow(region.Id, null, null, 0, 0, 0, null, null, behind);
}
