using MudBlazor;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>Lists of which the gateway sends the rows in sight, in any order.</summary>
public partial class DataTable<TRow>
{
    private int _pendingReads;

    private async Task<GridData<Held<TRow>>> ReadAsync(GridStateVirtualize<Held<TRow>> state, CancellationToken cancellation)
    {
        var order = state.SortDefinitions.FirstOrDefault();
        var sort = order is null ? null : new SortOrder(order.SortBy, order.Descending).ToString();

        // The grid's first request is for one row, and it would draw placeholders instead of the others.
        var count = Math.Clamp(state.Count, Math.Max(1, _firstRows?.Count ?? 0), MaxPage);
        var data = await ReadRowsAsync(new(state.StartIndex, count, Filter, sort), cancellation);
        if (data.TotalItems == 0)
        {
            DropFirstRows();
        }
        else if (state is { StartIndex: 0, Count: > 1 } && !cancellation.IsCancellationRequested)
        {
            // The browser has measured the grid, and no later measurement has replaced this read.
            _topKey = data.Items.FirstOrDefault()?.Key;
        }

        return data;
    }

    private async Task<GridData<Held<TRow>>> ReadRowsAsync(TableRead read, CancellationToken cancellation)
    {
        _pendingReads++;
        try
        {
            var began = _age.BeginRead();
            (_version, _readAt) = (Version, ticker.Now);
            var page = await Read!(read, cancellation);
            var total = page.Total ?? page.Items.Count;
            var missing = Failures.Missing(page, Text);
            var needed = _columns.ConvertAll(Needs);

            // Only the visible rows and a few more are kept. The others are created again when they become visible.
            _byKey = page.Items.Select(Hold).DistinctBy(row => row.Key).ToDictionary(row => row.Key);
            _age.Succeed(began);

            // The grid can render its rows alone. A change of the columns must reach the header first.
            if (total != _total || _failure != missing || !needed.SequenceEqual(_columns.Select(Needs)))
            {
                (_total, _failure) = (total, missing);
                StateHasChanged();
            }

            return new GridData<Held<TRow>> { Items = [.. _byKey.Values], TotalItems = (int)total };
        }
        catch (Exception exception) when (Failures.IsExpected(exception) && !cancellation.IsCancellationRequested)
        {
            _failure = Failures.Describe(exception, Text);
            StateHasChanged();
            return new GridData<Held<TRow>> { Items = [.. _byKey.Values], TotalItems = (int)Math.Max(_total ?? 0, _byKey.Count) };
        }
        finally
        {
            _pendingReads--;
        }
    }
}
