namespace Quorate.Dashboard.Components.Controls;

/// <summary>A table whose rows were not refreshed in time says how old they are.</summary>
public partial class DataTable<TRow>
{
    private readonly ReadAges.Part _age = ticker.Reads.Add();
    private string? _ageLabel;

    private string? AgeLabel()
    {
        if (Read is null && Pages is null)
        {
            // The page supplies the rows, from any of its parts.
            return ticker.Reads.StaleAge is { } oldest ? Text["Table.AgeAtMost", Text.Duration(oldest)] : null;
        }

        // Further pages are not refreshed, because they would move under the reader.
        var isHeld = _pages > 1 && !IsSteady && _age.Age >= ReadAges.MaxDelay;
        var age = isHeld ? _age.Age : _age.StaleAge;
        return age is null ? null : Text["Table.Age", Text.Duration(age.Value)];
    }

    private void CheckAge()
    {
        var label = AgeLabel();
        if (label != _ageLabel)
        {
            _ageLabel = label;
            StateHasChanged();
        }

        // After a failed read, the topic may not change again.
        if (_age.StaleAge is not null && MayFollow && ticker.Now - _readAt >= ReadAges.MaxDelay)
        {
            _ = _reading!.AskAsync();
        }
    }
}
