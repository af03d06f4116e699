using Xunit.Abstractions;

namespace Quorate.Gateway.Tests.Systems;

[Trait("Category", "Slow")]
public sealed class GeneratedTrendTests(ITestOutputHelper output)
{
    /// <summary><c>TREND_SEEDS=2000</c> plays more workloads.</summary>
    [Fact]
    public void Statements_AboutGeneratedWorkloads_AreRarelyFalse_AndMostlyKnown()
    {
        var seeds = int.TryParse(Environment.GetEnvironmentVariable("TREND_SEEDS"), out var count) ? count : 100;
        var score = new TrendScore();

        for (var seed = 0; seed < seeds; seed++)
        {
            score.Play(seed);
        }

        output.WriteLine(score.ToString());
        Assert.True(score.False.Count < score.Statements / 100, $"{score}\n{string.Join('\n', score.False.Take(20))}");
        Assert.True(score.Unknown < score.Statements / 3, score.ToString());
    }
}
