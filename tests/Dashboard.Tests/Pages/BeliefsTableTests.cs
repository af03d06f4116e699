using Quorate.Dashboard.Components.Pages.Cluster;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class BeliefsTableTests : ConsoleContext
{
    public BeliefsTableTests() => Believe(Belief("n1"), Belief("n2", NodeRoles.Leader), Belief("n3"));

    [Fact]
    public void Beliefs_Agree_SaysSo()
    {
        var page = Show();

        Eventually(page, () => Assert.Contains("consistent", Find(page, "beliefs-verdict").TextContent));
        Assert.Equal("0", Find(page, "beliefs").GetAttribute("data-disagreements"));
    }

    [Fact]
    public void Beliefs_Disagreement_CarriesAnIconAndAWord()
    {
        Believe(Belief("n1") with { Leader = "n1", Term = 6 }, Belief("n2", NodeRoles.Leader), Belief("n3"));
        var page = Show();

        Eventually(page, () => Assert.Equal("2", Find(page, "beliefs").GetAttribute("data-disagreements")));
        var cell = First(page, "[data-testid='belief-row'][data-key='n1'] [data-column='leader']");
        Assert.Equal("true", cell.GetAttribute("data-disagrees"));
        Assert.Contains("different leader", cell.TextContent);
        Assert.NotNull(cell.QuerySelector("svg.icon"));
    }

    [Fact]
    public void Beliefs_TopologyChanged_AreReadAgain()
    {
        var page = Show();
        Eventually(page, () => Assert.Equal("0", Find(page, "beliefs").GetAttribute("data-disagreements")));

        Believe(Belief("n1") with { Leader = null }, Belief("n2", NodeRoles.Leader), Belief("n3"));
        ShowCluster(Examples.Cluster());

        Eventually(page, () => Assert.Equal("1", Find(page, "beliefs").GetAttribute("data-disagreements")));
    }

    [Fact]
    public void Beliefs_NotAnswered_SaysWhy()
    {
        Gateway.Refuse("GET", "/api/v1/cluster/beliefs", FakeGateway.Problem(500, ErrorCodes.Internal));

        Assert.Contains("internal", Find(Show(), "beliefs-error").TextContent);
    }

    private IRenderedComponent<ClusterPage> Show()
    {
        var page = Open<ClusterPage>("/cluster");
        ShowCluster(Examples.Cluster());
        return page;
    }

    private void Believe(params NodeBelief[] beliefs) => Gateway.Answer("GET", "/api/v1/cluster/beliefs", beliefs);

    private static NodeBelief Belief(string id, string role = NodeRoles.Follower) =>
        new(id, Reachable: true, role, "n2", Term: 7, VotedFor: "n2", CommitIndex: 1000, AppliedIndex: 1000, LastIndex: 1001, ["n1", "n2", "n3"], []);
}
