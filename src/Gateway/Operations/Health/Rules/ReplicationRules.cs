using Quorate.Server.Replication.Blobs;
using Quorate.Server.Replication.ReadReplicas;
using Quorate.Server.Replication.Regions;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Regions, read replicas and the chunks of blobs.</summary>
internal sealed class ReplicationRules(RegionMonitor regions, SyncMonitor sync, BlobMonitor blobs, RegionBlobs own) : IRuleArea
{
    /// <summary>A gateway that has restarted waits for the lease of its earlier process on the outbox.</summary>
    private static readonly TimeSpan FirstConnection = TimeSpan.FromSeconds(30);

    private string[] _seen = [];
    private DateTimeOffset? _startedAt;

    public AreaFacts Read(DateTimeOffset now)
    {
        _startedAt ??= now;
        var view = regions.Current;
        var connected = view.Regions.Where(region => region.Phase == RegionPhases.Streaming);
        _seen = [.. _seen.Union(connected.Select(region => region.Id))];
        return new Facts(view, sync.Status().Followers, blobs.NodesOf(own))
        {
            NeverConnected = [.. view.Regions.Select(region => region.Id).Except(_seen)],
            StartedAt = _startedAt,
        };
    }

    [Finds(ProblemKinds.RegionAway)]
    public static IEnumerable<Finding> RegionsAway(Facts facts) =>
        from region in facts.View.Regions
        where region.Phase == RegionPhases.Disconnected
        let unsent = region.Local ? region.QueueSize : default(long?)
        select new Finding(Named(region.Id), OfChanges(unsent) with { Error = region.Error }, unsent)
        {
            Grace = facts.NeverConnected.Contains(region.Id) ? FirstConnection : default,
        };

    [Finds(ProblemKinds.RegionBehind)]
    public static IEnumerable<Finding> RegionsBehind(Facts facts) =>
        from link in facts.View.Links
        where link.State == RegionLinkStates.Behind
        group link by link.To into links
        let worst = links.MaxBy(link => link.LagSeconds)!
        select new Finding(Named(links.Key), OfChanges(worst.LagOperations, worst.From), worst.LagOperations,
            Measure: worst.LagSeconds);

    [Finds(ProblemKinds.DeletionsHeld)]
    public static IEnumerable<Finding> HeldDeletions(Facts facts) =>
        from region in facts.View.Regions
        where region.Held > 0
        select new Finding(Named(region.Id), new() { Replication = new() { Deletions = region.Held } }, region.Held);

    /// <summary>
    /// All regions converge on the same conflicts. Until then, the region with the most counts. The subject is always the
    /// first region, because another subject would be another alert.
    /// </summary>
    [Finds(ProblemKinds.ConflictsOpen)]
    public static IEnumerable<Finding> OpenConflicts(Facts facts)
    {
        var conflicts = facts.View.Regions.Select(each => each.Conflicts).DefaultIfEmpty().Max();
        if (conflicts == 0)
        {
            return [];
        }

        return [new(Named(facts.View.Regions[0].Id), new() { Replication = new() { Conflicts = conflicts } }, conflicts)];
    }

    /// <summary>A replica without lag may be reading from another gateway.</summary>
    [Finds(ProblemKinds.FollowerAway)]
    public static IEnumerable<Finding> ReplicasAway(Facts facts) =>
        from replica in facts.Replicas
        where replica.State == FollowerStates.Disconnected
        let changes = replica.LagOperations
        select new Finding(Named(replica.Id), OfChanges(changes), changes, replica.LastContact, replica.LagSeconds)
        {
            // The restart of this gateway has disconnected the replica, which needs time to return.
            Grace = replica.LastContact < facts.StartedAt ? FirstConnection : default,
            GraceFrom = facts.StartedAt,
            IsLowerBound = replica.IsAtLeast,
        };

    [Finds(ProblemKinds.FollowerBehind)]
    public static IEnumerable<Finding> ReplicasBehind(Facts facts) =>
        from replica in facts.Replicas
        where replica.State != FollowerStates.Disconnected
        let changes = replica.LagOperations
        select new Finding(Named(replica.Id), OfChanges(changes), changes, Measure: replica.LagSeconds)
        {
            IsLowerBound = replica.IsAtLeast,
        };

    [Finds(ProblemKinds.ChunksMissing)]
    public static IEnumerable<Finding> MissingChunks(Facts facts) =>
        from node in facts.Chunks
        where node.Reachable && node.Missing > 0
        select new Finding(Named(node.Node), new() { Node = new() { Chunks = node.Missing } }, node.Missing);

    [Finds(ProblemKinds.ChunksDamaged)]
    public static IEnumerable<Finding> DamagedChunks(Facts facts) =>
        from node in facts.Chunks
        let damaged = node.Corrupt - node.Repaired
        where damaged > 0
        select new Finding(Named(node.Node), new() { Node = new() { Chunks = damaged } }, damaged);

    private static ProblemEvidence OfChanges(long? changes, string? from = null) =>
        new() { Replication = new() { Changes = changes, From = from } };

    public sealed record Facts(RegionsView View, IReadOnlyList<FollowerView> Replicas, IReadOnlyList<NodeBlobsView> Chunks)
        : AreaFacts
    {
        /// <summary>The regions that this process has not yet seen streaming.</summary>
        public IReadOnlyList<string> NeverConnected { get; init; } = [];

        /// <summary>When this process first evaluated the rules.</summary>
        public DateTimeOffset? StartedAt { get; init; }

        /// <summary>
        /// A link that is down, or whose lag is unknown, does not show that its receiver has caught up. A region that
        /// this gateway has not heard from since its start is not known to be back.
        /// </summary>
        public override bool IsUnknown(HealthProblem problem) => problem.Kind switch
        {
            ProblemKinds.RegionBehind =>
                View.Links.Any(link => link.To == problem.Subject && link.From == problem.Evidence.Replication?.From
                && (link.IsAtLeast || link.State is RegionLinkStates.Down or RegionLinkStates.Cut)),
            ProblemKinds.RegionAway => View.Regions.Any(
                region => region is { Phase: RegionPhases.Unknown, Quorum: null } && region.Id == problem.Subject),
            _ => false,
        };

        public override AlertEnding? EndingOf(HealthProblem problem)
        {
            var region = View.Regions.FirstOrDefault(each => each.Id == problem.Subject);
            if (problem.Kind == ProblemKinds.RegionAway && region is { Phase: not RegionPhases.Unknown })
            {
                return new(AlertEndings.Cleared, $"Region {region.Id} is back.");
            }

            return null;
        }
    }
}
