using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Tests.Health;

public sealed class ThresholdWordsTests
{
    [Theory]
    [InlineData("""quorate_queue_messages{queue="q",state="ready"} > 1000""", 1200, "Queue 'q' has 1,200 ready messages, above the threshold of 1,000")]
    [InlineData("""quorate_lock_held_seconds{lock="cron"} >= 300""", 301.234, "Lock 'cron' has been held for 301.2 s, at or above the threshold of 300")]
    [InlineData("""quorate_node_up{node="n1"} < 1""", 0, "The metric quorate_node_up for node 'n1' is 0, below the threshold of 1")]
    public void CustomRule_IsWordedAsASentence(string expression, double value, string expected)
    {
        var threshold = Threshold.Parse(expression)!;
        var problem = HealthProblems.Of(ProblemKinds.Custom, "info", ProblemTarget.Of("mine", threshold.Series!), default)
            .With(new() { Series = new(value, threshold.Comparison, threshold.Limit) });

        Assert.Equal($"mine: {expected}.", problem.Message);
    }
}
