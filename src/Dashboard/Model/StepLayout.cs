namespace Quorate.Dashboard.Model;

/// <summary>Places a workflow's steps in columns by their longest path from the start. An edge that skips columns keeps a row free in each (after Sugiyama), so none runs behind a step.</summary>
public sealed class StepLayout
{
    public const int StepWidth = 164;
    public const int StepHeight = 76;

    private const int Gap = 40;
    private const int Column = StepWidth + Gap;
    private const int Row = StepHeight + 16;

    private readonly Dictionary<string, int> _columns = [];
    private readonly Dictionary<(string Step, int Column), int> _rows = [];
    private readonly HashSet<(int Column, int Row)> _taken = [];

    /// <param name="steps">At least one, in topological order.</param>
    public StepLayout(IEnumerable<StepDefinition> steps)
    {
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

    public int Width => (_columns.Values.Max() * Column) + StepWidth;

    public int Height => (_rows.Values.Max() * Row) + StepHeight;

    /// <summary>The upper left corner, in pixels.</summary>
    public (int X, int Y) PlaceOf(string step) => (_columns[step] * Column, _rows[(step, _columns[step])] * Row);

    private static int Middle(int row) => (row * Row) + (StepHeight / 2);

    /// <summary>Where a step is, or where its edges pass.</summary>
    private int RowOf(string step, int column) => _rows.TryGetValue((step, column), out var row) ? row : Take(step, column, RowOf(step, column - 1));

    private int Take(string step, int column, int row) => _taken.Add((column, row)) ? _rows[(step, column)] = row : Take(step, column, row + 1);

    private string PathOf(string from, int toColumn, int toRow) => string.Concat(Enumerable.Range(_columns[from], toColumn - _columns[from]).Select(column =>
    {
        var (x, y, next) = ((column * Column) + StepWidth, Middle(RowOf(from, column)), Middle(column + 1 == toColumn ? toRow : RowOf(from, column + 1)));
        return $"{(column == _columns[from] ? 'M' : 'L')}{x} {y}C{x + (Gap / 2)} {y} {x + (Gap / 2)} {next} {x + Gap} {next}";
    }));
}
