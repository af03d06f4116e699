using System.Globalization;
using Quorate.Contracts;
using Quorate.Simulation.Observing;
using Xunit.Abstractions;

namespace Quorate.Simulation.Tests.Running;

public class PredictionTests(ITestOutputHelper output)
{
    [Fact]
    public void IfStopped_FirstSeeds_NeverPromisesWritesThatStop() => Check(from: 1, seeds: 40);

    /// <summary><c>PREDICTION_SEEDS</c> sets the number of seeds.</summary>
    [Fact]
    [Trait("Category", "Extended")]
    public void IfStopped_ManySeeds_NeverPromisesWritesThatStop() => Check(
        from: 41, int.Parse(Environment.GetEnvironmentVariable("PREDICTION_SEEDS") ?? "400", CultureInfo.InvariantCulture));

    private void Check(int from, int seeds)
    {
        var runs = Enumerable.Range(from, seeds).ToDictionary(seed => seed, seed => PredictionRun.Run(seed));
        var outcomes = runs.Values.CountBy(run => (run.Effect, run.DidWritesContinue)).ToDictionary();
        output.WriteLine(string.Join('\n', outcomes));

        var wrong = runs.Where(run => run.Value.IsFalse).Select(run => $"seed {run.Key}: {run.Value.Story}").ToList();
        Assert.True(wrong is [], string.Join('\n', wrong));

        // An assessment that promised nothing, or a run without faults, would pass too.
        Assert.Contains((StopEffects.WritesContinue, true), outcomes);
        Assert.Contains((StopEffects.Election, true), outcomes);
        Assert.Contains((StopEffects.WritesStop, false), outcomes);
        HashSet<string> expected =
            [NodeConditions.Behind, NodeConditions.Partitioned, NodeConditions.Down, Prediction.Snapshot];
        Assert.Superset(expected, runs.Values.SelectMany(run => run.Conditions).ToHashSet());
    }
}
