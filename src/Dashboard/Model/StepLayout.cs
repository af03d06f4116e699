namespace Quorate.Dashboard.Model;

/// <summary>Places a workflow's steps in columns by their longest path from the start. An edge that skips columns keeps a row free in each (after Sugiyama), so none runs behind a step.</summary>
public sealed class StepLayout
{
    public const int StepWidth = 164;
    public const int StepHeight = 76;

    private const int Gap = 40;
    private const int RowGap = 16;

    private readonly bool _isVertical;
    private readonly Dictionary<string, int> _columns = [];
    private readonly Dictionary<(string Step, int Column), int> _rows = [];
    private readonly HashSet<(int Column, int Row)> _taken = [];

    /// <param name="steps">At least one, in topological order.</param>
    /// <param name="isVertical">Transposes the drawing, so that it runs from top to bottom.</param>
    public StepLayout(IEnumerable<StepDefinition> steps, bool isVertical = false)
    {
        _isVertical = isVertical;
        var edges = new List<(string, string)>();
        foreach (var step in steps)
        {
            var after = step.After ?? [];
            var column = _columns[step.Name] = after.Select(before => _columns[before] + 1).DefaultIfEmpty().Max();
            var row = Take(step.Name, column, after.Select(before => RowOf(before, column - 1)).DefaultIfEmpty().Min());
            edges.AddRange(after.Select(before => (before, PathOf(before, column, row))));
        }

        Edges = edges;
    }

    /// <summary>As the data of an SVG path.</summary>
    public IReadOnlyList<(string From, string Path)> Edges { get; }

    public int Width => Extent.X;

    public int Height => Extent.Y;

    /// <summary>A step's size in the direction of the flow.</summary>
    private int Length => _isVertical ? StepHeight : StepWidth;

    private int Breadth => _isVertical ? StepWidth : StepHeight;

    private int Column => Length + Gap;

    private int Row => Breadth + RowGap;

    private (int X, int Y) Extent => Turn((_columns.Values.Max() * Column) + Length, (_rows.Values.Max() * Row) + Breadth);

    /// <summary>From left to right if that fits into the width; otherwise in the narrower direction.</summary>
    public static StepLayout Fitting(IReadOnlyList<StepDefinition> steps, int width) =>
        new StepLayout(steps) is var across && across.Width > width && new StepLayout(steps, isVertical: true) is var down && down.Width < across.Width
            ? down
            : across;

    /// <summary>The upper left corner, in pixels.</summary>
    public (int X, int Y) PlaceOf(string step) => Turn(_columns[step] * Column, _rows[(step, _columns[step])] * Row);

    private (int X, int Y) Turn(int along, int across) => _isVertical ? (across, along) : (along, across);

    private string Point(int along, int across) => _isVertical ? $"{across} {along}" : $"{along} {across}";

    private int Middle(int row) => (row * Row) + (Breadth / 2);

    /// <summary>Where a step is, or where its edges pass.</summary>
    private int RowOf(string step, int column) => _rows.TryGetValue((step, column), out var row) ? row : Take(step, column, RowOf(step, column - 1));

    private int Take(string step, int column, int row) => _taken.Add((column, row)) ? _rows[(step, column)] = row : Take(step, column, row + 1);

    private string PathOf(string from, int toColumn, int toRow) => string.Concat(Enumerable.Range(_columns[from], toColumn - _columns[from]).Select(column =>
    {
        var (x, y, next) = ((column * Column) + Length, Middle(RowOf(from, column)), Middle(column + 1 == toColumn ? toRow : RowOf(from, column + 1)));
        return $"{(column == _columns[from] ? 'M' : 'L')}{Point(x, y)}C{Point(x + (Gap / 2), y)} {Point(x + (Gap / 2), next)} {Point(x + Gap, next)}";
    }));
}
