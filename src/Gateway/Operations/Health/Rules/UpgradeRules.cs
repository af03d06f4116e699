using Quorate.Core.StateMachine.Formats;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <param name="Format">The log format of the cluster.</param>
/// <param name="Obstacles">See <see cref="UpgradeObstacles"/>.</param>
internal sealed record UpgradeFacts(int Format, IReadOnlyList<string> Obstacles) : AreaFacts;

/// <summary>An upgrade that cannot finish by itself.</summary>
internal sealed class UpgradeRules(Region region) : IRuleArea
{
    public AreaFacts? Read(DateTimeOffset now)
    {
        if (UpgradeObstacles.Of(region.Cluster, region.Options.Format) is not { } obstacles)
        {
            return null;
        }

        return new UpgradeFacts(region.Cluster.Peek(state => state.Formats.Version), obstacles);
    }

    [Finds(ProblemKinds.FormatOld)]
    public static IEnumerable<Finding> OldFormat(UpgradeFacts facts)
    {
        if (facts.Obstacles.Count == 0)
        {
            return [];
        }

        var evidence = new ClusterEvidence
        {
            Format = facts.Format,
            NewestFormat = FormatTable.Newest,
            RejectsWrites = facts.Format < FormatTable.Floor,
            Obstacles = facts.Obstacles,
        };
        return [new Finding(ProblemTarget.WholeCluster, new() { Cluster = evidence }, facts.Format)];
    }
}
