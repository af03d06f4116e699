namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// A virtualized grid has no rows until the browser has measured it. A newly loaded page therefore shows the first rows
/// in a plain grid, which the first row of the virtualized grid replaces in the same render batch.
/// </summary>
public partial class DataTable<TRow>
{
    /// <summary>Fills a window of 1,440 pixels.</summary>
    private const int FirstRowCount = 40;

    private List<Held<TRow>>? _firstRows;
    private bool _wantsFirstRows;

    [Inject]
    private CarriedReads Carried { get; set; } = default!;

    internal void DropFirstRows()
    {
        if (_firstRows is not null)
        {
            _firstRows = null;
            StateHasChanged();
        }
    }

    private async Task ReadFirstRowsAsync()
    {
        _wantsFirstRows = false;
        var data = await ReadRowsAsync(new TableRead(0, FirstRowCount, Filter, Sort), CancellationToken.None);

        // Without a carried response, the read can end after that of the virtualized grid.
        if (Carried.IsActive && data.Items.Any())
        {
            _firstRows = [.. data.Items];
        }
    }
}
