using Quorate.Gateway.Operations.Overview;

namespace Quorate.Gateway.Tests.Systems;

public class OverviewGrowthTests
{
    [Fact]
    public void Overview_SumsTheKnownGrowthOfActiveQueues()
    {
        var dormant = Queue("d", 9) with { Dormant = new(DateTimeOffset.UnixEpoch, []) };
        SystemQueue[] queues = [Queue("a", 2), Queue("b", -0.5), Queue("c", null), dormant];

        Assert.Equal(1.5, Summarize(queues));
        Assert.Null(Summarize(queues[2..]));

        static SystemQueue Queue(string name, double? growth) =>
            new(name, "list", SystemStates.Ok, 10, null) { Trend = new(growth, null, null, null) };

        static double? Summarize(SystemQueue[] rows) =>
            FacetSummarizer.Summarize(SystemFacets.Queues, rows, null).Growth;
    }
}
