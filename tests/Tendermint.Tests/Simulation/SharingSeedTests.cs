namespace Quorate.Tendermint.Tests.Simulation;

[Trait("Category", "Slow")]
public sealed class SharingSeedTests
{
    private const int QuickSeeds = 10;

    [Fact]
    public void QuickSet_KeepsEveryInvariant_AndExercisesEveryPath()
    {
        var worlds = Enumerable.Range(1, QuickSeeds).Select(seed => new World(Scenario.WithSharing(seed))).ToList();

        Assert.All(worlds, world => Assert.Null(world.Run() is { } failure ? $"{failure.Message}\n{world.Scenario}" : null));
        string[] paths = ["agreed writes", "retries of an agreed write", "retries of a payment that left the journal", "signals to another member's run"];
        Assert.All(paths, path => Assert.True(worlds.Sum(world => world.Counts.GetValueOrDefault(path)) > 0, path));
    }
}
