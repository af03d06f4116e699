namespace Quorate.Dashboard.Components.Controls;

/// <summary>Delays the work that an edit causes until the user has stopped typing.</summary>
/// <remarks>
/// The field itself must report every edit immediately. The library's own debouncing delays the value instead. A render
/// at the end of that delay discards text that was entered without a key, such as pasted text or a restored draft.
/// </remarks>
internal sealed class TypingPause(TimeSpan length)
{
    private int _edits;

    /// <summary>Waits for the pause after an edit.</summary>
    /// <returns>False if another edit or <see cref="Cancel"/> came first.</returns>
    public async Task<bool> WaitAsync()
    {
        _edits++;
        var edit = _edits;
        await Task.Delay(length);
        return edit == _edits;
    }

    public void Cancel() => _edits++;
}
