using Quorate.Simulation.Clients;
using Quorate.Simulation.Running;
using Quorate.Simulation.Time;

namespace Quorate.Simulation.Tests.Clients;

[Trait("Category", "Slow")]
public class LimitedTests
{
    /// <summary>Lease time under the fastest leader gains up to a tenth on virtual time: the window ends by the gateways' stopwatches, not by that.</summary>
    [Fact]
    public void Permits_StopwatchesThatDriftFarApart_AreWithinTheLimitByThoseOfGateways()
    {
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var random = new SeededRandom(seed);
            var swarm = new Swarm
            {
                Founders = 1, Gateways = 3, ClockDrift = 0.18, DelayMin = 100, DelayMean = 500, FsyncMean = 100,
                SnapshotEvery = 1000, KeepEntries = 1000, ChunkBytes = 20_000, MaxAppendEntries = 64, MaxInflightAppends = 64,
            };
            var world = new World(random.Fork(), swarm, traceLines: null);
            world.Nodes.ForEach(node => node.Start());
            for (var number = 1; number <= 3; number++)
            {
                _ = new SimLimited(world, number, world.Gateways[number - 1], random.Fork());
            }

            while (world.Time.TryStep(4 * Duration.Second))
            {
            }
        }
    }
}
