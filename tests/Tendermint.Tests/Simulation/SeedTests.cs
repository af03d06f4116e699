namespace Quorate.Tendermint.Tests.Simulation;

public sealed class SeedTests
{
    private const int QuickSeeds = 200;

    [Fact]
    [Trait("Category", "Slow")]
    public void QuickSet_KeepsEveryInvariant_AndExercisesEveryPath()
    {
        var worlds = Enumerable.Range(1, QuickSeeds).Select(seed => new World(Scenario.Of(seed))).Select(world =>
        {
            var failure = world.Run();
            Assert.True(failure is null, $"{world.Scenario}\n{failure?.Message}");
            return (world.Scenario, world.Counts);
        }).ToList();

        Assert.Equal([4, 7, 10], worlds.Select(world => world.Scenario.Weights.Length).Distinct().Order());
        Assert.All(Enum.GetValues<Misbehavior>(), fault => Assert.Contains(worlds, world => world.Scenario.Faults.Any(each => each.HasFlag(fault))));
        string[] paths =
        [
            "blocks served", "changes of members", "crashes", "evidence", "heights with several rounds", "leases expired", "locks released",
            "prevotes for a locked block", "snapshots installed", "commands rejected as NeedsSupermajority", "commands rejected as NotOwner",
            "commands rejected as Policy",
        ];
        Assert.All(paths, path => Assert.True(worlds.Sum(world => world.Counts.GetValueOrDefault(path)) > 0, path));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(7)]
    [InlineData(10)]
    public void Twins_AcrossAPartition_ForkOnlyWithMoreThanAThird(int size)
    {
        var tolerated = (size - 1) / 3;
        Assert.Null(new World(Scenario.Split(seed: 1, size, tolerated)).Run());
        Assert.Equal(Invariant.NoFork, new World(Scenario.Split(seed: 1, size, tolerated + 1)).Run()?.Invariant);
    }

    /// <summary>An even seed makes the liar hurry, and an odd one makes it claim no time.</summary>
    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void LeaseTime_FollowsRealTime_AlthoughOneMemberLies(int seed, bool stallsItsTurns)
    {
        var liar = Misbehavior.LieAboutTime | (stallsItsTurns ? Misbehavior.Delay | Misbehavior.Censor : Misbehavior.None);
        var world = new World(new Scenario(seed, [1, 1, 1, 1], [liar, default, default, default]) { FaultMs = 20_000 });

        Assert.Null(world.Run());
        Assert.InRange((double)world.Application.LeaseMs / world.Now, 0.8, 1);
    }

    [Fact]
    public void Seed_DeterminesTheWholeRun()
    {
        Assert.Equal(TraceOf(5), TraceOf(5));
        Assert.NotEqual(TraceOf(5), TraceOf(6));

        static string TraceOf(int seed)
        {
            using var trace = new StringWriter();
            new World(Scenario.Of(seed), trace: trace).Run();
            return trace.ToString();
        }
    }
}
