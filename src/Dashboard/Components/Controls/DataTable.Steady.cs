using Microsoft.AspNetCore.Components.Web;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// Keeps the rows in place while the user points at them or has read further pages, and offers the update.
/// </summary>
public partial class DataTable<TRow>
{
    /// <summary>The latest first page, if its rows differ from those that are shown.</summary>
    private Page<TRow>? _withheld;
    private bool _isPointedAt;

    /// <summary>Whether a list with <see cref="Pages"/> withholds changes that would move its rows.</summary>
    [Parameter]
    public bool IsSteady { get; set; }

    /// <summary>Reports whether the user points at the rows, so that the content above them can keep its height.</summary>
    [Parameter]
    public EventCallback<bool> OnPointed { get; set; }

    /// <summary>
    /// Only a movement counts, because a pointer also enters the rows when a dialog above them closes.
    /// The handler is removed after the first event.
    /// </summary>
    private EventCallback<PointerEventArgs> PointerMoved =>
        IsSteady && !_isPointedAt ? EventCallback.Factory.Create<PointerEventArgs>(this, PointAsync) : default;

    private EventCallback<PointerEventArgs> PointerLeft =>
        IsSteady ? EventCallback.Factory.Create<PointerEventArgs>(this, ReleaseAsync) : default;

    private bool Withholds => IsSteady && _held.Count > 0 && (_isPointedAt || _pages > 1);

    private string OfferOf(Page<TRow> page)
    {
        var added = page.Items.Count(row => !_byKey.ContainsKey(KeyOf(row)));
        if (added == 0)
        {
            return Text["Table.Changed"];
        }

        var mayHaveMore = added == page.Items.Count && page.NextCursor is not null;
        return Text[mayHaveMore ? "Table.NewAtLeast" : "Table.New", added];
    }

    private Task PointAsync()
    {
        _isPointedAt = true;
        return OnPointed.InvokeAsync(true);
    }

    private Task ReleaseAsync()
    {
        _isPointedAt = false;
        if (!Withholds && !_editors.Any)
        {
            ShowWithheld();
        }

        return OnPointed.InvokeAsync(false);
    }

    /// <summary>The rows that are shown receive their new values, and keep their places.</summary>
    private void Withhold(Page<TRow> page)
    {
        foreach (var row in page.Items)
        {
            Hold(row);
        }

        var shown = _pages > 1 ? _held.Take(page.Items.Count) : _held;
        var isSame = page.Items.Count > 0 && page.Items.Select(KeyOf).SequenceEqual(shown.Select(row => row.Key));
        _withheld = isSame ? null : page;
    }

    private void ShowWithheld()
    {
        if (_withheld is not { } page)
        {
            return;
        }

        Hold(page.Items);
        _next = page.NextCursor;
        _pages = 1;
        _withheld = null;
    }
}
