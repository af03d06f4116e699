namespace Quorate.Dashboard.Components.Controls;

/// <summary>A table whose rows were not refreshed in time says how old they are.</summary>
public partial class DataTable<TRow>
{
    private readonly ReadAges.Part _age = ticker.Reads.Add();
    private DateTimeOffset _secondPageAt;

    private string? AgeLabel()
    {
        // Further pages are not refreshed, because they would move under the reader.
        var isHeld = _pages > 1 && !IsSteady && _age.Age >= ReadAges.MaxDelay;
        var age = isHeld ? _age.Age : _age.StaleAge;
        var oldest = ticker.Reads.StaleAge;

        // A steady table refreshes only its first page.
        var laterAge = ticker.Now - _secondPageAt;
        if (_pages > 1 && IsSteady && laterAge >= ReadAges.MaxDelay && (oldest is null || oldest < laterAge))
        {
            return Text["Table.AgeAtMost", Text.Duration(laterAge)];
        }

        if (age is not null)
        {
            return Text["Table.Age", Text.Duration(age.Value)];
        }

        // The rows can come from another part of the page, or follow its polls.
        return oldest is null ? null : Text["Table.AgeAtMost", Text.Duration(oldest.Value)];
    }

    /// <summary>After a failed read, the topic may not change again.</summary>
    private void RetryIfStale()
    {
        if (_age.StaleAge is not null && MayFollow && ticker.Now - _readAt >= ReadAges.MaxDelay)
        {
            _ = _reading!.AskAsync();
        }
    }
}
