using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Operations.Overview;

namespace Quorate.Gateway.Tests.Health;

/// <summary>A lower bound decides only what every greater value would, and an unknown value decides nothing.</summary>
public sealed class EstimateTests
{
    [Theory]
    [InlineData(">", null, null, true)]
    [InlineData(">=", null, true, true)]
    [InlineData("<", null, false, false)]
    [InlineData("<=", null, null, false)]
    [InlineData("==", null, null, false)]
    [InlineData("!=", null, null, true)]
    public void Threshold_WithABound(string comparison, bool? below, bool? equal, bool? above)
    {
        var threshold = new Threshold("lag", comparison, 10);
        double[] bounds = [9, 10, 11];

        Assert.Equal([below, equal, above], bounds.Select(bound => threshold.Decide(new(bound, IsAtLeast: true))));
        Assert.Null((threshold with { Limit = 0 }).Decide(Estimate.Unknown));
    }

    [Theory]
    [InlineData(RegionLinkStates.Up, false, false)]
    [InlineData(RegionLinkStates.Up, true, true)]
    [InlineData(RegionLinkStates.Down, false, true)]
    [InlineData(RegionLinkStates.Cut, true, true)]
    public void RegionBehind_EndsOnlyOnAMeasuredLink(string state, bool isAtLeast, bool isKept)
    {
        var now = DateTimeOffset.UnixEpoch;
        var alert = UnknownRuleTests.Firing(ProblemKinds.RegionBehind, "us", now);
        var link = new RegionLinkView("eu", "us", state, false, 0, 0, 0, 0, null, 0) { IsAtLeast = isAtLeast };
        var facts = new HealthFacts(now, new ReplicationRules.Facts(new(now, "eu", [], [link], 0), [], []))
        {
            Open = [alert with { Problem = (alert.Problem with { Detail = "eu" }).Completed() }],
        };

        Assert.Equal(isKept, new HealthJudge().Judge(facts).Verdicts.Any(verdict => verdict.Fires));
    }

    [Theory]
    [InlineData(RegionPhases.Unknown, true)]
    [InlineData(RegionPhases.Streaming, false)]
    public void RegionAway_EndsOnlyWhenTheRegionIsHeardFrom(string phase, bool isKept)
    {
        var now = DateTimeOffset.UnixEpoch;
        var clock = new Dictionary<string, long>();
        var region = new RegionView("us", false, false, phase, clock, "", 0, 0, 0, 0, 0, 0, 0, 0, null, new(0, 0, 0));
        var area = new ReplicationRules.Facts(new(now, "eu", [region], [], 0), [], []);
        var facts = new HealthFacts(now, area) { Open = [UnknownRuleTests.Firing(ProblemKinds.RegionAway, "us", now)] };

        Assert.Equal(isKept, new HealthJudge().Judge(facts).Verdicts.Any(verdict => verdict.Fires));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FollowerBehind_EndsOnlyOnAMeasuredLag(bool isAtLeast)
    {
        var now = DateTimeOffset.UnixEpoch;
        var replica = new FollowerView("r1", FollowerStates.NeedsSnapshot, 1, 900, 5, now, now, now, false, null);
        var area = new ReplicationRules.Facts(new(now, "eu", [], [], 0), [replica with { IsAtLeast = isAtLeast }], []);
        var alert = UnknownRuleTests.Firing(ProblemKinds.FollowerBehind, "r1", now);
        var facts = new HealthFacts(now, area) { Open = [alert] };

        Assert.Equal(isAtLeast, new HealthJudge().Judge(facts).Verdicts.Any(verdict => verdict.Fires));
    }

    [Fact]
    public void Overview_HasNoValueForAnUnknownLag_AndMarksItsWorstAsABound()
    {
        var link = new SystemLag("us", "region", SystemStates.Stopped, "eu", "records", 0, []) { IsAtLeast = true };
        var group = new SystemLag("mail", "group", SystemStates.Ok, "orders", "records", 1, []) { BehindSeconds = 4 };

        var totals = FacetSummarizer.Summarize(SystemFacets.Lag, [link, group], null);

        Assert.Equal([null, 4], totals.Rows.Select(RowFigures.SizeOf));
        Assert.Equal(new(4, IsAtLeast: true), totals.WorstLag());
        Assert.True(FacetSummarizer.Summarize(SystemFacets.Lag, [link], null).WorstLag().IsUnknown);
    }
}
