namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// The dialogs in the rows of one table that change a definition or have a target. The table is not read again while
/// one is open,
/// because a row that moves or disappears would close its dialog and lose the input.
/// </summary>
internal sealed class OpenEditors
{
    private readonly HashSet<ConfirmButton> _buttons = [];

    public bool Any => _buttons.Any(button => button.IsEditing);

    public void Add(ConfirmButton button) => _buttons.Add(button);

    public void Remove(ConfirmButton button) => _buttons.Remove(button);
}
