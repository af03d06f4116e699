namespace Quorate.Tendermint.Tests.Simulation;

[Trait("Category", "Slow")]
public sealed class StakeSeedTests
{
    private const int QuickSeeds = 60;

    [Fact]
    public void QuickSet_KeepsEveryInvariant_AndExercisesEveryPath()
    {
        var counts = Enumerable.Range(1, QuickSeeds).Select(seed => new World(Scenario.WithStake(seed))).Select(world =>
        {
            var failure = world.Run();
            Assert.True(failure is null, $"{world.Scenario}\n{failure?.Message}");
            return world.Counts;
        }).ToList();

        string[] paths =
        [
            "bonds", "capped bonds", "unbondings", "unbondings released", "slashings", "changes of members", "stake commands refused as AlreadySlashed",
            "stake commands refused as InvalidSignature",
        ];
        Assert.All(paths, path => Assert.True(counts.Sum(each => each.GetValueOrDefault(path)) > 0, path));
    }

    [Fact]
    public void ShareOfProposals_FollowsTheWeights_WhileStakesChange()
    {
        var world = new World(new Scenario(1, [], new Misbehavior[5]) { FaultMs = 40_000 }.Staking([90_000, 8000, 6000, 4000, 1000]));
        Assert.Null(world.Run());

        var heights = Enumerable.Range(1, (int)world.Protocol.Height).ToList();
        var sets = heights.ConvertAll(height => world.Protocol.ValidatorsAt(height));
        Assert.All(world.Processes, process =>
        {
            var share = sets.Average(set => (double)set.MemberOf(process.Key)!.Weight / set.TotalWeight);
            var proposed = heights.Average(height => world.Protocol.FirstProposerAt(height) == process.Key ? 1 : 0);
            Assert.InRange(share, 0.03, 1.0 / 3);
            Assert.InRange(proposed, share - 0.04, share + 0.04);
        });
    }
}
