namespace Quorate.Dashboard.Components.Controls;

/// <summary>Which columns an operator wants, and in which order, is remembered in the browser. Widths are remembered there too, by the page itself.</summary>
public partial class DataTable<TRow>
{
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

    private bool IsSortedBy(Column<TRow> column) => SortOrder.Parse(SortInAddress)?.Column == column.Id;

    private async Task RecallColumnsAsync()
    {
        if (await browser.RecallAsync<ColumnChoice>(RowTestId) is not { } choice)
        {
            return;
        }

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
        if (column.IsShown && !Needs(column))
        {
            column.IsNeeded = true;
            return;
        }

        await column.ToggleAsync();
        await RememberColumnsAsync();
    }

    private async Task RememberColumnsAsync() => await browser.RememberAsync(
        RowTestId,
        new ColumnChoice(
            [.. _grid!.RenderedColumns.OfType<Column<TRow>>().Select(column => column.Id)],
            [.. _columns.Where(column => !column.IsShown).Select(column => column.Id)]));
}

/// <summary>The ids of a table's columns in their order, and of those that are not shown.</summary>
internal sealed record ColumnChoice(List<string> Order, List<string> Hidden);
