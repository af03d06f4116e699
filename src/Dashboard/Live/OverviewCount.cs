namespace Quorate.Dashboard.Live;

/// <summary>The open incidents that a filtered overview lists. The top bar and the sidebar above it show the same number.</summary>
internal sealed class OverviewCount
{
    /// <summary>Raised on the circuit's thread.</summary>
    public event Action? Changed;

    /// <summary>Null unless the page is a filtered overview of the present.</summary>
    public (long Count, bool IsCritical)? Value { get; private set; }

    public void Set((long Count, bool IsCritical)? value)
    {
        if (value != Value)
        {
            Value = value;
            Changed?.Invoke();
        }
    }
}
