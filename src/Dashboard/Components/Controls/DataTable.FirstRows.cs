namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// A virtualized grid has no rows until the browser has measured it. A newly loaded page therefore shows the first rows
/// in a plain grid, which the top row of the virtualized grid replaces in the same render batch. Any other table
/// shows its skeleton until then, so that it never appears without its top row.
/// </summary>
public partial class DataTable<TRow>
{
    /// <summary>Fills a window of 1,440 pixels.</summary>
    private const int FirstRowCount = 40;

    /// <summary>The virtualized grid takes over after this time even if it has not drawn its top row.</summary>
    private static readonly TimeSpan MaxHandover = TimeSpan.FromSeconds(3);

    private List<Held<TRow>>? _firstRows;
    private object? _topKey;
    private DateTimeOffset? _handoverSince;
    private bool _wantsFirstRows;

    [Inject]
    private CarriedReads Carried { get; set; } = default!;

    /// <summary>Called for each cell of the virtualized grid, whose first measurement skips the top row for a moment.</summary>
    /// <returns>False while the first rows are shown instead.</returns>
    internal bool TakeOver(Held<TRow> row)
    {
        if (_firstRows is not null)
        {
            _handoverSince ??= ticker.Now;
            if (row.Key.Equals(_topKey))
            {
                DropFirstRows();
            }
        }

        return _firstRows is null;
    }

    private void EndSlowHandover()
    {
        if (_firstRows is not null && _pendingReads == 0 && ticker.Now - _handoverSince >= MaxHandover)
        {
            _ = InvokeAsync(DropFirstRows);
        }
    }

    private void DropFirstRows()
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
