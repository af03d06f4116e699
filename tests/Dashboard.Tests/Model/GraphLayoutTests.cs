using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class GraphLayoutTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public void Place_AnyCount_StaysInsideTheMarginsAndApart(int count)
    {
        var nodes = Enumerable.Range(1, count).Select(id => $"n{id}").ToList();
        var points = GraphLayout.Place(nodes, 700, 260, 100, 40).Values.ToList();

        Assert.All(points, point => Assert.True(point.X is >= 100 and <= 600 && point.Y is >= 40 and <= 220, point.ToString()));
        Assert.Equal(count, points.Distinct().Count());
    }

    [Fact]
    public void Edges_TwoDirections_ShowTheWorse()
    {
        var edge = Assert.Single(GraphLayout.Edges([new("n1", "n2", LinkStates.Up, 0.5), new("n2", "n1", LinkStates.Cut, null)]));

        Assert.Equal(new GraphEdge("n1", "n2", LinkStates.Cut, 0.5), edge);
    }
}
