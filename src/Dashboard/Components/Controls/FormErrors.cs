namespace Quorate.Dashboard.Components.Controls;

/// <summary>
/// Connects a dialog with its fields. An error about one field is shown at that field, and the dialog cannot be submitted
/// while a field is invalid.
/// </summary>
internal sealed class FormErrors
{
    private readonly Dictionary<object, string> _fields = [];
    private readonly HashSet<object> _invalid = [];

    /// <summary>Renders the dialog, which a keystroke in one of its fields does not always do.</summary>
    public Action? ValidityChanged { get; set; }

    public bool HasInvalidField => _invalid.Count > 0;

    /// <summary>The gateway's last error, if it names a field of the form.</summary>
    public Problem? Current { get; private set; }

    /// <param name="name">The request field that the control edits.</param>
    public void Add(object control, string name) => _fields[control] = name;

    public void Remove(object control)
    {
        _fields.Remove(control);
        SetInvalid(control, isInvalid: false);
    }

    public void SetInvalid(object control, bool isInvalid)
    {
        var isChanged = isInvalid ? _invalid.Add(control) : _invalid.Remove(control);
        if (isChanged)
        {
            ValidityChanged?.Invoke();
        }
    }

    public void Clear() => Current = null;

    /// <returns>Whether a field shows the error.</returns>
    public bool TryShow(Problem problem) => (Current = _fields.Values.Any(name => Names(problem, name)) ? problem : null) is not null;

    public Problem? Of(string name) => Current is { } problem && Names(problem, name) ? problem : null;

    /// <summary>The name is the whole or the last segment of a path such as <c>messages[0].priority</c>.</summary>
    private static bool Names(Problem problem, string name) =>
        problem.Field == name || string.Equals(problem.Field?.Split('.')[^1], name, StringComparison.OrdinalIgnoreCase);
}
