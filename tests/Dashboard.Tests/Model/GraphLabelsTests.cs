using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class GraphLabelsTests
{
    [Theory]
    [InlineData(2), InlineData(3), InlineData(4)]
    public void RegionLabels_CoverNoCard_NoOtherLabel_AndNoOtherLine(int count)
    {
        var regions = Enumerable.Range(0, count).Select(i => RegionExamples.Region($"r{i}")).ToList();
        var example = RegionExamples.Three().Links[0];
        var links = from source in regions from target in regions where source != target select example with { From = source.Id, To = target.Id };
        var drawing = RegionDrawing.Of(RegionExamples.Regions([.. regions]) with { Links = [.. links] });

        var placed = drawing.Labels(_ => ["lagging · 182,400 · 19 min", "lagging"]).ToList();
        var labels = placed.ConvertAll(each => each.Label.Box);

        List<GraphBox> boxes = [.. labels, .. drawing.Cards.Select(card => new GraphBox(card.X, card.Y, RegionDrawing.CardWidth, RegionDrawing.CardHeight))];
        Assert.DoesNotContain(boxes.Index(), box => boxes.Skip(box.Index + 1).Any(box.Item.Overlaps));
        Assert.All(labels, label => Assert.InRange(label.X, label.Width / 2, drawing.Width - (label.Width / 2)));
        Assert.All(placed, each => Assert.DoesNotContain(drawing.Arrows, other => other != each.Arrow && each.Label.Box.IsCrossedBy(other.Start, other.End)));
        Assert.Equal(count * (count - 1), labels.Count);
    }

    [Fact]
    public void Place_WithoutRoom_FallsBackToTheShorterText_ThenToNone()
    {
        var labels = new GraphLabels(40, 16, []);
        var (start, end) = (new GraphPoint(0, 8), new GraphPoint(40, 8));

        Assert.Equal("down", labels.Place(start, end, beside: false, "down for 19 min", "down")?.Text);
        Assert.Null(labels.Place(start, end, beside: false, "down"));
    }

    [Theory]
    [InlineData("n1", "n1")]
    [InlineData("quorate-node-12", "quor…")]
    [InlineData("东京节点一", "东京…")]
    public void Fit_ShortensOnlyWhatIsTooWide(string text, string shown) => Assert.Equal(shown, GraphLabels.Fit(text, 50, letterWidth: 10));
}
