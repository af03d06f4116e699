namespace Quorate.Dashboard.Components.Controls;

/// <summary>Lists that the gateway gives page by page, in their own order only. What one scrolls to is added; rows can be sorted once all are there.</summary>
public partial class DataTable<TRow>
{
    private (object? Of, bool Begun) _pagesOf;
    private readonly HashSet<TimeGap> _gaps = [];
    private string? _next;
    private int _pages;
    private bool _loaded;

    /// <summary>Reads the page behind a cursor, the first when it is null.</summary>
    [Parameter]
    public Func<string?, Task<Page<TRow>>>? Pages { get; set; }

    private Task ReadFirstPageAsync()
    {
        (_held, _next, _loaded, _failure) = ([], null, false, null);
        _withheld = null;
        _gaps.Clear();
        _age.Clear();
        return ReadPageAsync(null);
    }

    private async Task ReadPageAsync(string? cursor, bool isBackground = false)
    {
        var isReread = cursor is null && _pagesOf.Equals((Of, true));
        var of = _pagesOf = (Of, true);
        (_version, _readAt) = (Version, ticker.Now);
        if (cursor is not null && _pages == 1)
        {
            _secondPageAt = _readAt;
        }

        string? missing = null;
        var failure = await Failures.OfAsync(
            async () =>
            {
                var page = cursor is null ? await ReadTopAsync() : await Pages!(cursor);
                missing = Failures.Missing(page, Text);
                if (_pagesOf.Equals(of))
                {
                    _gaps.UnionWith(page.Gaps ?? []);
                }

                if (isBackground && _editors.Any)
                {
                    // The dialog was opened during this read. The table is read again after it has closed.
                    _version = new object();
                }
                else if (_pagesOf.Equals(of) && isBackground && Withholds)
                {
                    Withhold(page);
                }
                else if (_pagesOf.Equals(of))
                {
                    _withheld = null;
                    if (isReread && page.NextCursor is null && missing is null && !_editors.Any)
                    {
                        UnpickRemoved(page.Items);
                    }

                    Hold(cursor is null ? page.Items : [.. _held.Select(row => row.Value), .. page.Items]);
                    (_next, _loaded, _pages) = (page.NextCursor, true, cursor is null ? 1 : _pages + 1);
                }
            },
            Text);
        if (_pagesOf.Equals(of))
        {
            _failure = failure ?? missing;
            StateHasChanged();
        }
    }

    /// <summary>A row that was picked in another search stays picked.</summary>
    private void UnpickRemoved(IReadOnlyList<TRow> allRows)
    {
        foreach (var key in _byKey.Keys.Except(allRows.Select(KeyOf)))
        {
            _picked.Remove(key);
        }
    }

    /// <summary>The first page is the oldest, so it gives the table its age.</summary>
    private async Task<Page<TRow>> ReadTopAsync()
    {
        var began = _age.BeginRead();
        var page = await Pages!(null);
        _age.Succeed(began);
        return page;
    }

    private Task FollowAsync() => Pages is null ? ReloadAsync() : ReadPageAsync(null, isBackground: true);
}
