namespace Quorate.Dashboard.Components.Controls;

/// <summary>Which columns an operator wants, and in which order, is remembered in the browser. Widths are remembered there too, by the page itself.</summary>
public partial class DataTable<TRow>
{
    /// <summary>The columns with the state of a row, its region and its buttons.</summary>
    private static readonly string[] AlwaysMain = ["state", "status", "region", "act", "acts", "actions", "remove", "overdue"];

    /// <summary>The columns that the user has asked for after they were hidden for lack of room.</summary>
    private readonly HashSet<string> _pinned = [];

    private ElementReference _element;
    private string[] _folded = [];

    /// <summary>
    /// The id of the column that a phone shows beside the name and the state. A table without a state can name two,
    /// separated by a space. They always stay. Null selects the first figure, or else the second column.
    /// </summary>
    [Parameter]
    public string? Main { get; set; }

    /// <summary>Whether a column without values is left out even if it has a template.</summary>
    [Parameter]
    public bool IsSparse { get; set; }

    internal bool Needs(Column<TRow> column)
    {
        if (!column.IsNeeded && (IsFirst(column) || IsSortedBy(column) || _byKey.Values.Any(row => column.IsFilledBy(row.Value))))
        {
            column.IsNeeded = true;
        }

        return column.IsNeeded || _byKey.Count == 0;
    }

    /// <summary>Tells the style sheet and <c>columns.js</c> whether the column may be hidden.</summary>
    internal string ClassOf(Column<TRow> column)
    {
        if (!Needs(column))
        {
            return "blank";
        }

        if (IsFirst(column) || AlwaysMain.Contains(column.Id) || IsMain(column))
        {
            return "main";
        }

        return _pinned.Contains(column.Id) ? "pinned" : "";
    }

    private bool IsMain(Column<TRow> column)
    {
        if (Main is not null)
        {
            return Main.Split(' ').Contains(column.Id);
        }

        var figure = _columns.Skip(1).FirstOrDefault(each => each is { Numeric: true, Secondary: false });
        return column.Id == (figure ?? _columns.ElementAtOrDefault(1))?.Id;
    }

    private bool IsVisible(Column<TRow> column) => column.IsShown && Needs(column) && !_folded.Contains(column.Id);

    private async Task ReadFoldedAsync() => _folded = await browser.FoldedColumnsAsync(_element);

    private bool IsSortedBy(Column<TRow> column) => SortOrder.Parse(SortInAddress)?.Column == column.Id;

    private async Task RecallColumnsAsync()
    {
        if (await browser.RecallAsync<ColumnChoice>(RowTestId) is not { } choice)
        {
            return;
        }

        _pinned.UnionWith(choice.Pinned);
        foreach (var column in _columns.Where(column => choice.Hidden.Contains(column.Id)))
        {
            await column.HideAsync();
        }

        // A column that is newer than the choice must not precede the name.
        var order = choice.Order.Union(_columns.Select(column => column.Id)).ToList();
        var columns = _grid!.RenderedColumns.OrderBy(column => column is Column<TRow> own ? order.IndexOf(own.Id) : -1).ToList();
        _grid.RenderedColumns.Clear();
        _grid.RenderedColumns.AddRange(columns);
        StateHasChanged();
    }

    private async Task ToggleAsync(Column<TRow> column)
    {
        if (IsVisible(column))
        {
            _pinned.Remove(column.Id);
            await column.HideAsync();
        }
        else
        {
            _pinned.Add(column.Id);
            column.IsNeeded = true;
            await column.ShowAsync();
        }

        // The browser measures the columns that it has received.
        StateHasChanged();
        await RememberColumnsAsync();
        await ReadFoldedAsync();
    }

    private async Task RememberColumnsAsync() => await browser.RememberAsync(
        RowTestId,
        new ColumnChoice(
            [.. _grid!.RenderedColumns.OfType<Column<TRow>>().Select(column => column.Id)],
            [.. _columns.Where(column => !column.IsShown).Select(column => column.Id)])
        {
            Pinned = [.. _pinned],
        });
}

/// <summary>The ids of a table's columns in their order, and of those that are not shown.</summary>
internal sealed record ColumnChoice(List<string> Order, List<string> Hidden)
{
    /// <summary>The columns that are never hidden for lack of room.</summary>
    public List<string> Pinned { get; init; } = [];
}
