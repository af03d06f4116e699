using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class GraphLabelsTests
{
    [Theory]
    [InlineData(2, false), InlineData(3, false), InlineData(4, false), InlineData(2, true), InlineData(3, true), InlineData(4, true)]
    public void RegionLabels_CoverNoCardAndNoOtherLabel(int count, bool narrow)
    {
        var regions = Enumerable.Range(0, count).Select(i => RegionExamples.Region($"r{i}")).ToList();
        var example = RegionExamples.Three().Links[0];
        var links = from source in regions from target in regions where source != target select example with { From = source.Id, To = target.Id };
        var drawing = RegionDrawing.Of(RegionExamples.Regions([.. regions]) with { Links = [.. links] }, narrow);

        var labels = drawing.Labels(_ => ["lagging · 182,400 · 19 min", "lagging"]).Select(each => each.Label.Box).ToList();

        List<GraphBox> boxes = [.. labels, .. drawing.Cards.Select(card => new GraphBox(card.X, card.Y, RegionDrawing.CardWidth, RegionDrawing.CardHeight))];
        Assert.DoesNotContain(boxes.Index(), box => boxes.Skip(box.Index + 1).Any(box.Item.Overlaps));
        Assert.All(labels, label => Assert.InRange(label.X, label.Width / 2, drawing.Width - (label.Width / 2)));
        // On a phone, four regions leave no room for every label.
        Assert.InRange(labels.Count, (count * (count - 1)) - (narrow && count == 4 ? 2 : 0), count * (count - 1));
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
