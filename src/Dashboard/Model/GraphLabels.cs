using System.Text;

namespace Quorate.Dashboard.Model;

/// <summary>A rectangle of a graph, given by its centre and size.</summary>
internal readonly record struct GraphBox(double X, double Y, double Width, double Height)
{
    /// <summary>Whether a line passes through the rectangle: their extents overlap, and it has corners on both sides of the line.</summary>
    public bool IsCrossedBy(GraphPoint start, GraphPoint end)
    {
        var (dx, dy) = (end.X - start.X, end.Y - start.Y);
        return Overlaps(new(start.X + (dx / 2), start.Y + (dy / 2), Math.Abs(dx), Math.Abs(dy)))
            && Math.Abs((dx * (Y - start.Y)) - (dy * (X - start.X))) * 2 < (Math.Abs(dx) * Height) + (Math.Abs(dy) * Width);
    }

    public bool Overlaps(GraphBox other) => Math.Abs(X - other.X) * 2 < Width + other.Width && Math.Abs(Y - other.Y) * 2 < Height + other.Height;
}

internal sealed record GraphLabel(string Text, GraphBox Box);

/// <summary>Places the labels of a graph's lines so that none covers another label or an obstacle, or leaves the picture.</summary>
internal sealed class GraphLabels(double width, double height, IEnumerable<GraphBox> obstacles)
{
    private const double LineHeight = 16;
    private const double Gap = 3;

    /// <summary>The upper bound for a Latin character at 12 px, averaged over a word.</summary>
    private const double LetterWidth = 6.6;

    /// <summary>Positions along a line, from the middle outwards.</summary>
    private static readonly double[] Shares = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8, 0.12, 0.88];

    private readonly List<GraphBox> _taken = [.. obstacles];

    /// <summary>The lines of the graph. A label covers none of them except its own.</summary>
    public IReadOnlyList<(GraphPoint Start, GraphPoint End)> Lines { get; init; } = [];

    /// <summary>Estimates the width of a text, because the server cannot measure it.</summary>
    public static double WidthOf(string text, double letterWidth = LetterWidth) => text.EnumerateRunes().Sum(rune => WidthOf(rune, letterWidth));

    /// <summary>Shortens a text with an ellipsis until it fits the width.</summary>
    public static string Fit(string text, double room, double letterWidth = LetterWidth)
    {
        var used = letterWidth;
        return WidthOf(text, letterWidth) <= room ? text
            : $"{string.Concat(text.EnumerateRunes().TakeWhile(rune => (used += WidthOf(rune, letterWidth)) <= room))}…";
    }

    /// <summary>Places the first of the texts that fits.</summary>
    /// <param name="beside">Prefers the right-hand side of the line, as seen from its start, to the line itself.</param>
    /// <returns>Null if there is no room.</returns>
    public GraphLabel? Place(GraphPoint start, GraphPoint end, bool beside, params string[] texts)
    {
        var (dx, dy) = (end.X - start.X, end.Y - start.Y);
        var length = Math.Max(1e-9, Math.Sqrt((dx * dx) + (dy * dy)));
        var (normalX, normalY) = (-dy / length, dx / length);
        var candidates =
            from text in texts
            where text.Length > 0
            let size = WidthOf(text) + (2 * Gap)
            let reach = ((Math.Abs(normalX) * size) + (Math.Abs(normalY) * LineHeight)) / 2
            from aside in beside ? [reach + 1, 0] : (double[])[0, reach + 1, -reach - 1]
            from share in Shares
            select new GraphLabel(text, new GraphBox(start.X + (dx * share) + (normalX * aside), start.Y + (dy * share) + (normalY * aside), size, LineHeight));
        var label = candidates.FirstOrDefault(each => IsInside(each.Box) && !_taken.Exists(each.Box.Overlaps)
            && !Lines.Any(line => line != (start, end) && each.Box.IsCrossedBy(line.Start, line.End)));
        if (label is not null)
        {
            _taken.Add(label.Box);
        }

        return label;
    }

    private static double WidthOf(Rune rune, double letterWidth) => rune.Value >= 0x2E80 ? 2 * letterWidth : letterWidth;

    private bool IsInside(GraphBox box) =>
        box.X >= box.Width / 2 && box.X <= width - (box.Width / 2) && box.Y >= box.Height / 2 && box.Y <= height - (box.Height / 2);
}
